/** Tests runs that leave a client unusable for the runs after them. */

// @module-tag own-process

import pg from 'pg';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { RaceError } from '../../../src/race/index.ts';
import { PASSED } from './search.ts';
import { startPostgres } from '../../../../test/support/database-servers.ts';
import type { Options } from './verdicts.ts';
import { raceOn, search, useService } from './verdicts.ts';

const BROKEN = 'a shared client is unusable after this run: ';
const ADD = 'update tally set n = n + 1 returning n';
const CLEAR = 'update tally set n = 0';
const TIMEOUT_MS = 3_000;
const ignore = () => {};

describe.skipIf(missing('postgres'))('a client that the runs share', () => {
  let url: string;
  let admin: pg.Pool;
  const createPool = (max: number) =>
    new pg.Pool({ connectionString: url, max })
      .on('error', ignore)
      .on('connect', (client) => client.on('error', ignore));
  const connect = async () => {
    const client = new pg.Client(url).on('error', ignore);
    await client.connect();
    onTestFinished(() => client.end());
    return client;
  };
  beforeAll(async () => {
    const server = await startPostgres();
    ({ url } = server);
    admin = createPool(2);
    await admin.query('create table tally as select 0 as n');
    useService({ services: [{ url, fails: ['lost'], timeoutMs: TIMEOUT_MS }], clients: 1 });
    return () => admin.end().then(() => server.stop());
  });

  /** Runs a method that keeps its connection after an error, unless it is fixed. */
  const raceWithPool = (statement: string, options: Options = {}, isFixed = false) => {
    const pool = createPool(8);
    const op = async () => {
      const client = await pool.connect();
      const { rows } = await client.query(statement).catch((error: Error) => {
        if (isFixed) client.release(error);
        throw error;
      });
      client.release();
      return rows;
    };
    return raceOn(op, { runs: 200, reset: () => pool.query(CLEAR), ...options });
  };

  it(
    'is a finding if faults exhaust a pool, and its replay passes after the fix',
    { tags: 'search' },
    async () => {
      const error = (await raceWithPool(ADD).catch((thrown: unknown) => thrown)) as RaceError;
      expect(error.name).toBe('RaceError');
      expect(error.message).toContain('connection lost');
      const options = { replay: String(error.findings[0]?.replay), runs: undefined as never };
      await expect(raceWithPool(ADD, options)).rejects.toThrow('connection lost');
      await expect(raceWithPool(ADD, options, true)).resolves.toBeDefined();
    },
  );

  it('is a finding if errors exhaust a pool, whether or not `reset` uses it', async () => {
    const services = [{ url, timeoutMs: TIMEOUT_MS }];
    const options = { services, replay: '[["op",1]] @ reuse', runs: undefined as never };
    await expect(raceWithPool('select 1 / 0', options)).rejects.toThrow(
      `${BROKEN}\`reset\` waited`,
    );
    await expect(
      raceWithPool('select 1 / 0', { ...options, reset: () => admin.query(CLEAR) }),
    ).rejects.toThrow(`${BROKEN}the next call sends no request`);
  });

  it('is a finding if a fault ends the connection that `reset` needs', async () => {
    const client = await connect();
    const op = async () => (await client.query(ADD)).rows;
    const message = await search(op, { reset: () => client.query(CLEAR) });
    expect(message).toContain(`${BROKEN}\`reset\` throws Error: Client`);
    expect(message).toMatch(/replay: '.* @ reuse .*\/lost/);
  });

  it('is a finding if a fault ends a connection that only the calls use', async () => {
    const client = await connect();
    const op = async () => (await client.query(ADD)).rows;
    expect(await search(op, { reset: () => admin.query(CLEAR) })).toContain(
      `${BROKEN}the next call fails without a request`,
    );
  });

  it('passes if it needs a moment to reconnect', async () => {
    let failures = 0;
    const op = () =>
      admin.query(ADD).then(
        ({ rows }) => rows,
        (error: unknown) => ((failures = 2), Promise.reject(error)),
      );
    const reset = () =>
      failures-- > 0 ? Promise.reject(new Error('offline')) : admin.query(CLEAR);
    expect(await search(op, { reset })).toBe(PASSED);
  });

  it('is not blamed if another program locks the table after a fault', async () => {
    const other = await connect();
    let hasFailed = false;
    const op = () =>
      admin.query(ADD).then(
        ({ rows }) => rows,
        (error: unknown) => ((hasFailed = true), Promise.reject(error)),
      );
    const reset = async () => {
      if (hasFailed) await other.query('begin; lock table tally');
      await admin.query(CLEAR);
    };
    expect(await search(op, { reset })).toMatch(/^race: inconclusive: `reset` did not respond/);
  });
});
