#!/usr/bin/env bash
# The checker's tests, a replica's flags and a short campaign on Node 24, as conda-forge builds it: `micromamba` installs it.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
micromamba create -y -q -p "$work/node" -c conda-forge nodejs=24
export PATH="$work/node/bin:$PATH"
cd "$root"
node --version | grep '^v24\.'
node node_modules/vitest/vitest.mjs run --project 'unit*' checker heap-flags
node --import tsx -C @linlab/source src/cli/linlab.ts run --host zeromq --cases 10 --seed 24 --out "$work/out" --json
