#!/usr/bin/env bash
# Usage: bash server.sh CHECKOUT OUT
# Bundles the kvpaxos program and the client library of a built checkout as OUT/kvpaxos.zip.
set -euo pipefail
checkout=$(cd "$1" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/kvpaxos"
cp "$checkout/package.json" "$work/kvpaxos"
for file in dist/cli/kvpaxos.js dist/kvpaxos/runtime/client/connect.js; do
  "$checkout/node_modules/.bin/esbuild" "$checkout/$file" --outfile="$work/kvpaxos/$file" \
    --bundle --ignore-annotations --minify --legal-comments=none --platform=node --format=esm --target=node20 \
    --external:zeromq --external:esbuild \
    --banner:js='import { createRequire as from } from "node:module"; const require = from(import.meta.url);'
done
mkdir -p "$2"
node "$(dirname "$0")/pack.mjs" "$work" "$2"
