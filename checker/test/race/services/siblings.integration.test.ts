/** Tests that the search races two entities that each take several calls to prepare. */

// @module-tag sampled
// @module-tag own-process

import * as fc from 'fast-check';
import pg from 'pg';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { runs, sampleOf } from '../../../../test/support/runs.ts';
import { race, resultOf } from '../../../src/race/index.ts';
import { Runner } from '../../../src/race/runner.ts';
import { RESET, SCHEMA, createOrders } from './orders.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startPostgres } from '../../../../test/support/database-servers.ts';

/** About 100 of these runs are scheduled. */
const RUNS = 150;

describe.skipIf(missing('postgres'))('two orders that each take five calls to approve', () => {
  let server: TestServer;
  let pool: pg.Pool;

  beforeAll(async () => {
    server = await startPostgres();
    pool = new pg.Pool({ connectionString: server.url });
    await pool.query(SCHEMA);
  });
  afterEach(() => void vi.restoreAllMocks());
  afterAll(async () => {
    await pool.end();
    await server.stop();
  });

  /** Ends at the first failed run, which saves its shrinking, and throws the names of its racing calls. */
  function search(bug?: 'invoice' | 'budget', ids: 'chosen' | 'generated' = 'chosen') {
    const { attemptFully } = Runner.prototype;
    vi.spyOn(Runner.prototype, 'attemptFully').mockImplementation(async function (
      this: Runner,
      ...args
    ) {
      const attempt = await attemptFully.apply(this, args);
      if (attempt.fault === null) return attempt;
      const racing = attempt.run.plan.calls.filter(({ id }) => id === 'A1' || id === 'B1');
      throw new Error(racing.map(({ call }) => call[0]).join(' + '));
    });
    const team = fc.constantFrom('red', 'blue');
    const id = (
      ids === 'chosen' ? fc.constantFrom('a', 'b', 'c') : resultOf('createWithId')
    ) as fc.Arbitrary<string>;
    return race({
      services: [server.url],
      reset: () => pool.query(RESET),
      object: () => createOrders(pool, bug),
      calls: {
        ...(ids === 'chosen' ? { create: [id, team] } : { createWithId: [team] }),
        price: [id, fc.constantFrom(10, 20, 30)],
        submit: [id],
        review: [id],
        reject: [id],
        approve: [id],
        invoice: [id],
        pay: [id],
        show: [id],
      },
      runs: bug ? runs(1_000, RUNS) : RUNS,
      keep: false,
    });
  }

  it.each(
    sampleOf([
      ['take the same invoice number', 'invoice', 'chosen', 'invoice + invoice'],
      ['together exceed one budget if their IDs are generated', 'budget', 'generated', 'pay + pay'],
    ] as const),
  )('%s without a shared lock', async (_, bug, ids, pair) => {
    await expect(search(bug, ids)).rejects.toThrow(pair);
  });

  it('together exceed one budget without a shared lock', { tags: 'search' }, async () => {
    await expect(search('budget')).rejects.toThrow('pay + pay');
  });

  it('pass with the locks', { tags: 'search' }, async () => {
    await expect(search()).resolves.toBeDefined();
  });
});
