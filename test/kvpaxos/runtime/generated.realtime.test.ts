// Runs generated scenarios against real processes, like `linlab run --host live`. Cases run
// concurrently because the replicas spend most of their time waiting.

// @module-tag sampled

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { generateScenario } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../plain-cases.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { faultsOn, HostError } from '../../../src/lab/run/system.ts';
import type { PlannedOperation, Scenario } from '../../../src/lab/scenario/scenario.ts';
import type { SingleKeyOperation } from '../../../src/kvpaxos/kv/operation.ts';
import { CORRECT_STORE, findSystem } from '../../../src/kvpaxos/testing/registry.ts';
import { runs } from '../../support/runs.ts';
import { ADD_SPARE, scenarioUntil } from '../testing/world/operator-scenarios.ts';

const CASES = runs(40);
const CONCURRENCY = 2;

/**
 * This liveness deadline is longer than the generator's, because other tests may be loading the
 * machine.
 */
const PROGRESS_WITHIN_MS = 30_000;
const SEED = 7;

const limits = { operationsMin: 20, operationsMax: 30, faultsMax: 6 };
const faults = faultsOn(CORRECT_STORE, 'live');
// The other strategies start faults on protocol events, which the live host does not support.
const strategies = ['random-walk'] as const;
const generator = newGenerator({ ...limits, replicas: 3, faults, strategies });

let live: RunningSystem;
beforeAll(async () => {
  live = await CORRECT_STORE.start('live');
}, 60_000);
afterAll(() => live.stop(), 60_000);

describe('unmodified kvpaxos on the live host', () => {
  it(`passes ${String(CASES)} generated cases`, { tags: 'search', timeout: 300_000 }, async () => {
    const pendingCases = Array.from({ length: CASES }, (_, index) => index);
    const findings: unknown[] = [];
    let injectedFaults = 0;
    let successfulOperations = 0;
    const runCases = async (): Promise<void> => {
      for (let next = pendingCases.shift(); next !== undefined; next = pendingCases.shift()) {
        const scenario = generateScenario(generator, SEED, next);
        const progressWithinMs = PROGRESS_WITHIN_MS;
        const outcome = await live.execute({ ...scenario, progressWithinMs });
        const { verdict, explanation } = checkRun(outcome);
        if (verdict !== 'linearizable') findings.push({ case: next, verdict, explanation });
        injectedFaults += outcome.faultsBegun;
        successfulOperations += outcome.history.filter(({ type }) => type === 'ok').length;
      }
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, runCases));
    expect(findings).toStrictEqual([]);
    // Guard against a vacuous pass: faults must have been injected, and operations must have
    // succeeded.
    expect(injectedFaults).toBeGreaterThan(CASES);
    expect(successfulOperations).toBeGreaterThan(CASES * 4);
  });

  it('finishes a membership change under load after the workload', async () => {
    const outcome = await live.execute(
      scenarioUntil(0, {
        cluster: { spares: 1 },
        faults: [ADD_SPARE],
        progressWithinMs: PROGRESS_WITHIN_MS,
        operatorProgress: { writers: 16 },
      }),
    );
    expect(checkRun(outcome).verdict).toBe('linearizable');
  }, 120_000);

  const onOneReplica = (operation: PlannedOperation['operation'], afterMs = 0, rounds = 1) => ({
    ...LOST_RESPONSES,
    replicas: 1,
    noise: null,
    clients: [{ operations: [{ afterMs, operation }], rounds }],
  });

  it('restarts a replica with its changed settings', async () => {
    const settings = { valueUnitsMax: 4 };
    const { history } = await live.execute({
      ...onOneReplica({ kind: 'put', key: 'x', value: 'too long' }, 100, 20),
      faults: [{ kind: 'change-settings', target: 0, settings, atMs: 0, forMs: 10 }],
    });
    expect(history.map(({ note }) => note).join()).toContain('longer than 4 code units');
  }, 120_000);

  it('does not take a bug in the client library for an unknown outcome', async () => {
    const execution = live.execute(onOneReplica({ kind: 'commit', if: null, set: {} }));
    await expect(execution).rejects.toThrow(TypeError);
  }, 120_000);

  it('rejects a scenario with a fault that only the simulator supports', async () => {
    const scenario: Scenario = {
      ...generateScenario(generator, SEED, 0),
      faults: [{ kind: 'damage', target: 0, atMs: 0, forMs: 10 }],
    };
    const execution = live.execute(scenario);
    await expect(execution).rejects.toThrow(HostError);
    await expect(execution).rejects.toThrow('the live host does not support these faults: damage');
  });
});

/** A scenario of appends over a lossy network. Lost responses make the clients retry. */
const LOST_RESPONSES: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 3,
  clients: [0, 1, 2].map((client) => ({
    operations: Array.from({ length: 13 }, (_, nth): PlannedOperation => {
      const value = `${String(client)}${String(nth)}.`;
      const operation: SingleKeyOperation =
        nth === 12 ? { kind: 'get', key: 'x' } : { kind: 'append', key: 'x', value };
      return { afterMs: 0, operation };
    }),
  })),
  faults: [],
  noise: { delayMsMax: 0, dropPerMille: 150, duplicatePerMille: 0, diskMsMax: 0 },
  seed: 1,
  overrides: [],
  progressWithinMs: null,
};

describe('mutant detection on the live host', () => {
  it.each([
    ['kvpaxos', 'linearizable'],
    ['kvpaxos:no-dedup', 'violation'],
  ])(
    'the system %s gets the verdict %s when clients retry appends',
    async (name, expected) => {
      const running = await findSystem(name)?.start('live');
      try {
        const outcome = await running?.execute(LOST_RESPONSES);
        expect(outcome === undefined ? null : checkRun(outcome).verdict).toBe(expected);
        for (const { time } of outcome?.history ?? []) {
          expect(String(time)).toMatch(/^\d+(\.\d{1,3})?$/);
        }
      } finally {
        await running?.stop();
      }
    },
    120_000,
  );
});
