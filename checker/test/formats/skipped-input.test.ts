/** Tests that every reader uses, refuses or counts each piece of its input. */

import { describe, expect, it } from 'vitest';
import { checkTransactionText } from '../../src/formats/verdict/check-stream.ts';
import type { Note } from '../../src/formats/history-file.ts';
import { readHistory, readTransactions } from '../../src/formats/index.ts';
import { checkTransactions } from '../../src/index.ts';

const call = (f: string, request: string, response = request, type = 'ok', process = '0'): string =>
  `{:process ${process} :type :invoke :f :${f} :value ${request}}\n{:process ${process} :type :${type} :f :${f} :value ${response}}\n`;

describe('a history of transactions', () => {
  function check(text: string) {
    const notes: Note[] = [];
    const events = readTransactions(call('txn', '[[:append 1 5]]') + text, 'h', {
      onNote: (note) => notes.push(note),
    });
    return { ...checkTransactions(events, { isolation: 'strict-serializable' }), notes };
  }

  it.each([
    ['a final read', call('final-read', 'nil', '[[:r 1 []]]', 'ok', '1')],
    ['a read by the nemesis', call('read', 'nil', '[[:r 1 []]]', 'ok', ':nemesis')],
    ['a read of listed keys', call('read', '[1]', '[[:r 1 []]]')],
    [
      'a read after an unanswered setup',
      `{:process 0 :type :invoke :f :init}${call('txn', '[[:r 1 nil]]')}`,
    ],
  ])('uses %s', (_, text) => {
    expect(check(text).verdict).toBe('violation');
  });

  it.each([
    [call('txn', '[[:r 1]]'), 'line 4: the committed read of key 1 has no result'],
    [call('final-read', 'nil', '{1 []}'), 'line 4: the value is not a list of steps'],
    [call('read', 'nil', '[[:append 1 6]]'), 'line 4: the steps differ'],
    [call('audit', 'nil', '[[:r 1 []]]'), 'h:4:1: data in the result of "audit"'],
    [call('op', '{:steps [[:r 1 nil]]}'), 'line 3: the value is not a list of steps'],
    [call('quorum-read', 'nil', '{1 []}'), 'line 4: the value is not a list of steps'],
    [call('read', '[1]', '[]'), 'h:4:1: a read of no keys'],
    [call('txn', '[] :time 1 :time 2'), 'h:3:1: duplicate :time'],
    [call('read', 'nil', '{:clock 3}', 'ok', ':nemesis'), '--skip nemesis'],
    [call('append', '[1 6]'), 'line 3: 1 is not a step'],
  ])('refuses %j', (text, message) => {
    expect(() => check(text)).toThrow(message);
  });

  it.each([
    [call('slow-reads', '"n1"', '"n1"', 'ok', ':nemesis'), ':nemesis'],
    [call('break-disk', '[[:write "n1"]]', undefined, 'ok', ':nemesis'), ':nemesis'],
    [call('read', 'nil', 'nil', 'info', ':nemesis').repeat(2), ':nemesis'],
    [call('create-tables', 'nil', 'nil', 'ok', ':setup'), ':create-tables'],
    [call('enable-follower-reads', 'nil'), ':enable-follower-reads'],
    [call('grant', '[:read :write]', 'true'), ':grant'],
  ])('accepts %j with a note', (text, note) => {
    expect(check(text + call('txn', '[[:r 1 [5]]]'))).toMatchObject({
      verdict: 'valid',
      notes: [{ text: expect.stringContaining(note) }],
    });
  });

  it.each([
    [call('txn', '[[:r 1 nil]]') + call('init', 'nil'), 'valid'],
    [call('txn', '[[:r 1 nil]]') + call('verify', 'nil', '{1 9}'), 'unknown'],
    ['{"history":[{"type":"ok","value":[["r",1,null]]}],"last":{"type":"ok"}}', 'unknown'],
  ])('passes %j only if no skipped input can be a read', (text, verdict) => {
    expect(checkTransactionText(() => [text], 'h', {})).toMatchObject({
      verdict,
      levels: { 'read-committed': verdict },
    });
  });

  it('does not mistake a JSON event for a wrapper', () => {
    const read = (text: string) => readTransactions(text, 'h');
    const event = '{"type":"ok","value":[]}';
    expect(
      read(`{"type":"fail","process":"1","value":[]} {"type":"info","retries":[${event}]}`),
    ).toMatchObject([{ process: 1 }, { type: 'info' }]);
  });

  it('refuses ISO times that contradict the lines', () => {
    const at = (second: number) => call('txn', `[] :time "2024-05-01T12:00:0${second}Z"`);
    expect(() => check(at(9) + at(1))).toThrow('h:6:1: an event whose :time contradicts');
  });

  it('refuses an undefined result', () => {
    expect(() =>
      checkTransactions([{ type: 'ok', value: [['r', 'x', undefined as never]] }]),
    ).toThrow('event 0: the committed read of key x has no result');
  });

  it('counts what it does not check', () => {
    const { notes, counts } = check(
      `${call('init', 'nil')}${call('txn', '[[:r 1 nil]]', 'nil', 'fail')}{:process :nemesis :type :info :f :kill} {:type :ok :value [] :time "noon"}`,
    );
    expect(counts.uncheckedReads).toBe(1);
    expect(notes.map(({ count, text }) => `${count} ${text}`)).toEqual([
      '2 events of the operation :init, which has no steps and was not checked',
      '1 events of the non-client process :nemesis',
      '1 events whose :time is not a number and was ignored',
    ]);
  });
});

describe('a history of operations', () => {
  const HEADER = '{"format":"lin-hist/1","model":"register"}\n';

  const INVOKE = '{"process":0,"type":"invoke","f":"write","value":1}';

  it('refuses a malformed event after a fault', () => {
    expect(() =>
      readHistory('0 :invoke :write 1\n:nemesis :info :kill nil\n0 :okay :read 2', 'h'),
    ).toThrow('h:3:');
  });

  it.each([
    call('write', '1') + call('audit', 'nil', '2', 'ok', ':final'),
    '0 :invoke :write 1\n:final :ok :read 2',
    `${INVOKE}{"process":"final","type":"ok","f":"read"}`,
  ])('asks about a named process other than the nemesis in %j', (text) => {
    expect(readHistory(text, 'h').questions).toMatchObject([
      { remedy: expect.stringContaining('--skip') },
    ]);
    expect(readHistory(text.replaceAll('final', 'nemesis'), 'h').questions).toBeUndefined();
  });

  it.each([
    [INVOKE.replace('{', '{"node":1,"node":2,'), 'duplicate field'],
    ['[{"op":"write","value":1,"value":1,"start":0,"end":1}]', 'duplicate field'],
    ['0 :invoke :write 1\n:nemesis :info :kill {1 :dead\n  2 :dead}', 'without an operation'],
    [`${HEADER}[0,"read","",null,7,0,null]`, 'without a return time'],
    [`${HEADER}[0,"write","x",1,null,0,1]`, 'keys that the model ignores'],
    ['op,value,start,end\nwrite,1,0,1\nread,7,2,', 'reads with an unknown outcome'],
    ['op,value,output,start,end\nwrite,1,,0,1\nread,7,1,2,3', 'value and output differ'],
    [call('txn', '[[:w 1 1]]') + call('txn', '[]'), 'without a step'],
    [call('enqueue', '1') + call('drain', 'nil', '[]'), 'finds the queue empty'],
  ])('has a note for %j', (text, note) => {
    expect(readHistory(text, 'h').notes).toContainEqual({
      count: 1,
      text: expect.stringContaining(note),
    });
  });
});
