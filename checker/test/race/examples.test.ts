/** Tests that `race` finds and replays the bug in each example, and passes its fixed version. */

// @module-tag slow
// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { runs } from '../../../test/support/runs.ts';
import type { RaceResult } from '../../src/race/index.ts';
import { RaceError } from '../../src/race/index.ts';
import { SUBJECTS } from './subjects.ts';

const FIXED_RUNS = runs(600);

const expectRaceError = async (search: Promise<RaceResult>): Promise<RaceError> => {
  const error: unknown = await search.then(
    () => new Error('nothing was found'),
    (reason: unknown) => reason,
  );
  if (error instanceof RaceError) return error;
  throw error;
};

describe.each(Object.entries(SUBJECTS))('%s', (_, [raceBuggy, raceFixed]) => {
  it('finds the race, shrinks it to at most three calls and replays it', async () => {
    const { replay, message } = await expectRaceError(raceBuggy({ runs: runs(1000), keep: false }));
    expect(replay).not.toBeNull();
    expect(replay?.split(' @')[0]?.match(/\["/g)?.length).toBeLessThanOrEqual(3);
    const replayed = await expectRaceError(raceBuggy({ replay: replay ?? '', keep: false }));
    const headlineAndDiagram = (text: string): string => text.split('\n\n').slice(0, 2).join('\n');
    expect(headlineAndDiagram(replayed.message)).toBe(headlineAndDiagram(message));
  });

  it('finds no race in the fixed version', async () => {
    expect(await raceFixed({ runs: FIXED_RUNS, keep: false })).toEqual({
      runs: FIXED_RUNS,
      complete: false,
    });
  });
});
