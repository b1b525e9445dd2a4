// Tests tables as they come out of an application's log.

import { expect, it } from 'vitest';
import { checkFile, explainFile, readHistory } from '../../src/formats/index.ts';
import { reasonOf, rows, verdictOf } from '../../../test/support/history-text.ts';

it.each([
  ['a', 'linearizable'],
  ['b', 'violation'],
])(
  'ignores pid and a latency beside the real client and end: a read of %s is %s',
  (value, verdict) => {
    const logged = (row: object, index: number) => ({
      pid: 42,
      clientId: index,
      ...row,
      responseTimeMs: 4,
    });
    const list = [
      { op: 'put', key: 'x', value: 'a' },
      { op: 'get', key: 'x', value },
    ];
    expect(verdictOf(rows(...list.map(logged)))).toBe(verdict);
  },
);

it.each(['consumedPoints', 'new_value'])(
  'has no verdict if the only results are in %s',
  (column) => {
    const text = rows(...[1, 1].map((total) => ({ op: 'increment', delta: 1, [column]: total })));
    expect(verdictOf(text)).toBe('ambiguous');
    expect(reasonOf(text)).toContain('rename it to "result"');
    expect(
      readHistory(text, 'h')
        .notes.map((note) => note.text)
        .join(),
    ).toContain('ignored');
    expect(verdictOf(text.replaceAll(column, 'result'), { returns: 'new' })).toBe('violation');
  },
);

it('says that an explanation depends on a column that may be the key', () => {
  const text = rows(
    { op: 'write', path: '/a', value: 1 },
    { op: 'read', path: '/b', value: 7 },
    { op: 'read', path: '/a', value: 1 },
  );
  const history = readHistory(text, 'h');
  const { result, notes } = explainFile(history, checkFile(history));
  expect(result.verdict).toBe('violation');
  expect(notes.map((note) => note.text).join()).toMatch(/explanation depends on .*--key path/);
});
