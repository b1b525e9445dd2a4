// Ends what a lab started and deletes its folder, however the lab ends: a shell that waits for the end of
// its standard input, which the system closes even for a process that was killed.

import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';

/**
 * Each line names all process groups that run now. What is dying may still write into the folder. Of whoever was
 * killed libfaketime leaves its shared memory behind.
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
while read -r line; do tidy "$line"; groups=$line; done
for group in $groups; do kill -s KILL -- "-$group"; done
tidy ''
rm -rf -- "$1" || { sleep 1; rm -rf -- "$1"; }`;

function spawnShell(folder: string) {
  return spawn('/bin/sh', ['-c', SCRIPT, 'linlab-keeper', folder], {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Ctrl-C reaches the lab's group alone.
    detached: true,
  });
}

export class Keeper {
  readonly #shell: ReturnType<typeof spawnShell>;
  readonly #ended: Promise<void>;

  constructor(folder: string) {
    this.#shell = spawnShell(folder);
    this.#ended = new Promise((ended) => {
      this.#shell.once('error', () => ended());
      this.#shell.once('exit', () => ended());
    });
    this.#shell.stdin.on('error', () => undefined);
    this.#shell.unref();
    (this.#shell.stdin as Socket).unref();
  }

  /** Call it whenever a process group was started or has ended. */
  keep(groups: readonly number[]): void {
    this.#shell.stdin.write(`${groups.join(' ')}\n`);
  }

  /** Resolves when nothing is left. */
  async finish(): Promise<void> {
    this.#shell.ref();
    this.#shell.stdin.end();
    await this.#ended;
  }
}
