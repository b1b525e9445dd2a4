// Lets a cluster with `reset` serve further runs after a timeout. The timed-out write could still take
// effect after the reset, so a violation counts only if such a stray write cannot have caused it.

import { pairEvents } from 'linlab/porcupine/internal';
import { checkVerdict } from '../../lab/run/check-run.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { isLinearizabilityOnly } from '../../lab/scenario/guarantee.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { ServerOutcome } from '../server/dead-nodes.ts';

/** A write that may still take effect. */
export type Stray = NonNullable<RunOutcome['history'][number]['input']>;

/** No client of a scenario and no probe has a process number this high. */
const FIRST_STRAY_PROCESS = 1_000_000;

/**
 * Lists the indeterminate operations of a run, those with an indeterminate attempt, and a last write whose
 * job may still be running.
 */
export const straysOf = ({ history, endsUnsettled }: ServerOutcome): Stray[] =>
  pairEvents(history).flatMap(({ input, completeIndex }, nth, { length }) => {
    const { type, note } = history[completeIndex ?? -1] ?? {};
    if (endsUnsettled && nth === length - 1) return input;
    return type === 'info' || (type === 'ok' && note !== undefined) ? input : [];
  });

/**
 * Returns whether a run has a violation that strays may have caused. Only a model can rule that out, by
 * rejecting the history even if they may take effect at any time.
 */
export function mayBeDueToStrays(
  strays: readonly Stray[],
  scenario: Scenario,
  outcome: RunOutcome,
  guarantees: readonly Guarantee[],
): boolean {
  // A server must not crash or stall, whichever requests it gets.
  const isViolation = (history: RunOutcome['history']): boolean =>
    checkVerdict({ ...outcome, history, failures: [] }, guarantees, sessionMapping(scenario))
      .verdict === 'violation';
  if (strays.length === 0 || !isViolation(outcome.history)) return false;
  if (!isLinearizabilityOnly(guarantees) || outcome.complaint !== undefined) return true;
  const earlier = strays.flatMap((input, nth): RunOutcome['history'] => [
    { process: FIRST_STRAY_PROCESS + nth, type: 'invoke', time: 0, input },
    { process: FIRST_STRAY_PROCESS + nth, type: 'info', time: 0 },
  ]);
  return !isViolation([...earlier, ...outcome.history]);
}

/** Explains why a case that has failed beside strays, and has then passed on a new cluster, has no verdict. */
export function describeAmbiguity(explanation: string): string {
  const [violation = ''] = explanation.split('\n');
  return `the case failed on servers that had run earlier cases, but not on new ones: ${violation.replace(/\.$/, '')}. The cause is either a rare bug, or a write that timed out and took effect after \`reset\`. linlab now starts new servers after each timeout. To rule out late writes, name the data of each run with \`node.runId\``;
}
