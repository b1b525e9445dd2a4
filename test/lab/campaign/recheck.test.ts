// Tests the verdict of a case that has failed beside other clusters, on a pool that runs nothing.

import { expect, it, vi } from 'vitest';
import type { BatchResult } from '../../../src/lab/campaign/execution/batch.ts';
import { newSum } from '../../../src/lab/campaign/execution/batch.ts';
import { withRecheck } from '../../../src/lab/campaign/findings/recheck.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { scenario } from '../../systems/server/store.ts';
import { readAfter, scriptedOutcome } from '../shrink/scripted-system.ts';

function batchOf(fails: boolean) {
  const outcome = scriptedOutcome(scenario([[readAfter(0, 'bad')]], []), fails);
  const judgement = checkRun(outcome);
  const sum = newSum();
  return {
    sum: { ...sum, cases: 1, verdicts: { ...sum.verdicts, [judgement.verdict]: 1 } },
    failing: fails
      ? [{ case: 0, signature: judgement.signature, judged: { outcome, judgement } }]
      : [],
    undecided: [],
  } as unknown as BatchResult;
}

it.each([
  ['has run alone', { hadCompany: false }, 'violation', 0],
  ['recurs alone', { recursIn: 3 }, 'violation', 3],
  ['never recurs alone', {}, 'unknown', 10],
  ['ends the campaign', { isOver: true }, 'unknown', 0],
])('a failed case that %s (%j) counts as %s', async (_, given, verdict, runs) => {
  const { hadCompany, recursIn, isOver } = {
    hadCompany: true,
    recursIn: 0,
    isOver: false,
    ...given,
  };
  const pool = {
    takeCompany: () => hadCompany,
    alone: (work: () => unknown) => work(),
    runAlone: vi.fn(async (): Promise<BatchResult> =>
      batchOf(pool.runAlone.mock.calls.length === recursIn),
    ),
    distrust: vi.fn(),
  };
  const context = {
    deadline: { signal: { aborted: isOver }, endMs: 0, set: vi.fn() },
    reporter: { report: vi.fn() },
    tally: { findings: new Map() },
  };
  const pending = { cases: [0] };
  const { sum } = await withRecheck(
    context as never,
    pool as never,
    pending as never,
    batchOf(true),
    async (result) => result,
  );
  expect(sum.verdicts).toEqual({ ...newSum().verdicts, [verdict]: 1 });
  expect(pool.runAlone).toHaveBeenCalledTimes(runs);
});
