#!/usr/bin/env bash
# Usage: bash files.sh CHECKOUT OUT
# Runs the commands of a built checkout to create the kinds of files that users keep across upgrades.
source "$(dirname "$0")/common.sh"
# kill_campaign DIRECTORY TEXT FLAG...: starts a campaign, and kills it once its checkpoint has TEXT.
kill_campaign() {
  node "$checkout/dist/cli/linlab.js" run "${@:3}" --workers 1 --out "$1" &
  # Progress is saved every two seconds, which is longer than a short campaign runs unless it is paused.
  until grep -qsF "$2" "$1/progress.json"; do
    kill -STOP $!
    sleep 0.3
    kill -CONT $!
    sleep 0.03
  done
  kill -9 $!
}
small="--system kvpaxos:minority-quorum --host sim --seed 1"

# Create a finished campaign, a killed campaign and two shards of a third.
found linlab run $small --cases 10 --out campaign --json >/dev/null
# The first checkpoint has no case yet, and so no coverage marks.
kill_campaign killed '"marks":{"' --host sim --seed 3 --cases 40
for part in 1 2; do
  found linlab run $small --cases 20 --shard $part/2 --out part-$part --json >/dev/null ||
    echo "shard $part found nothing"
done
# Create a finished default campaign, and one that was killed between its stages.
linlab run --cases 2 --seed 1 --workers 1 --out default >/dev/null
kill_campaign killed-default '"deployed":[{' --cases 2 --seed 1

# Create a corpus with its status, a shrunk scenario, mutation benchmark results with their tables,
# and a history.
mkdir corpus
cp "$checkout"/scenarios/mutants/{local-reads,no-dedup}.json corpus
linlab run --host sim --cases 2 --seed 1 --corpus corpus --record-status --out with-corpus >/dev/null || [ $? -eq 2 ]
rm -r with-corpus
found linlab shrink corpus/no-dedup.json --out shrunk.json --budget 50 >/dev/null
linlab mutants --mutants minority-quorum --trials 1 --cases 100 --out zoo.json >/dev/null
linlab tables zoo.json --out tables >/dev/null
cp "$checkout/examples/register-violation.json" history.json

source "$here/project.sh"

# Create a cluster whose replicas have a snapshot followed by log entries.
start() {
  node "$checkout/dist/cli/kvpaxos.js" dev --dir store "$@" --json >dev.json &
  store=$!
  until [ -s dev.json ]; do kill -0 $store; sleep 0.05; done
}
stop() {
  kill $store
  wait $store || true
}
start --port 0
stop
for file in store/r?.yaml; do printf 'settings: { snapshotEverySlots: 16 }\n' >>"$file"; done
rm dev.json
start
export KVPAXOS_ENDPOINTS=$(grep -o 'tcp://[^"]*' dev.json | paste -sd,)
rm dev.json
# with_client CODE: runs JavaScript with a connected `store`. The --ttl flag allows only 115 days.
with_client() {
  (cd "$checkout" && node --input-type=module -e "import { connect } from 'linlab/client';
    const store = await connect({ endpoints: process.env.KVPAXOS_ENDPOINTS.split(',') });
    const century = 100 * 365 * 86_400_000;
    $1;
    await store.close();")
}
put_lease="await store.put('lease', 'held', { ttlMs: century })"
with_client "$put_lease"
with_client "for (let n = 1; n <= 20; n++) await store.put('key-' + n, 'value ' + n)"
kvpaxos append greeting 'hello, wörld'
kvpaxos delete key-20
with_client "await store.commit({ if: { 'pair/a': null }, set: { 'pair/a': '1', 'pair/b': '2' }, ttlMs: century })"
stop
source "$here/backup.sh"
pack
