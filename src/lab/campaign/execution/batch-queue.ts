// Dispatches batches of cases to a backend, and queues them so that their results are counted in
// case order.

import type { Plan } from '../../generate/generate.ts';
import type { Backend } from './backend.ts';
import type { BatchResult, CaseStatistics } from './batch.ts';
import { TIMER_MS_MAX } from './deadline.ts';
import { endOfEpoch } from './epoch.ts';
import { findPlateauEnd, mergeFirstSeen } from '../statistics/plateau.ts';
import type { Tally } from '../statistics/tally.ts';

/**
 * One of several equal parts of a campaign. For example, shard 2 of 3 runs cases 1, 4, 7, and so
 * on.
 */
export interface Shard {
  /** The number of this shard, from 1 to `of`. */
  readonly index: number;
  /** The total number of shards. */
  readonly of: number;
}

/** The campaign options that determine which cases are dispatched. */
interface DispatchLimits {
  readonly casesMax: number | null;
  readonly secondsMax: number | null;
  readonly plateauChance: number | null;
  readonly shard: Shard;
  readonly signal: AbortSignal;
}

export function shouldStopCampaign(
  { signal, secondsMax }: Pick<DispatchLimits, 'signal' | 'secondsMax'>,
  tally: Tally,
): boolean {
  const seconds = (performance.now() - tally.startedAt) / 1000;
  return signal.aborted || (secondsMax !== null && seconds >= secondsMax + tally.extraSeconds);
}

/**
 * Returns how many cases may have been dispatched in total after the next batch.
 *
 * Coverage is evaluated after each epoch (a block of `EPOCH_CASES` cases). If coverage can stop the
 * campaign, a batch must not cross an epoch boundary.
 */
function dispatchLimit(
  { casesMax, plateauChance }: DispatchLimits,
  dispatchedCases: number,
): number {
  const limit = casesMax ?? Infinity;
  return plateauChance === null ? limit : Math.min(limit, endOfEpoch(dispatchedCases));
}

/**
 * Returns the case indices of the next batch, or an empty array if no more cases may be dispatched
 * now.
 */
function nextCases(
  request: DispatchLimits,
  tally: Tally,
  dispatchedCases: number,
  size: number,
): number[] {
  if (shouldStopCampaign(request, tally)) return [];
  const count = Math.min(size, dispatchLimit(request, dispatchedCases) - dispatchedCases);
  const { index, of } = request.shard;
  return Array.from(
    { length: Math.max(0, count) },
    (_, offset) => index - 1 + (dispatchedCases + offset) * of,
  );
}

export interface PendingBatch {
  readonly cases: readonly number[];
  /** Specifies how each case is generated. Null if each case depends only on its index. */
  readonly plans: readonly Plan[] | null;
  /** Resolves to null if the batch was canceled because the campaign ended early. */
  readonly result: Promise<BatchResult | null>;
}

/**
 * The dispatched batches whose results have not been added to the campaign's totals yet, in case
 * order.
 */
export interface BatchQueue {
  /** Returns the oldest pending batch, or null if the queue is empty and no cases remain. */
  first(): PendingBatch | null;
  /** Removes the oldest batch after its result has been counted. */
  dequeue(): void;
  /** Stops dispatching batches. */
  end(): void;
}

/** Creates a queue that dispatches batches whenever cases remain and the backend has capacity. */
export function newBatchQueue(request: DispatchLimits, backend: Backend, tally: Tally): BatchQueue {
  const pendingBatches: PendingBatch[] = [];
  let dispatchedCases = tally.sum.cases;
  let unfinished = 0;
  let isEnded = false;
  const onFinished = (): void => {
    unfinished--;
    dispatch();
  };
  const dispatch = (): void => {
    while (!isEnded && unfinished < backend.width && pendingBatches.length < backend.ahead) {
      const cases = nextCases(request, tally, dispatchedCases, backend.batchSize);
      if (cases.length === 0) return;
      dispatchedCases += cases.length;
      unfinished++;
      const result = backend.run(cases, null);
      // Ignore a rejection here. The campaign sees the error when this batch reaches the front of
      // the queue and its result is awaited.
      void result.then(onFinished, onFinished);
      pendingBatches.push({ cases, plans: null, result });
    }
  };
  const first = (): PendingBatch | null => {
    dispatch();
    return pendingBatches[0] ?? null;
  };
  return { first, dequeue: () => void pendingBatches.shift(), end: () => void (isEnded = true) };
}

/**
 * Waits for a batch's result. The campaign must stop after exactly `plateauCases` cases without new
 * coverage. If that point falls inside the batch, reruns the batch up to that point and returns the
 * shorter result.
 */
export async function truncateAtPlateau(
  { plateauCases }: { readonly plateauCases: number | null },
  backend: Backend,
  before: CaseStatistics,
  { cases, plans, result }: PendingBatch,
): Promise<BatchResult | null> {
  const fullResult = await result;
  if (fullResult === null || plateauCases === null) return fullResult;
  const firstSeen = mergeFirstSeen(before.firstSeen, fullResult.sum.firstSeen);
  const count = before.cases + fullResult.sum.cases;
  const end = findPlateauEnd(firstSeen, plateauCases, count) ?? Infinity;
  const retainedCases = cases.filter((index) => index <= end);
  if (retainedCases.length === cases.length) return fullResult;
  const rerun = await backend.run(retainedCases, plans?.slice(0, retainedCases.length) ?? null);
  // A failure that did not recur must not be lost.
  const failures = fullResult.failing.filter(({ case: index }) => index <= end);
  return failures.length > (rerun?.failing.length ?? 0) ? fullResult : rerun;
}

/**
 * Withdraws unstarted batches as soon as the campaign is aborted or times out. Returns a cleanup
 * function.
 */
export function withdrawAtEnd(request: DispatchLimits, backend: Backend, tally: Tally): () => void {
  const { signal, secondsMax } = request;
  const onEnd = (): void => {
    if (shouldStopCampaign(request, tally)) backend.withdraw();
    else timer?.refresh();
  };
  signal.addEventListener('abort', onEnd);
  // Add a margin, because timers can fire slightly early.
  const ms = secondsMax === null ? null : Math.min(secondsMax * 1000 + 20, TIMER_MS_MAX);
  const timer = ms === null ? null : setTimeout(onEnd, ms);
  return () => {
    signal.removeEventListener('abort', onEnd);
    if (timer !== null) clearTimeout(timer);
  };
}
