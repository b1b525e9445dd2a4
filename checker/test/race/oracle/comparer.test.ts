/** Tests which differences are excused after repetitions, with the same cases for results and rows. */

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { Row } from '../../../src/race/engine/changes.ts';
import { IdOrigins } from '../../../src/race/engine/id-origins.ts';
import { Provenance, mayShareTick } from '../../../src/race/engine/provenance.ts';
import { toThrown } from '../../../src/race/engine/thrown.ts';
import type { Outcome } from '../../../src/race/oracle/comparer.ts';
import { Comparer, DATA_METHOD } from '../../../src/race/oracle/comparer.ts';
import { toDifference } from '../../../src/race/oracle/difference.ts';
import { Ignored } from '../../../src/race/oracle/ignored.ts';
import { Tolerance } from '../../../src/race/oracle/tolerance.ts';

/** Receives the number of the execution. */
type Script<T = unknown> = (execution: number) => T;
type Output = Omit<Outcome, 'provenance'>;

const now = (execution: number) => 1_700_000_000_000 + 700 * execution;
const token = (execution: number, nth = 0) =>
  createHash('md5').update(`${execution} ${nth}`).digest('hex');

/** Learns from repetitions of `sequential`, and returns its differences from `concurrent`. */
async function compare(sequential: Script<Output>, concurrent: Script<Output>, ignore?: string[]) {
  const comparer = new Comparer(new Tolerance(), new Ignored(ignore));
  const execute = (script: Script<Output>, execution: number): Outcome[] => {
    const times = { startMs: now(execution), endMs: now(execution) + 50 };
    const provenance = Object.assign(new Provenance(), times, { ids: new IdOrigins() });
    return [{ ...script(execution), provenance }];
  };
  const first = execute(sequential, 0);
  let count = 0;
  while (count < 6) await comparer.learn(first, async () => execute(sequential, ++count));
  return comparer.compare(first, execute(concurrent, 1_001)).mismatches.map(toDifference);
}

const table = (name: string, added: Row[], more = {}) => ({
  ...{ service: 'pg', name, isTable: true, idColumns: ['id'], removed: [] },
  added,
  ...more,
});
const data = (...output: object[]): Output => ({ method: DATA_METHOD, output });

const alternate = (execution: number, ...items: unknown[]) =>
  execution % 2 === 0 ? items : items.toReversed();

const CASES: [name: string, correct: Script, broken: Script][] = [
  ['a count that looks like a Unix time', () => 1_700_000_002, () => 1_700_000_001],
  ['a fixed date', () => new Date(now(0)), () => new Date(now(0) + 1)],
  ['a deadline', (n) => new Date(now(n) + 20_000), (n) => new Date(now(n) + 10_000)],
  ['a time in seconds', (n) => Math.floor(now(n) / 1e3), (n) => Math.floor(now(n) / 1e3) + 9],
  ['a remaining time', (n) => 120_000 - (n % 9), (n) => 60_000 - (n % 9)],
  ['a count beside a duration', (n) => [n % 4, 2], (n) => [n % 4, 1]],
  ['a count beside a token', (n) => `2 of ${token(n)}`, (n) => `1 of ${token(n)}`],
  ['a token', (n) => token(n), () => 'taken'],
  ['distinct tokens', (n) => [token(n), token(n, 1)], (n) => [token(n), token(n)]],
  ['a shared token', (n) => [token(n), token(n)], (n) => [token(n), token(n, 1)]],
  ['the length of a list of tokens', (n) => [token(n), token(n, 1)], (n) => [token(n)]],
  ['the order of a list', () => ['a', 'b'], () => ['b', 'a']],
  ['an unordered list', (n) => alternate(n, 'a', 'b'), () => ['a', 'a']],
  [
    'an unordered list of rows with tokens',
    (n) => alternate(n, { key: token(n), count: 1 }, { key: token(n, 1), count: 2 }),
    (n) => alternate(n, { key: token(n), count: 1 }, { key: token(n, 1), count: 1 }),
  ],
  [
    'tokens as keys',
    (n) => ({ [token(n)]: 1, [token(n, 1)]: 2 }),
    (n) => ({ [token(n)]: 1, [token(n, 1)]: 1 }),
  ],
  ['a fixed key', () => ({ a: 1 }), () => ({ b: 1 })],
  ['a missing field', () => ({ a: 1, b: 1 }), () => ({ a: 1 })],
  [
    'a nested stack',
    (n) => `Error: a\n    at f${n >> 9} (x.js)`,
    () => 'Error: b\n    at f0 (x.js)',
  ],
];

describe.each<[string, (value: unknown) => Output]>([
  ['a result', (value) => ({ method: 'op', output: { value } })],
  ['a thrown object', (value) => ({ method: 'op', output: toThrown({ value }) })],
  [
    'the cause of an error',
    (value) => ({ method: 'op', output: toThrown(new Error('no', { cause: value })) }),
  ],
  ['a row', (value) => data(table('op', [{ value }]))],
])('in %s', (_, wrap) => {
  it.each(CASES)('accepts %s only if it is correct or ignored', async (__, correct, broken) => {
    const against = (script: Script, ignore?: string[]) =>
      compare(
        (n) => wrap(correct(n)),
        (n) => wrap(script(n)),
        ignore,
      );
    expect(await against(correct)).toEqual([]);
    expect(await against(broken)).not.toEqual([]);
    expect(await against(broken, ['op.value', 'op.cause'])).toEqual([]);
  });
});

it('compares nested errors only if both errors have one', async () => {
  const taken = (cause?: Error) => () => ({
    method: 'op',
    output: toThrown(Object.assign(new Error('taken'), cause && { cause, options: { cause } })),
  });
  expect(await compare(taken(), taken(new Error('a')))).toEqual([]);
  expect(await compare(taken(new Error('b')), taken(new Error('a')))).not.toEqual([]);
});

describe('stored data', () => {
  const orders =
    (...parents: number[]) =>
    () =>
      data(
        table('orders', [{ id: 1 }, { id: 2 }]),
        table(
          'lines',
          parents.map((parent, n) => ({ parent, n })),
          { references: { parent: 'orders' } },
        ),
      );

  it('renames the IDs of equal rows to fit their references', async () => {
    expect(await compare(orders(1, 2), orders(2, 1))).toEqual([]);
    expect(await compare(orders(1, 2), orders(2, 2))).toMatchObject([{ kind: 'identity' }]);
  });

  it('counts the rows of the whole table', async () => {
    const site =
      (...ids: number[]) =>
      () =>
        data(
          table(
            'site',
            ids.map((id) => ({ id })),
            { rowCount: 3 + ids.length },
          ),
        );
    expect(await compare(site(4), site(4, 5))).toMatchObject([
      { kind: 'rows', source: 'site', expected: 4, actual: 5 },
    ]);
  });

  it('compares an updated row with the row that the other execution left unchanged', async () => {
    const update = () => data(table('tally', [{ n: 1 }], { removed: [{ n: 0 }] }));
    expect(await compare(update, () => data())).toMatchObject([
      { path: 'tally.n', expected: 1, actual: 0 },
    ]);
  });

  it('compares the names of keys unless they vary', async () => {
    const key = (name: string) => data(table(name, [{ value: 1 }], { isTable: false }));
    const session = (n: number) => key(`session:${token(n)}`);
    expect(await compare(session, session)).toEqual([]);
    expect(
      await compare(
        () => key('user:7'),
        () => key('user:8'),
      ),
    ).toHaveLength(1);
  });

  it('finds one wrong row among more rows than it pairs by similarity', async () => {
    const rows = (last: number) => (n: number) =>
      data(
        table(
          'log',
          Array.from({ length: 45 }, (_, at) => ({ key: token(n, at), at: at || last })),
        ),
      );
    expect(await compare(rows(99), rows(98))).toMatchObject([{ expected: 99, actual: 98 }]);
  });
});

it.each([
  [true, 5_990, 8_005],
  [true, 5_300, 9_290],
  [false, 5_990, 6_020],
  [false, 5_300, 9_400],
])('says %s to a common tick in runs of 20 ms that start at %i and %i', (verdict, ...starts) => {
  expect(mayShareTick(starts.map((startMs) => ({ startMs, endMs: startMs + 20 })))).toBe(verdict);
});
