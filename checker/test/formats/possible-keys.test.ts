import { describe, expect, it } from 'vitest';
import { checkFile, readHistory } from '../../src/formats/index.ts';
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

  it.each([
    ['pass', PASSES_WHOLE],
    ['violation', PASSES_SPLIT],
  ])('withdraws a %s that depends on it', (_, steps) => {
    const text = write(steps);
    const sources = [{ name: 'h', text }];
    const { doubt } = checkFile(readHistory(text, 'h', readOptions), { sources, readOptions });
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
  ['never repeats', csv('x', 'write,1,a', 'read,1,b')],
  ['only reads have', csv('x', 'write,1,', 'read,1,a', 'read,1,a', 'read,1,b')],
  ['only timeouts have', csv('x,error', 'write,1,,', 'write,2,a,timeout', 'read,,a,timeout')],
  ['changes during an operation', edn(PASSES_WHOLE).replace('"b"', '"c"')],
  ['is the :node of each process', edn(PASSES_WHOLE, 'node').replace(/0(.*"b")/g, '1$1')],
  ['the header dismisses', linHist(PASSES_WHOLE, { keyed: false })],
])('a field that %s is no possible key', (_, text) => {
  expect(readHistory(text, 'h').possibleKeys).toBeUndefined();
});

it.each([
  ['a key with gaps', csv('x', 'write,1,a', 'write,2,', 'read,2,a')],
  ['a column beside an empty key', csv('x,key', 'write,1,a,', 'write,2,b,', 'read,2,a,')],
  ['a :node that changes within a process', edn(PASSES_WHOLE, 'node')],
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
  ['a key and an outcome', csv('x,error', 'write,1,a,', 'write,2,b,', 'read,2,a,E42')],
])('a verdict that depends on %s is withdrawn', (_, text) => {
  expect(verdictOf(text)).toBe('ambiguous');
});

it.each([
  [5, 'violation'],
  [6, 'ambiguous'],
])('with %i possible keys, a read of an unwritten value gives %s', (count, verdict) => {
  const columns = Array.from({ length: count }, (_, i) => `x${i}`).join();
  const [a, b] = [',a'.repeat(count), ',b'.repeat(count)];
  expect(verdictOf(csv(columns, `write,1${a}`, `write,2${b}`, `read,3${a}`))).toBe(verdict);
});
