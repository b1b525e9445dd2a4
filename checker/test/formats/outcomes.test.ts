/** Tests the reading of outcomes and clients, and the verdicts that are withdrawn. */

import { describe, expect, it } from 'vitest';
import { checkTransactionText } from '../../src/formats/verdict/check-stream.ts';
import { parseOutcomes, readHistory } from '../../src/formats/index.ts';
import { call, rows, table, verdictOf } from '../../../test/support/history-text.ts';

const lostPut = (columns: string, put: string, get: string): string =>
  table(columns, `put,x,a,${put}`, `get,x,,${get}`);

describe('a get without a value after a put', () => {
  it.each([
    ['error', '', 'not found', 'violation'],
    ['err', '<nil>', '<nil>', 'violation'],
    ['error', '', 'leader not found', 'ambiguous'],
    ['error', '', 'table not found', 'ambiguous'],
    ['error', '', 'not found (timeout)', 'ambiguous'],
    ['error', 'no error occurred', '', 'ambiguous'],
    ['error', 'ERROR_SUCCESS', '', 'ambiguous'],
    ['error', 'IOException: disk full', '', 'linearizable'],
    ['error_message', '', 'timed out', 'inconclusive'],
    ['note', '', 'timed out', 'ambiguous'],
    ['status,note', 'ok,', 'error,not found', 'ambiguous'],
    ['status,output', 'ok,', 'error,not found', 'violation'],
    ['status,found', 'ok,false', 'fail,false', 'ambiguous'],
    ['phase,timeout', 'failover,500', 'failover,500', 'violation'],
    ['status_code', '204', '404', 'violation'],
    ['ok', 'true', 'false', 'ambiguous'],
    ['ok,found', 'false,false', 'true,false', 'ambiguous'],
    ['found,err', 'false,', 'false,EOF', 'inconclusive'],
    ['result', 'WAT', '', 'ambiguous'],
    ['result', 'OK', 'NOT_FOUND', 'violation'],
  ])('with the columns %s, %j and %j is %s', (columns, put, get, verdict) => {
    expect(verdictOf(lostPut(columns, put, get))).toBe(verdict);
  });

  it.each([
    ['error', 'E42', 'E42=missing', 'violation'],
    ['error', 'E42', '*=unknown', 'inconclusive'],
    ['error', 'not found', '*=unknown', 'violation'],
    ['error', 'not found', 'not*=unknown', 'inconclusive'],
    ['error', '"a=1, b"', 'c=ok,a=1, b=missing', 'violation'],
    ['ok', 'false', 'get:false=missing', 'violation'],
    ['ok', 'false', 'put:false=fail', 'ambiguous'],
    ['status', '7', '7=missing', 'violation'],
  ])('with the %s %s and the setting %s is %s', (column, get, setting, verdict) => {
    expect(verdictOf(lostPut(column, '', get), { outcomes: parseOutcomes(setting) })).toBe(verdict);
  });
});

it.each([
  ['an irrelevant ambiguity', table('error', 'get,x,,E42', 'put,x,a,', 'get,x,a,'), 'linearizable'],
  [
    'a failed put that timed out',
    table('status,error', 'put,x,a,failed,timeout', 'get,x,a,ok,'),
    'ambiguous',
  ],
  ['a value that was not found', table('found', 'put,x,a,false', 'get,x,a,false'), 'ambiguous'],
  [
    'a written word for no value',
    table('error', 'put,x,not found,', 'get,x,not found,'),
    'linearizable',
  ],
  ['an unknown placeholder', table('error', 'get,x,VOID,', 'put,x,v1,'), 'violation'],
  ['invented data', table('error', 'get,x,v9,', 'put,x,v1,'), 'violation'],
  ['a status as the result', table('result', 'put,x,a,OK', 'get,x,a,OK'), 'linearizable'],
  ['a wrong mismatch', table('old,error', 'cas,x,a,,', 'cas,x,b,a,mismatch'), 'violation'],
  [
    'a wrongly empty queue',
    table('status,error', 'enq,q,a,ok,', 'deq,q,,fail,queue.Empty'),
    'violation',
  ],
  [
    'unused fields',
    rows({ op: 'write', input: 0, value: 1 }, { op: 'read', value: 1, output: 0 }),
    'linearizable',
  ],
  [
    'an omitted flag',
    rows({ op: 'write', value: 1, ok: true }, { op: 'write', value: 2 }, { op: 'read', value: 1 }),
    'ambiguous',
  ],
  ['only timeouts', table('error', 'put,x,a,timeout'), 'inconclusive'],
  ['only failures', call(0, 'write', '1', '1', 'fail'), 'inconclusive'],
  [
    'only reads of nil',
    call(0, 'read', 'nil') + call(0, 'write', '1', '1', 'info'),
    'inconclusive',
  ],
  ['only skipped processes', call(':a', 'store', '1'), 'ambiguous'],
  ['no operations', '[]', 'inconclusive'],
  ['a named reader', call(0, 'write', '1') + call('"db user"', 'read', 'nil', '2'), 'violation'],
  [
    'a nemesis that writes',
    call(0, 'write', '1') + call(':nemesis', 'write', '2') + call(0, 'read', 'nil', '1'),
    'linearizable',
  ],
  ['an injector of faults', call(':a', 'write', '1') + call(':chaos', 'kill', '2'), 'linearizable'],
  [
    'a full batch',
    call(0, 'enqueue', '1') + call(0, 'enqueue', '2') + call(0, 'drain', '1', '[1]'),
    'linearizable',
  ],
])('a history with %s gets the right verdict', (_, text, verdict) => {
  expect(verdictOf(text)).toBe(verdict);
});

it('refuses a client whose operations are unknown', () => {
  const text = call(':c1', 'write', '1') + call(':c2', 'fetch', 'nil', '2');
  expect(() => readHistory(text, 'h')).toThrow('--rename');
});

it.each(['', 'a', 'a=gone', 'a=ok,b'])('rejects the setting %j', (text) => {
  expect(() => parseOutcomes(text)).toThrow(RangeError);
});

it('the isolation checker refuses an ok event with an error in JSON', () => {
  const text = '{"type":"ok","error":"timeout","value":[["w",1,1]]}';
  expect(() => checkTransactionText(() => [text], 'h', {})).toThrow('the error "timeout"');
});

it.each([
  '{"type":"ok","error":"<nil>","value":[["r",1,"None"]]}',
  '{:type :ok :error :retried :value [[:r 1 :missing]]}',
])('the isolation checker reads the result of %s as data', (text) => {
  expect(checkTransactionText(() => [text], 'h', {}).anomalies[0]?.name).toBe('never-written');
});
