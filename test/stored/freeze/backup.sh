# Sourced by files.sh. Uses a copy of store/ to write export.jsonl and secured/, which has a backup,
# a configuration with keys and a client's key file.
cp -r store store-original
start
mkdir secured
kvpaxos export >export.jsonl
kvpaxos member remove 2 --timeout 60
kvpaxos put expired soon --ttl 20
kvpaxos backup secured/backup
stop
rm -r store dev.json
mv store-original store
unset KVPAXOS_ENDPOINTS

cd secured
# The stopped store no longer uses its ports.
read -r peer client _ < <(grep -oh '127.0.0.1:[0-9]*' ../store/r0.yaml | xargs)
cat >r0.yaml <<YAML
format: kvpaxos/config@1
cluster: 3f1c5a7be2d94c06
replica: 0
dir: data
voters: [0]
replicas:
  - { id: 0, peer: 'tcp://$peer', client: 'tcp://$client' }
YAML
kvpaxos keygen r0.yaml --out client.key
cd ..
