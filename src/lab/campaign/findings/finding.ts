// Turns a failing case into findings: it shrinks the case, collects the evidence for its cause, and
// confirms it on another host. Different failures that the shrinker encounters become separate
// findings, up to the limit.

import { canExplain, withCause } from '../../cause/explain.ts';
import { mayBeSameFailure } from '../../run/check-run.ts';
import { HostError, capabilitiesOf } from '../../run/system.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { confirmLive } from './confirm-live.ts';
import { ErrorLog } from './error-log.ts';
import type { Examination, Finding, OtherFailure } from './finding-types.ts';
import type { StartedHosts } from '../execution/hosts.ts';
import { findOutsideServer } from './outside-servers.ts';
import { reduceFailure } from './reduction.ts';
import type { Failure, Reduction } from './repetition.ts';
import { unshrunkFinding } from './repetition.ts';
import { withoutUnstartedFaults } from './started-faults.ts';
import { asSearches } from '../../run/watch.ts';

export type { Examination, Finding, OtherFailure } from './finding-types.ts';

const EXPENSIVE_SHRINK_SECONDS = 60;
/** Even the shortest campaign may look for a cause for this long. */
const CAUSE_SECONDS_MIN = 10;

async function confirmTraceHash(
  confirm: StartedHosts['confirm'],
  scenario: Scenario,
  traceHash: string | null,
): Promise<boolean | null> {
  try {
    return (await confirm(scenario)).traceHash === traceHash;
  } catch (error) {
    if (error instanceof HostError) return error.code === 'divergence' ? false : null;
    throw error;
  }
}

type Signed = Pick<Finding, 'signature' | 'originalSignature'>;

export const signaturesOf = ({ signature, originalSignature }: Signed): string[] =>
  originalSignature === undefined ? [signature] : [signature, originalSignature];

/** Returns whether one of the findings stands for the failures with this signature. */
export const isReported = (findings: Iterable<Signed>, signature: string): boolean =>
  [...findings].flatMap(signaturesOf).includes(signature);

export interface ExaminationResult {
  readonly findings: readonly Finding[];
  /** Failures that exceeded the limit on findings or could not be reproduced. */
  readonly others: readonly OtherFailure[];
}

type PendingFailure = Pick<
  Examination,
  'signature' | 'scenario' | 'generatedCase' | 'judged' | 'isSuspected'
>;

async function withExplanation(
  { system, sim, shrink: isShrunk, signal, secondsMax }: Examination,
  finding: Finding,
): Promise<Finding> {
  if (!isShrunk || !canExplain(system, finding.record)) return finding;
  const msMax = 1000 * Math.max(CAUSE_SECONDS_MIN, secondsMax ?? Infinity);
  return {
    ...finding,
    record: await withCause({ system, running: sim, record: finding.record, signal, msMax }),
  };
}

async function withConfirmation(examination: Examination, finding: Finding): Promise<Finding> {
  const { system, signal, confirm, onPhase, isInterruptible } = examination;
  const { confirmsOn } = capabilitiesOf(system, 'sim');
  if (
    confirmsOn === undefined ||
    !system.hosts.includes(confirmsOn) ||
    (isInterruptible && signal.aborted)
  )
    return finding;
  if (confirmsOn === 'live') {
    const liveError = capabilitiesOf(system, 'sim').hasServerFaults
      ? await findOutsideServer(examination.sim, finding, examination.hostErrors)
      : undefined;
    if (liveError !== undefined)
      return {
        ...finding,
        confirmed: { zeromq: null, live: null, liveError, liveSkipped: 'outside-server' },
      };
    onPhase('repeating');
    return {
      ...finding,
      confirmed: { zeromq: null, ...(await confirmLive(finding, examination)) },
    };
  }
  if (finding.rate !== null) return finding;
  onPhase('confirming');
  return {
    ...finding,
    confirmed: {
      zeromq: await confirmTraceHash(confirm, finding.scenario, finding.record.traceHash),
    },
  };
}

/** Shrinks, explains and confirms one failure. A step that throws leaves the finding as it was. */
async function examineOne(failure: Failure): Promise<Reduction> {
  const { errors, isFlaky, signature } = failure;
  const reduction = await errors.attempt('shrinking', async () =>
    reduceFailure(await withoutUnstartedFaults(failure)),
  );
  const { finding: found, slipped } = reduction ?? {
    finding: await errors.attempt('evidence', () => unshrunkFinding(failure)),
    slipped: new Map(),
  };
  if (found === null) return { finding: null, slipped };
  const reduced = { ...found, original: failure.scenario };
  if (failure.isSuspected) failure.onConfirmed?.(reduced);
  if (isFlaky) return { finding: errors.attachTo(reduced), slipped };
  let finding: Finding =
    reduced.signature === signature ? reduced : { ...reduced, originalSignature: signature };
  finding = (await errors.attempt('evidence', () => withExplanation(failure, finding))) ?? finding;
  finding =
    (await errors.attempt('confirmation', () => withConfirmation(failure, finding))) ?? finding;
  return { finding: errors.attachTo(finding), slipped };
}

/**
 * Shrinks and confirms a failing case and any other failures found while shrinking it, up to
 * `findingsMax`. Exceptions do not reject the promise: they are listed in `Finding.errors`.
 */
export async function examineFailure(request: Examination): Promise<ExaminationResult> {
  const { running, sim, guarantees } = request;
  const examination = {
    ...request,
    running: asSearches(running, guarantees),
    sim: asSearches(sim, guarantees),
  };
  const { system, host, known, findingsMax, firstCase, budget, repeats } = examination;
  const isFlaky = host === 'live' || repeats?.isForced === true;
  const isExpensive = !isFlaky && capabilitiesOf(system, 'sim').isExpensive === true;
  const seconds = isExpensive ? (examination.secondsMax ?? EXPENSIVE_SHRINK_SECONDS) : Infinity;
  const deadlineMs = performance.now() + (budget?.msMax ?? 1000 * seconds);
  const findings = new Map<string, Finding>();
  const others = new Map<string, OtherFailure>();
  const queue: PendingFailure[] = [examination];
  const { provenance } = examination.scenario;
  const isFound = (candidate: string): boolean =>
    isReported([...findings.values(), ...known.values()], candidate);
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const { signature } = next;
    if (isFound(signature) || others.has(signature)) continue;
    const scenario = { ...next.scenario, ...(provenance && { provenance }) };
    // Shrinking takes about five times as many runs if it must preserve the exact failure
    // signature. If runs are slow, also accept an unreported signature that may have the same
    // cause.
    const acceptsSignature = (actual: string): boolean =>
      isExpensive && mayBeSameFailure(actual, signature) && !isFound(actual);
    const failure = { ...examination, ...next, scenario, isFlaky, deadlineMs, acceptsSignature };
    const { finding = null, slipped = [] } =
      findings.size < findingsMax ? await examineOne({ ...failure, errors: new ErrorLog() }) : {};
    if (finding !== null) findings.set(finding.signature, finding);
    else if (!next.isSuspected) others.set(signature, { signature, case: firstCase, scenario });
    for (const [other, failing] of slipped)
      queue.push({
        signature: other,
        scenario: failing,
        generatedCase: null,
        judged: null,
        isSuspected: false,
      });
  }
  return { findings: [...findings.values()], others: [...others.values()] };
}
