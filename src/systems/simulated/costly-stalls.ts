// Announces requests that stay unanswered while the simulation uses much CPU time. Virtual time and steps say
// little about that, because a step may cost anything. Measured time differs between runs, so this only
// announces, and the run continues unchanged.

import process from 'node:process';
import timers from 'node:timers';
import { announceStall, suspect } from '../server/case-watch.ts';
import { TICK_MS } from '../server/platform.ts';
import type { Run } from '../server/run-state.ts';

/** Captured before virtual time replaces the timer functions. */
const { setInterval: setRealInterval, clearInterval: clearRealInterval } = timers;

/** A fault explains the silence of a correct system, so that gets longer. */
const SILENT_CPU_MS = { withoutFault: 3000, always: 8000 } as const;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Call this outside of the simulation. `runOf` returns null until the run has started. Returns a function that stops it. */
export function watchCostlyStalls(runOf: () => Run | null): () => void {
  /** The CPU time at which each of the unanswered requests was first seen, by its `sinceMs`. */
  let firstSeen = new Map<number, number>();
  let faultSeenMs = 0;
  const timer = setRealInterval(() => {
    const run = runOf();
    if (run === null) return;
    const nowMs = cpuMs();
    const unanswered = run.stalls.unanswered();
    firstSeen = new Map(
      unanswered.map(({ sinceMs }) => [sinceMs, firstSeen.get(sinceMs) ?? nowMs]),
    );
    if (run.faults.isDisturbing) faultSeenMs = nowMs;
    const isCalm = nowMs - faultSeenMs >= SILENT_CPU_MS.withoutFault;
    const limitMs = SILENT_CPU_MS[isCalm ? 'withoutFault' : 'always'];
    const costly = unanswered.find(
      ({ sinceMs }) => nowMs - (firstSeen.get(sinceMs) ?? nowMs) >= limitMs,
    );
    if (costly) announceStall(run, suspect(`${costly.detail}, and the nodes are busy`));
  }, TICK_MS).unref();
  return () => clearRealInterval(timer);
}
