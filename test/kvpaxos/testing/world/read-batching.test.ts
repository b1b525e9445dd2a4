// The simulator batches reads like the live host: a batch stays open only while more input is
// ready.

import { expect, test } from 'vitest';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';

const GET = { operation: { kind: 'get', key: 'x' } } as const;

/**
 * Returns the completion times of simultaneous reads by `readers` clients. Each client first does
 * one read to discover the leader.
 */
function readCompletionTimes(readers: number, gathersReads: boolean): number[] {
  const after = { event: 'answers', nth: readers } as const;
  const operations = [
    { ...GET, afterMs: 700 },
    { ...GET, after, afterMs: 30 },
  ];
  const scenario: Scenario = {
    format: 'linlab/scenario@1',
    replicas: 3,
    faults: [],
    noise: null,
    overrides: [],
    cluster: { settings: { electionMs: 500, heartbeatMs: 300, pendingMax: 3, gathersReads } },
    clients: Array.from({ length: readers }, () => ({ operations })),
    seed: 0,
    progressWithinMs: 10_000,
  };
  const outcome = simulate(scenario, CORRECT_CODE);
  expect(checkRun(outcome).verdict).toBe('linearizable');
  return outcome.history.slice(-readers).map(({ time }) => time ?? NaN);
}

test('read batching does not delay a single read', () => {
  expect(readCompletionTimes(1, true)).toEqual(readCompletionTimes(1, false));
});

test('simultaneous reads complete in one round with batching and in two rounds without it', () => {
  expect(new Set(readCompletionTimes(3, true)).size).toBe(1);
  expect(new Set(readCompletionTimes(3, false)).size).toBe(2);
});
