/**
 * A queue of jobs in a table, taken by several workers.
 *
 * The race: a worker looks for a job that is ready and marks it afterwards; another one finds the same job
 * in between.
 */

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';
import type { Race } from 'porcupine-ts/race';

interface Job {
  readonly id: number;
  readonly task: string;
  readonly state: 'ready' | 'running' | 'done';
}

class Table {
  readonly #jobs: Job[] = [];

  async insert(task: string): Promise<number> {
    return this.#jobs.push({ id: this.#jobs.length, task, state: 'ready' });
  }
  async findReady(): Promise<Job | null> {
    return this.#jobs.find(({ state }) => state === 'ready') ?? null;
  }
  /** `update jobs set state = … where id = … and state = …`: how many rows that were. */
  async update(id: number, state: Job['state'], from?: Job['state']): Promise<number> {
    const job = this.#jobs[id];
    if (job === undefined || (from !== undefined && job.state !== from)) return 0;
    this.#jobs[id] = { ...job, state };
    return 1;
  }
}

export class Queue {
  protected readonly table: Table;

  constructor(table: Table) {
    this.table = table;
  }

  async add(task: string): Promise<void> {
    await this.table.insert(task);
  }

  /** The task of the oldest job that is ready; null: there is none. */
  async take(): Promise<string | null> {
    const job = await this.table.findReady();
    if (job === null) return null;
    await this.table.update(job.id, 'running');
    return job.task;
  }
}

/** Mended: only whoever changes the row from `ready` has the job. */
export class ClaimingQueue extends Queue {
  override async take(): Promise<string | null> {
    for (;;) {
      const job = await this.table.findReady();
      if (job === null) return null;
      if ((await this.table.update(job.id, 'running', 'ready')) === 1) return job.task;
    }
  }
}

export const raceOf = (Subject: typeof Queue, options: Partial<Race<Queue>> = {}) =>
  race<Queue>({
    object: (slow) => new Subject(slow(new Table())),
    calls: { add: [fc.constantFrom('mail', 'bill')], take: [] },
    ...options,
  });
