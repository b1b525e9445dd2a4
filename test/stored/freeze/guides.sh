#!/usr/bin/env bash
# Usage: bash guides.sh CHECKOUT OUT
# Writes OUT/guides.zip with the handwritten manual, the templates and the examples of a checkout,
# and the findings of their faulty programs.
source "$(dirname "$0")/common.sh"
mkdir guides
cd "$checkout"
git ls-files -z -- README.md docs/tutorial.md docs/guides docs/kvpaxos/{usage,runbook}.md checker/examples \
  ':(glob)'{docs/reference/*.md,checker/*.md,checker/docs/*.md,examples/*.{ts,mjs}} \
  ':!docs/guides/upgrading.md' |
  xargs -0 cp --parents -t "$work/guides"
cd "$work"
new_project project
mkdir node_modules/@electric-sql
ln -s "$here/../../../node_modules/@electric-sql/pglite" node_modules/@electric-sql
"$checkout/node_modules/.bin/tsx" "$here/guide-findings.ts" "$work/guides"
cd "$work"
rm -r project
hide_paths guides/findings
node "$here/pack.mjs" "$work" "$out"
