// A watchdog that kills the processes linlab started and deletes their directories, however linlab
// exits. The watchdog is a shell that waits for its stdin to close, which happens even if linlab is
// killed.

import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';

/**
 * Each input line lists the running process groups, a colon, and the process tree tags (see
 * `createTag`). A dying process may still fork or write files, so both killing and deleting are
 * retried. The script also removes the shared memory that libfaketime leaves behind when killed.
 */
const SCRIPT = `
tidy() {
  for group in $groups; do
    case " $1 " in *" $group "*) continue ;; esac
    for file in "/dev/shm/faketime_shm_$group" "/dev/shm/sem.faketime_sem_$group"; do
      if [ -e "$file" ]; then rm -f "$file"; fi
    done
  done
}
groups= tags=
while IFS=: read -r line rest; do tidy "$line"; groups=$line; tags=$rest; done
for group in $groups; do kill -s KILL -- "-$group"; done
for tag in $tags; do
  for attempt in 1 2 3; do
    pids=$(grep -ls "^Max file locks  *$tag " /proc/[0-9]*/limits | cut -d / -f 3)
    [ -n "$pids" ] && [ /proc/self -ef "/proc/$$" ] || break
    kill -s KILL $pids
  done
done
tidy ''
rm -rf -- "$@" || { sleep 1; rm -rf -- "$@"; }`;

function spawnShell(directories: readonly string[]) {
  return spawn('/bin/sh', ['-c', SCRIPT, 'linlab-watchdog', ...directories], {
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
    (this.#shell.stdin as Socket).unref();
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
