// Contains the code under test, which shares a process with the verdict. If it calls `process.exit`, loops
// forever or fills the heap, only its run ends, with a fatal `HostError`.

import timers from 'node:timers';
import { guardExits } from '../../lab/run/exit-guard.ts';
import { assertFatal } from '../../lab/run/fatal-error.ts';
import type { RunningSystem, SystemUnderTest } from '../../lab/run/system.ts';
import { HostError, withStart } from '../../lab/run/system.ts';
import type { EarlyResult, WatchOptions } from '../../lab/run/watch.ts';
import { startWatchdog, watchForFatalErrors } from './watchdog.ts';

/** Captured before virtual time replaces the timer functions. */
const { setTimeout: setRealTimeout, clearTimeout: clearRealTimeout } = timers;

/** Stopped code skips its `finally` blocks, so work in real time may never end. It gets this long. */
const CLEANUP_MS = 10_000;

/**
 * Returns the result of `work`, unless a fatal error occurs first. That error aborts the signal, and the
 * promise rejects with it once the work has ended, because whatever the work saw afterward is no evidence.
 */
async function contain<T>(isLive: boolean, work: (fatal: AbortSignal) => Promise<T>): Promise<T> {
  const fatal = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  let giveUp: (error: HostError) => void;
  const givenUp = new Promise<never>((_, reject) => (giveUp = reject));
  const onFatal = (error: HostError): void => {
    if (isLive) timer ??= setRealTimeout(giveUp, CLEANUP_MS, error);
    fatal.abort(error);
  };
  const releases = [guardExits(onFatal), watchForFatalErrors(isLive, onFatal)];
  try {
    return await Promise.race([work(fatal.signal), givenUp]);
  } finally {
    clearRealTimeout(timer);
    for (const release of releases) release();
    fatal.signal.throwIfAborted();
  }
}

/** A run in virtual time needs no signal, because it ends soon by itself. */
const signalFor = (isLive: boolean, fatal: AbortSignal, given?: AbortSignal): WatchOptions =>
  isLive ? { signal: AbortSignal.any(given ? [fatal, given] : [fatal]) } : {};

class ContainedSystem implements RunningSystem {
  readonly #running: RunningSystem;
  readonly #isLive: boolean;
  /** The runs that have not ended, although `execute` may have rejected. */
  #unfinished = 0;
  /** The memory may still be in use, so no further run starts after this error. */
  #fullHeap: HostError | null = null;
  #hasFailed = false;

  constructor(running: RunningSystem, isLive: boolean) {
    this.#running = running;
    this.#isLive = isLive;
  }

  readonly execute: RunningSystem['execute'] = async (scenario, options: WatchOptions = {}) => {
    if (this.#fullHeap !== null)
      throw new HostError('out-of-memory', `in an earlier run, ${this.#fullHeap.message}`);
    const { signal, onEarlyResult } = options;
    let violation = null as EarlyResult | null;
    try {
      return await contain(this.#isLive, (fatal) => {
        const watched: WatchOptions = {
          ...options,
          ...signalFor(this.#isLive, fatal, signal),
          onEarlyResult:
            onEarlyResult &&
            ((early) => {
              if (fatal.aborted) return;
              if (early.judgement.verdict === 'violation') violation = early;
              onEarlyResult(early);
            }),
        };
        this.#unfinished++;
        return this.#running.execute(scenario, watched).finally(() => this.#unfinished--);
      });
    } catch (error) {
      assertFatal(error);
      this.#hasFailed = true;
      if (error.code === 'out-of-memory') this.#fullHeap = error;
      // A violation from before the error still counts.
      if (violation !== null) return violation.outcome;
      throw error;
    }
  };

  /** A fatal error in the cleanup must not cost the results. Servers that remain end with the process. */
  readonly stop = async (): Promise<void> => {
    // Stopping would wait for a run that never ends.
    if (this.#hasFailed && this.#unfinished > 0) return;
    await contain(this.#isLive, () => this.#running.stop()).catch(assertFatal);
  };
}

/** After a fatal error in the start, the first run reports it, so that it gets a case and a report. */
const failedSystem = ({ code, message }: HostError): RunningSystem => ({
  execute: () => Promise.reject(new HostError(code, `while the system started, ${message}`)),
  stop: () => Promise.resolve(),
});

export function withContainment(system: SystemUnderTest): SystemUnderTest {
  let probeError: HostError | null = null;
  const contained = withStart(system, async (host, request = {}) => {
    const isLive = host === 'live';
    let running: RunningSystem | undefined;
    try {
      if (probeError !== null) throw probeError;
      await startWatchdog();
      return await contain(isLive, async (fatal) => {
        const options = { ...request, ...signalFor(isLive, fatal, request.signal) };
        return (running = new ContainedSystem(await system.start(host, options), isLive));
      });
    } catch (error) {
      probeError = null;
      await running?.stop();
      assertFatal(error);
      return failedSystem(error);
    }
  });
  const { impossible } = system;
  if (impossible === undefined) return contained;
  return {
    ...contained,
    // The probe may start real servers.
    async impossible(kinds, host) {
      await startWatchdog();
      return contain(true, () => impossible(kinds, host)).catch((error: unknown) => {
        assertFatal(error);
        probeError = error;
        return [];
      });
    },
  };
}
