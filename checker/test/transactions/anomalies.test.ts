/** Tests the name, level and description of each anomaly, and the errors for malformed histories. */

import { describe, expect, it } from 'vitest';
import { readTransactions } from '../../src/formats/index.ts';
import type { TransactionEvent } from '../../src/index.ts';
import { checkTransactions, formatTransactionAnomaly } from '../../src/index.ts';
import { renderIsolationPage } from '../../src/page/index.ts';

/**
 * Parses transactions such as `ax1 rx=1,2`: `a` appends, `w` writes, and `r` reads a list (`=`) or a
 * register (`:`). A prefix such as `fail` or `p0` sets the outcome or the process. They have no real-time order.
 */
const history = (...transactions: string[]) =>
  transactions.map((text, index) => ({
    process: /\bp(\d)/.exec(text)?.[1] ?? index,
    type: /fail|info/.exec(text)?.[0] ?? 'ok',
    value: [...text.matchAll(/\b([awr])([xyz])([=:]?)([\d,]*)/g)].map(
      ([, action, key, sign, digits = '']) => {
        const values = digits.split(',').filter(Boolean).map(Number);
        return [
          action === 'a' ? 'append' : action,
          key,
          sign === '=' ? values : (values[0] ?? null),
        ];
      },
    ),
  })) as unknown as TransactionEvent[];

const inSequence = (events: TransactionEvent[]) =>
  events.flatMap((event) => [{ ...event, type: 'invoke' } as const, event]);

const strictly = (events: Iterable<TransactionEvent>) =>
  checkTransactions(events, { isolation: 'strict-serializable' });

describe('checkTransactions', () => {
  it.each([
    ['G0 (write cycle)', 'read-uncommitted', history('ax1 ay1', 'ax2 ay2', 'rx=1,2 ry=2,1')],
    ['read of a value that was never written', 'read-uncommitted', history('wx1', 'rx:2')],
    ['duplicate element', 'read-uncommitted', history('ax1', 'rx=1,1')],
    ['G1a (aborted read)', 'read-committed', history('fail ax1', 'rx=1')],
    ['G1b (intermediate read)', 'read-committed', history('wx1 wx2', 'rx:1')],
    ['G1c (circular information flow)', 'read-committed', history('wx1 ry:1', 'wy1 rx:1')],
    ['future read', 'read-committed', history('rx=1 rx= ax1')],
    ['incompatible order', 'read-committed', history('ax1', 'ax2', 'rx=1,2', 'rx=2')],
    ['reordered appends', 'read-committed', history('ax1 ax2', 'rx=2')],
    ['internal inconsistency', 'read-atomic', history('ax1 rx=')],
    ['fractured read', 'read-atomic', history('wx1 wy1', 'wx2 wy2', 'rx:1 ry:2')],
    ['causality violation', 'causal', history('ax1', 'rx=1 ay1', 'ry=1 rx=')],
    ['lost update', 'snapshot-isolation', history('rx= ax1', 'rx= ax2')],
    ['G-single (lost update)', 'snapshot-isolation', history('ax1', 'rx= ax2', 'rx=1,2')],
    [
      'G-single (cycle with one anti-dependency)',
      'snapshot-isolation',
      history('ax1 ay1', 'rx= ay2', 'ry=1,2'),
    ],
    ['G-single (read skew)', 'snapshot-isolation', history('ax1 ay1', 'rx= ry=1')],
    [
      'G-nonadjacent (cycle with separate anti-dependencies)',
      'snapshot-isolation',
      history('ax1', 'ay1', 'rx=1 ry=', 'ry=1 rx='),
    ],
    ['G2-item (write skew)', 'repeatable-read', history('rx: wy1', 'ry: wx1')],
    [
      'G-single-process (stale read)',
      'strong-session-snapshot-isolation',
      history('p0 wx1', 'p0 wx2', 'p0 rx:1'),
    ],
    [
      'G-single-realtime (stale read)',
      'strong-snapshot-isolation',
      inSequence(history('wx1', 'wx2', 'rx:1')),
    ],
  ])('finds "%s", which %s forbids', (title, level, events) => {
    expect(strictly(events).anomalies.map((each) => [each.title, each.level])).toContainEqual([
      title,
      level,
    ]);
  });

  it('gives each edge a sentence, and lists the verdict of every level', () => {
    const result = checkTransactions(history('rx= ay1', 'ry= ax1'));
    expect(result.anomalies.flatMap(formatTransactionAnomaly)).toEqual([
      'G2-item (write skew)',
      '  T1 (process 0): read key x = [], append 1 to key y',
      '  T2 (process 1): read key y = [], append 1 to key x',
      '  T1 -rw-> T2: T1 read key x = [], which lacks the 1 that T2 appended.',
      '  T2 -rw-> T1: T2 read key y = [], which lacks the 1 that T1 appended.',
      '  Each of these transactions must precede the next, which is impossible in a cycle.',
    ]);
    expect(result.levels).toMatchObject({
      'snapshot-isolation': 'valid',
      serializable: 'violation',
    });
  });

  it('orders a register write after the writes of the transactions that its writer read from', () => {
    const { anomalies, levels } = checkTransactions(history('wx1 wy2', 'rx:1 wy3', 'ry:2 wx4'));
    expect(levels).toMatchObject({
      'snapshot-isolation': 'valid',
      serializable: 'violation',
    });
    expect(anomalies[0]?.dependencies[0]?.sentence).toBe(
      'T1 read key x = 1, which T2 replaced with 4. That is the order, because T2 read key y = 2 from T3, which also wrote key x = 1.',
    );
    // With separate writers, the second transaction can run between them.
    expect(checkTransactions(history('wx1', 'wy2', 'rx:1 wy3', 'ry:2 wx4')).anomalies).toEqual([]);
  });

  it('treats `initial` as the first version of every register', () => {
    const summarize = (...transactions: string[]) =>
      checkTransactions(history(...transactions), { initial: 0 }).anomalies.map(
        ({ dependencies, summary }) => dependencies[0]?.sentence ?? summary,
      );
    expect(summarize('rx:0 wx1', 'rx:1 ry:0')).toEqual([]);
    expect(summarize('rx:0 wy1', 'ry:0 wx2')).toEqual([
      'T1 read key x = 0, which T2 replaced with 2.',
    ]);
    expect(summarize('rx:')).toEqual([
      'T1 read key x = nil, but no transaction wrote nil to that key.',
    ]);
    expect(() => summarize('wx0')).toThrow('writes the initial value');
    expect(() => summarize('ax1')).toThrow('only registers can have an initial value');
    expect(() => checkTransactions([], { initial: {} as never })).toThrow(
      'initial must be a number',
    );
  });

  it('claims no proof without invocations', () => {
    expect(strictly(history('wx1', 'rx:1')).verdict).toBe('no-anomaly-found');

    expect(strictly(history('ax1', 'rx=1')).levels).toMatchObject({
      serializable: 'valid',
      'strict-serializable': 'no-anomaly-found',
    });
  });

  it('does not pass a history in which nothing was read', () => {
    expect(
      [[], history('ax1'), history('fail rx=')].map((events) => strictly(events).verdict),
    ).toEqual(['unknown', 'unknown', 'unknown']);
  });

  it('lets an indeterminate transaction take effect at any later time, or never', () => {
    expect(strictly(inSequence(history('info ax1', 'info ax2', 'rx=', 'rx=1'))).verdict).toBe(
      'valid',
    );
    expect(strictly(history('p0 info ax1', 'p0 rx=', 'rx=1')).anomalies).toEqual([]);
  });

  it(
    'handles many unread appends and a long cycle without quadratic work or recursion',
    { tags: 'slow' },
    () => {
      const unread = Array.from({ length: 50_000 }, (_, index) =>
        index % 2 === 0 ? `ax${index}` : 'rx=',
      );
      expect(checkTransactions(history(...unread)).verdict).toBe('valid');
      const ring = Array.from({ length: 300 }, (_, key): TransactionEvent => ({
        process: key,
        type: 'ok',
        value: [
          ['r', key, null],
          ['w', (key + 1) % 300, 1],
        ],
      }));
      expect(checkTransactions(ring).anomalies[0]?.dependencies).toHaveLength(300);
    },
  );

  it('shows the text of a history as text on the page', () => {
    const page = renderIsolationPage(
      '<b>',
      checkTransactions([{ process: '<i>', type: 'ok', value: [['r', '<script>', ['<u>']]] }]),
    );
    expect(page).toContain('read key &lt;script&gt; = [&lt;u&gt;]');
    expect(page).not.toMatch(/<(script|i|u)>|<h1><b>/);
  });
});

describe('readTransactions', () => {
  const check = (text: string) =>
    checkTransactions(readTransactions(text, 'history'), { isolation: 'strict-serializable' });

  it.each([
    [
      '{:type :ok :process 0 :value [[:append 1 2]]}\n\n{:type :fail :process 0 :value [[:append 1 2]]}',
      'line 3: append 2 to key 1 also occurs at line 1',
    ],
    ['\n{:type :ok :value [[:increment 1 2]]}', 'line 2: [":increment",1,2] is not a step'],
    ['{:type :ok :value [[:w 1 nil]]}', 'line 1: ["w",1,null] has an invalid value'],
    [
      '{:type :ok :value [[:w 1 1]]}\r\n{:type :ok :value [[:append 1 2]]}',
      'line 2: ["append",1,2] belongs to a list',
    ],
    [
      '{:type :invoke :value [[:w 1 1]]}\n{:type :ok :value [[:w 1 2]]}',
      'line 2: the steps differ from those of the invocation at line 1',
    ],
    [
      '{:type :invoke :value [[:w 1 1]]}\n{:type :invoke :value [[:w 1 2]]}',
      'line 2: the transaction at line 1 is still in progress',
    ],
    ['[{"type":"ok","value":[]},\n{"type":"done","value":[]}]', 'line 2: the type must be'],
    [
      '{:type :ok :value [[:append 1 5]]}\n{:type :ok :value [[:r 1 ["5"]]]}',
      'line 2: the value "5" is also recorded as 5; use one type',
    ],
    [
      '{:type :ok :value [[:w 1 "on"]]}\n{:type :ok :value [[:r 1 :on]]}',
      'line 2: the value :on is also recorded as "on"',
    ],
    [
      '{:type :ok :value [[:append 1 5]]}\n{:type :ok :value [[:r "1" []]]}',
      'line 2: the key "1" is also recorded as 1',
    ],
    ['{"format":"lin-hist/1","model":"kv"}', 'the format lin-hist; expected a table, or Jepsen'],
    ['{:type :ok :f :txn :value 5}', 'line 1: the value is not a list of steps'],
  ])('rejects %j', (text, message) => {
    expect(() => check(text)).toThrow(message);
  });

  it('skips faults and other operations, and orders events by their index', () => {
    const text = `{:index 4 :type :invoke :process 1 :f :txn :value [[:r :x nil]]}
      {:index 5 :type :ok :process 1 :f :txn :value [[:r :x nil]]}
      {:index 0 :type :invoke :process 0 :f :init} {:index 1 :type :ok :process 0 :f :init}
      {:type :info :process :nemesis :f :start}
      {:index 2 :type :invoke :process 0 :f :txn :value [[:append :x "a"]]}
      {:index 3 :type :ok :process 0 :f :txn :value [[:append :x "a"]]}`;
    expect(check(text).anomalies.map(({ name }) => name)).toEqual(['G-single-realtime']);
  });

  it('reads JSON Lines with colons before names, and keeps large integers distinct', () => {
    const event = (value: string) => `{"value":[${value}],"type":":ok","process":"c1"}\n`;
    expect(
      check(event('[":append","x",9007199254740993]') + event('[":r","x",[9007199254740992]]'))
        .anomalies[0]?.name,
    ).toBe('never-written');
  });
});
