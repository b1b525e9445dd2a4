// @module-tag slow
// @module-tag sampled

import { describe, expect, test } from 'vitest';
import { runs, sampleOf } from '../../support/runs.ts';
import type { FaultKind } from '../../../src/lab/faults/fault.ts';
import { FAULT_KINDS } from '../../../src/kvpaxos/testing/faults.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import type { GeneratedCase } from '../../../src/lab/generate/generate.ts';
import { DEFAULT_LIMITS, generateCase } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { shrink } from '../../kvpaxos/store-shrinker.ts';
import type { StandardSetup } from '../../../src/kvpaxos/testing/shrink/standards.ts';
import {
  withOneFault,
  withoutFaults,
  withTwoFaults,
} from '../../../src/kvpaxos/testing/shrink/standards.ts';
import type { Execute } from '../../../src/lab/shrink/state.ts';
import {
  LISTS,
  LOCAL_READS,
  REGISTERS,
  SWAPS,
  PIPELINED_SWAPS,
  WRITES,
} from '../../../src/kvpaxos/testing/shrink/workloads.ts';
import { normalizedFormOf } from '../../../src/lab/benchmark/shrink-quality.ts';
import type { KvpaxosSystem } from '../../../src/kvpaxos/testing/system.ts';
import { findSystem } from '../../../src/kvpaxos/testing/registry.ts';

const ORIGINALS = Math.max(5, runs(10));
const FORMS_MAX = 3;
const CASES = 300;

interface FailingCase {
  readonly scenario: Scenario;
  readonly generatedCase: GeneratedCase;
  readonly signature: string;
}

function mutant(name: string): KvpaxosSystem {
  const system = findSystem(`kvpaxos:${name}`);
  if (system === undefined) throw new Error(`no system for the mutant ${name}`);
  return system;
}

function executeOn({ code }: KvpaxosSystem): Execute {
  return (scenario, options) => Promise.resolve(simulate(scenario, code, options));
}

/** Returns the first failing case of a campaign with this seed. */
function firstFailure(system: KvpaxosSystem, seed: number): FailingCase {
  const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: system.faults });
  for (let index = 0; index < CASES; index++) {
    const generatedCase = generateCase(generator, seed, index);
    const scenario = generatedCase.interpret(generatedCase.draft);
    const { signature } = checkRun(simulate(scenario, system.code, { hash: false }));
    if (signature !== null) return { scenario, generatedCase, signature };
  }
  throw new Error(`no failure of ${system.name} in ${String(CASES)} cases of seed ${String(seed)}`);
}

describe('shrinking different failures of one bug', () => {
  test.each(['accept-below-promise', 'skip-gaps', 'lone-candidate'].slice(0, runs(3)))(
    `shrinks ${String(ORIGINALS)} failing cases of %s to at most three forms and preserves their signatures`,
    async (name) => {
      const system = mutant(name);
      const forms = new Set<string>();
      for (let seed = 1; seed <= ORIGINALS; seed++) {
        const original = firstFailure(system, seed);
        const { faults } = system;
        const shrunk = await shrink({ ...original, execute: executeOn(system), faults });
        expect(shrunk.runs).toBeLessThanOrEqual(1000);
        expect(checkRun(simulate(shrunk.scenario, system.code)).signature).toBe(original.signature);
        forms.add(normalizedFormOf(shrunk.scenario));
      }
      expect([...forms]).toHaveLength(Math.min(forms.size, FORMS_MAX));
    },
  );
});

const SETUP: StandardSetup = { replicas: 3, cluster: { spares: 1 }, faults: FAULT_KINDS };

describe('standard scenarios (predefined shrink candidates with up to two faults)', () => {
  test('every predefined shrink candidate round-trips through a file', () => {
    const scenarios = [LISTS, LOCAL_READS, REGISTERS, SWAPS, PIPELINED_SWAPS, WRITES].flatMap(
      (clients) => [
        ...withoutFaults(SETUP, clients),
        ...withOneFault(SETUP, clients),
        ...withTwoFaults(SETUP, clients, new Set(['wipe', 'reconfigure', 'duplicate'])),
      ],
    );
    expect(scenarios.length).toBeGreaterThan(500);
    for (const scenario of sampleOf(scenarios)) {
      expect(parseScenario(formatScenario(scenario), 'a.json')).toStrictEqual(scenario);
    }
  });

  const system = mutant('lone-candidate');

  /**
   * Shrinks a failure and returns the fault kinds that candidates used but the original scenario
   * did not.
   */
  async function kindsTried(faults?: readonly FaultKind[]): Promise<Set<FaultKind>> {
    const { scenario, signature } = firstFailure(system, 2);
    const kinds = new Set<FaultKind>();
    const originalKinds = new Set(scenario.faults.map(({ kind }) => kind));
    const execute: Execute = (candidate, options) => {
      for (const { kind } of candidate.faults) if (!originalKinds.has(kind)) kinds.add(kind);
      return Promise.resolve(simulate(candidate, system.code, options));
    };
    await shrink({ scenario, signature, execute, ...(faults === undefined ? {} : { faults }) });
    return kinds;
  }

  test('the shrinker tries a predefined scenario only if the system supports its faults', async () => {
    const { scenario } = firstFailure(system, 2);
    const originalKinds = new Set(scenario.faults.map(({ kind }) => kind));
    const others = FAULT_KINDS.filter((kind) => !originalKinds.has(kind));
    const supportedKinds = others.filter((kind) => kind === 'wipe' || kind === 'transfer');
    expect(supportedKinds.length).toBeGreaterThan(0);
    expect(await kindsTried(supportedKinds)).toEqual(new Set(supportedKinds));
  });

  test('the shrinker adds no new fault kinds if the supported faults are not specified', async () => {
    const kinds = await kindsTried();
    // The shrinker always tries to replace a disk fault with a plain crash.
    kinds.delete('crash');
    expect(kinds).toEqual(new Set());
  });
});
