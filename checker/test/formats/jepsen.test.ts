/** Tests reading EDN histories from Jepsen, Knossos and Maelstrom. */

import { describe, expect, it } from 'vitest';
import { checkable, FormatError, readHistory } from '../../src/formats/index.ts';
import type { HistoryFile, ReadOptions } from '../../src/formats/index.ts';
import { checkOperations, kv, models } from '../../src/index.ts';

const read = (text: string, options?: ReadOptions): HistoryFile =>
  readHistory(text, 'history.edn', options);

function verdict(text: string, options?: ReadOptions): string {
  const { model, operations } = checkable(read(text, options));
  return checkOperations(model, operations).verdict;
}

function messageOf(text: string, options?: ReadOptions): string {
  try {
    read(text, options);
  } catch (error) {
    if (error instanceof FormatError) return error.message;
    throw error;
  }
  throw new Error('expected a FormatError');
}

const STALE = `; a stale read
{:index 0 :time 1 :process 0 :type :invoke :f :write :value 1}
{:index 1 :time 2 :process :nemesis :type :info :f :start :value #{:n1 :n2}}
#jepsen.history.Op{:index 2 :time 3 :process 0 :type :ok :f :write :value 1}
{:process 0 :type :invoke :f :write :value 2} {:process 0 :type :ok :f :write :value 2}
{:process 1 :type :invoke :f :read :value nil} {:process 1 :type :ok :f :read :value 1}
`;

describe('Jepsen histories', () => {
  it('reads a stream, vector or list of event maps and infers the model', () => {
    const history = read(STALE);
    expect(history.notes).toEqual([
      { text: 'events of the non-client process :nemesis', count: 1 },
    ]);
    if (history.model !== 'register') throw new Error(history.model);
    expect(checkOperations(models.register, history.operations).verdict).toBe('violation');
    expect(read(`[${STALE}\n]`).operations).toEqual(history.operations);
    expect(read(`(${STALE}\n)`).operations).toEqual(history.operations);
    expect(history.operations[0]).toEqual({
      process: 0,
      input: { kind: 'write', value: 1 },
      output: null,
      call: 0,
      return: 1,
    });
  });

  it('treats a nil read as any value or as absent, depending on the nil option', () => {
    const text = `{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}
      {:process 0 :type :invoke :f :read :value nil} {:process 0 :type :ok :f :read :value nil}`;
    expect(() => verdict(text)).toThrow('--nil absent');
    expect(verdict(text, { nil: 'anything' })).toBe('linearizable');
    expect(verdict(text, { nil: 'absent' })).toBe('violation');
    expect(read(text).notes[0]?.count).toBe(1);
  });

  it('keeps operations without a response pending and separates failed ones', () => {
    const text = `{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :info :f :write :value 1 :error :timeout}
      {:process 1 :type :invoke :f :write :value 2} {:process 1 :type :fail :f :write :value 2}
      {:process 2 :type :invoke :f :read :value nil} {:process 2 :type :ok :f :read :value 1}
      {:process 3 :type :invoke :f :write :value 5}`;
    const { operations, failed } = read(text);
    expect(operations.map((operation) => operation.return)).toEqual([null, 5, null]);
    expect(failed).toEqual([
      { process: 1, input: { kind: 'write', value: 2 }, call: 2, return: null },
    ]);
    expect(
      verdict(text.replace(':value 1}\n      {:process 3', ':value 2}\n      {:process 3')),
    ).toBe('violation');
  });

  it('treats a failed cas as a value mismatch when `failures` is "observed", unless the cas timed out', () => {
    const text = (error: string): string =>
      `{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}
       {:process 0 :type :invoke :f :cas :value [1 2]} {:process 0 :type :fail :f :cas :value [1 2]${error}}`;
    const observed = { failures: 'observed' } as const;
    expect(verdict(text(''))).toBe('linearizable');
    expect(verdict(text(''), observed)).toBe('violation');
    expect(verdict(text(' :error [22 "not equal"]'), observed)).toBe('violation');
    expect(verdict(text(' :error :timed-out'), observed)).toBe('linearizable');
  });

  it('detects independent keys and checks them separately unless disabled', () => {
    const text = `{:process 0 :type :invoke :f :write :value [7 1]} {:process 0 :type :ok :f :write :value [7 1]}
      {:process 1 :type :invoke :f :read :value [8 nil]} {:process 1 :type :ok :f :read :value [8 2]}
      {:process 0 :type :invoke :f :cas :value [7 [1 2]]} {:process 0 :type :ok :f :cas :value [7 [1 2]]}
      {:process 2 :type :invoke :f :write :value [8 2]} {:process 2 :type :ok :f :write :value [8 2]}`;
    const history = read(text);
    expect([history.model, history.isKeyed]).toEqual(['cas-register', true]);
    const { model, operations } = checkable(history);
    const result = checkOperations(model, operations);
    expect(result).toMatchObject({ verdict: 'violation', partition: '8' });
    expect(verdict(text, { model: 'kv' })).toBe('violation');
    expect(verdict(text.replace('[8 2]}\n      {:process 0', '[8 nil]}\n      {:process 0'))).toBe(
      'linearizable',
    );
    const prefix = text.split('{:process 0 :type :invoke :f :cas')[0] ?? '';
    expect(read(prefix, { independent: false, format: 'maelstrom' })).toMatchObject({
      format: 'maelstrom',
      isKeyed: false,
      operations: [{ input: { kind: 'write', value: '[7 1]' } }, { output: '[8 2]' }],
    });
  });

  it('distinguishes numeric keys from string keys', () => {
    const text = (key: string): string =>
      `{:process 0 :type :invoke :f :write :value [1 5]} {:process 0 :type :ok :f :write :value [1 5]}
       {:process 0 :type :invoke :f :read :value [${key} nil]} {:process 0 :type :ok :f :read :value [${key} 5]}`;
    expect(verdict(text('1'))).toBe('linearizable');
    expect(verdict(text('"1"'))).toBe('violation');
    expect(messageOf(text('"1"'), { model: 'kv' })).toContain('one type for all keys');
  });

  it('applies the initial option to a register', () => {
    const text = `{:process 0 :type :invoke :f :read :value nil} {:process 0 :type :ok :f :read :value 3}`;
    const options = { model: 'register' } as const;
    expect(verdict(text, options)).toBe('violation');
    expect(verdict(text, { ...options, initial: 3 })).toBe('linearizable');
    expect(verdict(text, { ...options, initial: 4 })).toBe('violation');
    expect(() => checkable(read(text, { ...options, initial: [1] }))).toThrow(
      'invalid initial value',
    );
  });

  it('checks transactions over several registers', () => {
    const text = (seen: string): string => `
      {:process 0 :type :invoke :f :txn :value [[:write :x 1] [:write :y 1]]} {:process 0 :type :ok :f :txn :value [[:write :x 1] [:write :y 1]]}
      {:process 0 :type :invoke :f :txn :value [[:read :x nil] [:write :y 2]]} {:process 0 :type :ok :f :txn :value [[:read :x ${seen}] [:write :y 2]]}
      {:process 0 :type :invoke :f :txn :value [[:read :y nil] [:read :x nil]]} {:process 0 :type :ok :f :txn :value [[:read :y 2] [:read :x nil]]}`;
    expect(verdict(text('1'), { nil: 'anything' })).toBe('linearizable');
    expect(verdict(text('2'), { nil: 'anything' })).toBe('violation');
    expect(verdict(text('nil'), { nil: 'anything' })).toBe('linearizable');
    expect(verdict(text('1'), { nil: 'absent' })).toBe('violation');
  });

  it('reads kv-text histories with "" as the initial value', () => {
    const text = `{:process 0, :type :invoke, :f :get, :key "4", :value nil}
{:process 0, :type :ok, :f :get, :key "4", :value ""}`;
    const history = read(text);
    expect([history.format, history.model, history.initial]).toEqual(['kv-text', 'kv', '']);
    if (history.model !== 'kv') throw new Error(history.model);
    expect(checkOperations(kv({ initial: '' }), history.operations).verdict).toBe('linearizable');
    expect(verdict(text, { initial: null })).toBe('violation');
  });

  it.each([
    [['add 1 1', 'read nil 1'], 'counter'],
    [['add 1 1', 'read nil #{1}'], 'setall'],
    [['add 1 [1 true]', 'contains 1 [1 true]'], 'set'],
    [['enq 1 1', 'deq nil 1'], 'queue'],
    [['push 1 1', 'pop nil 1'], 'stack'],
    [['insert 1 1', 'poll nil 1'], 'pqueue'],
    [['acquire nil nil', 'release nil nil'], 'mutex'],
    [['write 1 1', 'cas [1,2] [1,2]'], 'cas-register'],
  ])('infers from %j that the model is %s', (calls, model) => {
    const text = calls
      .map((call) => {
        const [f = '', argument = '', ...resultTokens] = call.split(' ');
        const event = (type: string, value: string): string =>
          `{:process 0 :type :${type} :f :${f} :value ${value}}`;
        return event('invoke', argument) + event('ok', resultTokens.join(' '));
      })
      .join('\n');
    expect(read(text).model).toBe(model);
    expect(verdict(text)).toBe('linearizable');
  });

  it.each([
    [
      '{:type :ok :f :read :value 1 :process 0}',
      '1:1: ok event of process 0 without a pending invocation',
    ],
    ['{:process 0 :type :invoke :f :read}\n{:process 0 :type :invoke :f :read}', '2:1: process 0'],
    [
      '{:process 0 :type :invoke :f :read}\n {:process 0 :type :ok :f :write}',
      '2:2: ok event for write',
    ],
    ['{:type :invoke :f :read}', '1:1: an event without :process'],
    ['{:process 0 :f :read}', '1:1: an event without :type'],
    ['{:process 0 :type :maybe :f :read}', ':type :maybe'],
    ['{:process 0 :type :invoke :value 1}', 'an event without :f'],
    ['{:process 0 :type :ok :type :fail :f :read}', 'duplicate :type'],
    ['[{:process :nemesis :type :info :f :x} 5]', '1:2: 5 after this position'],
    ['{:process 0 :type :invoke :f :add :value 1}', 'counter and set and setall fit'],
    ['{:process 0 :type :invoke :f :frob :value 1}', 'operations "frob"'],
  ])('rejects the malformed history %s', (text, message) => {
    expect(messageOf(text)).toContain(message);
  });

  it('converts nemesis events into fault intervals', () => {
    const write = (value: number): string =>
      `{:process 0 :type :invoke :f :write :value ${value}} {:process 0 :type :ok :f :write :value ${value}}`;
    const nemesis = (f: string): string => `{:process :nemesis :type :info :f :${f}} `.repeat(2);
    const faults = (text: string): unknown => read(text, { model: 'register' }).faults;
    expect(faults(write(1))).toBeUndefined();
    const text = [
      ...[
        nemesis('start-partition'),
        write(1),
        nemesis('kill'),
        write(2),
        nemesis('stop-partition'),
      ],
      ...[
        write(3),
        nemesis('start'),
        nemesis('check-clock-offsets'),
        nemesis('bitflip'),
        nemesis('pause'),
      ],
      ...[write(4), nemesis('stop-partition')],
    ].join('\n');
    expect(faults(text)).toEqual([
      { name: 'partition', from: -0.5, to: 3.5 },
      { name: 'kill', from: 1.5, to: 5.5 },
      { name: 'bitflip', from: 5.5, to: 5.5 },
      { name: 'pause', from: 5.5, to: null },
    ]);
    expect(faults(`${nemesis('start')}${write(1)}${nemesis('stop')}`)).toEqual([
      { name: 'nemesis', from: -0.5, to: 1.5 },
    ]);
  });

  it('rejects an invocation by a process whose last operation was indeterminate', () => {
    const crash = `{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :info :f :write}`;
    expect(messageOf(`${crash}\n{:process 0 :type :invoke :f :read}`)).toContain('ended with info');
  });
});
