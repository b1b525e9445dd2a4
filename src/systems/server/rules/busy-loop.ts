// Judges a simulated run in which a node was in a busy loop. The simulator slows such a loop so that the final
// wait can end. A failure of that wait counts only if neither the load nor the slowing explains it.

import { formatDecimal } from '../../../base/numbers.ts';
import type { RunCheckResult } from '../../../lab/run/check-run.ts';
import { checkVerdict } from '../../../lab/run/check-run.ts';
import { sessionMapping } from '../../../lab/run/guarantees.ts';
import { AT_STEP_LIMIT } from '../../../lab/run/outcome.ts';
import { attentionOf } from '../../../lab/run/watch.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { BusyLoop, ServerOutcome } from '../dead-nodes.ts';
import type { RunningServers, ServerOptions } from '../purpose.ts';
import { isGuess, purposeOf } from '../purpose.ts';
import { withFaults } from '../../../lab/run/recorded-events.ts';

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

const judgementOf = (scenario: Scenario, outcome: ServerOutcome): RunCheckResult =>
  checkVerdict(outcome, scenario.guarantees, sessionMapping(scenario));

const signatureOf = (scenario: Scenario, outcome: ServerOutcome): string | null =>
  judgementOf(scenario, outcome).signature;

const hasPassed = (scenario: Scenario, outcome: ServerOutcome): boolean =>
  ['linearizable', 'holds'].includes(judgementOf(scenario, outcome).verdict);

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

/** Names the loop in a failure of the final wait, unless the case without its faults shows that it is only load. */
async function judgeLoop(
  running: RunningServers,
  scenario: Scenario,
  outcome: ServerOutcome,
  options: ServerOptions,
): Promise<ServerOutcome> {
  const { busyLoop, hasSlowedLoop, isCutShort } = outcome;
  if (busyLoop === undefined && !hasSlowedLoop) return outcome;
  const loop = busyLoop ? describeLoop(busyLoop) : 'a node was in a busy loop';
  const [problem] = problemsOf(outcome);
  if (problem === undefined)
    return isCutShort ? asUndecided(outcome, `${AT_STEP_LIMIT}, and ${loop}`) : outcome;
  if (!hasSlowedLoop && (!busyLoop?.isRepeating || isGuess(options))) return outcome;
  const { expected: _, ...rest } = scenario;
  const faultless = withFaults(rest, [], outcome);
  const quickly: ServerOptions = {
    ...attentionOf(options),
    hash: false,
    callSites: false,
    purpose: { kind: 'guess' },
  };
  const control: ServerOutcome = await running.execute(faultless, quickly);
  if (hasPassed(faultless, control))
    // A loop that also runs in a correct case has not caused the failure.
    return control.busyLoop?.node === busyLoop?.node
      ? outcome
      : withNote(outcome, `Meanwhile, ${loop}. The same case passes without faults`);
  if (!hasSlowedLoop) return outcome;
  const reason = `${loop}, so linlab slowed it. The case then fails even without faults, so the load may be too high for that speed. Make the loop pause when it has no work. The suspicion: ${problem}`;
  return asUndecided(outcome, reason);
}

export function withBusyLoops(running: RunningServers): RunningServers {
  /** The trace of the latest failure that has recurred at full speed. Its repetitions need no such run. */
  let confirmed: string | null = null;
  const atFullSpeed = async (
    scenario: Scenario,
    slowed: ServerOutcome,
    options: ServerOptions,
  ): Promise<ServerOutcome> => {
    if (isGuess(options)) return { ...slowed, mayCatchUp: true };
    if (slowed.traceHash === null || slowed.traceHash === confirmed) return slowed;
    const { expected: _, ...rest } = scenario;
    const late: ServerOptions = {
      ...options,
      purpose: { kind: 'full-speed', of: purposeOf(options) },
      onEarlyResult: undefined,
    };
    const faster: ServerOutcome = await running.execute(rest, late);
    // The slowed run is much cheaper to repeat, so it stands for a failure that both have.
    const isSame = faster.hasSlowedLoop && signatureOf(rest, faster) === signatureOf(rest, slowed);
    if (!isSame || problemsOf(faster).length === 0) return faster;
    confirmed = slowed.traceHash;
    return slowed;
  };
  return {
    stop: () => running.stop(),
    async execute(scenario, options = {}) {
      const first: ServerOutcome = await running.execute(scenario, options);
      const mayNeedFullSpeed =
        first.hasSlowedLoop && !first.isSuspected && !hasPassed(scenario, first);
      const outcome = mayNeedFullSpeed ? await atFullSpeed(scenario, first, options) : first;
      return judgeLoop(running, scenario, outcome, options);
    },
  };
}
