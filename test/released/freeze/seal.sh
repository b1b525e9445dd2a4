#!/usr/bin/env bash
# Usage: bash seal.sh SNAPSHOT
# Writes the checksums that frozen.test.ts compares. It refuses to overwrite them.
set -euo pipefail -o noclobber
# Under skipLibCheck, an unresolved name becomes `any`, and so does every union that contains it.
node node_modules/typescript-7/bin/tsc --ignoreConfig --noEmit --module nodenext --types node \
  --customConditions @linlab/source --allowImportingTsExtensions "$1"/declarations/*.d.ts
cd "$1"
sums=$(find . -type f ! -name json-outputs.ts | cut -c3- | LC_ALL=C sort | xargs sha256sum)
echo "$sums" >SHA256SUMS
