// A pool of prestarted processes that wait for a replica configuration. Starting a process is the
// most expensive part of a short run, so the pool does it during the previous run, which is mostly
// idle.

import { Child } from '../../../platform/child.ts';

export class ReplicaProcessPool {
  readonly #bundle: string;
  #idle: Child[] = [];

  constructor(bundle: string) {
    this.#bundle = bundle;
  }

  /** Returns an idle process, or starts a new process if the pool is empty. */
  take(): Child {
    this.fill(1);
    return this.#idle.shift() as Child;
  }

  /** Starts processes until `count` are idle. */
  fill(count: number): void {
    this.#idle = this.#idle.filter(({ exit }) => exit === null);
    while (this.#idle.length < count) this.#idle.push(new Child(process.execPath, [this.#bundle]));
  }

  /** Kills all idle processes. */
  close(): void {
    for (const child of this.#idle.splice(0)) void child.kill();
  }
}
