// A pool of prestarted processes that wait for a replica configuration. Starting a process is the
// most expensive part of a short run, so the pool does it during the previous run, which is mostly
// idle.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';

/** A child process with piped stdin, stdout and stderr. */
export type LabProcess = ReturnType<typeof spawnProcess>;

function spawnProcess(bundle: string) {
  const child = spawn(process.execPath, [bundle], { stdio: ['pipe', 'pipe', 'pipe'] });
  child.stdin.on('error', () => undefined);
  return child;
}

export class ReplicaProcessPool {
  readonly #bundle: string;
  readonly #idle: LabProcess[] = [];

  constructor(bundle: string) {
    this.#bundle = bundle;
  }

  /** Returns an idle process, or starts a new process if the pool is empty. */
  take(): LabProcess {
    return this.#idle.shift() ?? spawnProcess(this.#bundle);
  }

  /** Starts processes until `count` are idle. */
  fill(count: number): void {
    while (this.#idle.length < count) {
      const child = spawnProcess(this.#bundle);
      this.#idle.push(child);
      child.once('exit', () => this.#remove(child));
      child.once('error', () => this.#remove(child));
    }
  }

  #remove(child: ChildProcess): void {
    const index = this.#idle.findIndex((candidate) => candidate === child);
    if (index >= 0) this.#idle.splice(index, 1);
  }

  /** Kills all idle processes. */
  close(): void {
    for (const child of this.#idle.splice(0)) child.kill('SIGKILL');
  }
}
