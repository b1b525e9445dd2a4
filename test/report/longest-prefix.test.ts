// Checks the longest linearizable prefix in a report against an exhaustive search of all orders.

import { describe, expect, it } from 'vitest';
import { pairEvents } from 'linlab/porcupine/internal';
import type { History, KvInput, KvOutput } from 'linlab/porcupine';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { runTables, buildRunView } from './with-plugin.ts';
import {
  LOST_WRITE,
  simulateRecord,
  STALE_READ,
  mixedFaultScenario,
  createUndecidedRun,
} from './records.ts';

type Value = string | null;

interface TimedOperation {
  readonly id: number;
  readonly input: KvInput;
  /** Undefined if the operation received no response. */
  readonly output: KvOutput | undefined;
  readonly call: number;
  readonly end: number;
}

/** Returns the operations on a key, excluding those that definitely failed. */
function operationsOnKey({ history }: RunRecord, key: string): TimedOperation[] {
  return pairEvents(history as History<KvInput, KvOutput>).flatMap((pair, id) => {
    const { operation, input, invokeIndex, completeIndex } = pair;
    if (operation === null || input.key !== key) return [];
    const isKnown = operation.return !== null;
    const output = isKnown ? operation.output : undefined;
    const end = isKnown ? (completeIndex ?? Infinity) : Infinity;
    return [{ id, input, output, call: invokeIndex, end }];
  });
}

/**
 * Returns the key's value after the operation, or undefined if its result is impossible for
 * `value`.
 */
function applyOperation(value: Value, { input, output }: TimedOperation): Value | undefined {
  switch (input.kind) {
    case 'get':
      return output === undefined || output === value ? value : undefined;
    case 'put':
      return input.value;
    case 'append':
      return `${value ?? ''}${input.value}`;
    case 'delete':
      return null;
    case 'cas': {
      const matches = value === input.from;
      if (output !== undefined && output !== matches) return undefined;
      return matches ? input.to : value;
    }
  }
}

const findCandidates = (remaining: readonly TimedOperation[]): TimedOperation[] =>
  remaining.filter(({ call }) => remaining.every(({ end }) => call < end));

/** Computes the length of the longest linearizable prefix by exhaustive search. */
function findLongestPrefixLength(
  remaining: readonly TimedOperation[],
  value: Value,
  cache = new Map<string, number>(),
): number {
  const cacheKey = JSON.stringify([value, remaining.map(({ id }) => id)]);
  const cachedLength = cache.get(cacheKey);
  if (cachedLength !== undefined) return cachedLength;
  const lengths = findCandidates(remaining).map((candidate) => {
    const after = applyOperation(value, candidate);
    if (after === undefined) return 0;
    const rest = remaining.filter(({ id }) => id !== candidate.id);
    return 1 + findLongestPrefixLength(rest, after, cache);
  });
  const longest = Math.max(0, ...lengths);
  cache.set(cacheKey, longest);
  return longest;
}

/**
 * Builds a run in which one read returns the result of another, which may violate linearizability.
 */
function createRunWithAlteredRead(seed: number): RunRecord {
  const run = simulateRecord(mixedFaultScenario(4, 9, seed), null);
  const reads = pairEvents(run.history as History<KvInput, KvOutput>).filter(
    ({ input, operation }) => input.kind === 'get' && typeof operation?.return === 'number',
  );
  const [targetRead, sourceRead] = [
    reads[seed % reads.length],
    reads[(seed * 7 + 3) % reads.length],
  ];
  const sourceResponse = run.history[sourceRead?.completeIndex ?? -1];
  const history = run.history.map((event, index) =>
    index === targetRead?.completeIndex && sourceResponse?.type === 'ok'
      ? { ...event, output: sourceResponse.output }
      : event,
  ) as RunRecord['history'];
  return { ...run, history, judgement: checkRun({ history, failures: [] }) };
}

type OperationSpec = readonly [fromMs: number, toMs: number, kind: 'get' | 'put', value: string];

/** Builds a run from the given operations, with one client per operation. */
function createRunFrom(specs: readonly OperationSpec[]): RunRecord {
  const events = specs.flatMap(([fromMs, toMs, kind, value], process) => {
    const input = kind === 'put' ? { kind, key: 'x', value } : { kind, key: 'x' };
    const output = kind === 'put' ? null : value;
    return [
      { type: 'invoke', process, time: fromMs, input },
      { type: 'ok', process, time: toMs, output },
    ];
  });
  const history = events.sort((a, b) => a.time - b.time) as unknown as RunRecord['history'];
  const run = simulateRecord(STALE_READ, null, false);
  return { ...run, history, judgement: checkRun({ history, failures: [] }) };
}

const VIOLATING_RUNS = Array.from({ length: 16 }, (_, seed) =>
  createRunWithAlteredRead(seed),
).filter(({ judgement }) => judgement.core.length > 0);

describe('longest linearizable prefix', () => {
  it('includes every operation except the stale read', () => {
    const { stuck: prefix, operations } = buildRunView(simulateRecord(STALE_READ, 'local-reads'));
    expect(prefix).toMatchObject({ key: 'x', count: 4, isComplete: true });
    expect(prefix?.beginning.map(({ id }) => id)).toEqual([0, 1, 2]);
    expect(prefix?.beginning.map(({ value }) => value)).toEqual(['"1"', '"2"', '"2"']);
    expect(prefix?.next).toEqual([
      { id: 3, why: 'the value at this point is "2", but the operation returned: "1"' },
    ]);
    expect(operations.map(({ begins }) => begins)).toEqual([
      'position 1 in the longest linearizable prefix',
      'position 2 in the longest linearizable prefix',
      'position 3 in the longest linearizable prefix',
      'cannot come next: the value at this point is "2", but the operation returned: "1"',
    ]);
  });

  it.each(VIOLATING_RUNS.map((run) => [run.scenario.seed, run] as const))(
    'is valid, respects real-time order and is as long as an exhaustive search finds (seed %d)',
    (_, run) => {
      const { stuck: prefix, operations } = buildRunView(run);
      const key = operations.find(({ inConflict }) => inConflict)?.key ?? '';
      expect(prefix?.key).toBe(key);
      let remaining = operationsOnKey(run, key);
      expect(prefix?.count).toBe(remaining.length);
      expect(prefix?.beginning.length).toBe(findLongestPrefixLength(remaining, null));
      let value: Value | undefined = null;
      let nowMs = 0;
      for (const { id, pointMs } of prefix?.beginning ?? []) {
        const candidate = findCandidates(remaining).find((operation) => operation.id === id);
        expect(candidate).toBeDefined();
        if (candidate !== undefined) value = applyOperation(value, candidate);
        expect(value).toBeDefined();
        if (value === undefined) return;
        remaining = remaining.filter((operation) => operation.id !== id);
        const { callMs = 0, returnMs = null } = operations[id] ?? {};
        expect(pointMs).toBeGreaterThanOrEqual(Math.max(callMs, nowMs));
        expect(pointMs).toBeLessThanOrEqual(returnMs ?? Infinity);
        nowMs = pointMs;
      }
      const finalValue = value;
      const blocked = findCandidates(remaining).filter(
        (candidate) => applyOperation(finalValue, candidate) === undefined,
      );
      expect(prefix?.next.map(({ id }) => id)).toEqual(blocked.map(({ id }) => id));
      expect(blocked.length).toBeGreaterThan(0);
    },
  );

  it('chooses the longer of two incompatible orders', () => {
    const { stuck: prefix } = buildRunView(
      createRunFrom([
        [0, 10, 'put', '1'],
        [1, 11, 'put', '2'],
        [20, 50, 'get', '2'],
        [21, 30, 'get', '1'],
        [31, 40, 'get', '1'],
      ]),
    );
    expect(prefix?.beginning.map(({ id }) => id)).toEqual([1, 0, 3, 4]);
    expect(prefix?.next.map(({ id }) => id)).toEqual([2]);
  });

  it('is empty when the result of the first operation is impossible', () => {
    const { stuck: prefix } = buildRunView(
      createRunFrom([
        [0, 10, 'get', '7'],
        [20, 30, 'put', '1'],
      ]),
    );
    expect(prefix?.beginning).toEqual([]);
    expect(prefix?.next).toEqual([
      { id: 0, why: 'the value at this point is absent, but the operation returned: "7"' },
    ]);
  });

  it('the generated fixtures include at least three non-linearizable runs', () => {
    expect(VIOLATING_RUNS.length).toBeGreaterThan(2);
  });

  it.each([
    ['a linearizable run', () => simulateRecord(STALE_READ, null)],
    ['an invariant violation', () => simulateRecord(LOST_WRITE, 'volatile-acceptance')],
    ['a run with an unknown verdict', createUndecidedRun],
  ])('computes no prefix for %s', (_, createRun) => {
    expect(buildRunView(createRun()).stuck).toBeNull();
  });

  it('exports the prefix as a table', () => {
    const table = runTables(simulateRecord(STALE_READ, 'local-reads')).find(
      ({ id }) => id === 'longest-beginning',
    );
    expect(table?.rows.map(([position, op]) => [position, op])).toEqual([
      ['1.', 0],
      ['2.', 1],
      ['3.', 2],
      ['cannot come next', 3],
    ]);
  });
});
