/** For each protocol: a counter to race, and the work of a bystander that uses the same server. */

import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { createPool } from 'mysql2/promise';
import pg from 'pg';
import { sleep } from './search.ts';

export type Send = (command: string) => Promise<unknown>;

export interface Client {
  /** Runs `work` on one connection. */
  session<T>(work: (send: Send) => Promise<T>): Promise<T>;
  close(): unknown;
}

export interface Workload {
  connect(url: string): Client;
  readonly schema: readonly string[];
  readonly reset: string;
  add(send: Send, isAtomic: boolean): Promise<unknown>;
  /** The bystander's first and last commands, which clear and read its data. */
  readonly frame: readonly [clear: string, read: string];
  /** Sequences of commands for the bystander. */
  readonly tasks: readonly (readonly string[])[];
}

export const LOCK_MS = 5_000;

const SQL = {
  schema: [
    'create table counter (n int)',
    'insert into counter values (0)',
    'create table ledger (n int)',
  ],
  reset: 'update counter set n = 0',
  async add(send, isAtomic) {
    await send('begin');
    const [{ n }] = (await send(`select n from counter ${isAtomic ? 'for update' : ''}`)) as [
      { n: number },
    ];
    await send(`update counter set n = ${n + 1}`);
    await send('commit');
    return n;
  },
  frame: ['delete from ledger', 'select n from ledger order by n'],
  tasks: [
    ['begin', 'insert into ledger values (-1)', 'insert into ledger values (1)', 'commit'],
    ['begin', 'insert into ledger values (2)', 'insert into ledger values (3)', 'rollback'],
    ['begin', 'select nothing', 'insert into ledger values (4)', 'commit'],
    ['insert into ledger select count(*) from ledger'],
  ],
} as const satisfies Partial<Workload>;

const postgres: Workload = {
  ...SQL,
  connect(connectionString) {
    const pool = new pg.Pool({ connectionString }).on('error', () => {});
    return {
      async session(work) {
        const client = await pool.connect();
        return work(async (sql) => (await client.query(sql)).rows).finally(() => client.release());
      },
      close: () => pool.end(),
    };
  },
  tasks: [
    ...SQL.tasks,
    ['begin', 'set transaction isolation level serializable', 'show deadlock_timeout', 'commit'],
  ],
};

const mariadb: Workload = {
  ...SQL,
  connect(url) {
    const pool = createPool(url);
    return {
      async session(work) {
        const client = await pool.getConnection();
        return work(async (sql) => (await client.query(sql))[0]).finally(() => client.release());
      },
      close: () => pool.end(),
    };
  },
  tasks: [
    ...SQL.tasks,
    ['insert into ledger values (5), (6)', 'select row_count()'],
    ['select 1 / 0', 'show warnings'],
  ],
};

const mongodb: Workload = {
  connect(url) {
    const client = new MongoClient(url);
    return {
      session: (work) =>
        client.withSession((session) =>
          work(async (command) => {
            const [action = '', name = 'ledger', value] = command.split(' ');
            const [items, n] = [
              client.db().collection<{ _id: number; n: number }>(name),
              Number(value),
            ];
            const actions: Record<string, () => unknown> = {
              begin: () => session.startTransaction(),
              commit: () => session.commitTransaction(),
              abort: () => session.abortTransaction(),
              clear: () => items.deleteMany({}, { session }),
              insert: () => items.insertOne({ _id: n, n }, { session }),
              set: () => items.updateOne({}, { $set: { n } }, { session }),
              add: () => items.findOneAndUpdate({}, { $inc: { n } }, { session }),
              read: () =>
                items
                  .find({}, { session, batchSize: 2 })
                  .map((item) => item.n)
                  .toArray(),
            };
            return actions[action]?.();
          }),
        ),
      close: () => client.close(),
    };
  },
  schema: ['insert counter 0', 'insert ledger 0'],
  reset: 'set counter 0',
  async add(send, isAtomic) {
    if (isAtomic) return send('add counter 1');
    const n = Number(await send('read counter'));
    await send(`set counter ${n + 1}`);
    return n;
  },
  frame: ['clear', 'read'],
  tasks: [
    ['begin', 'insert ledger -1', 'insert ledger 1', 'commit'],
    ['begin', 'insert ledger 2', 'insert ledger 3', 'abort'],
    ['insert ledger 4', 'insert ledger 4'],
  ],
};

const redis: Workload = {
  connect(url) {
    const idle: Redis[] = [];
    return {
      session(work) {
        const client = idle.pop() ?? new Redis(url);
        return work((command) => client.call(...(command.split(' ') as [string]))).finally(() =>
          idle.push(client),
        );
      },
      close: () => idle.forEach((client) => client.disconnect()),
    };
  },
  schema: [],
  reset: 'del counter',
  async add(send, isAtomic) {
    await send(`set lock held px ${LOCK_MS}`);
    if (isAtomic) return send('incr counter');
    const n = Number(await send('get counter'));
    await send(`set counter ${n + 1}`);
    return n;
  },
  frame: ['del ledger lease', 'mget ledger lease'],
  tasks: [
    ['watch ledger', 'multi', 'incr ledger', 'incr ledger', 'exec'],
    ['multi', 'incr ledger', 'discard'],
    ['set lease held px 600000', 'pexpire lease 700000 gt'],
    ['blpop nothing 0.01'],
  ],
};

const http: Workload = {
  connect: (url) => ({
    session: (work) => work(async (path) => (await fetch(`${url}/${path}`)).text()),
    close() {},
  }),
  schema: [],
  reset: 'counter/set/0',
  async add(send, isAtomic) {
    return isAtomic
      ? send('counter/add/1')
      : send(`counter/set/${Number(await send('counter/add/0')) + 1}`);
  },
  frame: ['ledger/set/0', 'ledger/add/0'],
  tasks: [['ledger/add/1', 'ledger/add/2'], ['ledger/set/7'], ['ledger/stream/1']],
};

export const WORKLOADS = { postgres, pgbouncer: postgres, mariadb, mongodb, redis, http };

/** Returns the reply to each command. */
export const perform = (client: Client, commands: readonly string[], pauseMs = 0) =>
  client.session(async (send) => {
    const replies: unknown[] = [];
    for (const command of commands) {
      replies.push(await send(command).catch(String));
      if (pauseMs > 0) await sleep(pauseMs);
    }
    return replies;
  });

export const counterRace = (
  workload: Workload,
  url: string,
  client: Client,
  isAtomic: boolean,
) => ({
  services: [url],
  keep: false as const,
  clients: 2,
  reset: () => perform(client, [workload.reset]),
  object: () => ({ add: () => client.session((send) => workload.add(send, isAtomic)) }),
  calls: { add: [] as [] },
});
