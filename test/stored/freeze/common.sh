# Sourced by the scripts that take CHECKOUT and OUT as their first arguments. Enters an empty directory.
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
# new_project NAME: creates and enters a project that has the packages of the checkout.
new_project() {
  mkdir -p "$1/node_modules"
  cd "$1"
  ln -s "$checkout" node_modules/linlab
  ln -s "$checkout"/node_modules/{fast-check,porcupine-ts,zeromq} node_modules
  # The root of a checkout does not install these packages.
  ln -s "$here"/../../../node_modules/{pg,ioredis,level} node_modules
  echo '{ "type": "module" }' >package.json
  transcript=$PWD/transcript.jsonl
}
# hide_paths DIRECTORY: replaces the paths of this machine in its text files.
hide_paths() {
  # Stack traces and the commands of servers have absolute paths.
  local node=$(node -p process.execPath) repository=$(cd "$here/../../.." && pwd)
  { grep -rlIF -e "$work" -e "$checkout" -e "$repository" -e "$node" "$1" || true; } | xargs -r sed -i \
    "s|$work||g; s|$checkout|/project/node_modules/linlab|g; s|$repository|/project|g; s|$node|/usr/bin/node|g"
  # The commands of real processes name their temporary directories.
  local temporary=$(node -p 'os.tmpdir()')/linlab-
  { grep -rlIF "$temporary" "$1" || true; } | xargs -r sed -i "s|$temporary|/scratch/linlab-|g"
  # Crash points name the files of packages by relative paths.
  local relative=$(realpath --relative-to "$work" "$checkout")
  { grep -rlIF -e dev-dependencies -e "$relative" "$1" || true; } | xargs -r sed -i -E \
    "s|[./[:alnum:]_-]*/dev-dependencies/subjects/||g; s|$relative/|node_modules/linlab/|g"
}
# pack: stores everything that the script has created in OUT.
pack() {
  cd "$work"
  find . -name '*.html' -delete # Reports are 400 kB each and can be regenerated.
  hide_paths .
  node "$here/pack.mjs" "$work" "$out"
}
