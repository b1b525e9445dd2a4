// Applies a campaign's deadline to the systems and backends that do not obey its signal.

import { EMPTY_OUTCOME } from '../../run/outcome.ts';
import type { RunningSystem } from '../../run/system.ts';
import type { WatchedOutcome } from '../../run/watch.ts';
import { asUnfinished } from '../../run/watch.ts';
import type { Backend } from './backend.ts';
import type { BatchSettings } from './execute-batch.ts';
import { executeBatch } from './execute-batch.ts';
import type { Deadline } from './deadline.ts';

/** A run gets this long to obey the signal. Real servers in a worker also have to stop. */
const GIVE_UP_MS = { run: 1500, workerWithServers: 12_000 } as const;

const unfinishedOutcome = ({ runSignal }: Deadline): WatchedOutcome =>
  asUnfinished(EMPTY_OUTCOME, runSignal);

/** Only a run in real time can be left behind. One in virtual time would keep the clock. */
export const withRunDeadline = (running: RunningSystem, deadline: Deadline): RunningSystem => ({
  concurrency: running.concurrency ?? 1,
  stop: () => running.stop(),
  execute: (scenario, options) =>
    deadline.runSignal.aborted
      ? Promise.resolve(unfinishedOutcome(deadline))
      : deadline.limit(running.execute(scenario, options), GIVE_UP_MS.run, () =>
          unfinishedOutcome(deadline),
        ),
});

/** If a batch outlasts the deadline, its first case is unfinished, and the others have not run. */
export function withBatchDeadline(
  backend: Backend,
  deadline: Deadline,
  settings: BatchSettings & { readonly isLive: boolean },
): Backend {
  const graceMs = settings.isLive ? GIVE_UP_MS.workerWithServers : GIVE_UP_MS.run;
  const stopped: RunningSystem = {
    execute: () => Promise.resolve(unfinishedOutcome(deadline)),
    stop: () => Promise.resolve(),
  };
  return {
    get width() {
      return backend.width;
    },
    get ahead() {
      return backend.ahead;
    },
    get batchSize() {
      return backend.batchSize;
    },
    async run(cases, plans) {
      const result = await deadline.limit<Awaited<ReturnType<Backend['run']>> | 'late'>(
        // A worker whose servers are still starting fails when the signal aborts.
        backend.run(cases, plans).catch((error: unknown) => {
          if (deadline.runSignal.aborted) return 'late' as const;
          throw error;
        }),
        graceMs,
        () => 'late',
      );
      return result === 'late' ? executeBatch(stopped, settings, cases.slice(0, 1), plans) : result;
    },
    withdraw: () => backend.withdraw(),
    stop: () => backend.stop(),
  };
}
