/** Tracks the states, time and memory that a check has used, and reports its progress. */

import { optionNames } from '../base/option-names.ts';
import { nowMs } from '../base/clock.ts';
import type { CheckOptions, CheckProgress } from '../result.ts';

const DEFAULT_MAX_MEMORY_BYTES = 2 ** 30;
const PROGRESS_EVERY_MS = 100;
/** Ordering this many more responses restarts the `maxStalledMs` limit. */
const RESPONSES_PER_ADVANCE = 1000;

export const CHECK_OPTIONS: readonly string[] = optionNames<CheckOptions>({
  maxStates: true,
  maxMs: true,
  maxStalledMs: true,
  maxMemoryBytes: true,
  signal: true,
  onProgress: true,
  progressEveryMs: true,
});

export interface Budget {
  readonly options: CheckOptions;
  readonly memoryMax: number;
  readonly partitions: number;
  statesLeft: number;
  statesUsed: number;
  /** The number of bytes held by all active searches. */
  memoryUsed: number;
  decided: number;
  /** The start time of the check. Undefined without a time limit or `onProgress`. */
  readonly startedMs: number | undefined;
  lastProgressMs: number;
  /** The time at which `maxStalledMs` last started, and the responses ordered since then. */
  lastAdvanceMs: number;
  newlyExplained: number;
}

export function newBudget(options: CheckOptions, partitions: number): Budget {
  const {
    maxStates = Infinity,
    maxMs,
    maxMemoryBytes = DEFAULT_MAX_MEMORY_BYTES,
    onProgress,
  } = options;
  const isTimed = (maxMs ?? options.maxStalledMs) !== undefined || onProgress !== undefined;
  const startedMs = isTimed ? nowMs() : undefined;
  return {
    options,
    memoryMax: maxMemoryBytes,
    partitions,
    statesLeft: maxStates,
    statesUsed: 0,
    memoryUsed: 0,
    decided: 0,
    startedMs,
    lastProgressMs: startedMs ?? 0,
    lastAdvanceMs: startedMs ?? 0,
    newlyExplained: 0,
  };
}

/**
 * Returns the reason why the check must stop, or undefined if it may continue. Also reports
 * progress when an update is due. `states` is the number of search states explored so far.
 */
export function stopCause(budget: Budget, states: number): 'time' | 'aborted' | undefined {
  const { options, startedMs } = budget;
  if (options.signal?.aborted === true) return 'aborted';
  if (startedMs === undefined) return undefined;
  const now = nowMs();
  reportProgress(budget, states, startedMs, now);
  if (budget.newlyExplained >= RESPONSES_PER_ADVANCE) {
    budget.newlyExplained = 0;
    budget.lastAdvanceMs = now;
  }
  if (now - budget.lastAdvanceMs >= (options.maxStalledMs ?? Infinity)) return 'time';
  return now - startedMs >= (options.maxMs ?? Infinity) ? 'time' : undefined;
}

function reportProgress(budget: Budget, states: number, startedMs: number, now: number): void {
  const { options, partitions, decided, memoryUsed } = budget;
  const { onProgress, progressEveryMs = PROGRESS_EVERY_MS } = options;
  if (onProgress === undefined || now - budget.lastProgressMs < progressEveryMs) return;
  budget.lastProgressMs = now;
  const progress: CheckProgress = {
    states,
    partitions,
    partitionsDecided: decided,
    memoryBytes: memoryUsed,
    elapsedMs: now - startedMs,
  };
  onProgress(progress);
}

/**
 * Returns a callback that a monitor polls to detect that the check has timed out or been aborted.
 */
export function createStopCheck(budget: Budget): () => boolean {
  return () => stopCause(budget, budget.statesUsed) !== undefined;
}
