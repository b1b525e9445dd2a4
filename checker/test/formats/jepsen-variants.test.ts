/** Tests Jepsen histories as text, logs and JSON, as well as queue drains and model inference. */

import { describe, expect, it } from 'vitest';
import { checkable, readHistory } from '../../src/formats/index.ts';
import { detectFormat } from '../../src/formats/read.ts';
import type { HistoryFile, ReadOptions } from '../../src/formats/index.ts';
import { explain } from '../../src/index.ts';

const read = (text: string, options?: ReadOptions): HistoryFile => readHistory(text, 'x', options);

function verdict(text: string, options?: ReadOptions): string {
  const { model, operations } = checkable(read(text, options));
  const explanation = explain(model, operations);
  return explanation.verdict === 'violation' ? explanation.anomaly : explanation.verdict;
}

type Event = readonly [
  process: number | string,
  type: string,
  f: string,
  value: string,
  error?: string,
];

const edn = (events: readonly Event[]): string =>
  events
    .map(([process, type, f, value, error]) => {
      const errorField = error === undefined ? '' : `, :error ${error}`;
      return `{:process ${process}, :type :${type}, :f :${f}, :value ${value}${errorField}}\n`;
    })
    .join('');

const lines = (events: readonly Event[], prefix = ''): string =>
  events
    .map(
      ([process, type, f, ...fields]) =>
        `${prefix}${[process, `:${type}`, `:${f}`, ...fields].join('\t')}\n`,
    )
    .join('');

const STALE: readonly Event[] = [
  [0, 'invoke', 'write', '1'],
  [':nemesis', 'info', 'start', '[:isolated {"n1" #{"n2"}}]'],
  [0, 'ok', 'write', '1'],
  [1, 'invoke', 'cas', '[1 2]'],
  [1, 'info', 'cas', '[1 2]', ':timeout'],
  [2, 'invoke', 'write', '3'],
  [2, 'ok', 'write', '3'],
  [3, 'invoke', 'read', 'nil'],
  [3, 'ok', 'read', '1'],
];

describe('Jepsen text, log and JSON formats', () => {
  const expected = read(edn(STALE));

  it('reads history.txt separated by tabs or spaces', () => {
    const history = read(lines(STALE));
    expect(history).toMatchObject({ format: 'jepsen-text', model: 'cas-register' });
    expect(history.operations).toEqual(expected.operations);
    expect(read(lines(STALE).replaceAll('\t', '   ')).operations).toEqual(expected.operations);
    expect(verdict(lines(STALE))).toBe('stale-read');
  });

  it('reads operations from jepsen.log and skips other log lines', () => {
    const prefix = '2026-08-20 15:13:15,123{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ';
    const noise = `2026-08-20 15:13:10,001{GMT}\tINFO\t[jepsen test runner] jepsen.core: Test:\n{:name "x",\n :nodes ["n1"]}\n`;
    const text = `${noise}${lines(STALE, prefix)}${noise}`;
    expect(detectFormat(text, 'x')).toBe('jepsen-text');
    expect(read(text).operations).toEqual(expected.operations);
    const legacyLog = lines(STALE, 'INFO\t[jepsen worker 0] jepsen.util: ');
    expect(read(legacyLog).operations).toEqual(expected.operations);
  });

  it('accepts carriage returns as line endings', () => {
    const withCarriageReturns = (text: string): string => text.replaceAll('\n', '\r');
    expect(read(withCarriageReturns(lines(STALE))).operations).toHaveLength(
      expected.operations.length,
    );
    expect(verdict(withCarriageReturns(`; a comment\n${edn(STALE)}`))).toBe('stale-read');
    const log = lines(STALE, 'INFO  jepsen.util - ');
    expect([detectFormat(log, 'x'), read(withCarriageReturns(log)).operations.length]).toEqual([
      'etcd-log',
      4,
    ]);
  });

  it('accepts free-form error text that spans lines', () => {
    const text = lines([
      [0, 'invoke', 'write', '"a b"'],
      [0, 'info', 'write', '"a b"', '[:unknown java.net.SocketException: {no\nfurther} "words]'],
      [1, 'invoke', 'read', 'nil'],
      [1, 'ok', 'read', '"a b"'],
    ]);
    expect(verdict(text)).toBe('linearizable');
    expect(() => read(`${lines(STALE)}lost\n`)).toThrow(
      'x:10:1: "lost"; expected lines with process',
    );
  });

  it('reads events from a JSON array, JSON Lines or a history field', () => {
    const maps = STALE.map(([process, type, f, value]) => ({
      process: typeof process === 'string' ? 'nemesis' : process,
      type,
      f,
      value:
        /^[\d[]/.test(value) && typeof process === 'number'
          ? JSON.parse(value.replace(' ', ','))
          : null,
    }));
    const texts = [
      JSON.stringify(maps),
      JSON.stringify(maps, null, 2),
      maps.map((map) => JSON.stringify(map)).join('\n'),
      JSON.stringify({ name: 'x', history: maps }),
      JSON.stringify(maps).replaceAll('"invoke"', '":invoke"'),
    ];
    for (const text of texts) {
      const history = read(text);
      expect(history).toMatchObject({ format: 'jepsen-json', model: 'cas-register' });
      expect(history.operations).toEqual(expected.operations);
    }
    const [first = ''] = texts;
    const prefixes = Array.from(read(first).places, (offset) => first.slice(offset, offset + 11));
    expect(new Set(prefixes)).toEqual(new Set(['{"process":']));
    expect(() => read('[{"process":0,"type":"invoke","f":"read"},\n5]')).toThrow(
      'x:2:1: 5; expected',
    );
  });

  it('distinguishes JSON integers above 2^53', () => {
    const text = (seen: string): string =>
      `{"process":0,"type":"invoke","f":"write","value":1589367458073308289}
{"process":0,"type":"ok","f":"write","value":1589367458073308289}
{"process":0,"type":"invoke","f":"read","value":null}
{"process":0,"type":"ok","f":"read","value":${seen}}`;
    expect(verdict(text('1589367458073308289'))).toBe('linearizable');
    expect(verdict(text('1589367458073308290'))).toBe('value-never-written');
  });
});

const okEvents = (process: number, f: string, argument: string, result = argument): Event[] => [
  [process, 'invoke', f, argument],
  [process, 'ok', f, result],
];
const TWO_ENQUEUES = [...okEvents(0, 'enqueue', '1'), ...okEvents(0, 'enqueue', '2')];

describe('queues', () => {
  it('infers the queue model from operation names and notes the FIFO assumption', () => {
    const history = read(edn([...TWO_ENQUEUES, ...okEvents(0, 'dequeue', 'nil', '2')]));
    expect(history.model).toBe('queue');
    expect(history.notes[0]?.text).toMatch(/^assumption: .*--model$/);
    expect(read(edn(TWO_ENQUEUES), { model: 'pqueue' }).notes).toEqual([]);
  });

  it('treats a drain as one dequeue per element, in order', () => {
    expect(verdict(edn([...TWO_ENQUEUES, ...okEvents(0, 'drain', 'nil', '[1 2]')]))).toBe(
      'linearizable',
    );
    expect(verdict(edn([...TWO_ENQUEUES, ...okEvents(0, 'drain', 'nil', '[2 1]')]))).not.toBe(
      'linearizable',
    );
    expect(verdict(edn([...TWO_ENQUEUES, ...okEvents(0, 'drain', 'nil', '[1 3]')]))).not.toBe(
      'linearizable',
    );
    expect(verdict(edn([...TWO_ENQUEUES, ...okEvents(0, 'drain', 'nil', '[]')]))).toBe(
      'lost-value',
    );
    const wrong = edn([...TWO_ENQUEUES, ...okEvents(0, 'drain', 'nil', '7')]);
    expect(() => read(wrong)).toThrow('x:6:1: 7; expected the elements that were drained, a list');
  });

  it('lets concurrent drains remove elements in any order', () => {
    const [call, end] = okEvents(1, 'drain', 'nil', '[2]') as [Event, Event];
    const [first, last] = okEvents(2, 'drain', 'nil', '[1]') as [Event, Event];
    expect(verdict(edn([...TWO_ENQUEUES, call, first, last, end]))).toBe('linearizable');
  });

  it('assumes that a drain without a response may have removed any missing element', () => {
    const lost: Event[] = [
      [1, 'invoke', 'drain', 'nil'],
      [1, 'info', 'drain', 'nil', ':timeout'],
    ];
    const later = [...okEvents(2, 'enqueue', '3'), ...okEvents(2, 'dequeue', 'nil', '3')];
    expect(verdict(edn([...TWO_ENQUEUES, ...lost, ...later]))).toBe('linearizable');
    expect(verdict(edn([...TWO_ENQUEUES, ...later]))).not.toBe('linearizable');
  });

  it('drains the queues of independent keys separately', () => {
    const text = (seen: string): string =>
      edn([
        ...okEvents(0, 'enqueue', '[:a 1]'),
        ...okEvents(0, 'enqueue', '[:b 2]'),
        ...okEvents(0, 'drain', '[:b nil]', seen),
      ]);
    expect(verdict(text('[:b [2]]'))).toBe('linearizable');
    expect(verdict(text('[:b [1]]'))).not.toBe('linearizable');
  });

  it('treats a dequeue that failed with :empty as seeing an empty queue only when `failures` is "observed"', () => {
    const observed = { failures: 'observed' } as const;
    const text = (error: string): string =>
      edn([
        ...okEvents(0, 'enqueue', '1'),
        [0, 'invoke', 'dequeue', 'nil'],
        [0, 'fail', 'dequeue', 'nil', error],
      ]);
    expect(verdict(text(':empty'), { failures: 'ignored' })).toBe('linearizable');
    expect(verdict(text(':empty'), observed)).toBe('lost-value');
    expect(verdict(text('[:empty "q"]'), observed)).toBe('lost-value');
    expect(verdict(text(':timeout'), observed)).toBe('linearizable');
  });
});

describe('operation names and model inference', () => {
  it('reads inc, increment and dec as counter operations', () => {
    const text = [
      ...okEvents(0, 'inc', 'nil'),
      ...okEvents(0, 'increment', '2'),
      ...okEvents(0, 'dec', 'nil'),
    ];
    expect(verdict(edn([...text, ...okEvents(0, 'read', 'nil', '2')]))).toBe('linearizable');
    expect(verdict(edn([...text, ...okEvents(0, 'read', 'nil', '4')]))).toBe('impossible-count');
  });

  it('accepts a numeric initial value for a counter', () => {
    const text = edn([
      ...okEvents(0, 'read', 'nil', '10'),
      ...okEvents(0, 'inc', 'nil'),
      ...okEvents(0, 'read', 'nil', '11'),
    ]);
    expect(verdict(text)).toBe('impossible-count');
    expect(verdict(text, { initial: 10 })).toBe('linearizable');
    expect(() => verdict(text, { initial: 'ten' })).toThrow('expected a number');
  });

  it('infers the bank model and applies the initial balances', () => {
    const transfers = (second: number): string =>
      edn([
        ...okEvents(0, 'transfer', '{:from 0, :to 1, :amount 3}'),
        ...okEvents(0, 'read', 'nil', `{0 7, 1 ${second}}`),
      ]);
    const initial = { 0: 10, 1: 0 };
    expect(verdict(transfers(3), { initial })).toBe('linearizable');
    expect(verdict(transfers(4), { initial })).toBe('wrong-total');
    expect(() => verdict(transfers(3), { initial: 10 })).toThrow('balance of every account');
  });

  it('rejects an unsupported workload and names it', () => {
    const ids = edn(okEvents(0, 'generate', 'nil', '1'));
    expect(() => read(ids)).toThrow('1:1: the operation "generate" of a unique-ids test; exp');
  });

  it.each([
    ['[0 1 2]', '[0 1 2] as the response for the independent key 0; expected a pair'],
    ['[1 5]', '[1 5] as the response for the independent key 0'],
    ['5', '5 as the response for the independent key 0'],
    ['nil', 'nil as the response for the independent key 0'],
  ])(
    'rejects the response %s, which is not a [key value] pair for the requested key',
    (result, message) => {
      const text = edn([...okEvents(0, 'add', '[0 1]'), ...okEvents(0, 'read', '[0 nil]', result)]);
      expect(() => read(text)).toThrow(`x:4:1: ${message}`);
    },
  );

  it('detects independent keys for queues, locks and registers', () => {
    const enqueues = [...okEvents(0, 'enqueue', '[0 1]'), ...okEvents(0, 'enqueue', '[1 2]')];
    expect(verdict(edn([...enqueues, ...okEvents(0, 'dequeue', '[1 nil]', '[1 2]')]))).toBe(
      'linearizable',
    );
    expect(
      verdict(edn([...okEvents(0, 'acquire', '[0 nil]'), ...okEvents(1, 'acquire', '[1 nil]')])),
    ).toBe('linearizable');
    expect(
      verdict(edn([...okEvents(0, 'write', '[7 1]'), ...okEvents(0, 'cas', '[7 [1 2]]')])),
    ).toBe('linearizable');
  });

  it('infers from the reads whether keys start absent or empty', () => {
    const get = (process: number, value: string): string =>
      ['invoke', 'ok']
        .map(
          (type) =>
            `{:process ${process}, :type :${type}, :f :get, :key "a", :value ${type === 'ok' ? value : 'nil'}}\n`,
        )
        .join('');
    expect(verdict(get(0, 'nil'))).toBe('linearizable');
    expect(verdict(get(0, '""'))).toBe('linearizable');
    expect(verdict(get(0, '""') + get(0, 'nil'))).not.toBe('linearizable');
  });
});

it('does not count an empty dequeue of an independent key as a removal when expanding a drain', () => {
  const text = edn([
    ...okEvents(0, 'enqueue', '[:a 1]'),
    [1, 'invoke', 'drain', '[:a nil]'],
    [1, 'info', 'drain', '[:a nil]', ':timeout'],
    ...okEvents(0, 'dequeue', '[:a nil]'),
  ]);
  expect(verdict(text)).toBe('linearizable');
});
