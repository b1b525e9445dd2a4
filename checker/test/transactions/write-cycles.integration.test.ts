/** Compares G0 in register histories with the order in which a store really applied the writes. */

// @module-tag sampled

import { expect, it } from 'vitest';
import { createRandomInt } from '../generate/random.ts';
import { checkTransactions } from '../../src/index.ts';
import type { MicroOperation } from '../../src/transactions/types.ts';
import type { TransactionEvent } from '../../src/index.ts';
import { runs } from '../../../test/support/runs.ts';

const ORDERS = ['012', '021', '102', '120', '201', '210'];

const anomaliesOf = (events: readonly TransactionEvent[]): string[] =>
  checkTransactions(events, { isolation: 'read-uncommitted' }).anomalies.map(({ name }) => name);

it('reports two transactions that read and overwrite each other', () => {
  expect(
    anomaliesOf([
      {
        type: 'ok',
        value: [
          ['w', 'x', 1],
          ['r', 'x', 2],
          ['w', 'x', 3],
        ],
      },
      {
        type: 'ok',
        value: [
          ['r', 'x', 1],
          ['w', 'x', 2],
        ],
      },
    ]),
  ).toEqual(['G0']);
});

it('reports G0 only if no order of the committed transactions fits their writes', () => {
  let reported = 0;
  for (let seed = 0; seed < runs(20_000); seed++) {
    const random = createRandomInt(seed);
    const events = [0, 1, 2].map(() => ({
      type: random(6) > 0 ? ('ok' as const) : random(2) ? ('info' as const) : ('fail' as const),
      value: [] as MicroOperation[],
    }));
    const writes: { id: number; key: number; value: number }[] = [];
    for (let value = 0; value < 14; value++) {
      const [id, key] = [random(3), random(2)];
      const isWrite = random(2) === 0;
      if (isWrite) writes.push({ id, key, value });
      // Reads are dirty, and sometimes stale.
      const seen = writes.filter((write) => write.key === key).at(random(4) ? -1 : -2);
      events[id]?.value.push(isWrite ? ['w', key, value] : ['r', key, seen?.value ?? null]);
    }
    if (anomaliesOf(events).length === 0) continue;
    reported++;
    const committed = writes.filter(({ id }) => events[id]?.type === 'ok');
    const fits = (order: string): boolean =>
      committed.every((a, index) =>
        committed
          .slice(index)
          .every((b) => a.key !== b.key || order.indexOf(`${a.id}`) <= order.indexOf(`${b.id}`)),
      );
    expect(ORDERS.filter(fits), `seed ${seed}`).toEqual([]);
  }
  expect(reported).toBeGreaterThan(runs(100));
});
