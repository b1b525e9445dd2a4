// The interface through which a campaign executes its cases: in this process, in local worker
// processes, or on remote machines.

import type { Plan } from '../../generate/generate.ts';
import type { RunningSystem } from '../../run/system.ts';
import type { BatchResult } from './batch.ts';
import type { BatchSettings, BatchWatch } from './execute-batch.ts';
import { executeBatch } from './execute-batch.ts';

/** Executes batches of cases for a campaign. */
export interface Backend {
  /**
   * The maximum number of unfinished batches, chosen to keep all workers busy. May change during a
   * campaign.
   */
  readonly width: number;
  /**
   * The maximum number of dispatched batches whose results the campaign has not processed yet.
   * Results are processed in order, so this includes finished batches that wait behind a slow one.
   */
  readonly ahead: number;
  /** The number of cases to put in the next batch. May change during a campaign. */
  readonly batchSize: number;
  /**
   * Executes the cases with the given indices. The result counts each case once, even if the
   * backend retries it. Resolves to null if `withdraw` canceled the batch.
   *
   * `plans` specifies how to generate each case. If it is null, each case is generated from its
   * index alone.
   */
  run(cases: readonly number[], plans: readonly Plan[] | null): Promise<BatchResult | null>;
  /** Cancels the batches that have not started, because the campaign is ending early. */
  withdraw(): void;
  /** Stops the backend and releases its resources. Safe to call twice. */
  stop(): Promise<void>;
  /** Lets the cases report to the campaign, and be ended, while they run. Default: they cannot. */
  watch?(watch: BatchWatch): void;
}

/**
 * Creates a backend that executes cases in this process. The caller starts and stops the system.
 */
export function localBackend(
  running: RunningSystem,
  settings: BatchSettings,
  batchSize: number,
): Backend {
  const run: Backend['run'] = (cases, plans) => executeBatch(running, settings, cases, plans);
  const { concurrency = 1 } = running;
  if (concurrency > 1) return overlappingBackend(run, concurrency);
  return {
    width: 1,
    ahead: 1,
    batchSize,
    run,
    withdraw: () => undefined,
    stop: () => Promise.resolve(),
  };
}

/** A campaign starts with this many pending cases, so that an early finding wastes little work. */
const FIRST_WIDTH = 8;

/** Keeps up to `concurrency` cases pending. The campaign still counts them one by one. */
function overlappingBackend(run: Backend['run'], concurrency: number): Backend {
  const pending = new Map<Promise<unknown>, (result: null) => void>();
  let width = Math.min(FIRST_WIDTH, concurrency);
  return {
    width: concurrency,
    get ahead() {
      return width;
    },
    batchSize: 1,
    run: (cases, plans) =>
      new Promise((resolve, reject) => {
        const settled: Promise<unknown> = run(cases, plans)
          .then(resolve, reject)
          .then(() => {
            pending.delete(settled);
            width = Math.min(width + 2, concurrency);
          });
        pending.set(settled, resolve);
      }),
    // The oldest case still counts, and so do those that finish together with it.
    withdraw() {
      const [oldest] = pending.keys();
      void oldest?.then(() => setImmediate(() => pending.forEach((cancel) => cancel(null))));
    },
    stop: () => Promise.resolve(),
  };
}
