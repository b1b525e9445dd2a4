import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { nearbyOutput } from '../../../src/cli/nearby.ts';
import type { RunningSystem, Scenario, SystemUnderTest } from '../../../src/index.ts';
import {
  formatScenario,
  HostError,
  parseScenario,
  searchVariations,
  simulate,
  SOUND_CODE,
  SOUND_STORE,
} from '../../../src/index.ts';
import { variationOf } from '../../../src/lab/replay/variation.ts';
import { knownScenarios } from '../../../src/systems/kvpaxos/known-scenarios.ts';

const file = new URL('../../../scenarios/mutants/local-reads.json', import.meta.url);
const scenario = parseScenario(readFileSync(file, 'utf8'), 'local-reads.json');
const BUGGY = { ...SOUND_CODE, rules: { ...SOUND_CODE.rules, mayAnswerLocally: () => true } };

function systemWith(execute: RunningSystem['execute']): SystemUnderTest {
  return { ...SOUND_STORE, start: async () => ({ execute, stop: async () => undefined }) };
}

describe('a variation', () => {
  const essence = ({ clients, faults, cluster, noise, overrides }: Scenario): unknown => ({
    cluster,
    operations: clients.map(({ operations }) => operations.map(({ operation }) => operation)),
    faults: faults.map(({ kind }) => kind),
    drops: (noise?.dropPerMille ?? 0) > 0 || overrides.some(({ kind }) => kind === 'drop'),
  });

  it('is a valid file with the same operations, settings and kinds of faults', () => {
    let attempt = 0;
    for (const known of knownScenarios()) {
      for (let round = 0; round < 4; round++) {
        const text = formatScenario(variationOf(known, ++attempt, true));
        expect(essence(parseScenario(text, 'variation.json'))).toEqual(essence(known));
      }
    }
  });
});

describe('searchVariations', () => {
  it('returns a violation of another signature when the wanted one never occurs', async () => {
    const system = systemWith(async (one, options) => simulate(one, BUGGY, options));
    const result = await searchVariations({ system, scenario, signature: 'crash', runsMax: 20 });
    expect(result).toMatchObject({
      variations: 20,
      failure: { judgement: { signature: 'stale-read' } },
    });
  });

  it('keeps a failure that does not repeat', async () => {
    const system = systemWith(async (one, options) =>
      simulate(one, options?.trace === true ? SOUND_CODE : BUGGY, options),
    );
    const { failure } = await searchVariations({ system, scenario });
    expect(failure?.judgement.signature).toBe('stale-read');
  });

  it('is inconclusive when the host fails in every run', async () => {
    const system = systemWith(() => Promise.reject(new HostError('port', 'the port is taken')));
    const result = await searchVariations({ system, scenario, runsMax: 3 });
    expect(nearbyOutput(result)).toMatchObject({ verdict: 'unknown', variations: 3, passed: 0 });
  });

  it('does not count a run in which no call completed as a pass', async () => {
    const system = systemWith(async (one) => {
      const outcome = simulate(one, SOUND_CODE);
      return { ...outcome, history: outcome.history.slice(0, 1) };
    });
    expect((await searchVariations({ system, scenario, runsMax: 3 })).passed).toBe(0);
  });

  it('stops at the time limit', async () => {
    const result = await searchVariations({ system: SOUND_STORE, scenario, msMax: 0 });
    expect(result).toEqual({ variations: 1, passed: 1, failure: null });
  });

  it('stops when it is aborted', async () => {
    const abort = new AbortController();
    const system = systemWith(async (one) => {
      abort.abort();
      return simulate(one, SOUND_CODE);
    });
    expect((await searchVariations({ system, scenario, signal: abort.signal })).variations).toBe(1);
  });
});
