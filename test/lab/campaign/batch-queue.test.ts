// Tests how a campaign dispatches and counts batches, using a backend whose batches the test
// completes manually.

import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Backend } from '../../../src/lab/campaign/execution/backend.ts';
import type { BatchResult } from '../../../src/lab/campaign/execution/batch.ts';
import { EMPTY_SUM } from '../../../src/lab/campaign/execution/batch.ts';
import type { CampaignRequest, CampaignResult } from '../../../src/lab/campaign/campaign.ts';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import { DEFAULT_LIMITS } from '../../../src/lab/generate/generate.ts';
import { LINEARIZABLE } from '../../../src/lab/scenario/guarantee.ts';
import { CORRECT_STORE } from '../../../src/kvpaxos/testing/registry.ts';

interface PendingBatch {
  readonly cases: readonly number[];
  readonly resolve: (result: BatchResult | null) => void;
}

function newBackend(ahead: number): {
  batches: PendingBatch[];
  backend: Backend;
  withdrawn: () => number;
} {
  const batches: PendingBatch[] = [];
  let withdrawn = 0;
  const backend: Backend = {
    width: 2,
    ahead,
    batchSize: 10,
    run: (cases) => new Promise((resolve) => batches.push({ cases, resolve })),
    withdraw: () => void withdrawn++,
    stop: () => Promise.resolve(),
  };
  return { batches, backend, withdrawn: () => withdrawn };
}

function resultOf({ cases }: PendingBatch): BatchResult {
  return { sum: { ...EMPTY_SUM, cases: cases.length }, failing: [], undecided: [] };
}

const completeBatch = (batch: PendingBatch | undefined): void => batch?.resolve(resultOf(batch));
const yieldToEventLoop = (): Promise<void> => new Promise((resume) => setImmediate(resume));

/**
 * Waits for the first two batches. The first campaign starts late because it loads modules lazily.
 */
async function waitForFirstBatches(batches: readonly PendingBatch[]): Promise<void> {
  while (batches.length < 2) await yieldToEventLoop();
}

function runCampaignOn(
  backend: Backend,
  signal: AbortSignal,
  {
    secondsMax = null,
    plateauCases = null,
  }: Partial<Pick<CampaignRequest, 'secondsMax' | 'plateauCases'>> = {},
): Promise<CampaignResult> {
  return runCampaign({
    system: CORRECT_STORE,
    host: 'sim',
    seed: 1,
    casesMax: 50,
    secondsMax,
    plateauCases,
    plateauChance: null,
    guarantees: LINEARIZABLE,
    replicas: 3,
    limits: DEFAULT_LIMITS,
    shard: { index: 1, of: 1 },
    backend,
    before: null,
    signal,
    onProgress: () => undefined,
    statesMax: null,
    onUnknown: () => undefined,
    findingsMax: null,
    onFinding: () => undefined,
    onState: () => undefined,
  });
}

const firstCases = (batches: readonly PendingBatch[]): (number | undefined)[] =>
  batches.map(({ cases }) => cases[0]);

describe('batch dispatch', () => {
  // A campaign also yields when time passes, which would change the number of event loop turns.
  beforeEach(() => {
    const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
    return () => clock.mockRestore();
  });

  it('dispatches a limited number of later batches while an earlier batch is still running', async () => {
    const { batches, backend } = newBackend(4);
    const running = runCampaignOn(backend, new AbortController().signal);
    await waitForFirstBatches(batches);
    expect(firstCases(batches)).toEqual([0, 10]);
    completeBatch(batches[1]);
    await yieldToEventLoop();
    expect(firstCases(batches)).toEqual([0, 10, 20]);
    completeBatch(batches[2]);
    await yieldToEventLoop();
    completeBatch(batches[3]);
    await yieldToEventLoop();
    // No fifth batch starts, because results are counted in order and the first batch is still
    // running.
    expect(firstCases(batches)).toEqual([0, 10, 20, 30]);
    completeBatch(batches[0]);
    await yieldToEventLoop();
    expect(batches.length).toBe(5);
    completeBatch(batches[4]);
    expect(await running).toMatchObject({ cases: 50, interrupted: false });
  });

  it('cancels unstarted batches on an interrupt and counts cases only up to the first missing batch', async () => {
    const { batches, backend, withdrawn } = newBackend(8);
    const stop = new AbortController();
    const running = runCampaignOn(backend, stop.signal);
    await waitForFirstBatches(batches);
    completeBatch(batches[1]);
    await yieldToEventLoop();
    stop.abort();
    expect(withdrawn()).toBe(1);
    completeBatch(batches[0]);
    batches[2]?.resolve(null);
    expect(await running).toMatchObject({ cases: 20, interrupted: true });
    expect(batches.length).toBe(3);
  });

  it('cancels unstarted batches when the time limit expires', { tags: 'slow' }, async () => {
    vi.restoreAllMocks();
    const { batches, backend, withdrawn } = newBackend(8);
    const running = runCampaignOn(backend, new AbortController().signal, { secondsMax: 0.05 });
    while (withdrawn() === 0) await yieldToEventLoop();
    for (const batch of batches) batch.resolve(null);
    expect(await running).toMatchObject({ cases: 0, interrupted: false, ended: { kind: 'time' } });
  });

  it('reruns a batch up to the stopping case when a coverage plateau ends the campaign mid-batch', async () => {
    const { batches, backend } = newBackend(8);
    const running = runCampaignOn(backend, new AbortController().signal, { plateauCases: 13 });
    await waitForFirstBatches(batches);
    completeBatch(batches[0]);
    completeBatch(batches[1]);
    await yieldToEventLoop();
    expect(batches.some(({ cases }) => cases.length === 3)).toBe(true);
    const last = batches.findIndex(({ cases }) => cases[0] === 10 && cases.length === 3);
    expect(batches[last]?.cases).toEqual([10, 11, 12]);
    completeBatch(batches[last]);
    const ended = { kind: 'plateau', lastNews: null };
    expect(await running).toMatchObject({ cases: 13, interrupted: false, ended });
  });

  it('does not count any case of a canceled batch', async () => {
    const { batches, backend } = newBackend(8);
    const stop = new AbortController();
    const running = runCampaignOn(backend, stop.signal, { plateauCases: 13 });
    await waitForFirstBatches(batches);
    completeBatch(batches[0]);
    completeBatch(batches[1]);
    await yieldToEventLoop();
    expect(batches.some(({ cases }) => cases.length === 3)).toBe(true);
    stop.abort();
    batches.forEach((batch, nth) => nth > 1 && batch.resolve(null));
    const ended = { kind: 'interrupt' };
    expect(await running).toMatchObject({ cases: 10, interrupted: true, ended });
  });
});
