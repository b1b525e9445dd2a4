// Yields to the event loop between simulated runs. The simulator never waits for I/O, so without
// these pauses the process could not handle Ctrl-C.

import type { RunningSystem, SystemUnderTest } from '../lab/run/system.ts';
import { withStart } from '../lab/run/system.ts';

/**
 * Interval between yields: short enough for Ctrl-C to feel immediate, long enough to add no
 * measurable overhead.
 */
const YIELD_INTERVAL_MS = 40;

/** Wraps a running system so that it periodically yields to the event loop before a run. */
export function withEventLoopYields(running: RunningSystem): RunningSystem {
  let pausedAt = performance.now();
  return {
    execute: async (scenario, options) => {
      if (performance.now() - pausedAt > YIELD_INTERVAL_MS) {
        await new Promise((resume) => setImmediate(resume));
        pausedAt = performance.now();
      }
      return running.execute(scenario, options);
    },
    stop: () => running.stop(),
  };
}

/** Wraps a system so that its runs on the `sim` host periodically yield to the event loop. */
export function makeInterruptible(system: SystemUnderTest): SystemUnderTest {
  const start: SystemUnderTest['start'] = async (host, attention) => {
    const running = await system.start(host, attention);
    return host === 'sim' ? withEventLoopYields(running) : running;
  };
  return withStart(system, start);
}
