// The expected size of the state space for each model checker configuration. Update these numbers
// only after an intentional change to the protocol or to the configuration's bounds.

import { expect } from 'vitest';
import { findConfiguration, CORRECT_IMPLEMENTATION } from '../../explorer/configurations.ts';
import type { ExploreResult, ExploreOptions } from '../../explorer/explore.ts';
import { explore } from '../../explorer/explore.ts';
import type { Implementation, Configuration } from '../../explorer/types.ts';
import { MUTANTS } from '../../../src/kvpaxos/testing/mutants/mutants.ts';

export interface Counts {
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  readonly ends: number;
}

export function configurationOf(name: string): Configuration {
  const configuration = findConfiguration(name);
  if (configuration === undefined) throw new Error(`Unknown configuration ${name}`);
  return configuration;
}

export const exploreByName = (
  name: string,
  code: Implementation,
  options?: Partial<ExploreOptions>,
): ExploreResult => explore(configurationOf(name), code, options);

/** Explores unmodified kvpaxos and asserts that it has the expected counts and no violations. */
export function expectCounts(name: string, counts: Counts): void {
  const { states, transitions, depth, ends, isComplete, violations } = exploreByName(
    name,
    CORRECT_IMPLEMENTATION,
  );
  expect([...violations]).toEqual([]);
  expect(isComplete).toBe(true);
  expect({ states, transitions, depth, ends }).toEqual(counts);
}

const newCounts = (states: number, transitions: number, depth: number, ends: number): Counts => ({
  states,
  transitions,
  depth,
  ends,
});

/** Configurations that take one or two seconds each to explore. */
export const SMALL: Readonly<Record<string, Counts>> = {
  steady: newCounts(31189, 96909, 13, 1248),
  handover: newCounts(4228, 13639, 11, 30),
  pipelined: newCounts(4913, 17293, 15, 58),
  compare: newCounts(95, 144, 8, 14),
  overtaken: newCounts(4568, 11286, 15, 85),
  crash: newCounts(8625, 31045, 14, 163),
  'late-acceptance': newCounts(45391, 180133, 25, 40),
  damage: newCounts(12626, 54092, 14, 325),
  'reads-here': newCounts(16943, 63231, 15, 45),
  lease: newCounts(16276, 72484, 20, 47),
  'lease-restart': newCounts(40, 80, 4, 9),
  quorums: newCounts(112, 188, 7, 9),
  eviction: newCounts(16101, 39383, 16, 744),
  remove: newCounts(5495, 23380, 20, 6),
  snapshot: newCounts(24903, 72777, 22, 187),
  'snapshot-changing': newCounts(5736, 17752, 17, 29),
  'snapshot-twice': newCounts(20913, 79236, 18, 6),
};

/** Configurations that take up to twenty seconds each to explore. */
export const LARGE: Readonly<Record<string, Counts>> = {
  duel: newCounts(108637, 428512, 18, 328),
  'there-and-back': newCounts(69884, 273607, 18, 190),
  retry: newCounts(105116, 430507, 19, 588),
  'crash-unsynced': newCounts(309158, 1437070, 27, 417),
  wipe: newCounts(587339, 3016077, 26, 208),
  'reads-old-leader': newCounts(63139, 286450, 19, 146),
  'reads-new-leader': newCounts(57253, 277751, 18, 54),
  'left-waiting': newCounts(154557, 758659, 18, 173),
  'lease-first': newCounts(172677, 867609, 22, 502),
  'lease-late-transfer': newCounts(70630, 322085, 24, 61),
  'lease-transfer': newCounts(196740, 997277, 22, 66),
  'all-to-choose': newCounts(233193, 1335132, 20, 36),
  replace: newCounts(906074, 5540169, 25, 57),
  expiry: newCounts(227993, 911159, 19, 1324),
};

/**
 * Returns whether the configuration is small enough for `npm test`. The long tests explore the
 * others.
 */
export const isQuick = (name: string): boolean =>
  ((SMALL[name] ?? LARGE[name])?.states ?? Infinity) < 30_000;

export function mutantImplementation(name: string): Implementation {
  const mutant = MUTANTS.find((candidate) => candidate.name === name);
  if (mutant === undefined) throw new Error(`Unknown mutant ${name}`);
  return {
    rules: { ...CORRECT_IMPLEMENTATION.rules, ...mutant.rules },
    sessionRules: { ...CORRECT_IMPLEMENTATION.sessionRules, ...mutant.sessionRules },
  };
}
