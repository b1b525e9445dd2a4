import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { system } from '../../../examples/orders.ts';
import { defineSystem, testSystem } from '../../../src/index.ts';
import { executeOnce } from '../../../src/lab/replay/execute.ts';
import { verdictSentence } from '../../../src/report/verdict.ts';
import { missing } from '../../support/prerequisites.ts';
import { scenarioWith } from '../simulated/systems.ts';

const place = { kind: 'place', cart: 'a', afterMs: 10 };
const cancel = { kind: 'cancel', id: { $result: 'place', path: 'id' } };
const lostResponse = (target: number) =>
  ({
    kind: 'client-link',
    target,
    direction: 'out',
    connections: 'reset',
    atMs: 0,
    forMs: 50,
  }) as const;

test('testSystem replays a missing refund with the name and message of the rule', async () => {
  const out = mkdtempSync(join(tmpdir(), 'linlab-orders-'));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const replay = join(out, 'refund.json');
  writeFileSync(
    replay,
    JSON.stringify(scenarioWith([place, cancel], { replicas: 2, faults: [lostResponse(1)] })),
  );
  await expect(testSystem(system, { replay, out })).rejects.toThrow(
    /"a canceled order costs nothing".*order-1 was charged and never refunded/,
  );
});

test('a client whose response was lost gets the same order from its retry', async () => {
  const scenario = scenarioWith([place], { replicas: 2, faults: [lostResponse(0)] });
  const { history } = await executeOnce(system, 'sim', scenario);
  expect(history[1]?.output).toEqual({ id: 'order-1' });
  expect(history[1]?.note).toMatch(/^sent 2 times/);
});

test('a role does not get a fault that its list lacks', async () => {
  const scenario = scenarioWith([place, { ...place, cart: 'b', afterMs: 300 }], {
    replicas: 2,
    faults: [{ kind: 'crash', target: 1, atMs: 100, forMs: 50 }],
  });
  const record = await executeOnce(system, 'sim', scenario);
  expect(verdictSentence(record)).toBe('orders passed the check for its rules in this run.');
  expect(record.faultPeriods ?? []).toEqual([]);
});

test('noise ends before the rules are checked', async () => {
  const noise = { delayMsMax: 60_000, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 0 };
  const record = await executeOnce(system, 'sim', scenarioWith([place], { replicas: 2, noise }));
  expect(verdictSentence(record)).toContain('passed');
});

test.skipIf(missing('postgres')).each(['sim', 'live'] as const)(
  'a rule queries a database on %s',
  async (host) => {
    const bank = defineSystem({
      name: 'bank',
      node: {
        entry: new URL('../../../examples/orders-provider.mjs', import.meta.url),
        args: ({ port }) => [port],
      },
      roles: { db: { database: 'postgres', faults: [] } },
      operations: { open: {} },
      perform: () => null,
      settleMs: 1,
      rules: {
        async balanced({ roles }) {
          const pool = new pg.Pool({ connectionString: roles['db']?.[0].url });
          const { rows } = await pool.query('select 6 * 7 as sum').finally(() => pool.end());
          assert.fail(JSON.stringify(rows));
        },
      },
    });
    const record = await executeOnce(bank, host, scenarioWith([{ kind: 'open' }], { replicas: 2 }));
    expect(record.judgement.explanation).toContain('[{"sum":42}]');
    expect(verdictSentence(record)).toBe('bank violated the rule "balanced".');
  },
);
