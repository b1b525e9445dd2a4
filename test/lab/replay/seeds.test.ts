import { expect, it } from 'vitest';
import { SUBSTITUTE_SEEDS, TOTAL_LOSS_SEED } from '../../../src/lab/faults/seeds.ts';
import { variationOf } from '../../../src/lab/replay/variation.ts';
import { createRandom } from '../../../src/systems/server/disk/content.ts';
import { scenarioWith } from '../../systems/simulated/systems.ts';

it('exactly one substitute seed loses all unsynced writes', () => {
  // The first choice of a power loss is whether to lose everything.
  expect(SUBSTITUTE_SEEDS.filter((seed) => createRandom(seed)(2) === 0)).toEqual([TOTAL_LOSS_SEED]);
});

it('variations change the seed of a power loss', () => {
  const scenario = scenarioWith([], {
    faults: [{ kind: 'power-loss', target: 0, seed: 99, atMs: 5, forMs: 5 }],
  });
  const baseline = { spans: [], delayMsMax: 0, isRead: () => false };
  const faults = [1, 2, 3, 4, 5].flatMap((nth) => variationOf(scenario, nth, baseline).faults);
  expect(faults.filter((fault) => 'seed' in fault && fault.seed !== 99)).not.toEqual([]);
});
