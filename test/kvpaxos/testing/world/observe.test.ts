// Tests that observing a run does not change it, and that the observed states match the replicas
// and their disks.

import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import { observeRun } from '../../../../src/kvpaxos/testing/sim/observe.ts';
import type { ObservedStep } from '../../../../src/kvpaxos/testing/observed-run.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { describeDisk } from '../../../../src/kvpaxos/replica/describe.ts';
import { CORRECT_STORE, findSystem } from '../../../../src/kvpaxos/testing/registry.ts';
import {
  LOST_WRITE,
  RECONFIGURATION,
  STALE_READ,
  mixedFaultScenario,
} from '../../../report/records.ts';

const REFERENCE_CODE = CORRECT_STORE.code;

function observeAllSteps(
  scenario: Scenario,
  name = 'kvpaxos',
): { steps: ObservedStep[]; traceHash: string } {
  const run = observeRun(scenario, findSystem(name)?.code ?? REFERENCE_CODE, REFERENCE_CODE);
  const steps: ObservedStep[] = [];
  for (;;) {
    const { done, value } = run.next();
    if (done === true) return { steps, traceHash: value };
    steps.push(value);
  }
}

describe('observeRun', () => {
  it.each([
    ['a scenario with many faults', mixedFaultScenario(3, 6), 'kvpaxos'],
    ['a membership change', RECONFIGURATION, 'kvpaxos'],
    ['a mutant', LOST_WRITE, 'kvpaxos:volatile-acceptance'],
  ])('produces the same trace as an unobserved run for %s', (_name, scenario, system) => {
    const outcome = simulate(scenario, findSystem(system)?.code ?? REFERENCE_CODE, { trace: true });
    const { steps, traceHash } = observeAllSteps(scenario, system);
    expect(traceHash).toBe(outcome.traceHash);
    expect(steps.map(({ entry }) => entry)).toEqual(outcome.trace);
  });

  it('reports the disk contents that each replica finds at its next restart', () => {
    for (const scenario of [mixedFaultScenario(3, 8), RECONFIGURATION, LOST_WRITE]) {
      const disks = new Map<number, unknown>();
      let starts = 0;
      for (const { entry, seen } of observeAllSteps(scenario).steps) {
        if (entry.kind === 'replica' && entry.input.kind === 'start') {
          const observedDisk = disks.get(entry.replica);
          if (observedDisk !== undefined) {
            starts++;
            expect(describeDisk(entry.input.disk)).toEqual(observedDisk);
          }
        }
        for (const { replica, disk } of seen) disks.set(replica, disk);
      }
      expect(starts).toBeGreaterThan(0);
    }
  });

  it("reports replica states that match each step's lead, decide and apply effects", () => {
    let checkedEffects = 0;
    for (const { entry, seen } of observeAllSteps(mixedFaultScenario(3, 6)).steps) {
      if (entry.kind !== 'replica') continue;
      const state = seen.find(({ replica }) => replica === entry.replica)?.state;
      for (const effect of entry.effects) {
        if (effect.kind === 'lead') expect(state?.role).toMatchObject({ kind: 'leader' });
        if (effect.kind === 'decide' && effect.slot >= (state?.forgottenBelow ?? 0)) {
          expect(state?.decided).toContainEqual({ slot: effect.slot, command: effect.command });
        }
        if (effect.kind === 'apply') expect(state?.nextToApply).toBeGreaterThan(effect.slot);
        checkedEffects++;
      }
    }
    expect(checkedEffects).toBeGreaterThan(100);
  });

  it('reports no state for a crashed replica, and marks a replica as paused only during the pause', () => {
    const seen = observeAllSteps(mixedFaultScenario(4, 10)).steps.flatMap((step) => step.seen);
    const down = seen.filter(({ status }) => status === 'down');
    expect(down.length).toBeGreaterThan(0);
    for (const observation of down) expect(observation.state).toBeNull();
    const faults = [{ kind: 'pause', target: 1, atMs: 100, forMs: 100 }] as const;
    const paused = observeAllSteps({ ...STALE_READ, faults }).steps.filter(({ seen: now }) =>
      now.some(({ status }) => status === 'stands still'),
    );
    expect(paused[0]?.entry.atMs).toBeGreaterThanOrEqual(100);
    expect(paused.at(-1)?.entry.atMs).toBeLessThanOrEqual(200);
    expect(paused.length).toBeGreaterThan(5);
  });

  it('returns copies of the state that later steps do not modify', () => {
    const run = observeRun(mixedFaultScenario(2, 4), REFERENCE_CODE, REFERENCE_CODE);
    const snapshots: { readonly before: string; readonly step: ObservedStep }[] = [];
    for (const step of run) snapshots.push({ before: JSON.stringify(step.seen), step });
    for (const { before, step } of snapshots) expect(JSON.stringify(step.seen)).toBe(before);
  });

  it('reports which rule of a mutant deviates from the correct rules, and at which step', () => {
    const { steps } = observeAllSteps(STALE_READ, 'kvpaxos:local-reads');
    const first = steps.find(({ rules }) => rules.length > 0);
    expect(first?.rules).toEqual([{ rule: 'mayAnswerLocally', answer: true, other: false }]);
    expect(first?.entry).toMatchObject({ kind: 'replica', input: { message: { kind: 'read' } } });
    expect(observeAllSteps(STALE_READ).steps.flatMap(({ rules }) => rules)).toEqual([]);
  });
});
