// Gives a run that its signal has ended an outcome, whichever of its starts and control runs was in progress.

import { EMPTY_OUTCOME } from '../../lab/run/outcome.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import type { WatchedOutcome } from '../../lab/run/watch.ts';
import { asUnfinished, describeStop } from '../../lab/run/watch.ts';
import type { RunningServers } from './purpose.ts';
import { Interruption } from './waiter.ts';

export const withInterruptions = (
  running: RunningServers,
  { model }: SystemUnderTest,
): RunningServers => ({
  stop: () => running.stop(),
  async execute(scenario, options = {}): Promise<WatchedOutcome> {
    const { signal } = options;
    const outcome = await running.execute(scenario, options).catch((error: unknown) => {
      if (!(error instanceof Interruption)) throw error;
      const { message: undecided, nodeFiles } = error;
      return {
        ...EMPTY_OUTCOME,
        ...(model && { model }),
        ...(nodeFiles && { nodeFiles }),
        undecided,
      };
    });
    if (signal?.aborted !== true || outcome.undecided === undefined) return outcome;
    // The conclusion of a control run that was stopped means nothing.
    const stop = describeStop(signal);
    const undecided = outcome.undecided.startsWith(stop)
      ? outcome.undecided
      : `${stop}, before a control run could decide its verdict`;
    return asUnfinished(outcome, signal, undecided);
  },
});
