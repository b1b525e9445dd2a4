// Tests that the deadline ends a case that never would. The shortest deadline is 50 s, so these wait together.

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, it } from 'vitest';
import type { CampaignResult, Progress } from '../../../src/index.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { InconclusiveError, runCampaign, testSystem } from '../../../src/index.ts';
import { runCampaign as runWithBackend } from '../../../src/lab/campaign/campaign.ts';
import type { Backend } from '../../../src/lab/campaign/execution/backend.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import type { WatchOptions } from '../../../src/lab/run/watch.ts';
import { asUnfinished } from '../../../src/lab/run/watch.ts';
import { intercept, mapSystem, requestFor } from './map-system.ts';

const out = mkdtempSync(join(tmpdir(), 'linlab-deadline-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));

/** Passes its first cases, and then waits until its signal aborts. */
const stallsInCase3 = () =>
  intercept(
    { ...mapSystem(), capabilities: { sim: { isExpensive: true } } },
    (scenario, execute, { signal, onWait }: WatchOptions = {}) =>
      scenario.provenance?.case === 3 && signal
        ? new Promise<RunOutcome>((resolve) => {
            onWait?.('waits for a node');
            signal.addEventListener('abort', () => resolve(asUnfinished(EMPTY_OUTCOME, signal)));
          })
        : execute(scenario),
  );

const resultOf = (campaign: Promise<unknown>): Promise<CampaignResult> =>
  campaign.then(
    () => Promise.reject(new Error('the campaign has passed')),
    (error: unknown) => (error instanceof InconclusiveError ? error.result : Promise.reject(error)),
  );

describe.concurrent('a case that outlasts the deadline', { timeout: 200_000 }, () => {
  it('makes runCampaign inconclusive, which reports the wait meanwhile', async ({ expect }) => {
    const reports: Progress[] = [];
    const onProgress = (progress: Progress) => reports.push(progress);
    const result = await resultOf(
      runCampaign({ system: stallsInCase3(), seed: 1, secondsMax: 20, onProgress }),
    );
    expect(result.verdicts).toMatchObject({ linearizable: 3, unknown: 1 });
    expect(result.inconclusive.map(({ reason }) => reason)).toContain(
      "case 3 had not finished at the campaign's deadline",
    );
    const waiting = reports.filter((progress) => progress.waiting === 'case 3 waits for a node');
    expect(waiting.length).toBeGreaterThan(3);
  });

  it('is saved by testSystem, even with allowInconclusive', async ({ expect }) => {
    const options = { seed: 1, seconds: 20, out, allowInconclusive: true };
    await expect(testSystem(stallsInCase3(), options)).rejects.toThrow('case 3 had not finished');
    expect(existsSync(join(out, 'unknown/case-3.json'))).toBe(true);
  });

  it('is named if its backend never answers', async ({ expect }) => {
    const backend: Backend = {
      width: 1,
      ahead: 1,
      batchSize: 4,
      run: () => new Promise(() => undefined),
      withdraw: () => undefined,
      stop: async () => undefined,
    };
    const result = await runWithBackend(
      requestFor(mapSystem(), { casesMax: null, secondsMax: 20, backend }),
    );
    expect(result.unknowns.map((unknown) => unknown.case)).toEqual([0]);
  });
});
