// @module-tag sampled

import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readHistory, reviewVerdict } from '../../src/formats/index.ts';
import type { HistoryFile } from '../../src/formats/index.ts';
import {
  DESCRIPTIVE_NAMES,
  DESCRIPTIVE_PREFIXES,
  DESCRIPTIVE_SUFFIXES,
} from '../../src/formats/operations/keys.ts';
import { checkWithin } from '../../src/formats/verdict/check-file.ts';
import { reasonOf, rows, verdictOf } from '../../../test/support/history-text.ts';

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
    'path',
  ],
  [
    'JSON rows',
    (steps) => rows(...steps.map(([op, path, value]) => ({ Input: { op, path, value } }))),
    'path',
  ],
  ['EDN', edn, 'path'],
  ['kv-text', (steps) => edn(steps, 'key'), 'key'],
  [
    'Jepsen JSON',
    (steps) =>
      JSON.stringify(
        events(steps, (type, [f, path, value]) => ({ process: 0, type, f, path, value })),
      ),
    'path',
  ],
  ['lin-hist', linHist, 'key'],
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
    'path',
  ],
])('a possible key in %s', (_, write, name) => {
  const model = 'register';

  it.each([
    ['pass', PASSES_WHOLE, 'violation', 'linearizable'],
    ['violation', PASSES_SPLIT, 'linearizable', 'violation'],
  ])('leaves a %s that depends on it to --key', (__, steps, split, whole) => {
    const text = write(steps);
    expect(verdictOf(text, { model })).toBe('ambiguous');
    expect(reasonOf(text, { model })).toContain(
      `If so, use --key ${name}. Otherwise use --key none.`,
    );
    expect(verdictOf(text, { model, key: [name] })).toBe(split);
    expect(verdictOf(text, { model, key: [] })).toBe(whole);
  });

  it('leaves a verdict that holds under both readings', () => {
    expect(verdictOf(write([...WRITES, ['read', 'b', 2]]), { model })).toBe('linearizable');
    expect(verdictOf(write([...WRITES, ['read', 'b', 1]]), { model })).toBe('violation');
  });
});

describe.each<[string, (steps: Step[]) => string]>([
  [
    'a table',
    (steps) => csv('tenant,Key', ...steps.map(([f, tenant, value]) => `${f},${value},${tenant},x`)),
  ],
  ['kv-text', (steps) => edn(steps, 'key "x" :tenant')],
  [
    'independent pairs',
    (steps) =>
      edn(steps, 'tenant')
        .replace(/:value (\d)/g, ':value [7 $1]')
        .replace(/(:invoke :f :read.*)\d\]/g, '$1nil]'),
  ],
])('a possible part of the key in %s', (_, write) => {
  it.each([
    ['pass', PASSES_WHOLE, 'violation', 'linearizable'],
    ['violation', PASSES_SPLIT, 'linearizable', 'violation'],
  ])('leaves a %s that depends on it to --key', (__, steps, split, whole) => {
    const text = write(steps);
    expect(reasonOf(text)).toContain('If so, use --key tenant,key. Otherwise use --key key.');
    expect(verdictOf(text, { key: ['tenant', 'key'] })).toBe(split);
    expect(verdictOf(text, { key: ['key'] })).toBe(whole);
  });
});

describe('the key option', () => {
  it('keeps keys apart whose parts join to the same text', () => {
    const text = csv('x,y', 'write,1,a/b,c', 'write,2,a,b/c', 'read,1,a/b,c');
    expect(verdictOf(text, { key: ['x', 'y'] })).toBe('linearizable');
  });

  it.each(['code', 'node', 'session'])('takes the column %s from its usual purpose', (name) => {
    const text = csv(name, 'put,1,a', 'delete,,b', 'get,1,a');
    expect(verdictOf(text, { key: [name] })).toBe('linearizable');
  });

  it('refuses a name that no column has, and lists the choices', () => {
    expect(() => readHistory(csv('path', 'write,1,a'), 'h', { key: ['pth'] })).toThrow(
      /"pth".*path, none/,
    );
  });
});

it.each(['latency_ms', 'Duration (µs)', 'nodeId', 'num_retries', 'X.request-id'])(
  'the column %s is known to describe a call',
  (name) => {
    expect(verdictOf(csv(name, 'write,1,1', 'write,2,2', 'read,2,1'))).toBe('linearizable');
    expect(verdictOf(csv(name, 'write,1,1', 'write,2,2', 'read,1,1'))).toBe('violation');
  },
);

it('the manual lists the descriptive names', () => {
  const manual = readFileSync(new URL('../../docs/spellings.md', import.meta.url), 'utf8');
  for (const names of [DESCRIPTIVE_NAMES, DESCRIPTIVE_PREFIXES, DESCRIPTIVE_SUFFIXES])
    expect(manual).toContain(names.map((name) => `\`${name}\``).join(', '));
});

it.each([
  ['is constant', csv('x', 'write,1,a', 'read,1,a')],
  ['never repeats', csv('x', 'write,1,a', 'write,2,b', 'read,1,', 'read,1,')],
  ['follows from the key', csv('key,x', 'write,1,a,1', 'write,2,b,2', 'read,1,a,1')],
  ['only failed operations have', csv('x,status', 'write,1,,ok', 'write,2,a,fail')],
  ['changes during an operation', edn(PASSES_WHOLE).replace('"b"', '"c"')],
  ['the header dismisses', linHist(PASSES_WHOLE, { keyed: false })],
])('a field that %s is no possible key', (_, text) => {
  expect(readHistory(text, 'h').possibleKeys).toBeUndefined();
});

it.each([
  ['a key with gaps', csv('x', 'write,1,a', 'write,2,', 'read,1,a')],
  ['a key that only writes have', csv('x', 'write,1,', 'write,2,a', 'write,3,a', 'read,1,')],
  ['a column beside an empty key', csv('x,key', 'write,1,a,', 'write,2,b,', 'read,1,a,')],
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

it('one message names all possible keys', () => {
  expect(reasonOf(wide(3, PASSES_WHOLE))).toMatch(/--key x0\..*could also include "x1", "x2"/);
});

it('with 20 possible keys, a violation needs a few checks for each', () => {
  const text = wide(20, [...WRITES, ['read', 'b', 1]]);
  let checks = 0;
  const check = (history: HistoryFile): string => {
    checks++;
    return checkWithin({})(history);
  };
  expect(reviewVerdict(readHistory(text, 'h'), 'violation', { check })).toBeUndefined();
  expect(checks).toBeLessThanOrEqual(3 * 20);
});

it.each([
  [5, 'violation'],
  [6, 'ambiguous'],
])('with %i fields that cannot be ruled out, a stale read gives %s', (count, verdict) => {
  expect(verdictOf(wide(count, [...WRITES, ['write', 'a', 3], ['read', 'a', 1]]))).toBe(verdict);
});

it('a verdict stands exactly if it remains with every combination of columns as the key', () => {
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
    const isChanged = keys.some(
      (key) => verdictWith('key', (cells) => key.map((i) => cells[i]).join('')) !== whole,
    );
    const expected = isChanged ? 'ambiguous' : whole;
    expect(verdictWith('x,y,z', (cells) => cells.join())).toBe(expected);
  });
  fc.assert(property);
});
