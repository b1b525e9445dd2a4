// Notices a run that spends most of its work in the default final wait, and suggests a shorter one.

import { formatDuration } from '../../../base/numbers.ts';
import type { RunOutcome } from '../../run/outcome.ts';
import type { SystemUnderTest } from '../../run/system.ts';
import { waitsToSettle } from '../../run/system.ts';
import type { Guarantee } from '../../scenario/guarantee.ts';
import { SETTLE_MS } from '../../scenario/guarantee.ts';

/** A simulated run with more steps than this polls or sends heartbeats while it waits. */
const IDLE_STEPS_MAX = { base: 3000, perEvent: 100 } as const;

/** Longer timers usually do maintenance. A violation still waits for them. */
const RETRY_TIMER_MS_MAX = 60_000;
const SUGGESTION_MS_MIN = 5000;

/** Returns advice for a definition without `settleMs`, or undefined if the run needs none. */
export function waitHintFor(outcome: RunOutcome): string | undefined {
  const { waitedMs = 0, virtualMs, steps, history, traceHash, isCutShort, activity } = outcome;
  const isCostly =
    traceHash === null || steps > IDLE_STEPS_MAX.base + IDLE_STEPS_MAX.perEvent * history.length;
  const isLong = waitedMs >= Math.max(virtualMs, SETTLE_MS[traceHash === null ? 'live' : 'sim']);
  if (!isCostly || !(isLong || isCutShort)) return undefined;
  const [timer] = (activity?.timers ?? [])
    .filter(({ ms }) => ms <= RETRY_TIMER_MS_MAX)
    .toSorted((a, b) => b.ms - a.ms);
  const suggestionMs = Math.max(SUGGESTION_MS_MIN, 2 * (timer?.ms ?? 0));
  const cost = isCutShort
    ? 'a case reached its step limit before the final wait had ended'
    : `the final wait took ${formatDuration(waitedMs)} of a case whose operations took ${formatDuration(Math.ceil(virtualMs))}`;
  const evidence = timer
    ? ` The longest timer of up to a minute is ${formatDuration(timer.ms)}, at ${timer.place}.`
    : '';
  return `${cost}. To speed up the campaign, set \`settleMs\` above the system's longest retry delay or timeout. Try \`settleMs: ${String(suggestionMs)}\`.${evidence}`;
}

/** Returns a function that lets one hint through, and only for a system that uses the default wait. */
export function newHintFilter(
  system: SystemUnderTest,
  guarantees: readonly Guarantee[],
): (hint: string | undefined) => string | undefined {
  let isWanted = waitsToSettle(system, guarantees) && system.eventual?.settleMs === undefined;
  return (hint) => {
    if (!isWanted) return undefined;
    isWanted = hint === undefined;
    return hint;
  };
}
