// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkable, checkFile, readHistory, reviewVerdict } from '../../src/formats/index.ts';
import type { FileCheck, HistoryFile } from '../../src/formats/index.ts';
import { checkOperations } from '../../src/index.ts';
import { rows, verdictOf } from './verdict.ts';

type Step = readonly [f: string, object: string, value: number];

const WRITES: Step[] = [
  ['write', 'a', 1],
  ['write', 'b', 2],
];
const PASSES_WHOLE: Step[] = [...WRITES, ['read', 'a', 2]];
const PASSES_SPLIT: Step[] = [...WRITES, ['read', 'a', 1]];

const csv = (columns: string, ...lines: string[]): string =>
  `start,end,op,value,${columns}\n${lines.map((line, i) => `${2 * i},${2 * i + 1},${line}`).join('\n')}`;

const events = <T>(steps: Step[], format: (type: string, step: Step) => T): T[] =>
  steps.flatMap((step) => ['invoke', 'ok'].map((type) => format(type, step)));

const edn = (steps: Step[], field = 'path'): string =>
  events(
    steps,
    (type, [f, object, value]) =>
      `{:process 0 :type :${type} :f :${f} :${field} "${object}" :value ${value}}`,
  ).join('\n');

const linHist = (steps: Step[], header: object = {}): string =>
  [
    { format: 'lin-hist/1', model: 'register', ...header },
    ...steps.map(([f, key, value], i) => [
      0,
      f,
      key,
      value,
      f === 'add' || value,
      2 * i,
      2 * i + 1,
    ]),
  ]
    .map((line) => JSON.stringify(line))
    .join('\n');

describe.each<[string, (steps: Step[]) => string, string]>([
  [
    'CSV',
    (steps) => csv('path', ...steps.map(([f, path, value]) => `${f},${value},${path}`)),
    'rename it to key.',
  ],
  [
    'JSON rows',
    (steps) => rows(...steps.map(([op, path, value]) => ({ Input: { op, path, value } }))),
    'column "path"',
  ],
  ['EDN', edn, 'rename it to key and use the kv model'],
  ['kv-text', (steps) => edn(steps, 'key'), 'choose the kv model'],
  [
    'Jepsen JSON',
    (steps) =>
      JSON.stringify(
        events(steps, (type, [f, path, value]) => ({ process: 0, type, f, path, value })),
      ),
    'field "path"',
  ],
  ['lin-hist', linHist, 'use --independent'],
  [
    'linlab',
    (steps) =>
      JSON.stringify({
        format: 'linlab/history@1',
        events: events(steps, (type, [kind, path, value]) => ({
          process: 0,
          type,
          time: 0,
          ...(type === 'ok' ? { output: value } : { input: { kind, path, value } }),
        })),
      }),
    'remove the field',
  ],
])('a possible key in %s', (format, write, remedy) => {
  const readOptions = { model: 'register' } as const;

  const check = (steps: Step[]): FileCheck => {
    const text = write(steps);
    const sources = [{ name: 'h', text }];
    return checkFile(readHistory(text, 'h', readOptions), { sources, readOptions });
  };

  it('leaves a pass that depends on it, with a warning', () => {
    const { result, doubt, warnings } = check(PASSES_WHOLE);
    expect([result.verdict, doubt]).toEqual(['linearizable', undefined]);
    expect(warnings).toEqual([expect.stringContaining(remedy)]);
  });

  it('withdraws a violation that depends on it', () => {
    const { doubt } = check(PASSES_SPLIT);
    expect(doubt).toEqual({ cause: 'ambiguous', explanation: expect.stringContaining(remedy) });
  });

  it('leaves a verdict that holds under both readings', () => {
    expect(verdictOf(write([...WRITES, ['read', 'b', 2]]), readOptions)).toBe('linearizable');
    expect(verdictOf(write([...WRITES, ['read', 'b', 1]]), readOptions)).toBe('violation');
  });

  it('is dismissed by independent: false, if the format has that option', () => {
    expect(verdictOf(write(PASSES_SPLIT), { ...readOptions, independent: false })).toBe(
      format === 'linlab' ? 'ambiguous' : 'violation',
    );
  });
});

it.each([
  ['is constant', csv('x', 'write,1,a', 'read,1,a')],
  ['only failed operations have', csv('x,status', 'write,1,,ok', 'write,2,a,fail')],
  ['changes during an operation', edn(PASSES_WHOLE).replace('"b"', '"c"')],
  ['the header dismisses', linHist(PASSES_WHOLE, { keyed: false })],
])('a field that %s is no possible key', (_, text) => {
  expect(readHistory(text, 'h').possibleKeys).toBeUndefined();
});

it.each([
  ['a key with gaps', csv('x', 'write,1,a', 'write,2,', 'read,1,a')],
  ['a key that only writes have', csv('x', 'write,1,', 'write,2,a', 'read,1,')],
  ['a key that never repeats', csv('x', 'write,1,a', 'read,,b')],
  ['a column beside an empty key', csv('x,key', 'write,1,a,', 'write,2,b,', 'read,1,a,')],
  ['a :node for each process', edn(PASSES_SPLIT, 'node').replace(/0(.*"b")/g, '1$1')],
  ['keys that start as ""', edn([...PASSES_SPLIT, ['read', 'c', 7]]).replaceAll('7', '""')],
  [
    'the names of queues',
    edn([
      ['enq', 'a', 1],
      ['enq', 'b', 2],
      ['deq', 'b', 2],
    ]),
  ],
  [
    'the names of sets',
    linHist(
      [
        ['add', 'a', 1],
        ['add', 'b', 1],
      ],
      { model: 'set' },
    ),
  ],
  ['a key of two columns', csv('x,y', 'write,1,a,a', 'write,2,a,b', 'write,3,b,a', 'read,1,a,a')],
  ['a key and the initial value', csv('x', 'write,1,a', 'read,0,b', 'read,1,a')],
])('a violation that depends on %s is withdrawn', (_, text) => {
  expect(verdictOf(text)).toBe('ambiguous');
});

const columnsOf = (count: number): string[] => Array.from({ length: count }, (_, i) => `x${i}`);

/** Returns a table in which each of `count` columns has the object of a step. */
function wide(count: number, steps: Step[]): string {
  const lines = steps.map(([f, object, value]) => `${f},${value}${`,${object}`.repeat(count)}`);
  return csv(columnsOf(count).join(), ...lines);
}

it('one warning names all possible keys', () => {
  const names = columnsOf(12).map((name) => `"${name}"`);
  expect(readHistory(wide(12, PASSES_WHOLE), 'h').warnings).toEqual([
    expect.stringContaining(names.join(', ')),
  ]);
});

it.each<[string, string, Step[], number]>([
  ['a pass needs no check', 'linearizable', PASSES_WHOLE, 0],
  ['a violation needs a few checks for each', 'violation', [...WRITES, ['read', 'b', 1]], 3 * 20],
])('with 20 possible keys, %s', (_, verdict, steps, checksMax) => {
  const text = wide(20, steps);
  let checks = 0;
  const check = (history: HistoryFile): string => {
    checks++;
    const { model, operations } = checkable(history);
    return checkOperations(model, operations).verdict;
  };
  const sources = [{ name: 'h', text }];
  expect(reviewVerdict(readHistory(text, 'h'), verdict, { sources, check })).toBeUndefined();
  expect(checks).toBeLessThanOrEqual(checksMax);
});

it.each([
  [5, 'violation'],
  [6, 'ambiguous'],
])('with %i fields that cannot be ruled out, a stale read gives %s', (count, verdict) => {
  expect(verdictOf(wide(count, [...WRITES, ['write', 'a', 3], ['read', 'a', 1]]))).toBe(verdict);
});

it('a violation stands exactly if it remains with every combination of columns as the key', () => {
  const cell = fc.constantFrom('a', 'b');
  const row = fc.record({
    f: fc.constantFrom('write', 'read'),
    value: fc.constantFrom(1, 2),
    cells: fc.tuple(cell, cell, cell),
  });
  const keys = [[0], [1], [2], [0, 1], [0, 2], [1, 2], [0, 1, 2]];
  const property = fc.property(fc.array(row, { minLength: 3, maxLength: 7 }), (list) => {
    const verdictWith = (columns: string, format: (cells: string[]) => string): string =>
      verdictOf(
        csv(columns, ...list.map(({ f, value, cells }) => `${f},${value},${format(cells)}`)),
        { model: 'register' },
      );
    const whole = verdictWith('x', () => 'a');
    const isRemoved = keys.some(
      (key) => verdictWith('key', (cells) => key.map((i) => cells[i]).join('')) !== 'violation',
    );
    const expected = whole === 'violation' && isRemoved ? 'ambiguous' : whole;
    expect(verdictWith('x,y,z', (cells) => cells.join())).toBe(expected);
  });
  fc.assert(property);
});
