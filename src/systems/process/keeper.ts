// Ends what a lab started and deletes its folder, however the lab ends: a shell that waits for the end of
// its standard input, which the system closes even for a process that was killed.

import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';

/**
 * Each line lists the running process groups, a colon, and the tags of process trees (process-tree.ts). A dying
 * process may still fork or write to a folder, so both steps retry. A killed libfaketime leaves shared memory behind.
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

function spawnShell(folders: readonly string[]) {
  return spawn('/bin/sh', ['-c', SCRIPT, 'linlab-keeper', ...folders], {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Ctrl-C reaches the lab's group alone.
    detached: true,
  });
}

export class Keeper {
  readonly #shell: ReturnType<typeof spawnShell>;
  readonly #ended: Promise<void>;

  constructor(...folders: readonly string[]) {
    this.#shell = spawnShell(folders);
    this.#ended = new Promise((ended) => {
      this.#shell.once('error', () => ended());
      this.#shell.once('exit', () => ended());
    });
    this.#shell.stdin.on('error', () => undefined);
    this.#shell.unref();
    (this.#shell.stdin as Socket).unref();
  }

  /** Call it whenever a process group was started or has ended. */
  keep(groups: readonly number[], tags: readonly number[] = []): void {
    this.#shell.stdin.write(`${groups.join(' ')}:${tags.join(' ')}\n`);
  }

  /** Resolves when nothing is left. */
  async finish(): Promise<void> {
    this.#shell.ref();
    this.#shell.stdin.end();
    await this.#ended;
  }
}
