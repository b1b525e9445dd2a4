/** Tests histories as harnesses record them with common client libraries. */

import { describe, expect, it } from 'vitest';
import { parseOutcomes } from '../../src/formats/index.ts';
import { call, reasonOf, rows, table, verdictOf } from '../../../test/support/history-text.ts';

const events = (...list: [f: string, value: unknown, response?: object][]): string =>
  JSON.stringify(
    list.flatMap(([f, value, response]) => [
      { process: 0, type: 'invoke', f, value },
      { process: 0, type: 'ok', f, value, ...response },
    ]),
  );
const stating = (text: string, entries: string): string =>
  verdictOf(text, { outcomes: parseOutcomes(entries) });
const PUT = { op: 'put', key: 'k', value: 'a' };
const CAS = { op: 'cas', key: 'k', from: 'a', to: 'b' };
const get = (value: string | null): object => ({ op: 'get', key: 'k', value });

it.each([
  ['kazoo.exceptions.NoNodeError', 'violation'],
  ['KeeperErrorCode = NoNode for /app/k', 'violation'],
  ['An error occurred (NoSuchKey) when calling the GetObject operation: Gone', 'violation'],
  ['100: Key not found (/k) [7]', 'violation'],
  ['AxiosError: Request failed with status code 404', 'violation'],
  ['An error occurred (NoSuchBucket) when calling the GetObject operation: Not found', 'ambiguous'],
  ['com.datastax.NoNodeAvailableException', 'ambiguous'],
  ['no node', 'ambiguous'],
])('a get of a written key with the error %j is %s', (error, verdict) => {
  expect(verdictOf(rows(PUT, { ...get(null), error }))).toBe(verdict);
});

describe('a cas', () => {
  it.each([
    ['KeeperErrorCode = BadVersion for /k', 'violation'],
    ['ConditionalCheckFailedException: The conditional request failed', 'violation'],
    ['101: Compare failed ([a != c]) [7]', 'violation'],
    ['StatusCode.FAILED_PRECONDITION', 'violation'],
    ['rpc error: code = FailedPrecondition desc = not leader', 'linearizable'],
    ['E9', 'ambiguous'],
  ])('that should match, with the error %j, is %s', (error, verdict) => {
    expect(verdictOf(rows(PUT, { ...CAS, error }))).toBe(verdict);
  });

  it('without a result succeeded only if mismatches are known to be errors', () => {
    const lost = [PUT, CAS, get('a')];
    expect(verdictOf(rows(...lost))).toBe('ambiguous');
    expect(reasonOf(rows(...lost))).toContain("'no result=ok'");
    expect(stating(rows(...lost), 'no result=ok')).toBe('violation');
    expect(stating(rows(...lost), '*=missing')).toBe('ambiguous');
    expect(stating(rows({ ...CAS, error: 'E9' }, ...lost), 'E9=refused')).toBe('violation');
  });

  it.each([
    [{ error: 'timeout' }, 'cas:no flag=refused', 'linearizable'],
    [{ error: 'timeout', ok: false }, 'false=fail', 'linearizable'],
    [{ error: { name: 'DbError', message: 'timeout' } }, 'DbError=refused', 'ambiguous'],
    [{ error: 'timeout', status: 'failed' }, '*=fail', 'ambiguous'],
    [{ error: 'timeout', status: 'failed' }, 'timeout=fail', 'violation'],
  ])('that took effect with %j and the entry %s is %s', (fields, entry, verdict) => {
    const text = rows(PUT, { ...CAS, ...fields }, get('b'), { ...CAS, from: 'b', ok: true });
    expect(stating(text, entry)).toBe(verdict);
  });
});

it('suggests an entry that tells errors with one name apart', () => {
  const failed = (code: number): object => ({ ...get(null), error: { name: 'DbError', code } });
  const text = rows(failed(71), PUT, failed(72));
  expect(reasonOf(text)).toContain("'DbError 71=MEANING'");
  expect(stating(text, 'DbError 71=missing,DbError 72=unknown')).toBe('linearizable');
});

it('gives no verdict that some meanings of two unknown errors contradict', () => {
  const steps = [get(null), CAS];
  for (const first of steps)
    for (const second of steps)
      for (const last of ['a', 'b', 'c']) {
        const text = rows(
          { ...CAS, error: 'mismatch' },
          PUT,
          { ...first, error: 'E1' },
          { ...second, error: 'E2' },
          get(last),
        );
        const verdict = verdictOf(text);
        for (const one of ['ok', 'refused', 'unknown'])
          for (const two of ['ok', 'refused', 'unknown'])
            expect(['ambiguous', stating(text, `E1=${one},E2=${two}`)], text).toContain(verdict);
      }
});

it.each([
  ['an unknown status of a put', rows({ ...PUT, status: 302 }, get('a')), 'ambiguous'],
  [
    'an unused cas flag',
    rows({ ...PUT, swapped: false }, { ...get(null), swapped: false }),
    'violation',
  ],
  ['an optional value', rows(PUT, get('Optional[a]')), 'linearizable'],
  ['a stale optional value', rows(PUT, { ...PUT, value: 'b' }, get('Some("a")')), 'violation'],
  ['an unknown word as a result', rows(PUT, get('EAGAIN')), 'violation'],
  ['an early zero', rows({ op: 'read', value: 0 }, { op: 'write', value: 0 }), 'ambiguous'],
  ['a late zero', rows({ op: 'write', value: 1 }, { op: 'read', value: 0 }), 'violation'],
  [
    'an ok event with a false result',
    events(['write', 1], ['cas', [2, 3], { result: false }]),
    'ambiguous',
  ],
  [
    'a wrongly empty dequeue',
    events(['enq', 1], ['deq', null, { type: 'fail', error: 'redis: nil' }]),
    'violation',
  ],
  [
    'rows of faults',
    table('client', 'put,k,a,c1', 'kill,,n1,nemesis', 'pause,,,chaos', 'get,k,a,c1'),
    'linearizable',
  ],
])('a history with %s gets the right verdict', (_, text, verdict) => {
  expect(verdictOf(text)).toBe(verdict);
});

it.each([
  ['"[1,2]",', 'linearizable'],
  ['"[2,1]",', 'violation'],
  ['[1],', 'violation'],
  [',timeout', 'linearizable'],
])('a table whose drain has the cells %s is %s', (cells, verdict) => {
  const text = table('error', 'enq,q,1,', 'enq,r,3,', 'enq,q,2,', `drain,q,${cells}`, 'deq,q,,');
  expect(verdictOf(text)).toBe(verdict);
});

it('names the operation to rename', () => {
  expect(() => verdictOf(rows({ ...PUT, op: 'SET' }, get('a')))).toThrow('--rename set=put.');
  expect(() => verdictOf(rows({ ...PUT, op: 'save' }, get('a')))).toThrow('--rename save=NEW,');
});

it.each([
  ['info', {}],
  ['fail', { failures: 'ignored' }],
] as const)('an arbitrary error of a Jepsen :%s event keeps the pass with %j', (type, options) => {
  for (const error of [':stale-epoch', '[:sql "40001"]', '{:type :odd}', ':precondition-failed']) {
    const failed =
      call(1, 'read', 'nil', `nil :error ${error}`, type) +
      call(2, 'cas', '[1 2]', `[1 2] :error ${error}`, type);
    expect(
      verdictOf(call(0, 'write', '1') + call(0, 'read', 'nil', '1') + failed, options),
      error,
    ).toBe('linearizable');
  }
});
