// Tests the replacement of operations that only delay or redirect their client.

import { expect, it } from 'vitest';
import { findSystem } from '../../../src/kvpaxos/testing/registry.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import type { KvpaxosSystem } from '../../../src/kvpaxos/testing/system.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { Override, PlannedOperation, Scenario } from '../../../src/lab/scenario/scenario.ts';
import { replaceOperationsWithDelays } from '../../../src/lab/shrink/delays.ts';
import { removeParts } from '../../../src/lab/shrink/passes.ts';
import type { ShrinkState } from '../../../src/lab/shrink/state.ts';
import { newShrinkState } from '../../../src/lab/shrink/state.ts';
import { removePreservingTimes } from '../../../src/lab/shrink/times.ts';
import { readAfter } from './scripted-system.ts';

const BASE = {
  format: 'linlab/scenario@1',
  replicas: 3,
  faults: [],
  noise: null,
  seed: 0,
  overrides: [],
  progressWithinMs: null,
} as const;

const write = (kind: 'put' | 'append', afterMs: number, key = 'x'): PlannedOperation => ({
  afterMs,
  operation: { kind, key, value: 'a' },
});

async function resultOf(
  pass: (state: ShrinkState) => Promise<void>,
  mutant: string,
  scenario: Scenario,
): Promise<Scenario> {
  const { code } = findSystem(`kvpaxos:${mutant}`) as KvpaxosSystem;
  const { signature } = checkRun(simulate(scenario, code));
  expect(signature).not.toBeNull();
  const state = newShrinkState(scenario, {
    signature: String(signature),
    guarantees: ['linearizable'],
    execute: async (candidate, options) => simulate(candidate, code, options),
    runsMax: 100,
  });
  await pass(state);
  return state.current;
}

it('replaces a read that leads its client to the old leader, and adjusts a trigger', async () => {
  const staleRead = { ...readAfter(0), after: { event: 'answers', nth: 2 } } as const;
  const scenario: Scenario = {
    ...BASE,
    clients: [
      { operations: [write('put', 200)] },
      { firstReplica: 2, operations: [readAfter(100), staleRead] },
    ],
    faults: [{ kind: 'partition', shape: { kind: 'isolate', target: 0 }, atMs: 190, forMs: 2000 }],
  };
  for (const pass of [removeParts, removePreservingTimes])
    expect((await resultOf(pass, 'local-reads', scenario)).clients[1]?.operations).toHaveLength(2);
  const { clients } = await resultOf(replaceOperationsWithDelays, 'local-reads', scenario);
  expect(clients[1]).toEqual({
    firstReplica: 0,
    operations: [{ ...staleRead, after: { event: 'answers', nth: 1 } }],
  });
});

it('gives the wait and the duration of each removed operation to the next, and renumbers an override', async () => {
  const lostReply = (request: number): Override => ({
    ...{ kind: 'drop', from: 'r0', to: 'c0', message: 'reply', occurrence: 0 },
    about: `c0/${String(request)}`,
  });
  const first = { ...write('put', 100, 'y'), after: { event: 'leads', nth: 1 } } as const;
  const scenario: Scenario = {
    ...BASE,
    clients: [{ operations: [first, write('put', 200, 'z'), write('append', 300), readAfter(0)] }],
    overrides: [lostReply(3)],
  };
  const { clients, overrides } = await resultOf(replaceOperationsWithDelays, 'no-dedup', scenario);
  const [append, ...others] = clients[0]?.operations ?? [];
  expect(append).toMatchObject({ after: first.after, operation: { kind: 'append' } });
  expect(append?.afterMs).toBeGreaterThan(600);
  expect([others, overrides]).toEqual([[readAfter(0)], [lostReply(1)]]);
});
