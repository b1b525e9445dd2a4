// A watchdog that kills the processes linlab started and deletes their directories, however linlab
// exits. The watchdog waits for its stdin to close, which happens even if linlab is killed.

import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { isWindows } from './host.ts';

/**
 * Each input line lists the running process groups, a colon, and the process tree tags (see
 * `createTag`). A dying process may still fork or write files, so both killing and deleting are
 * retried. Without /proc, `ps` finds the descendants that have left their group. The script also
 * removes the shared memory that libfaketime leaves behind when killed, and the System V segments of programs
 * such as PostgreSQL. A segment from before `sinceSeconds` belongs to an earlier process with the same PID.
 */
const scriptFor = (sinceSeconds: number): string => `
segments=
note() {
  [ -r /proc/sysvipc/shm ] || return
  while read -r key id mode size creator last users uid gid cuid cgid attached detached changed rest; do
    for pid; do
      if [ "$pid" = "$creator" ] && [ "$changed" -ge ${String(sinceSeconds)} ]; then segments="$segments $id"; fi
    done
  done </proc/sysvipc/shm
}
tidy() {
  for group in $groups; do
    case " $1 " in *" $group "*) continue ;; esac
    note "$group"
    for file in "/dev/shm/faketime_shm_$group" "/dev/shm/sem.faketime_sem_$group"; do
      if [ -e "$file" ]; then rm -f "$file"; fi
    done
  done
}
[ /proc/self -ef "/proc/$$" ] && hasProc=1 || hasProc=
tagged() {
  [ -n "$hasProc" ] && grep -ls "^Max file locks  *$1 " /proc/[0-9]*/limits | cut -d / -f 3
}
groups= tags=
while IFS=: read -r line rest; do tidy "$line"; groups=$line; tags=$rest; done
if [ -n "$groups" ] && [ ! -e /proc/self/stat ]; then
  kill -s KILL $(ps -A -o pid= -o ppid= -o pgid= | awk -v groups=" $groups " '
    function visit(pid, child) {
      if (seen[pid]++) return
      print pid
      for (child in parent) if (parent[child] == pid) visit(child)
    }
    { parent[$1] = $2; if (index(groups, " " $3 " ")) roots[$1] = 1 }
    END { for (pid in roots) visit(pid) }')
fi
# A killed process can no longer be found by its tag.
[ -n "$groups" ] && for tag in $tags; do note $(tagged "$tag"); done
for group in $groups; do kill -s KILL -- "-$group"; done
for tag in $tags; do
  for attempt in 1 2 3; do
    pids=$(tagged "$tag")
    [ -n "$pids" ] || break
    note $pids
    kill -s KILL $pids
  done
done
tidy ''
for id in $segments; do ipcrm -m "$id"; done
rm -rf -- "$@" || { sleep 1; rm -rf -- "$@"; }`;

/** Does the same in Node.js, which needs far more time and memory than a shell. */
const WINDOWS_SCRIPT = `
const attempt = (action) => { try { action(); } catch {} };
let groups = [];
const lines = require('node:readline').createInterface({ input: process.stdin });
lines.on('line', (line) => (groups = line.split(':')[0].match(/[0-9]+/g) ?? []));
process.on('exit', () => {
  for (const pid of groups) {
    const { status } = require('node:child_process').spawnSync('taskkill', ['/pid', pid, '/t', '/f'], { windowsHide: true });
    if (status !== 0) attempt(() => process.kill(Number(pid)));
  }
  for (const path of process.argv.slice(2))
    attempt(() => require('node:fs').rmSync(path, { recursive: true, force: true, maxRetries: 5 }));
});`;

function spawnShell(directories: readonly string[]) {
  const [file, ...script] = isWindows
    ? [process.execPath, '-e', WINDOWS_SCRIPT]
    : ['/bin/sh', '-c', scriptFor(Math.floor(Date.now() / 1000) - 1)];
  return spawn(file, [...script, 'linlab-watchdog', ...directories], {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Use a separate process group, so that Ctrl-C does not kill the watchdog.
    detached: true,
  });
}

export class Watchdog {
  readonly #shell: ReturnType<typeof spawnShell>;
  readonly #exited: Promise<void>;

  constructor(...directories: readonly string[]) {
    this.#shell = spawnShell(directories);
    this.#exited = new Promise((resolve) => {
      this.#shell.once('error', () => resolve());
      this.#shell.once('exit', () => resolve());
    });
    this.#shell.stdin.on('error', () => undefined);
    this.#shell.unref();
    // On Bun, the pipe is not a socket.
    (this.#shell.stdin as Partial<Socket>).unref?.();
  }

  /**
   * Replaces the list of processes to kill on exit. Call this whenever a process group starts or
   * exits.
   */
  track(groups: readonly number[], tags: readonly number[] = []): void {
    this.#shell.stdin.write(`${groups.join(' ')}:${tags.join(' ')}\n`);
  }

  /** Triggers the cleanup and waits for it to finish. */
  async finish(): Promise<void> {
    this.#shell.ref();
    this.#shell.stdin.end();
    await this.#exited;
  }
}
