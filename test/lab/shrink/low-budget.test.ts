// Tests the shrinking of failures whose runs are expensive.

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { targetOf } from '../../../src/lab/faults/fault.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { countParts, sizeOf } from '../../../src/lab/shrink/parts.ts';
import type { ShrinkRequest } from '../../../src/lab/shrink/shrink.ts';
import { shrink } from '../../../src/lab/shrink/shrink.ts';
import { scenario as scenarioOf } from '../../systems/server/store.ts';
import { crashAt, readAfter, scriptedOutcome } from './scripted-system.ts';

/** Twenty reads, 100 ms apart. The eleventh shows the failure. */
const READS = Array.from({ length: 20 }, (_, nth) => readAfter(99, nth === 10 ? 'bad' : 'x'));

const stormOf = (faults: readonly Fault[]): Scenario => ({
  ...scenarioOf([READS], faults),
  replicas: 3,
});

/** One crash every 100 ms. Its duration identifies it. */
const STORM = stormOf(Array.from({ length: 20 }, (_, nth) => crashAt(100 * nth + 80, 1, nth + 1)));

const hasCrashes = ({ faults }: Scenario, ...durations: number[]): boolean =>
  durations.every((ms) => faults.some(({ forMs }) => forMs === ms));

async function shrinkWhere(
  scenario: Scenario,
  fails: (candidate: Scenario) => boolean,
  options: Partial<ShrinkRequest> = {},
  observations: Partial<RunOutcome> = {},
) {
  const run = (candidate: Scenario): RunOutcome => ({
    ...scriptedOutcome(candidate, fails(candidate)),
    ...observations,
  });
  const failed = { outcome: run(scenario), judgement: checkRun(run(scenario)) };
  const candidates: Scenario[] = [];
  const result = await shrink({
    scenario,
    signature: failed.judgement.signature ?? 'none',
    failed,
    hasExpensiveRuns: true,
    execute: async (candidate) => (candidates.push(candidate), run(candidate)),
    ...options,
  });
  return { ...result, candidates };
}

describe('shrinking with expensive runs', () => {
  it('tries the named operation with the nearest fault first', async () => {
    const { scenario } = await shrinkWhere(STORM, (each) => hasCrashes(each, 11), { runsMax: 1 });
    expect(scenario).toMatchObject({
      clients: [{ operations: [readAfter(20, 'bad')] }],
      faults: [crashAt(1, 1, 11)],
    });
  });

  it('cuts what follows the violation if the failure needs all that precedes it', async () => {
    const fails = ({ clients }: Scenario): boolean =>
      clients[0]?.operations[10]?.operation.key === 'bad';
    const { scenario } = await shrinkWhere(STORM, fails, { runsMax: 5 });
    expect(sizeOf(scenario)).toEqual({ operations: 11, faults: 11 });
  });

  it('merges two overlapping faults if the failure needs their whole period', async () => {
    const fails = ({ faults }: Scenario): boolean =>
      faults.reduce((sum, { forMs }) => sum + forMs, 0) >= 700;
    const { scenario } = await shrinkWhere(
      stormOf([crashAt(500, 1, 400), crashAt(800, 1, 400)]),
      fails,
    );
    expect(scenario.faults).toMatchObject([{ forMs: 700 }]);
  });

  it('tries other seeds if the failure survives only one change in four', async () => {
    const isLucky = (each: Scenario): boolean =>
      createHash('sha1').update(JSON.stringify(each)).digest().readUInt8() % 4 === 0;
    const fails = (each: Scenario): boolean =>
      each === STORM || (hasCrashes(each, 2, 5, 9) && isLucky(each));
    expect(countParts((await shrinkWhere(STORM, fails)).scenario)).toBe(4);
  });

  it('tries an episode with other seeds, and gives its leader the first node', async () => {
    const fails = (each: Scenario): boolean =>
      each === STORM ||
      (each.seed === STORM.seed + 2 && each.faults.every((fault) => targetOf(fault) === 0));
    const leaders = [
      { atMs: 0, replica: 0 },
      { atMs: 300, replica: 1 },
    ];
    const { scenario } = await shrinkWhere(STORM, fails, { runsMax: 12 }, { leaders });
    expect(scenario.faults.length).toBeLessThanOrEqual(2);
  });
});

it.each([true, false])(
  'a larger budget continues with the same candidates when hasExpensiveRuns is %s',
  async (hasExpensiveRuns) => {
    const noise = { delayMsMax: 5, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 0 };
    const fails = (each: Scenario): boolean => each.noise !== null && hasCrashes(each, 2, 9);
    const within = (runsMax: number) =>
      shrinkWhere({ ...STORM, noise }, fails, { runsMax, hasExpensiveRuns });
    const [small, large] = [await within(30), await within(120)];
    expect(small.candidates).toEqual(large.candidates.slice(0, 30));
    expect(countParts(large.scenario)).toBeLessThanOrEqual(countParts(small.scenario));
  },
);

describe('shrinking with brief waits', () => {
  const needsTwo = (candidate: Scenario): boolean => hasCrashes(candidate, 3, 11);

  /** `guess` gives the outcome of an impatient run. */
  async function shrinkGuessing(guess: (candidate: Scenario) => RunOutcome, runsMax = 500) {
    const fullRuns: Scenario[] = [];
    const execute: ShrinkRequest['execute'] = async (candidate, options) => {
      if (options?.purpose?.kind === 'guess') return { ...guess(candidate), mayCatchUp: true };
      fullRuns.push(candidate);
      return scriptedOutcome(candidate, needsTwo(candidate));
    };
    return { ...(await shrinkWhere(STORM, needsTwo, { execute, runsMax })), fullRuns };
  }

  it('gives the full wait only to the result if all guesses are right', async () => {
    const { scenario, failed, fullRuns } = await shrinkGuessing((each) =>
      scriptedOutcome(each, needsTwo(each)),
    );
    expect(fullRuns).toEqual([scenario]);
    expect(failed?.outcome).toEqual(scriptedOutcome(scenario, true));
  });

  it('returns a true failure that never grows with the budget if guesses are wrong', async () => {
    const sizes: number[] = [];
    for (const runsMax of [1, 4, 6, 8, 12, 16, 24, 32, 500]) {
      const { scenario } = await shrinkGuessing(
        (each) => scriptedOutcome(each, hasCrashes(each, 3)),
        runsMax,
      );
      expect(needsTwo(scenario)).toBe(true);
      sizes.push(countParts(scenario));
    }
    expect(sizes).toEqual(sizes.toSorted((left, right) => right - left));
    expect(sizes.at(-1)).toBe(3);
  });

  it('does not report another failure that only a brief wait shows', async () => {
    const complaint = { anomaly: 'rule:late', sentence: 'It is late.', core: [] };
    const { slipped } = await shrinkGuessing(
      (each) => ({ ...scriptedOutcome(each, false), complaint }),
      1,
    );
    expect([...slipped.keys()]).toEqual([]);
  });
});
