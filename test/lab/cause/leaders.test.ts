// Tests how further runs find the time of a change of leader.

import { expect, it } from 'vitest';
import { timeLeaderChanges } from '../../../src/lab/cause/leaders.ts';
import type { RunOptions } from '../../../src/lab/run/outcome.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import { scenario } from '../../systems/server/store.ts';

const POLLED = [
  { atMs: 0, replica: 0 },
  { atMs: 12_000, replica: 1 },
];

/** n2 leads briefly between two polls. */
const leaderAt = (ms: number) => (ms < 7000 ? 0 : ms < 9298 ? 2 : 1);

function timeChanges(probed: object = {}, steps: object[] = []) {
  const outcome = { ...EMPTY_OUTCOME, leaders: POLLED, nodeNames: ['n0', 'n1', 'n2'] };
  const run = async (_: unknown, { leaderAtMs = [] }: RunOptions) => {
    const leaderSamples = leaderAtMs.map((atMs) => ({
      atMs,
      replica: leaderAt(atMs),
      isExact: true,
    }));
    return { outcome: { ...outcome, leaderSamples, ...probed } } as never;
  };
  return timeLeaderChanges(
    { ...scenario([]), pollMs: 6000 },
    { outcome, recording: { steps } } as never,
    run,
  );
}

it('finds each change between two polls, and dates an election by the vote that arrives', async () => {
  const [, brief, elected] = await timeChanges({}, [{ node: 'n0', peer: 'n1', arrivedMs: 9298.4 }]);
  expect(brief).toMatchObject({ replica: 2, isExact: true });
  expect(Math.abs((brief?.atMs ?? 0) - 7000)).toBeLessThanOrEqual(2);
  expect(elected).toEqual({ atMs: 9298.4, replica: 1, isExact: true });
});

it.each([
  ['the calls lead the run elsewhere', { leaders: [POLLED[0], { atMs: 12_000, replica: 2 }] }],
  ['no call returns promptly', { leaderSamples: [] }],
])('keeps the time of the poll if %s', async (_, probed) => {
  expect(await timeChanges(probed)).toEqual(POLLED);
});
