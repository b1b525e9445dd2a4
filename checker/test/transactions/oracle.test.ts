/** Compares `checkTransactions` with a brute-force oracle on small random histories. */

// @module-tag sampled

import { expect, it } from 'vitest';
import { ISOLATION_LEVELS } from '../../src/transactions/levels.ts';
import { checkTransactions } from '../../src/index.ts';
import { satisfies } from './oracle.ts';
import { simulate } from './simulate.ts';
import { runs } from '../../../test/support/runs.ts';

const HISTORIES = Number(process.env['ISOLATION_HISTORIES'] ?? runs(2_000));

/** Read uncommitted allows almost any read, so the oracle does not model it. */
const LEVELS = ISOLATION_LEVELS.filter((level) => !level.endsWith('uncommitted'));

it.each(['append', 'w'] as const)(
  'agrees with the oracle on histories of %s',
  { tags: 'slow' },
  (action) => {
    const counts = { violation: 0, valid: 0, missed: 0 };
    const names = new Set<string>();
    for (let seed = 0; seed < Math.max(HISTORIES, 2_000); seed++) {
      const garbageShare = seed % 4 === 0 ? 0.15 : 0;
      const events = [
        ...simulate({
          seed,
          action,
          count: 3 + (seed % 3),
          clients: 3,
          keys: 2 + (seed % 2),
          staleShare: 0.6,
          garbageShare,
          faultShare: 0.1,
        }),
      ];
      const { levels, anomalies } = checkTransactions(events, { isolation: 'strict-serializable' });
      for (const { name } of anomalies) names.add(name);
      const hasReads = events.some(
        ({ type, value }) => type === 'ok' && value?.some(([f]) => f === 'r'),
      );
      // Rare anomalies need the full sample, but the oracle is slow.
      for (const level of seed < HISTORIES ? LEVELS : []) {
        const [verdict, holds] = [levels[level], satisfies(events, level)];
        if (verdict === (holds ? 'violation' : 'valid'))
          expect.fail(`${level} is ${verdict} for seed ${seed}: ${JSON.stringify(events)}`);
        if (hasReads && ((action === 'w' && !holds) || !/committed|atomic|causal/.test(level)))
          expect(verdict, `${level}, seed ${seed}`).toBe(holds ? 'valid' : 'violation');
        counts[verdict === 'violation' ? verdict : holds ? 'valid' : 'missed']++;
      }
    }
    expect(Math.min(counts.violation, counts.valid)).toBeGreaterThan(HISTORIES);
    expect(counts.missed).toBeLessThan(counts.violation / 10);
    expect([...names]).toEqual(
      expect.arrayContaining([
        'G1a',
        'G1b',
        'G-single',
        'G2-item',
        'G-single-realtime',
        'lost-update',
        'internal',
        'fractured-read',
        'OTV',
      ]),
    );
  },
);

it('orders unread appends under snapshot isolation', () => {
  const check = (sharedKey: string) =>
    checkTransactions(
      [
        { type: 'ok', value: [['append', 'x', 0]] },
        {
          type: 'ok',
          value: [
            ['r', 'x', [0]],
            ['append', 'y', 1],
            ['append', 'z', 1],
          ],
        },
        {
          type: 'ok',
          value: [
            ['r', 'y', []],
            ['append', 'x', 1],
            ['append', sharedKey, 2],
          ],
        },
        { type: 'ok', value: [['append', 'z', 3]] },
      ],
      { isolation: 'snapshot-isolation' },
    );
  expect(check('other').verdict).toBe('valid');
  expect(check('z').anomalies).toMatchObject([
    { name: 'no-snapshot-order', transactions: [{ completeIndex: 1 }, { completeIndex: 2 }] },
  ]);
});

it.each(['append', 'w'] as const)(
  'verifies every cycle in corrupt histories of %s',
  { tags: 'slow' },
  (action) => {
    for (let seed = 0; seed < HISTORIES; seed++) {
      const options = {
        seed,
        action,
        count: 4 + (seed % 30),
        clients: 4,
        keys: 2 + (seed % 5),
        staleShare: 0.5,
        faultShare: 0.1,
      };
      const { anomalies } = checkTransactions(
        simulate({ ...options, garbageShare: (seed % 4) / 10 }),
        { isolation: 'strict-serializable' },
      );
      for (const { name, dependencies } of anomalies.filter((each) => each.dependencies.length > 1))
        expect(
          dependencies.map(({ to }) => to),
          name,
        ).toEqual(dependencies.map((_, index) => (index + 1) % dependencies.length));
    }
  },
);

it.each(['append', 'w'] as const)(
  'finds no anomaly in a long serial history of %s with faults',
  { tags: 'slow' },
  (action) => {
    const events = simulate({
      seed: 1,
      action,
      count: runs(20_000),
      clients: 10,
      keys: 10,
      writesPerKey: 32,
      faultShare: 0.03,
    });
    const { verdict } = checkTransactions(events, { isolation: 'strict-serializable' });
    expect(verdict).toBe('valid');
  },
);
