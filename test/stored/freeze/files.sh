#!/usr/bin/env bash
# Usage: bash files.sh CHECKOUT OUT
# Runs the commands of a built checkout to create the kinds of files that users keep across upgrades.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
checkout=$(cd "$1" && pwd)
mkdir -p "$2"
out=$(cd "$2" && pwd)
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
linlab() { node "$checkout/dist/cli/linlab.js" "$@"; }
kvpaxos() { node "$checkout/dist/cli/kvpaxos.js" "$@"; }
program() { find "$checkout"/{,checker/}dist/cli -maxdepth 1 -name "$1.js"; }
# record PROGRAM ARGUMENT...: runs a command and appends it to $transcript.
record() { node "$here/record.mjs" "$transcript" "$(program "$1")" "${@:2}"; }
# found COMMAND...: succeeds only if the command finds a violation and exits with code 1.
found() { "$@" && return 1 || [ $? -eq 1 ]; }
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
kill_campaign killed cases --host sim --seed 3 --cases 40
for part in 1 2; do
  found linlab run $small --cases 20 --shard $part/2 --out part-$part --json >/dev/null ||
    echo "shard $part found nothing"
done
find . -name report.html -delete # Reports are 400 kB each and can be regenerated.

# Create a corpus with its status, mutation benchmark results and the JSON output of each command.
mkdir corpus outputs
cp "$checkout"/scenarios/mutants/{local-reads,no-dedup}.json corpus
linlab run --host sim --cases 2 --seed 1 --corpus corpus --record-status --out with-corpus >/dev/null || [ $? -eq 2 ]
rm -r with-corpus
found linlab replay corpus/local-reads.json --host sim --json >outputs/replay.json
found linlab shrink corpus/no-dedup.json --out shrunk.json --budget 50 --json >outputs/shrink.json
linlab corpus corpus --json >outputs/corpus.json
linlab compare part-1 part-2 --json >outputs/compare.json || [ $? -eq 1 ]
linlab systems --json >outputs/systems.json
linlab run --nonsense --json >outputs/error.json || [ $? -eq 254 ]
linlab zoo --mutants minority-quorum --trials 1 --cases 100 --out zoo.json >/dev/null
linlab zoo --twins --cases 1 --json >outputs/twins.json
cp "$checkout/examples/register-violation.json" history.json
found linlab check history.json --spec register --json >outputs/check.json
found linlab recheck campaign/runs/*.run.json --json >outputs/recheck.json
linlab watch campaign --json >outputs/watch.json || [ $? -eq 1 ]

mkdir schemas
cp "$checkout"/dist/schemas/*.schema.json schemas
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
mv dev.json outputs/kvpaxos-dev.json
export KVPAXOS_ENDPOINTS=$(grep -o 'tcp://[^"]*' outputs/kvpaxos-dev.json | paste -sd,)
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
kvpaxos append greeting 'hello, wörld' --json >outputs/kvpaxos-result.json
kvpaxos get greeting --json >outputs/kvpaxos-get.json
kvpaxos delete key-20
with_client "await store.commit({ if: { 'pair/a': null }, set: { 'pair/a': '1', 'pair/b': '2' }, ttlMs: century })"
kvpaxos status --json >outputs/kvpaxos-status.json
stop
kvpaxos inspect store/r0 --json >outputs/kvpaxos-inspect.json
source "$here/operations.sh"

# Bundle kvpaxos itself for the rolling upgrade test.
mkdir -p kvpaxos/dist/cli
cp "$checkout/package.json" kvpaxos
"$checkout/node_modules/.bin/esbuild" "$checkout/dist/cli/kvpaxos.js" --outfile=kvpaxos/dist/cli/kvpaxos.js \
  --bundle --ignore-annotations --minify --legal-comments=none --platform=node --format=esm --target=node20 \
  --external:zeromq --external:esbuild \
  --banner:js='import { createRequire as from } from "node:module"; const require = from(import.meta.url);'

node "$here/pack.mjs" "$work" "$out"
