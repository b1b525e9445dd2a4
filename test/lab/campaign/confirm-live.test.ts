import { expect, it } from 'vitest';
import { confirmLive } from '../../../src/lab/campaign/findings/confirm-live.ts';
import type { Finding } from '../../../src/lab/campaign/findings/finding-types.ts';
import type { RunOptions } from '../../../src/lab/run/outcome.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import type { WatchOptions } from '../../../src/lab/run/watch.ts';
import { scenarioWith } from '../../systems/simulated/systems.ts';

const examinationOf = (system: { start: unknown }) =>
  ({
    system,
    start: system.start,
    guarantees: ['linearizable'],
    signal: new AbortController().signal,
  }) as never;

it.each([
  ['an irreversible failure with a short wait', 70_000, 500, [{ waitMsMax: 2500 }], { live: true }],
  ['a missing item with the whole wait', 20_000, 20_001, [{}], { live: true }],
  [
    'nothing that takes over a minute',
    70_000,
    70_001,
    [],
    { live: null, liveError: 'a run takes 70.1 s', liveSkipped: 'too-slow' },
  ],
  [
    'nothing that needs settleMs',
    undefined,
    1_200_000,
    [],
    { live: null, liveError: expect.stringContaining('settleMs'), liveSkipped: 'no-settle-time' },
  ],
])('a confirmation tries %s', async (_, settleMs, waitedMs, expectedRuns, expected) => {
  const runs: RunOptions[] = [];
  const execute = async (_scenario: unknown, { purpose: _purpose, ...options }: WatchOptions) => {
    runs.push(options);
    return { ...EMPTY_OUTCOME, complaint: { anomaly: 'lost', sentence: '', core: [] } };
  };
  const system = {
    eventual: { settleMs },
    start: async () => ({ execute, stop: async () => undefined }),
  };
  const finding = {
    signature: 'lost',
    scenario: scenarioWith([]),
    record: { history: [], virtualMs: 100, waitedMs },
  };
  const result = await confirmLive(finding as unknown as Finding, examinationOf(system));
  expect([runs, result]).toEqual([expectedRuns, expected]);
});

it.each([
  [{ undecided: 'n0 is gone', hasExited: true }, true],
  [{ undecided: 'the read failed: the user has exited the room' }, false],
])('the real outcome %j confirms a crash: %s', async (outcome, live) => {
  const running = { execute: async () => ({ ...EMPTY_OUTCOME, ...outcome }), stop: async () => {} };
  const record = { history: [], virtualMs: 100 };
  const result = await confirmLive(
    { signature: 'crash', scenario: scenarioWith([]), record } as unknown as Finding,
    examinationOf({ start: async () => running }),
  );
  expect(result).toEqual({ live });
});
