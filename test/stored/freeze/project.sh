# Sourced by files.sh. Builds project/, a user's project with its own systems and stored failures,
# and records the commands that read those files.
new_project project
cp "$here"/../programs/* "$checkout/checker/examples/stale-read.edn" .
rm level*
cat >write-skew.edn <<'EDN'
{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:append 2 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:r 2 nil] [:append 1 1]]}
{:process 0, :type :ok, :f :txn, :value [[:r 1 []] [:append 2 1]]}
{:process 1, :type :ok, :f :txn, :value [[:r 2 []] [:append 1 1]]}
{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:r 2 nil]]}
{:process 0, :type :ok, :f :txn, :value [[:r 1 [1]] [:r 2 [1]]]}
EDN
cat >node.mjs <<'NODE'
#!/usr/bin/env node
import { createInterface } from 'node:readline';
for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id, value: 99 };
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
}
NODE
chmod +x node.mjs

journals='compact exception lease lock-exit lock-throw locked zeros'
for kind in object http cluster crash-point notes $journals; do
  found linlab run --system ./$kind-system.ts --seed 1 --cases 200 --findings 1 --workers 1 --out $kind >/dev/null
done
export STORED_TOKEN=only-for-this-test-4711
found linlab run --system ./secret-system.ts --seed 1 --cases 20 --findings 1 --workers 1 --out secret >/dev/null
found linlab run --system ./stall-system.ts --seed 1 --cases 20 --findings 1 --workers 1 --no-shrink --out stall >/dev/null
# The second of these run records has the events that its faults have waited for.
found linlab run --system ./watched-system.ts --seed 1 --cases 40 --findings 2 --workers 1 --no-shrink --out watched >/dev/null
linlab run --system ./outside-system.ts --seed 1 --cases 3 --workers 1 --out outside >/dev/null || [ $? -eq 2 ]
linlab run --host sim --cases 2 --seed 1 --workers 1 --out passed >/dev/null
found linlab maelstrom -w lin-kv --bin ./node.mjs --node-count 1 --seed 1 --cases 3 --workers 1 --out maelstrom >/dev/null
found "$checkout/node_modules/.bin/tsx" -e \
  "import('./race.ts').then(({ raceCache }) => raceCache({ keep: 'race-failures', runs: 1000 }))" 2>/dev/null
found "$checkout/node_modules/.bin/tsx" -e \
  "import('./workflow.ts').then(({ raceShop }) => raceShop({ keep: 'race-failures', runs: 1000 }))" 2>/dev/null
RACE_ACCEPT=1 "$checkout/node_modules/.bin/tsx" -e \
  "import('./race.ts').then(({ raceCache }) => raceCache({ keep: 'race-accepted', runs: 1000 }))"
kill_campaign killed-plan '"observations":{"' --system ./synced-notes-system.ts --seed 1 --until plan
node -e 'const scenario = require(process.argv[1]);
  delete scenario.expected;
  scenario.faults[0].lost = { sectors: [0, 1] };
  fs.writeFileSync("lost-sector.json", JSON.stringify(scenario));' ./notes/findings/*.json
node -e 'fs.writeFileSync("slow-poll.json", JSON.stringify({ ...require(process.argv[1]), pollMs: 400 }));' ./lease/findings/*.json
linlab replay slow-poll.json --system ./lease-system.ts --update >/dev/null || [ $? -eq 1 ]
mirrors='background one-shot sectors-min turn value-file'
for name in $mirrors; do
  linlab replay $name.yaml --system ./mirror-system.ts --exact --update --json >/dev/null || [ $? -eq 1 ]
done
eager='quiet slow-disk'
for name in $eager; do
  linlab replay $name.yaml --system ./eager-system.ts --exact --update >/dev/null || [ $? -eq 1 ]
done
found linlab replay triggers.yaml --system ./watched-system.ts --exact --update >/dev/null
"$checkout/node_modules/.bin/tsx" "$here/services.ts"
cp "$checkout"/scenarios/{crafted/commits.yaml,mutants/commit-in-parts.json,found/{restart-with-other-settings,disputed-replica-leads}.json} .

for kind in object http cluster crash-point notes maelstrom; do
  system=$([ $kind = maelstrom ] || echo "--system ./$kind-system.ts")
  record linlab replay $kind/findings/*.json $system --json
  [ $kind = notes ] || record linlab recheck $kind/runs/*.run.json --json
  record linlab report $kind $system
done
for kind in cluster secret $journals; do
  record linlab replay $kind/findings/*.json --system ./$kind-system.ts --exact --expected --json
done
for name in $mirrors; do
  record linlab replay $name.yaml --system ./mirror-system.ts --exact --expected --json
done
for name in $eager; do
  record linlab replay $name.yaml --system ./eager-system.ts --exact --expected --json
done
record linlab replay triggers.yaml --system ./watched-system.ts --exact --expected --json
for kind in lease lock-exit stall; do
  record linlab recheck $kind/runs/*.run.json --json
done
record linlab replay watched/findings/02-*.json --system ./watched-system.ts --exact --expected --json
record linlab recheck watched/runs/02-*.run.json --json
for kind in outside stall watched; do
  record linlab report $kind --system ./$kind-system.ts
done
record linlab report passed
record linlab report exception --system ./exception-system.ts
record linlab replay slow-poll.json --system ./lease-system.ts --exact --expected --json
record linlab replay lost-sector.json --system ./notes-system.ts --exact --json
record linlab replay commits.yaml --host sim --json
record linlab replay commit-in-parts.json --host sim --json
record linlab replay restart-with-other-settings.json --host sim --json
record linlab replay disputed-replica-leads.json --host sim --json
for format in lin-hist jepsen-edn linlab; do
  node "$(program porcupine-ts)" convert stale-read.edn --to $format --out history.$format
  record porcupine-ts check history.$format --json
done
record porcupine-ts page race-failures/cache.json --json
record porcupine-ts page race-failures/shop.json --json
for level in snapshot-isolation serializable; do
  record porcupine-ts check write-skew.edn --isolation $level --json
done
record porcupine-ts page service-failures/postgres.json --json
rm -r node_modules services.ts
cd ..
