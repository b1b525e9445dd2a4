import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Scenario, SystemUnderTest } from '../../../src/index.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { formatScenario, parseScenario, searchVariations } from '../../../src/index.ts';
import { HostError } from '../../../src/lab/run/system.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { CORRECT_STORE } from '../../../src/kvpaxos/testing/registry.ts';
import type { Baseline } from '../../../src/lab/replay/variation.ts';
import { variationOf } from '../../../src/lab/replay/variation.ts';
import { mutantScenarios } from '../../saved-scenarios.ts';

const file = new URL('../../../scenarios/mutants/local-reads.json', import.meta.url);
const scenario = parseScenario(readFileSync(file, 'utf8'), 'local-reads.json');
const BUGGY = { ...CORRECT_CODE, rules: { ...CORRECT_CODE.rules, mayAnswerLocally: () => true } };

/**
 * Selects correct code for the saved scenario's seed and buggy code for any other seed, so that
 * only variations of the scenario can fail.
 */
const codeFor = ({ seed }: Scenario) => (seed === scenario.seed ? CORRECT_CODE : BUGGY);

function systemWith(execute: RunningSystem['execute']): SystemUnderTest {
  return { ...CORRECT_STORE, start: async () => ({ execute, stop: async () => undefined }) };
}

describe('variationOf', () => {
  const BASELINE: Baseline = {
    spans: [[{ fromMs: 0, toMs: 2 }], [{ fromMs: 0, toMs: 9000 }]],
    delayMsMax: 7,
    isRead: ({ kind }) => kind === 'get',
  };
  const read = {
    afterMs: 0,
    operation: { kind: 'get', key: 'x' },
    span: { fromMs: 0, toMs: 2 },
  } as const;
  const write = { afterMs: 0, operation: { kind: 'put', key: 'x', value: 'a' } } as const;
  const race = { ...scenario, clients: [{ operations: [read] }, { operations: [write] }] };
  const variations = Array.from({ length: 100 }, (_, attempt) =>
    variationOf(race, attempt, BASELINE),
  );
  const readers = variations.map(({ clients }) => clients[0]?.operations ?? []);

  it('can delay a read to about the time when a slow write returns', () => {
    expect(readers.some(([first]) => Math.abs((first?.afterMs ?? 0) - 9000) <= 2)).toBe(true);
    expect(JSON.stringify(readers)).not.toContain('span');
  });

  it('can repeat a read after all other operations', () => {
    expect(readers.flatMap((operations) => operations.slice(1))).toContainEqual({
      afterMs: 9000,
      operation: read.operation,
    });
  });

  it('keeps message delays within the limit of the system', () => {
    expect(Math.max(...variations.map(({ noise }) => noise?.delayMsMax ?? 0))).toBe(7);
  });

  const preservedFields = ({ clients, faults, cluster, noise, overrides }: Scenario): unknown => ({
    cluster,
    operations: clients.map(({ operations }) =>
      operations.map(({ operation }) => operation).filter(({ kind }) => kind !== 'get'),
    ),
    faults: faults.map(({ kind }) => kind),
    drops: (noise?.dropPerMille ?? 0) > 0 || overrides.some(({ kind }) => kind === 'drop'),
  });

  it('produces a valid scenario with the same writes, settings and fault kinds', () => {
    let attempt = 0;
    for (const known of mutantScenarios()) {
      for (let round = 0; round < 4; round++) {
        const text = formatScenario(variationOf(known, ++attempt, BASELINE));
        expect(preservedFields(parseScenario(text, 'variation.json'))).toEqual(
          preservedFields(known),
        );
      }
    }
  });
});

describe('searchVariations', () => {
  it('returns a violation with another signature if the requested one never occurs', async () => {
    const system = systemWith(async (candidate, options) =>
      simulate(candidate, codeFor(candidate), options),
    );
    const result = await searchVariations({
      system,
      scenario,
      signature: 'crash',
      runsMax: 20,
    });
    expect(result).toMatchObject({
      variations: 20,
      failure: { judgement: { signature: 'stale-read' } },
    });
  });

  it('reports a failure even if it does not recur in the traced rerun', async () => {
    const system = systemWith(async (candidate, options) =>
      simulate(candidate, options?.trace === true ? CORRECT_CODE : codeFor(candidate), options),
    );
    const { failure } = await searchVariations({ system, scenario });
    expect(failure?.judgement.signature).toBe('stale-read');
  });

  it('is inconclusive when the host fails in every run', async () => {
    const system = systemWith(() => Promise.reject(new HostError('port', 'the port is taken')));
    const result = await searchVariations({ system, scenario, runsMax: 3 });
    expect(result).toEqual({ failure: null, variations: 3, passed: 0 });
  });

  it('does not count a run in which no call completed as a pass', async () => {
    const system = systemWith(async (candidate) => {
      const outcome = simulate(candidate, CORRECT_CODE);
      return { ...outcome, history: outcome.history.slice(0, 1) };
    });
    expect((await searchVariations({ system, scenario, runsMax: 3 })).passed).toBe(0);
  });

  it('stops at the time limit', async () => {
    const result = await searchVariations({ system: CORRECT_STORE, scenario, msMax: 0 });
    expect(result).toEqual({ variations: 1, passed: 1, failure: null });
  });

  it('stops when it is aborted', async () => {
    const abort = new AbortController();
    const system = systemWith(async (candidate) => {
      abort.abort();
      return simulate(candidate, CORRECT_CODE);
    });
    expect((await searchVariations({ system, scenario, signal: abort.signal })).variations).toBe(0);
  });
});
