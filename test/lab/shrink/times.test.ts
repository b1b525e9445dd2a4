import { describe, expect, test } from 'vitest';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { PlannedOperation, Scenario } from '../../../src/lab/scenario/scenario.ts';
import { replaceTimesWithTriggers } from '../../../src/lab/shrink/triggers.ts';
import { removeParts } from '../../../src/lab/shrink/passes.ts';
import { removePreservingTimes } from '../../../src/lab/shrink/times.ts';
import type { ShrinkState } from '../../../src/lab/shrink/state.ts';
import { newShrinkState } from '../../../src/lab/shrink/state.ts';
import { findSystem } from '../../../src/kvpaxos/testing/registry.ts';

const system = findSystem('kvpaxos:read-without-quorum');
if (system === undefined) throw new Error('the mutant read-without-quorum does not exist');
const { code } = system;

const fillerRead = (afterMs: number): PlannedOperation => ({
  afterMs,
  operation: { kind: 'get', key: 'y' },
});

/**
 * A deposed leader serves a stale read. The client's earlier operations only serve to delay that
 * read.
 */
const PADDED_SCENARIO: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 3,
  clients: [
    {
      operations: [
        ...[80, 80, 80, 80, 80, 80].map(fillerRead),
        { afterMs: 60, operation: { kind: 'get', key: 'x' } },
      ],
    },
    {
      firstReplica: 0,
      operations: [{ afterMs: 200, operation: { kind: 'put', key: 'x', value: 'a' } }],
    },
  ],
  faults: [
    {
      kind: 'partition',
      shape: { kind: 'isolate', target: 'leader' },
      atMs: 200,
      forMs: 1000,
    },
  ],
  noise: null,
  seed: 0,
  overrides: [],
  progressWithinMs: null,
};

function shrinkStateFor(scenario: Scenario): ShrinkState {
  const { signature } = checkRun(simulate(scenario, code));
  if (signature === null) throw new Error('expected the scenario to fail');
  return newShrinkState(scenario, {
    signature,
    guarantees: ['linearizable'],
    execute: (candidate, options) => Promise.resolve(simulate(candidate, code, options)),
    runsMax: 1000,
  });
}

const countOperations = ({ clients }: Scenario): number =>
  clients.reduce((sum, plan) => sum + plan.operations.length, 0);

describe('removePreservingTimes', () => {
  test('removes operations that only delay later ones, and keeps the start times of the later ones', async () => {
    const plainRemoval = shrinkStateFor(PADDED_SCENARIO);
    await removeParts(plainRemoval);
    expect(countOperations(plainRemoval.current)).toBeGreaterThan(2);
    const timedRemoval = shrinkStateFor(PADDED_SCENARIO);
    await removePreservingTimes(timedRemoval);
    expect(countOperations(timedRemoval.current)).toBe(2);
    const readStartTime = (scenario: Scenario) =>
      simulate(scenario, code).history.find((event) => {
        return event.type === 'invoke' && event.input?.kind === 'get' && event.input.key === 'x';
      })?.time;
    expect(readStartTime(timedRemoval.current)).toBe(readStartTime(PADDED_SCENARIO));
  });

  test('replaces event triggers with fixed times so that operations that only add delay can be removed', async () => {
    const [reader, writer] = PADDED_SCENARIO.clients;
    const triggeredOperations = reader?.operations.map((planned, index) => {
      return index < 6 ? planned : { ...planned, after: { event: 'answers', nth: 7 } as const };
    });
    const state = shrinkStateFor({
      ...PADDED_SCENARIO,
      clients: [{ operations: triggeredOperations ?? [] }, writer ?? { operations: [] }],
    });
    await removePreservingTimes(state);
    expect(countOperations(state.current)).toBe(2);
    expect(JSON.stringify(state.current)).not.toContain('answers');
  });
});

describe('replaceTimesWithTriggers', () => {
  test('replaces a fixed time with an event trigger only if the failure persists', async () => {
    const state = shrinkStateFor(PADDED_SCENARIO);
    await removePreservingTimes(state);
    await replaceTimesWithTriggers(state);
    // If the partition started earlier, the old leader would step down before the write completes.
    expect(state.current.faults[0]).toMatchObject({ atMs: 200 });
    const read = state.current.clients[0]?.operations[0];
    expect(read).toMatchObject({ after: { event: 'answers', nth: 1 }, afterMs: 0 });
    expect(checkRun(simulate(state.current, code)).signature).toBe(state.signature);
  });
});
