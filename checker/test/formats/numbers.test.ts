/**
 * Tests that numbers too precise for a double are either preserved exactly or rejected with their
 * position.
 */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkable, FormatError, readHistory } from '../../src/formats/index.ts';
import { writeHistory } from '../../src/formats/write.ts';
import type { HistoryFile } from '../../src/formats/index.ts';
import { checkOperations } from '../../src/index.ts';
import { exactNumber, parseExactly } from '../../src/text/json-token.ts';

const [BIG, NEXT] = ['1589367458073308289', '1589367458073308290'];

const linHist = (model: string, ...rows: string[]): string =>
  [`{"format":"lin-hist/1","model":"${model}"}`, ...rows].join('\n');

const linlab = (...events: string[]): string =>
  `{"format":"linlab/history@1","events":[\n${events.join(',\n')}]}`;

function verdict(history: HistoryFile): string {
  const { model, operations } = checkable(history);
  return checkOperations(model, operations).verdict;
}

describe('integers above 2^53', () => {
  const linHistText = (read: string): string =>
    linHist('register', `[0,"write","",${BIG},null,0,3]`, `[1,"read","",null,${read},4,5]`);
  const linlabText = (read: string): string =>
    linlab(
      `{"process":0,"type":"invoke","time":0,"input":{"kind":"write","value":${BIG}}}`,
      '{"process":0,"type":"ok","time":1,"output":null}',
      '{"process":0,"type":"invoke","time":2,"input":{"kind":"read"}}',
      `{"process":0,"type":"ok","time":3,"output":${read}}`,
    );

  it.each([
    ['lin-hist', linHistText],
    ['linlab', linlabText],
  ])('distinguishes adjacent large integers in %s', (_, text) => {
    expect(verdict(readHistory(text(NEXT), 'x'))).toBe('violation');
    expect(verdict(readHistory(text(BIG), 'x'))).toBe('linearizable');
  });

  it.each(['lin-hist', 'jepsen-edn', 'linlab'] as const)(
    'preserves every digit when writing %s',
    (format) => {
      const output = writeHistory(readHistory(linHistText(NEXT), 'x'), format);
      expect(output).toContain(BIG);
      expect(output).not.toContain(`"${BIG}`);
      expect(verdict(readHistory(output, 'x'))).toBe('violation');
    },
  );

  it('distinguishes adjacent large etcd revisions', () => {
    const put = (revision: string): string =>
      `{"ClientId":0,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"a","Value":{"Value":"1"}}}]}},"Call":1,"Output":{"Txn":{"Failure":false,"Results":[{}]},"Revision":${revision}},"Return":3}`;
    const get = (revision: string): string =>
      `{"ClientId":1,"Input":{"Type":"range","Range":{"Start":"a"}},"Call":4,"Output":{"Range":{"KVs":[{"Key":"a","Value":{"Value":"1"},"ModRevision":${revision}}]}},"Return":5}`;
    expect(verdict(readHistory(put(BIG) + get(BIG), 'x'))).toBe('linearizable');
    expect(verdict(readHistory(put(BIG) + get(NEXT), 'x'))).toBe('violation');
  });
});

describe('nanosecond timestamps', () => {
  const withTimestamps = (...timestamps: string[]): string =>
    linHist(
      'register',
      `[0,"write","",1,null,${timestamps.slice(0, 2).join()}]`,
      `[1,"read","",null,null,${timestamps.slice(2).join()}]`,
    );

  it('preserves the order of timestamps that round to the same double', () => {
    const history = readHistory(withTimestamps(BIG, NEXT, '1589367458073308291', 'null'), 'x');
    expect(history.operations).toMatchObject([{ call: 0, return: 1 }, { call: 2 }]);
    expect(history.notes).toEqual([
      { count: 3, text: `timestamps above 2^53, measured relative to ${BIG}` },
    ]);
    const after = withTimestamps(BIG, NEXT, '1589367458073308291', '1589367458073308292');
    expect(verdict(readHistory(after, 'x'))).toBe('violation');
  });

  it.each([
    [withTimestamps('0', BIG, '1', '2'), `x:2:1: a return time of ${BIG}`],
    [withTimestamps(`${BIG}.5`, BIG, '1', '2'), `x:2:1: a call time of ${BIG}.5`],
    [withTimestamps(NEXT, BIG, '1', '2'), `x:2:1: a return time of ${BIG}`],
    [linHist('register', `[${BIG},"read","",null,null,0,1]`), `x:2:1: the process ${BIG}`],
    [linHist('counter', `[0,"add","",${BIG},null,0,1]`), `x:2:1: ${BIG} (too many digits`],
    [linlab(`{"process":${BIG},"type":"invoke","time":0}`), `x:2:12: ${BIG} (too many digits`],
  ])('rejects a number that cannot be represented exactly in %s', (text, message) => {
    expect(() => readHistory(text, 'x')).toThrow(FormatError);
    expect(() => readHistory(text, 'x')).toThrow(message);
  });
});

describe('exactNumber', () => {
  it.each([
    ['9007199254740991', 9007199254740991],
    ['9007199254740993', '#N 9007199254740993'],
    ['9007199254740993.0', '#N 9007199254740993'],
    ['1700000000.123456789', '#M 1700000000.123456789'],
    ['17000000001234567890e-10', '#M 1700000000.123456789'],
    ['0.10000000000000001', 0.1],
    ['1e400', '#M 1e400'],
    ['1e-400', '#M 1e-400'],
    ['0e5', 0],
  ])('parses %s as %s', (token, value) => {
    expect(exactNumber(token)).toBe(value);
  });

  it('parses a double printed with 17 to 60 decimal places as that double', () => {
    const doubles = fc.double({ noDefaultInfinity: true, noNaN: true });
    fc.assert(
      fc.property(doubles, fc.integer({ min: 17, max: 60 }), (value, digits) => {
        if (Number.isInteger(value)) return;
        expect(exactNumber(value.toExponential(digits))).toBe(value);
        expect(exactNumber(JSON.stringify(value))).toBe(value);
      }),
    );
  });

  it('maps two integers to the same value only if they are equal', () => {
    const integers = fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n });
    fc.assert(
      fc.property(integers, fc.bigInt({ min: -2n, max: 2n }), (value, delta) => {
        const [left, right] = [exactNumber(String(value)), exactNumber(String(value + delta))];
        expect(left === right).toBe(delta === 0n);
      }),
    );
  });
});

it('parseExactly matches JSON.parse except for large numbers', () => {
  const isLarge = (value: unknown): boolean =>
    Number.isInteger(value) && !Number.isSafeInteger(value) && /^-?\d+$/.test(String(value));
  fc.assert(
    fc.property(fc.json({ maxDepth: 4 }), (json) => {
      const expected = JSON.parse(json, (_, value: unknown) =>
        isLarge(value) ? `#N ${String(value)}` : value,
      ) as unknown;
      expect(parseExactly(`[${json}, ${BIG}]`)).toEqual([expected, `#N ${BIG}`]);
    }),
  );
});
