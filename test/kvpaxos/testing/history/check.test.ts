// Tests the checks of listings, watches, expiry times and write order on handwritten histories.

import { expect, test } from 'vitest';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../../../src/lab/run/outcome.ts';
import { clientChecksFor } from '../../../../src/kvpaxos/testing/model-override.ts';
import { DEFAULT_SETTINGS } from '../../../../src/kvpaxos/protocol/settings.ts';

/** An operation with its call time, response time and result. It is indeterminate without one. */
type Row = readonly [fromMs: number, toMs: number, input: object, output?: unknown];

const clocks = { cluster: {}, settings: DEFAULT_SETTINGS, terms: 1, lastTermMs: 0, toleranceMs: 0 };

/** All operations belong to one client. */
function resultOf(...rows: Row[]) {
  const history = rows
    .flatMap(([fromMs, toMs, input, output], process) => [
      { process, type: 'invoke', time: fromMs, input },
      output === undefined
        ? { process, type: 'info', time: toMs }
        : { process, type: 'ok', time: toMs, output },
    ])
    .sort((left, right) => left.time - right.time) as RunOutcome['history'];
  const result = checkRun({
    history,
    failures: [],
    ...clientChecksFor(history, { clocks, clientOf: () => 0 }),
  });
  expect(result.verdict).not.toBe('unknown');
  return result;
}

const anomalyOf = (...rows: Row[]): string | null => resultOf(...rows).anomaly;

const put = (key: string, value: string) => ({ kind: 'put', key, value });
const get = (key: string) => ({ kind: 'get', key });
const commit = (set: object, ttlMs?: number) => ({
  kind: 'commit',
  if: {},
  set,
  ...(ttlMs && { ttlMs }),
});
const LIST = { kind: 'list-entries' };
const WATCH = { kind: 'watch-keys', prefix: '', forMs: 1 };
const state = (revision: number, entries: object) => ({
  kind: 'state',
  revision,
  entries: Object.entries(entries),
});
const change = (revision: number, entries: object) => ({
  ...state(revision, entries),
  kind: 'change',
});

test.each([
  ['before a commit', { x: '1', y: '1' }, null],
  ['after a commit', { x: '2', y: '2' }, null],
  ['of half a commit', { x: '1', y: '2' }, 'non-linearizable'],
  ['that omits a key', { x: '2' }, 'non-linearizable'],
  ['out of key order', { y: '2', x: '2' }, 'non-linearizable'],
])('the check accepts only a snapshot, given a listing %s', (_, entries, anomaly) => {
  expect(
    anomalyOf(
      [0, 1, commit({ x: '1', y: '1' }), true],
      [2, 9, LIST, Object.entries(entries)],
      [3, 4, commit({ x: '2', y: '2' }), true],
    ),
  ).toBe(anomaly);
});

test.each([
  ['absent before its TTL', 400, null, 'expired-early'],
  ['absent at its TTL', 499, null, null],
  ['present within two heartbeats of its TTL', 610, 'a', null],
  ['present after that', 611, 'a', 'expired-late'],
])('the check enforces the expiry window, given a key that is %s', (_, atMs, value, anomaly) => {
  expect(anomalyOf([0, 10, commit({ x: 'a' }, 500), true], [atMs, atMs + 1, get('x'), value])).toBe(
    anomaly,
  );
});

test('a key that has expired must stay absent, and a rewrite removes its TTL', () => {
  const write: Row = [0, 10, commit({ x: 'a' }, 50), true];
  expect(anomalyOf(write, [60, 61, get('x'), null], [62, 63, get('x'), 'a'])).toBe(
    'non-linearizable',
  );
  expect(anomalyOf(write, [11, 12, put('x', 'b'), null], [900, 901, get('x'), null])).toBe(
    'non-linearizable',
  );
});

test('a commit that failed without reporting values can be explained by an expiry', () => {
  const failed: Row = [900, 901, { kind: 'commit', if: { x: 'a' }, set: {} }, false];
  expect(anomalyOf([0, 10, commit({ x: 'a' }, 50), true], failed)).toBeNull();
});

test('a commit that failed without reporting values proves the expiry of only one key', () => {
  const write: Row = [0, 10, commit({ x: 'a', y: 'a' }, 50), true];
  const failed: Row = [60, 61, { kind: 'commit', if: { x: 'a', y: 'a' }, set: {} }, false];
  const readX: Row = [62, 63, get('x'), 'a'];
  expect(anomalyOf(write, failed, readX)).toBeNull();
  expect(anomalyOf(write, failed, readX, [64, 65, get('y'), 'a'])).toBe('non-linearizable');
});

test('a read that shows the effect of an indeterminate commit proves its condition', () => {
  const rows: Row[] = [
    [0, 10, commit({ x: 'a' }, 50), true],
    [60, 61, { kind: 'commit', if: { x: null }, set: { y: 'b' } }],
    [62, 63, get('y'), 'b'],
  ];
  expect(anomalyOf(...rows, [64, 65, get('x'), null])).toBeNull();
  expect(anomalyOf(...rows, [64, 65, get('x'), 'a'])).toBe('non-linearizable');
});

test('overlapping writes must take effect in call order, unless the first is indeterminate', () => {
  const rest: Row[] = [
    [1, 9, put('x', 'second'), null],
    [20, 21, get('x'), 'first'],
  ];
  expect(anomalyOf([0, 10, put('x', 'first'), null], ...rest)).toBe('writes-reordered');
  expect(anomalyOf([0, 10, put('x', 'first')], ...rest)).toBeNull();
});

const [A, B, C] = [change(2, { x: 'a' }), change(3, { y: 'b' }), change(4, { x: 'c' })];
const WRITES: Row[] = [
  [10, 11, put('x', 'a'), null],
  [12, 13, put('y', 'b'), null],
  [14, 15, put('x', 'c'), null],
];

test.each([
  ['reports every change', [A, B, C], true],
  ['has not received the last change yet', [A, B], true],
  ['replaces changes with a newer state', [A, state(4, { x: 'c', y: 'b' })], true],
  ['skips a change', [A, C], false],
  ['skips the first change', [B, C], false],
  ['swaps two changes', [{ ...B, revision: 2 }, { ...A, revision: 3 }, C], false],
  ['repeats a change with a new revision', [A, { ...A, revision: 3 }], false],
  ['repeats a revision', [A, A], false],
  ['invents a delete', [A, change(3, { x: null })], false],
  ['reports a state that never existed', [state(4, { y: 'b' })], false],
])('the check accepts only a correct watch, given one that %s', (_, events, isCorrect) => {
  const expected = isCorrect ? null : 'wrong-watch-events';
  const first = state(1, {});
  expect(anomalyOf([0, 20, WATCH, { after: null, events: [first, ...events] }], ...WRITES)).toBe(
    expected,
  );
  const resumed: Row = [16, 20, WATCH, { after: 1, events }];
  expect(anomalyOf([0, 5, WATCH, { after: null, events: [first] }], ...WRITES, resumed)).toBe(
    expected,
  );
});

test('the explanation names the first wrong event of a watch, and the core has the skipped write', () => {
  const events = [state(1, {}), A, C, change(5, { y: 'd' })];
  const { explanation, core } = resultOf([0, 20, WATCH, { after: null, events }], ...WRITES);
  expect(explanation).toContain('A watch reported {"x": "c"} right after {"x": "a"}');
  expect(core).toEqual([0, 1, 2, 3]);
});

test('a watch may report an expiry alone or with the next write, but not early', () => {
  const watched = (toMs: number, ...events: object[]) =>
    anomalyOf(
      [0, toMs, WATCH, { after: null, events: [state(1, {}), A, ...events] }],
      [1, 2, commit({ x: 'a' }, 50), true],
      [70, 71, put('y', 'b'), null],
    );
  expect(watched(99, change(3, { x: null }), change(4, { y: 'b' }))).toBeNull();
  expect(watched(99, change(3, { x: null, y: 'b' }))).toBeNull();
  expect(watched(40, change(3, { x: null }))).toBe('wrong-watch-events');
});
