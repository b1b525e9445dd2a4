// Tests the two example HTTP stores. One acknowledges writes before saving them, and the other is
// correct.

// @module-tag slow
// @module-tag sampled

import { expect, it } from 'vitest';
import { system as lossyStore } from '../../../examples/hasty-store.ts';
import { system as durableStore } from '../../../examples/http-store.ts';
import type { SystemUnderTest } from '../../../src/lab/run/system.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { runs } from '../../support/runs.ts';
import { executeAndCheck, clientStep, scenario } from './store.ts';

/** Generates a scenario with two clients and one crash. */
function crashScenario({ operations }: SystemUnderTest, seed: number, atMs: number): Scenario {
  const clients = [0, 1].map((client) =>
    [0, 1, 2, 3].map((position) => {
      const nth = 4 * client + position;
      const kind = (seed + nth) % 3 === 0 ? 'get' : 'put';
      return clientStep(operations?.draw(kind, 8 * seed + nth, nth) ?? { kind });
    }),
  );
  return scenario(clients, [{ kind: 'crash', target: 0, atMs, forMs: 0 }]);
}

it('finds and reproduces data loss in the server that acknowledges before writing', async () => {
  const running = await lossyStore.start('live');
  try {
    for (let seed = 0; ; seed++) {
      const candidate = crashScenario(lossyStore, seed, 60_000);
      if ((await executeAndCheck(running, candidate)).judgement.verdict !== 'violation') continue;
      const replay = await executeAndCheck(running, candidate);
      expect(replay.judgement.verdict).toBe('violation');
      return;
    }
  } finally {
    await running.stop();
  }
});

it('the server that writes before acknowledging stays linearizable under crashes', async () => {
  const running = await durableStore.start('live');
  try {
    for (let seed = 0; seed < runs(50); seed++) {
      const { judgement } = await executeAndCheck(
        running,
        crashScenario(durableStore, seed, 10 * (seed % 10)),
      );
      expect(judgement).toMatchObject({ verdict: 'linearizable' });
    }
  } finally {
    await running.stop();
  }
});
