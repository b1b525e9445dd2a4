/** Tests that the search makes schema changes collide early. */

import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { race } from '../../../src/race/index.ts';
import { messageOf } from '../message-of.ts';
import { PASSED, SEARCH, key } from './search.ts';
import { startPostgres } from '../../../../test/support/database-servers.ts';

it.skipIf(missing('postgres'))(
  'finds colliding migrations in the second run, and passes them under a lock',
  { tags: 'search' },
  async () => {
    const server = await startPostgres();
    const pool = new pg.Pool({ connectionString: server.url }).on('error', () => {});
    onTestFinished(() => pool.end().then(server.stop));
    function search(prelude: string) {
      async function migrate(_: string) {
        await pool.query(`${prelude} create table if not exists versions (n int)`);
        for (const n of [1, 2, 3, 4, 5, 6]) await pool.query(`delete from versions where n = ${n}`);
      }
      return messageOf(
        race({
          ...SEARCH,
          runs: 3,
          clients: 2,
          allowInconclusive: true,
          services: [server.url],
          reset: () => pool.query('drop table if exists versions'),
          object: () => ({ migrate }),
          calls: { migrate: [key] },
        }),
      );
    }
    expect(await search('')).toMatch(/duplicate key[^]*Found in run [1-3] /);
    expect(await search('select pg_advisory_xact_lock(1);')).toBe(PASSED);
  },
);
