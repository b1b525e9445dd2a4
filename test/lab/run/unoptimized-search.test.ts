// Campaigns check histories with fast paths and pruning. These tests compare their verdicts with an
// unoptimized search that uses only the model's step function.

// @module-tag slow
// @module-tag sampled

import { checkOperations, kvModel } from 'porcupine-ts';
import { describe, expect, it } from 'vitest';
import { runs } from '../../support/runs.ts';
import { withoutHooks } from '../../support/without-hooks.ts';
import { modelFor } from '../../../src/kvpaxos/kv/model.ts';
import type { KvHistory } from './sampled-histories.ts';
import { historiesOf, CLIENT_VISIBLE_MUTANTS } from './sampled-histories.ts';

const STATES_MAX = 300_000;

interface Tally {
  linearizable: number;
  violation: number;
  unknown: number;
}

/**
 * Asserts that both searches agree whenever the unoptimized one reaches a verdict, and counts its
 * verdicts.
 */
function compare(histories: readonly KvHistory[]): Tally {
  const tally: Tally = { linearizable: 0, violation: 0, unknown: 0 };
  for (const operations of histories) {
    const model = modelFor(operations) ?? kvModel;
    const { verdict } = checkOperations(withoutHooks(model), operations, { maxStates: STATES_MAX });
    tally[verdict]++;
    if (verdict !== 'unknown') expect(checkOperations(model, operations).verdict).toBe(verdict);
  }
  return tally;
}

describe('the optimized checker', () => {
  it('agrees with the unoptimized search on histories of unmodified kvpaxos', () => {
    const histories = historiesOf('kvpaxos', runs(1000), 71);
    const { violation, unknown } = compare(histories);
    expect(violation).toBe(0);
    expect(unknown).toBeLessThan(histories.length / 20);
  });

  it.each(CLIENT_VISIBLE_MUTANTS)(
    'agrees with the unoptimized search on histories of %s',
    (name) => {
      const histories = historiesOf(name, runs(500), 72);
      const { violation, unknown } = compare(histories);
      expect(violation).toBeGreaterThan(0);
      expect(unknown).toBeLessThan(histories.length / 10);
    },
  );
});
