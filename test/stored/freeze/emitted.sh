#!/usr/bin/env bash
# Usage: bash emitted.sh CHECKOUT OUT
# Writes OUT/emitted.zip with two tests from `replay --emit-test`. One fails, and the other passes.
source "$(dirname "$0")/common.sh"
new_project emitted
cp "$checkout"/examples/cluster{.ts,-server.mjs} .
found linlab run --system ./cluster.ts --seed 1 --findings 1 --workers 1 --out bug >/dev/null
found linlab replay bug/findings/*.json --system ./cluster.ts --emit-test failing.test.ts >/dev/null
linlab replay "$checkout/scenarios/mutants/commit-in-parts.json" --system kvpaxos --budget 5 \
  --emit-test passing.test.ts >/dev/null
rm -r bug node_modules cluster*.* package.json
pack
