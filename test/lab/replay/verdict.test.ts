// Tests the verdict of a replay on a host whose runs have scripted results.

import { expect, it } from 'vitest';
import { scenarioToRun } from '../../../src/lab/replay/execute.ts';
import { replayScenario } from '../../../src/lab/replay/replay.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { HostError } from '../../../src/lab/run/system.ts';
import { scenario } from '../../systems/server/store.ts';
import { intercept, mapSystem } from '../campaign/map-system.ts';
import { readAfter, scriptedOutcome } from '../shrink/scripted-system.ts';

const HANDWRITTEN: Scenario = {
  ...scenario([[readAfter(0, 'bad')]], []),
  format: 'linlab/system-scenario@1',
};
const PROVENANCE = { provenance: { seed: 1, case: 0 } } as Partial<Scenario>;

/** The last result repeats. */
function systemWith(results: readonly string[]) {
  let runs = 0;
  return intercept(mapSystem(), async (given) => {
    const result = results[runs++] ?? results.at(-1);
    if (result === 'error') throw new HostError('died', 'the host died');
    const outcome = scriptedOutcome(given, result === 'fail');
    return result === 'undecided' ? { ...outcome, undecided: 'the run was too short' } : outcome;
  });
}

it.each([
  [['pass', 'pass', 'pass'], 'linearizable'],
  [['pass', 'fail', 'pass'], 'violation'],
  [['pass', 'undecided', 'pass'], 'unknown'],
  [['pass', 'error', 'pass'], 'unknown'],
  [['undecided', 'error', 'fail'], 'violation'],
])('a replay whose runs are %j has the verdict %s', async (results, verdict) => {
  const request = { system: systemWith(results), host: 'sim', scenario: HANDWRITTEN } as const;
  expect((await replayScenario({ ...request, times: results.length })).verdict).toBe(verdict);
});

it.each([
  ['pass', false, 'linearizable'],
  ['fail', false, 'violation'],
  ['undecided', false, 'unknown'],
  ['pass', true, 'unknown'],
])(
  'a saved failure that passes, with variations that %s (interrupted: %s), is %s',
  async (result, isInterrupted, verdict) => {
    const interrupt = new AbortController();
    const replay = await replayScenario({
      system: systemWith(['pass', result]),
      host: 'sim',
      scenario: { ...HANDWRITTEN, ...PROVENANCE },
      isBrief: true,
      signal: interrupt.signal,
      onSearch: () => isInterrupted && interrupt.abort(),
    });
    expect(replay.verdict).toBe(verdict);
  },
);

it.each([
  ['a handwritten', {}, 2000, 2000],
  ['a handwritten', {}, undefined, 500],
  ['a generated', PROVENANCE, 2000, 2000],
  ['a generated', PROVENANCE, undefined, null],
])(
  '%s scenario %j with a deadline of 500 ms, on a system with %s, gets %s',
  (_, origin, own, expected) => {
    const system = { ...mapSystem(), progressWithinMs: own };
    const saved = { ...HANDWRITTEN, ...origin, progressWithinMs: 500 };
    expect(scenarioToRun(system as never, saved).progressWithinMs).toBe(expected);
  },
);
