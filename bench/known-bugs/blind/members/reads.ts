// The reads that wait at a node, first for the leader's commit index and then until the node has applied it.

import type { Log } from './log.ts';
import type { Respond } from './messages.ts';
import { STATUS } from './messages.ts';
import { ELECTION_MS } from './timing.ts';

interface Read {
  readonly key: string;
  readonly respond: Respond;
  readonly timer: NodeJS.Timeout;
  /** Infinite until the leader has answered, and null if it has refused. */
  index: number | null;
}

export class Reads {
  readonly #log: Log;
  readonly #waiting = new Map<number, Read>();
  /** An answer to a read from before a restart must not match a new one. */
  #lastId = Math.floor(Math.random() * 1e9);

  constructor(log: Log) {
    this.#log = log;
  }

  /** Returns the ID of the new read. */
  add(key: string, respond: Respond): number {
    const id = ++this.#lastId;
    const timer = setTimeout(() => this.setIndex(id, null), ELECTION_MS);
    this.#waiting.set(id, { key, respond, timer, index: Infinity });
    return id;
  }

  setIndex(id: number, index: number | null): void {
    const read = this.#waiting.get(id);
    if (read) read.index = index;
    this.answer();
  }

  answer(): void {
    for (const [id, { key, respond, timer, index }] of this.#waiting) {
      if (index !== null && index > this.#log.commit) continue;
      this.#waiting.delete(id);
      clearTimeout(timer);
      if (index === null) respond(STATUS.notLeader);
      else respond(STATUS.ok, { value: this.#log.machine.data[key] ?? null });
    }
  }
}
