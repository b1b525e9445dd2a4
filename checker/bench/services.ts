/**
 * Measures `race` with each SQL library on a real server: the runs and seconds until a lost update
 * is found and shrunk, and the speed of the form with a row lock.
 *
 * Usage: npm run bench -- services [SEEDS] [RUNS]
 */

import { createPool } from 'mysql2/promise';
import pg from 'pg';
import { RaceError, race } from '../src/race/index.ts';
import { key } from '../test/race/services/search.ts';
import { startMariadb, startPostgres } from '../../test/support/database-servers.ts';
import {
  MYSQL_LIBRARIES,
  POSTGRES_LIBRARIES,
  ROWS,
  SCHEMA,
} from '../test/race/services/sql-libraries.ts';

const [seeds = 9, runs = 500] = process.argv.slice(2).map(Number);

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

const secondsSince = (startMs: number): number => (performance.now() - startMs) / 1000;

for (const name of ['PostgreSQL', 'MariaDB']) {
  const isPostgres = name === 'PostgreSQL';
  const server = await (isPostgres ? startPostgres() : startMariadb());
  const admin: { query(sql: string): Promise<unknown>; end(): Promise<void> } = isPostgres
    ? new pg.Pool({ connectionString: server.url })
    : createPool(server.url);
  for (const statement of [SCHEMA, ROWS]) await admin.query(statement);
  for (const [library, open] of Object.entries(isPostgres ? POSTGRES_LIBRARIES : MYSQL_LIBRARIES)) {
    const bank = await open(server.url);
    const search = (locks: boolean, seed: number): Promise<unknown> =>
      race({
        services: [server.url],
        reset: () => admin.query('update accounts set balance = 0'),
        object: () => ({ deposit: (id: string) => bank.deposit(id, locks) }),
        calls: { deposit: [key] },
        seed,
        runs,
        keep: false,
      });
    const [found, times] = [[] as number[], [] as number[]];
    for (let seed = 0; seed < seeds; seed++) {
      const startMs = performance.now();
      const error = await search(false, seed * 10_001).catch((thrown: unknown) => thrown);
      found.push(
        error instanceof RaceError ? Number(/in run (\d+)/.exec(error.message)?.[1]) : Infinity,
      );
      times.push(secondsSince(startMs));
    }
    const startMs = performance.now();
    await search(true, 1);
    const speed = (runs / secondsSince(startMs)).toFixed(0);
    console.log(
      `${name}, ${library}: found in run ${median(found)} (max ${Math.max(...found)}) and shrunk in ${median(times).toFixed(1)} s; with a lock, passed ${runs} runs at ${speed} per second`,
    );
    await bank.close();
  }
  await admin.end();
  await server.stop();
}
