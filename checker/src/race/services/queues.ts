/** Finds the unfinished jobs of BullMQ workers. Without a look at their queue, such jobs seem lost. */

import { SETUP_OWNER } from '../world.ts';
import type { Effects } from './effects.ts';
import type { Message } from './host.ts';
import type { Server } from './server.ts';

/** Only a worker names this key. A queue without a worker keeps its jobs forever. */
const WORKER_KEY = /^(.+):stalled$/;

/** For each key that holds unfinished jobs, the command that counts them. */
const COUNTERS = { wait: 'llen', active: 'llen', delayed: 'zcard', prioritized: 'zcard' } as const;

interface Queue {
  readonly server: Server;
  readonly database: string;
  readonly prefix: string;
}

export class Queues {
  readonly #queues = new Map<string, Queue>();

  noteRequest({ content, origin }: Message, { named }: Effects, server: Server): void {
    if (origin.owner !== SETUP_OWNER || content === undefined || !('commands' in content)) return;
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
  }

  async hasUnfinishedJobs(): Promise<boolean> {
    const counts = [...this.#queues.values()].flatMap(({ server, database, prefix }) =>
      Object.entries(COUNTERS).map(async ([state, command]) => {
        // A key of another type does not belong to a queue.
        const rows = await server.monitor
          ?.read([command, `${prefix}:${state}`], database)
          .catch(() => []);
        return Number(rows?.[0]?.[0]);
      }),
    );
    return (await Promise.all(counts)).some((count) => count > 0);
  }
}
