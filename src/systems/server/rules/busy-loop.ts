// Judges a simulated run in which a node was in a busy loop. The simulator slows such a loop so that the final
// wait can end. A failure of that wait counts only if neither the load nor the slowing explains it.

import { formatDecimal } from '../../../base/numbers.ts';
import { AT_STEP_LIMIT } from '../../../lab/run/outcome.ts';
import type { RunningSystem } from '../../../lab/run/system.ts';
import { attentionOf } from '../../../lab/run/watch.ts';
import type { BusyLoop, ServerOutcome } from '../dead-nodes.ts';
import type { FollowUpOptions } from '../run-state.ts';

function describeLoop({ node, peer, rate, place, isRepeating }: BusyLoop): string {
  const times = `about ${formatDecimal(Number(rate.toPrecision(2)))} times per second`;
  const action =
    peer === null
      ? `it runs a callback ${times}`
      : `it sends ${peer} ${isRepeating ? 'the same requests' : 'a request'} ${times}`;
  return `${node} is in a busy loop: ${action}${place === null ? '' : `, ${place}`}`;
}

/** Returns the texts of the failures that a longer wait might have avoided. */
const problemsOf = ({ eventual = [], complaint, failures }: ServerOutcome): string[] => [
  ...eventual.flatMap(({ verdict, explanation }) => (verdict === 'violation' ? explanation : [])),
  ...(complaint ? [complaint.sentence] : []),
  ...failures.flatMap(({ kind, detail }) => (kind === 'liveness' ? detail : [])),
];

const hasPassed = (outcome: ServerOutcome): boolean =>
  problemsOf(outcome).length === 0 &&
  (outcome.undecided ?? outcome.isCutShort) === undefined &&
  (outcome.eventual ?? []).every(({ verdict }) => verdict === 'holds');

/** Appends a sentence to each of those failures. */
function withNote(outcome: ServerOutcome, note: string): ServerOutcome {
  const { eventual, complaint, failures } = outcome;
  const add = (text: string): string => `${text.replace(/\.?$/, '.')} ${note}`;
  return {
    ...outcome,
    ...(eventual && {
      eventual: eventual.map((each) =>
        each.verdict === 'violation' ? { ...each, explanation: `${add(each.explanation)}.` } : each,
      ),
    }),
    ...(complaint && { complaint: { ...complaint, sentence: `${add(complaint.sentence)}.` } }),
    failures: failures.map((each) =>
      each.kind === 'liveness' ? { ...each, detail: add(each.detail) } : each,
    ),
  };
}

/** Withdraws those failures. The reason replaces the advice to shorten the wait. */
function asUndecided({ complaint: _, ...outcome }: ServerOutcome, reason: string): ServerOutcome {
  const { eventual, failures } = outcome;
  return {
    ...outcome,
    ...(eventual && {
      eventual: eventual.map(({ guarantee }) => ({
        guarantee,
        verdict: 'unknown' as const,
        explanation: reason,
        core: [],
      })),
    }),
    failures: failures.filter(({ kind }) => kind !== 'liveness'),
    undecided: reason,
  };
}

export function withBusyLoops(running: RunningSystem): RunningSystem {
  /** The trace of the latest failure that has recurred at full speed. Its repetitions need no such run. */
  let confirmed: string | null = null;
  return {
    stop: () => running.stop(),
    async execute(scenario, options: FollowUpOptions = {}) {
      const outcome: ServerOutcome = await running.execute(scenario, options);
      const { busyLoop, hasSlowedLoop, traceHash } = outcome;
      if (busyLoop === undefined && !hasSlowedLoop) return outcome;
      const loop = busyLoop ? describeLoop(busyLoop) : 'a node was in a busy loop';
      const [problem] = problemsOf(outcome);
      if (problem === undefined)
        return outcome.isCutShort ? asUndecided(outcome, `${AT_STEP_LIMIT}, and ${loop}`) : outcome;
      if (!hasSlowedLoop && !busyLoop?.isRepeating) return outcome;
      const { expected: _, ...rest } = scenario;
      const quietly = { ...attentionOf(options), hash: false, callSites: false, isImpatient: true };
      const control: ServerOutcome = await running.execute({ ...rest, faults: [] }, quietly);
      // A loop that also runs in a correct case has not caused the failure.
      const isInnocent = control.busyLoop?.node === busyLoop?.node || !hasPassed(control);
      const named = isInnocent
        ? outcome
        : withNote(outcome, `Meanwhile, ${loop}. The same case passes without faults`);
      if (!hasSlowedLoop) return named;
      if (!hasPassed(control)) {
        const reason = `${loop}, so linlab slowed it. The case then fails even without faults, so the load may be too high for that speed. Make the loop pause when it has no work. The suspicion: ${problem}`;
        return asUndecided(outcome, reason);
      }
      if (options.isImpatient) return { ...named, mayCatchUp: true };
      if (traceHash !== null && traceHash === confirmed) return named;
      const late: FollowUpOptions = { ...options, slowsLoopsLate: true, onEarlyResult: undefined };
      const faster: ServerOutcome = await running.execute(rest, late);
      if (problemsOf(faster).length === 0) return faster;
      confirmed = traceHash;
      return named;
    },
  };
}
