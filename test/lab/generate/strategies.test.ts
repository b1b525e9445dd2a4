// @module-tag sampled

import { describe, expect, test } from 'vitest';
import { FAULT_KINDS } from '../../../src/kvpaxos/testing/faults.ts';
import {
  DEFAULT_LIMITS,
  generateCase,
  generateScenario,
} from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import type { Strategy } from '../../../src/lab/generate/strategies.ts';
import { hasTriggers, PORTFOLIO, STRATEGIES } from '../../../src/lab/generate/strategies.ts';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { runs, sampleOf } from '../../support/runs.ts';

const settings = { ...DEFAULT_LIMITS, replicas: 3, faults: FAULT_KINDS };
const CASES = 300;

function casesOf(strategy: Strategy): Scenario[] {
  const generator = newGenerator({ ...settings, strategies: [strategy] });
  return Array.from({ length: CASES }, (_, index) => generateScenario(generator, 1, index));
}

function fractionWhere(strategy: Strategy, predicate: (scenario: Scenario) => boolean): number {
  return casesOf(strategy).filter(predicate).length / CASES;
}

const usesTriggers = ({ faults, clients }: Scenario): boolean =>
  faults.some(({ after }) => after !== undefined) ||
  clients.some(({ operations }) => operations.some(({ after }) => after !== undefined));

describe('generation strategies', () => {
  test(
    'each strategy gets its configured share of the cases in every shard',
    { tags: 'slow' },
    () => {
      const generator = newGenerator(settings);
      for (const shard of [0, 1]) {
        const counts = new Map<Strategy, number>();
        for (let index = shard; index < 2400; index += 2) {
          const { strategy } = generateCase(generator, 1, index);
          counts.set(strategy, (counts.get(strategy) ?? 0) + 1);
        }
        for (const strategy of STRATEGIES) {
          const expectedShare =
            PORTFOLIO.filter((entry) => entry === strategy).length / PORTFOLIO.length;
          const actualShare = (counts.get(strategy) ?? 0) / 1200;
          expect(Math.abs(actualShare - expectedShare)).toBeLessThan(0.05);
        }
      }
    },
  );

  test.each(STRATEGIES)(
    'the %s strategy generates scenarios that round-trip through a file',
    { tags: 'slow' },
    (strategy) => {
      for (const scenario of sampleOf(casesOf(strategy))) {
        expect(parseScenario(formatScenario(scenario), 'x.json')).toStrictEqual(scenario);
      }
    },
  );

  test.each(STRATEGIES)(
    'the %s strategy generates only faults that the system supports',
    (strategy) => {
      const faults = ['crash', 'drop'] as const;
      const generator = newGenerator({ ...settings, faults, strategies: [strategy] });
      for (let index = 0; index < runs(200); index++) {
        for (const { kind } of generateScenario(generator, 1, index).faults)
          expect(faults).toContain(kind);
      }
    },
  );

  test.each(STRATEGIES)(
    'hasTriggers correctly reports whether scenarios of the %s strategy wait for events',
    { tags: 'slow' },
    (strategy) => {
      const share = fractionWhere(strategy, usesTriggers);
      if (hasTriggers(strategy)) expect(share).toBeGreaterThan(0.5);
      else expect(share).toBe(0);
    },
  );

  test('the `delay-bounded` strategy generates at most eight faults and no random delays or drops', () => {
    for (const { noise, faults } of casesOf('delay-bounded')) {
      expect(noise?.delayMsMax ?? 0).toBe(0);
      expect(noise?.dropPerMille ?? 0).toBe(0);
      expect(faults.filter(({ kind }) => kind !== 'upgrade').length).toBeLessThanOrEqual(8);
    }
  });

  test('the `delay-bounded` strategy targets the messages of the current or the previous leader', () => {
    const targets = casesOf('delay-bounded').flatMap(({ faults }) =>
      faults.flatMap((fault) => ('only' in fault ? [fault.only?.target] : [])),
    );
    expect(new Set(targets)).toEqual(new Set(['leader', 'old-leader']));
  });

  test(
    'the `pct` strategy uses constant delays, which preserve message order on each link',
    { tags: 'slow' },
    () => {
      const delayFaults = (scenario: Scenario) =>
        scenario.faults.filter(({ kind }) => kind === 'delay');
      const steady = fractionWhere('pct', (scenario) => {
        return delayFaults(scenario).some(
          (fault) => fault.kind === 'delay' && fault.steady === true,
        );
      });
      expect(steady).toBeGreaterThan(0.95);
      for (const { noise } of casesOf('pct')) expect(noise?.delayMsMax ?? 0).toBe(0);
    },
  );

  test('the `scenes` strategy usually includes a read-only client', () => {
    const hasReader = ({ clients }: Scenario): boolean =>
      clients.some(({ operations }) =>
        operations.every(({ operation: { kind } }) => kind === 'get'),
      );
    expect(fractionWhere('scenes', hasReader)).toBeGreaterThan(0.9);
  });
});
