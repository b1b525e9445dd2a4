// Chooses the passing case that the report of a campaign shows.

import type { Generator } from '../../generate/generate.ts';
import type { RunCheckResult } from '../../run/check-run.ts';
import type { RunOutcome } from '../../run/outcome.ts';
import type { Scenario } from '../../scenario/scenario.ts';

export interface Example {
  readonly scenario: Scenario;
  readonly outcome: RunOutcome;
  readonly judgement: RunCheckResult;
}

/** Only the first cases may supply the example, so later batches carry none. */
const CANDIDATES = 16;
const EVENTS_MAX = 1000;

/** Tracing costs time and memory, so it is limited to a few small cases. */
const TRACED_CASES = 4;
const TRACED_OPERATIONS_MAX = 200;

/**
 * Returns whether a case of simulated servers should record its messages. In real time, that would change
 * the run. If runs are cheap, a few early traces make V8 run all later cases more slowly.
 */
export function needsTrace({ settings }: Generator, index: number, { clients }: Scenario): boolean {
  const hasSimulatedServers =
    settings.workload?.runsServers === true && settings.hasSockets !== true;
  if (index >= TRACED_CASES || !hasSimulatedServers) return false;
  return clients.flatMap(({ operations }) => operations).length <= TRACED_OPERATIONS_MAX;
}

/** A page with more messages than this would be slow to open and hard to read. */
export const SHOWN_STEPS_MAX = 10_000;

/** Returns the run as an example, or null if it is late, long or not a pass with results. */
export function asExample(index: number, run: Example): Example | null {
  const { outcome, judgement } = run;
  const { messages = [], ...untraced } = outcome;
  const isSuitable =
    index < CANDIDATES &&
    outcome.history.length <= EVENTS_MAX &&
    (judgement.verdict === 'linearizable' || judgement.verdict === 'holds') &&
    outcome.history.some(({ type }) => type === 'ok');
  if (!isSuitable) return null;
  if (messages.length + (outcome.trace?.length ?? 0) <= SHOWN_STEPS_MAX) return run;
  return { ...run, outcome: { ...untraced, trace: null } };
}

/** A run with messages shows the most, and then one with a fault and a change of leader. */
function rankOf({ outcome }: Example): number {
  const hasMessages = outcome.trace !== null || outcome.messages !== undefined;
  const hasFault = outcome.faultsBegun > 0;
  const hasNewLeader = (outcome.reigns ?? 0) > 1;
  return 4 * Number(hasMessages) + 2 * Number(hasFault) + Number(hasNewLeader);
}

/** Of two runs that show as much, the shorter one is easier to read. */
export function betterExample(earlier: Example | undefined, later: Example): Example {
  if (earlier === undefined) return later;
  const gain = rankOf(later) - rankOf(earlier) || earlier.outcome.steps - later.outcome.steps;
  return gain > 0 ? later : earlier;
}
