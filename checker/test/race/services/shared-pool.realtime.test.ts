/** A callback that waits for a pooled connection inherits the context of the call that releases it. */

import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { race } from '../../../src/race/index.ts';
import { messageOf } from '../message-of.ts';
import { SEARCH, sleep } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startPostgres } from '../../../../test/support/database-servers.ts';

describe.skipIf(missing('postgres'))(
  'a transaction that other code begins in a pool callback',
  () => {
    let server: TestServer;
    beforeAll(async () => void (server = await startPostgres()));
    afterAll(() => server.stop());

    it.each([
      ['commits whole if the code continues it soon', false, 'committed', 2],
      ['fails whole if the code continues it after the rollback', true, 'ECONNRESET', 0],
    ])('%s', async (_, isLate, outcome, rowCount) => {
      const pool = new pg.Pool({ connectionString: server.url, max: 1 });
      pool.on('connect', (client) => client.on('error', () => {}));
      onTestFinished(() => pool.end());
      await pool.query('drop table if exists ledger; create table ledger (amount int)');
      let stage = 'idle';
      let held: pg.PoolClient | undefined;
      let isNextRun = false;
      const until = async (holds: () => boolean) => {
        while (!holds()) await sleep(20);
      };
      const otherCode = (async () => {
        await until(() => stage === 'racing');
        await pool.query('select * from ledger');
        stage = 'ready';
        await until(() => held !== undefined && (isNextRun || !isLate));
        await sleep(100);
        const result = await held?.query('insert into ledger values (5); commit').then(
          () => 'committed',
          (error: { code: string }) => error.code,
        );
        held?.release(result !== 'committed');
        return result;
      })();
      const op = async () => {
        await pool.query('select 1');
        if (stage !== 'ready') return;
        stage = 'begun';
        // The first half runs in this call's context, as the other code's callback would.
        const client = await pool.connect();
        await client.query('begin');
        await client.query('insert into ledger values (-5)');
        held = client;
      };
      const reset = async () => {
        isNextRun = stage !== 'idle';
        if (isNextRun) return void (await otherCode);
        stage = 'racing';
        await until(() => stage === 'ready');
      };
      const service = {
        services: [server.url],
        reset,
        object: () => ({ op }),
        calls: { op: [] },
      } as const;
      await messageOf(race({ ...SEARCH, ...service, replay: '[["op"]] @ A1' }));
      isNextRun = true;
      expect(await otherCode).toBe(outcome);
      expect((await pool.query('select * from ledger')).rowCount).toBe(rowCount);
    });
  },
);
