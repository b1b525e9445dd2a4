/** Tests that a verdict stands only if every plausible reading of a file has it. */

import { describe, expect, it } from 'vitest';
import {
  AmbiguityError,
  checkable,
  readHistory,
  readTransactions,
  reviewVerdict,
} from '../../src/formats/index.ts';
import type { ReadOptions } from '../../src/formats/index.ts';
import { checkTransactionText } from '../../src/formats/verdict/check-stream.ts';
import { call, reasonOf, table, verdictOf } from '../../../test/support/history-text.ts';

const WRITTEN = call(0, 'write', '3') + call(0, 'read', 'nil', '3');
const NIL_READ = call(0, 'read', 'nil');
const REFUSED_CAS = call(0, 'cas', '[3 4]', '[3 4] :error :precondition-failed', 'fail');
const ENQUEUED = call(0, 'enqueue', '8') + call(0, 'enqueue', '9') + call(0, 'dequeue', 'nil', '8');
const linHist = (...rows: unknown[][]): string =>
  [{ format: 'lin-hist/1', model: 'kv' }, ...rows.map((row, i) => [0, ...row, 2 * i, 2 * i + 1])]
    .map((line) => JSON.stringify(line))
    .join('\n');

type Case = [name: string, text: string, flag: string, passing: ReadOptions, failing: ReadOptions];

describe.each<Case>([
  ['a read of nil', WRITTEN + NIL_READ, '--nil absent', { nil: 'anything' }, { nil: 'absent' }],
  [
    'a failed cas with an answer',
    WRITTEN + REFUSED_CAS,
    '--failures observed',
    { failures: 'ignored' },
    { failures: 'observed' },
  ],
  [
    'the status aborted',
    table('status', 'put,k,old,ok', 'put,k,new,ABORTED', 'get,k,new,ok'),
    "--outcomes 'ABORTED=MEANING'",
    { outcomes: { aborted: 'unknown' } },
    { outcomes: { aborted: 'fail' } },
  ],
  [
    'a skipped operation',
    WRITTEN + call(':audit', 'inspect', 'nil', '2'),
    '--skip inspect',
    { skip: ['inspect'] },
    { rename: { inspect: 'read' } },
  ],
  [
    'a drain that returns no elements',
    ENQUEUED + call(0, 'drain', 'nil', ':done'),
    "--outcomes 'done=MEANING'",
    { outcomes: { done: 'unknown' } },
    { outcomes: { done: 'missing' } },
  ],
  [
    'two spellings of a missing value',
    linHist(['get', 'k', null, null], ['put', 'k', '', null], ['get', 'k', null, '']),
    '--initial null',
    { initial: null },
    { initial: '' },
  ],
])('a verdict that depends on %s', (_, text, flag, passing, failing) => {
  it('is unknown until the flag in its message decides it', () => {
    expect([{}, passing, failing].map((options) => verdictOf(text, options))).toEqual([
      'ambiguous',
      'linearizable',
      'violation',
    ]);
    expect(reasonOf(text)).toContain(flag);
  });

  it('keeps checkable from choosing a reading', () => {
    expect(() => checkable(readHistory(text, 'h'))).toThrow(AmbiguityError);
    expect(checkable(readHistory(text, 'h', passing)).operations).not.toEqual([]);
  });
});

it('a pass that needs a client to overlap itself is left to --order time', () => {
  const text = 'client,op,value,start,end\n1,write,1,1,2000\n1,write,2,3,4000\n1,read,1,5,6000';
  expect(reasonOf(text)).toContain('--order time');
  expect(verdictOf(text, { order: 'time' })).toBe('linearizable');
  expect(verdictOf(text.replace('read,1', 'read,2'))).toBe('linearizable');
});

it('a message names each question that decides the verdict, and no other', () => {
  expect(reasonOf(WRITTEN + NIL_READ + REFUSED_CAS)).toMatch(/--failures.*--nil/);
  expect(reasonOf(REFUSED_CAS + WRITTEN + NIL_READ)).not.toContain('--failures');
});

it.each([
  ['a nil read after a write of nil', WRITTEN + call(0, 'write', 'nil') + NIL_READ, 'linearizable'],
  ['a failed cas that is right', REFUSED_CAS + WRITTEN, 'linearizable'],
  [
    'an aborted put without effect',
    table('status', 'put,k,a,aborted', 'get,k,,ok'),
    'linearizable',
  ],
  ['a stale read beside a nil read', NIL_READ + WRITTEN + call(0, 'read', 'nil', '2'), 'violation'],
  ['a setup step', call(':admin', 'init', 'nil') + WRITTEN, 'linearizable'],
  ['null for a new key in lin-hist', linHist(['get', 'k', null, null]), 'linearizable'],
  [
    'null for a written key in lin-hist',
    linHist(['put', 'k', 'v', null], ['get', 'k', null, null]),
    'violation',
  ],
  ['an exhausted drain', call(0, 'drain', 'nil', ':exhausted') + ENQUEUED, 'linearizable'],
  [
    'a drain that is exhausted too early',
    ENQUEUED + call(0, 'drain', 'nil', ':exhausted'),
    'violation',
  ],
  [
    'an exhausted drain in a table',
    table('status', 'enq,q,a,ok', 'drain,q,exhausted,ok'),
    'violation',
  ],
  [
    'names in capitals',
    (WRITTEN + call(0, 'read', 'nil', '2')).replace(/:(invoke|ok|read|write)/g, (name) =>
      name.toUpperCase(),
    ),
    'violation',
  ],
  [
    'only reads that timed out',
    call(0, 'write', '1') + call(0, 'read', 'nil', 'nil', 'info'),
    'inconclusive',
  ],
])('a history with %s needs no flag', (_, text, verdict) => {
  expect(verdictOf(text)).toBe(verdict);
});

it('a nil read matters at the start only if there is an initial value', () => {
  const check = (): string => expect.fail('another reading was checked');
  expect(
    reviewVerdict(readHistory(NIL_READ + WRITTEN, 'h'), 'linearizable', { check }),
  ).toBeUndefined();
  expect(verdictOf(NIL_READ + WRITTEN, { initial: 0 })).toBe('ambiguous');
});

describe('fractional amounts', () => {
  it.each([
    ['0.8', 'linearizable'],
    [`${0.7 + 0.1}`, 'linearizable'],
    ['0.7', 'violation'],
    ['0.8000001', 'violation'],
  ])('a counter that reports 0.7 + 0.1 as %s is %s', (sum, verdict) => {
    expect(
      verdictOf(call(0, 'add', '0.7') + call(0, 'add', '0.1') + call(0, 'read', 'nil', sum)),
    ).toBe(verdict);
  });

  it.each([
    ['{0 0, 1 0.3}', 'linearizable'],
    [`{0 ${0.3 - 0.1 - 0.2}, 1 ${0.1 + 0.2}}`, 'linearizable'],
    ['{0 0.1, 1 0.3}', 'violation'],
    ['{0 0}', 'violation'],
  ])('a bank that moves 0.3 in two parts and reads %s is %s', (balances, verdict) => {
    const transfers = ['0.1', '0.2'].map((amount) =>
      call(0, 'transfer', `{:from 0 :to 1 :amount ${amount}}`),
    );
    expect(
      verdictOf(transfers.join('') + call(0, 'read', 'nil', balances), { initial: { 0: 0.3 } }),
    ).toBe(verdict);
  });
});

describe('a history of transactions', () => {
  const check = (
    text: string,
    readOptions: ReadOptions = {},
  ): ReturnType<typeof checkTransactionText> =>
    checkTransactionText(() => [text], 'h', { readOptions });
  const LOST_UPDATE = [
    '0 :invoke :txn [[:r 5 nil] [:w 5 1]]',
    '1 :invoke :txn [[:r 5 nil] [:w 5 2]]',
    ':nemesis :info :kill {"n1" (',
    '0 :ok :txn [[:r 5 nil] [:w 5 1]]',
    '1 :ok :txn [[:r 5 nil] [:w 5 2]]',
  ];

  it.each<[string, (line: string) => string]>([
    ['history.txt', (line) => line],
    ['capitals', (line) => line.replace(/:\w+/g, (name) => name.toUpperCase())],
    ['jepsen.log', (line) => `INFO [2024-05-01 12:00:00,000] worker - jepsen.print: ${line}`],
    ['an early log', (line) => `INFO  jepsen.util - ${line}`],
  ])('is read from %s, with its line numbers', (_, format) => {
    const text = LOST_UPDATE.map(format).join('\n');
    expect(check(text).anomalies[0]?.name).toBe('lost-update');
    expect(readTransactions(text, 'h').map(({ line }) => line)).toEqual([1, 2, 4, 5]);
  });

  it('is read from a table, whose status aborted has two meanings', () => {
    const text = [
      'client;op;start;end;status;value',
      '2;txn;20;30;committed;[["r","x",[1,2]]]',
      '1;txn;0;10;committed;[["append","x",1]]',
      '1;txn;10;15;aborted;[["append","x",2]]',
    ].join('\n');
    expect(check(text)).toMatchObject({
      cause: 'ambiguous',
      explanation: expect.stringContaining('"aborted" (txn, line 4)'),
    });
    expect(check(text, { outcomes: { aborted: 'unknown' } }).verdict).toBe('valid');
    expect(check(text, { outcomes: { aborted: 'fail' } }).anomalies[0]?.name).toBe('G1a');
    expect(check(text.replace('1,2', '1')).verdict).toBe('valid');
    expect(
      readTransactions(text, 'h', { outcomes: { aborted: 'fail' } }).map(({ line }) => line),
    ).toEqual([3, 3, 4, 4, 2, 2]);
  });

  const APPEND = call(0, 'txn', '[[:append 1 5]]');

  it('has no pass while a skipped operation may be a read', () => {
    const text = APPEND + call(0, 'txn', '[[:r 1 [5]]]') + call(0, 'verify', 'nil', '{1 []}');
    expect(check(text)).toMatchObject({
      verdict: 'unknown',
      cause: 'ambiguous',
      explanation: expect.stringContaining('--skip verify'),
      levels: { 'read-committed': 'unknown' },
    });
    expect(() => readTransactions(text, 'h')).toThrow(AmbiguityError);
    expect(check(text, { skip: ['verify'] }).verdict).toBe('valid');
  });

  it('has no pass if every read missed the earlier writes', () => {
    const read = call(1, 'txn', '[[:r 1 nil]]');
    expect(check(APPEND + read)).toMatchObject({ verdict: 'unknown', cause: 'inconclusive' });
    expect(check(read + APPEND).verdict).toBe('valid');
  });
});
