#!/usr/bin/env bash
# Usage: bash leveldb.sh CHECKOUT OUT BUG...
# Writes OUT/leveldb.zip, a project with one finding for each given bug of level-server.mjs.
source "$(dirname "$0")/common.sh"
new_project leveldb
cp "$here"/../programs/level* .
for bug in "${@:3}"; do
  system="--system ./level-$bug-system.ts"
  # A short search does not find every bug.
  if [ -f level-$bug.yaml ]; then
    linlab replay level-$bug.yaml $system --exact --update >/dev/null || [ $? -eq 1 ]
    record linlab replay level-$bug.yaml $system --exact --expected --json
    continue
  fi
  found linlab run $system --seed 1 --cases 300 --findings 1 --workers 1 --out $bug >/dev/null
  record linlab replay $bug/findings/*.json $system --exact --expected --json
  record linlab recheck $bug/runs/*.run.json --json
  record linlab report $bug $system
done
rm -r node_modules
pack
