/** Finds unfinished jobs cheaply enough for every run. Without a look at their queue, such jobs seem lost. */

import { SETUP_OWNER } from '../engine/world.ts';
import { JOB_LISTS, WORKER_KEY, countUnfinished } from '../libraries/bullmq.ts';
import type { Effects } from './effects.ts';
import { bareName } from './effects.ts';
import type { Message } from './host.ts';
import type { Server } from './server.ts';

/** A job may use the data of a call once or twice, but only polling returns to it this often. */
const POLLS_MIN = 5;

interface Queue {
  readonly server: Server;
  readonly database: string;
  readonly prefix: string;
}

export class Queues {
  readonly #queues = new Map<string, Queue>();
  /** For each table or key that a call has written, the number of later requests by workers. */
  readonly #polls = new Map<string, number>();

  noteRequest({ content, origin }: Message, { named, written }: Effects, server: Server): void {
    const isWorker = origin.owner === SETUP_OWNER;
    for (const name of new Set((isWorker ? named : written).map(bareName))) {
      const polls = this.#polls.get(name);
      if (!isWorker) this.#polls.set(name, 0);
      else if (polls !== undefined) this.#polls.set(name, polls + 1);
    }
    if (!isWorker || content === undefined || !('commands' in content)) return;
    const database = content.database();
    for (const prefix of named.flatMap((key) => WORKER_KEY.exec(key)?.[1] ?? []))
      this.#queues.set(`${server.settings.name} ${database} ${prefix}`, {
        server,
        database,
        prefix,
      });
  }

  beginRun(): void {
    this.#queues.clear();
    this.#polls.clear();
  }

  /** Returns whether a call may be waiting for a job in a queue that `hasUnfinishedJobs` cannot read. */
  isPolledAfterWrite(): boolean {
    return this.#queues.size === 0 && [...this.#polls.values()].some((polls) => polls >= POLLS_MIN);
  }

  async hasUnfinishedJobs(): Promise<boolean> {
    const counts = [...this.#queues.values()].flatMap(({ server, database, prefix }) =>
      Object.entries(JOB_LISTS).map(async ([state, command]) => {
        const key = `${prefix}:${state}`;
        // A key of another type does not belong to a queue.
        const rows = await server.inspector
          ?.read([command, key, '0', '-1'], database)
          .catch(() => []);
        return countUnfinished(key, rows?.[0]);
      }),
    );
    return (await Promise.all(counts)).some((count) => count > 0);
  }
}
