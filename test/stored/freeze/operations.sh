# Sourced by files.sh. Records commands against a copy of store/, and builds secured/: a backup, an
# export, a configuration with keys, a client's key file and the output of the restored replica.
cp -r store store-original
start
mkdir secured
kvpaxos export >outputs/export.jsonl
transcript=$PWD/outputs/transcript.jsonl
client() { record kvpaxos "$@" --timeout 60; }
client get lease --json
client get missing --json
client keys pair/ --json
client export pair/a
client watch pair/a --limit 1
client put new 1 --ttl 3600 --json
client append new 2 --json
client cas new 12 3 --json
client cas new 12 4 --json
client commit --if new=3 --set new=5 --json
client commit --absent new --set new=6 --json
client delete new --json
client import outputs/export.jsonl --json
client backup new-backup --json
record kvpaxos verify new-backup --json
record kvpaxos keygen --json
client member remove 2 --json
# The import removed the TTL of this key.
with_client "$put_lease"
kvpaxos put expired soon --ttl 20
kvpaxos backup secured/backup
stop
rm -r store new-backup dev.json
mv store-original store
unset KVPAXOS_ENDPOINTS

cd secured
# The stopped store no longer uses its ports.
read -r peer client metrics _ < <(grep -oh '127.0.0.1:[0-9]*' ../store/r0.yaml | xargs)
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
sed 's/^dir: data/dir: empty/' r0.yaml >empty.yaml
transcript=$PWD/transcript.jsonl
record kvpaxos init --config empty.yaml --json
record kvpaxos verify backup --json
record kvpaxos inspect backup --json
record kvpaxos restore backup --config r0.yaml --json
node "$(program kvpaxos)" serve --config r0.yaml --metrics "$metrics" --json >serving.json &
store=$!
kvpaxos get lease --key client.key
node -e "fetch('http://$metrics/metrics').then((response) => response.text()).then(console.log)" >metrics.txt
stop
rm -r data empty
cd ..
