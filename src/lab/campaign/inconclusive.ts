// Decides whether a campaign without a violation exercised the system enough to pass. If it did
// not, the campaign is inconclusive.

import { CRASH_KINDS } from '../faults/fault.ts';
import { findUntestedFiles } from '../run/activity.ts';
import type { CaseStatistics } from './execution/batch.ts';
import type { Evidence, Gap } from './statistics/evidence.ts';

/** One reason why a campaign is inconclusive. */
export interface EvidenceGap extends Gap {
  /**
   * True if this problem can result from bad luck in a correct setup, so running more cases may
   * resolve it.
   */
  readonly mayBeChance: boolean;
}

export interface Assessment {
  /**
   * Counts that show how much the campaign exercised the system. Absent unless they cover every
   * case that ran to completion.
   */
  readonly evidence?: Evidence | undefined;
  /**
   * The reasons why the campaign is inconclusive. Empty if it passed, found a violation, or is only
   * one shard of a larger campaign.
   */
  readonly inconclusive: readonly EvidenceGap[];
  /** The shards whose results a merged campaign lacks. */
  readonly missingShards?: readonly number[] | undefined;
}

/** The form of an assessment in JSON, which leaves out an empty list. */
export interface StoredAssessment extends Omit<Assessment, 'inconclusive'> {
  readonly inconclusive?: readonly EvidenceGap[] | undefined;
}

/** A case that outlasts the deadline may be a stall, so the other cases cannot make up for it. */
export function withUnfinishedCases(assessment: Assessment, cases: readonly number[]): Assessment {
  if (cases.length === 0) return assessment;
  const gap = {
    reason: `${cases.map((index) => `case ${String(index)}`).join(', ')} had not finished at the campaign's deadline`,
    remedy: 'replay the saved case, which has no deadline, or raise the time limit',
    mayBeChance: false,
  };
  return { ...assessment, inconclusive: [gap, ...assessment.inconclusive] };
}

/**
 * Campaigns with fewer cases than this are assessed more leniently. By chance, they may miss a
 * fault kind or an operation type, or have no leader for most of the time.
 */
const REPRESENTATIVE_CASES = 20;

/**
 * The number of cases after which every coverage point is expected. A point that one case in 500
 * reaches is then missed with a probability of 1 in 20,000.
 */
const FULL_COVERAGE_CASES = 5000;

/** The smallest acceptable share of successful operations. */
const OK_SHARE_MIN = 1 / 3;

/**
 * If an operation type was called fewer times than this and never succeeded, the injected faults
 * may be the only cause.
 */
const REPRESENTATIVE_CALLS = 10;

/**
 * For a system with its own case generator, an operation type with fewer calls than this need not
 * succeed. All of those calls may belong to one case in which faults prevent a quorum.
 */
const RARE_TYPE_CALLS = 100;

const MORE_CASES = 'run more cases';

function gap(reason: string, remedy: string, mayBeChance = false): EvidenceGap {
  return { reason, remedy, mayBeChance };
}

function* operationGaps(sum: CaseStatistics, evidence: Evidence): Iterable<EvidenceGap> {
  const { completed, errors, casMismatches, overlaps, concurrentCases } = evidence;
  const isShort = sum.cases < REPRESENTATIVE_CASES;
  for (const [kind, count] of Object.entries(completed)) {
    if (count > 0) continue;
    const error = errors[kind];
    const calls = sum.mix.operations[kind] ?? 0;
    const hasFaultyWrites = sum.coverage.faultyWrites > 0;
    if (!evidence.declaresOperations && hasFaultyWrites && calls < RARE_TYPE_CALLS) continue;
    yield error === undefined
      ? gap(
          `no ${kind} operation was called`,
          `${MORE_CASES}, and check that the system declares it`,
          isShort,
        )
      : gap(
          `no ${kind} operation completed (${error})`,
          'fix the call, or report this outcome as a result if it is valid',
          calls < REPRESENTATIVE_CALLS && hasFaultyWrites,
        );
  }
  if (!isShort && casMismatches > 0 && casMismatches === completed['cas']) {
    yield gap('every cas returned false', 'generate expected values that other operations write');
  }
  if (overlaps === 0 && concurrentCases > 0) {
    const remedy = `${MORE_CASES}, and check that the system runs its clients concurrently`;
    yield gap('calls from different clients never overlapped', remedy, sum.cases === 1);
  }
}

/** One of these faults with an effect shows that the nodes' traffic passes through linlab. */
const PEER_FAULTS: readonly string[] = ['partition', 'drop', 'delay'];

function* hostGaps(evidence: Evidence): Iterable<EvidenceGap> {
  const { faults, ineffectiveFaults, uncaughtError, gaps = [], reach } = evidence;
  const applied = Object.keys(faults).filter((kind) => faults[kind] !== 0);
  const untested = findUntestedFiles(applied, reach?.outsideFiles);
  if (untested !== null) yield gap(untested.reason, untested.remedy);
  const hasSeenPeers = PEER_FAULTS.some((kind) => (faults[kind] ?? 0) > 0);
  for (const [kind, explanation] of Object.entries(ineffectiveFaults)) {
    if (hasSeenPeers && PEER_FAULTS.includes(kind)) continue;
    yield gap(`the fault ${kind} had no effect`, explanation);
  }
  for (const { reason, remedy } of gaps) yield gap(reason, remedy);
  if (uncaughtError !== null) {
    const remedy = "handle it in the adapter, for example with client.on('error', ...)";
    yield gap(`an error was not caught (${uncaughtError})`, remedy);
  }
}

function* coverageGaps(sum: CaseStatistics, marks: readonly string[]): Iterable<EvidenceGap> {
  const { cases, coverage, evidence, mix } = sum;
  const { ok, fail, info, faultyWrites, leaderChanges } = coverage;
  const isShort = cases < REPRESENTATIVE_CASES;
  const total = ok + fail + info;
  if (ok === 0 || (!isShort && ok < total * OK_SHARE_MIN)) {
    const share = Math.floor((100 * ok) / Math.max(1, total));
    const remedy =
      'check the errors and timeouts of the clients, return an intended rejection as a result, or inject fewer faults';
    yield gap(`only ${String(share)} % of all operations succeeded`, remedy);
  }
  const hasFaults = Object.keys(evidence?.faults ?? mix.planned).length > 0;
  // A short campaign with crashes does not need a write that overlaps a fault. The scripted first
  // cases for a single node deliberately avoid writing while the node is down.
  const hasCrashed = CRASH_KINDS.some((kind) => (evidence?.faults[kind] ?? 0) > 0);
  const isExempt = isShort && hasCrashed && evidence?.declaresOperations === true;
  const applied = Object.entries(evidence?.faults ?? {}).filter(([, count]) => count > 0);
  const wasOnlyIdle = applied.map(([kind]) => kind).join() === 'idle';
  if (hasFaults && faultyWrites === 0 && !isExempt && !wasOnlyIdle) {
    const remedy = `${MORE_CASES} with the system's faults enabled`;
    yield gap('no write was in flight during any fault', remedy, isShort);
  }
  if (hasFaults && leaderChanges === 0 && evidence?.declaresOperations !== true) {
    yield gap('the leader never changed', `${MORE_CASES} with crashes or partitions`, true);
  }
  const required = evidence?.requiredMarks ?? (cases >= FULL_COVERAGE_CASES ? marks : []);
  const unreached = required.filter((mark) => !Object.hasOwn(coverage.marks, mark));
  if (unreached.length > 0) {
    const remedy = `${MORE_CASES} with all faults and strategies`;
    yield gap(`coverage points never reached: ${unreached.join(', ')}`, remedy, true);
  }
}

function gapsOf(
  sum: CaseStatistics,
  evidence: Evidence | undefined,
  marks: readonly string[],
): EvidenceGap[] {
  const { cases, broken, verdicts } = sum;
  if (cases === 0) return [gap('no case was executed', 'allow more time or more cases')];
  if (broken.length === cases) {
    const [error] = broken[0]?.message.split('\n') ?? [];
    return [gap(`no case ran to completion (${error ?? ''})`, 'fix that error')];
  }
  const gaps = [
    ...(evidence === undefined ? [] : [...operationGaps(sum, evidence), ...hostGaps(evidence)]),
    ...coverageGaps(sum, marks),
  ];
  if (verdicts.unknown < cases) return gaps;
  return [...gaps, gap('no case reached a verdict', 'see the explanations of the unknown cases')];
}

/**
 * Decides whether a campaign has enough evidence to pass. `marks` are the coverage points that the
 * system declares. A shard is exempt, because other shards may supply the missing evidence.
 */
export function assessEvidence(
  sum: CaseStatistics,
  marks: readonly string[],
  isShard = false,
): Assessment {
  const isComplete = sum.evidence?.cases === sum.cases - sum.broken.length;
  const evidence = isComplete ? sum.evidence : undefined;
  const inconclusive = isShard || sum.verdicts.violation > 0 ? [] : gapsOf(sum, evidence, marks);
  return { evidence, inconclusive };
}

/** Formats each reason with its remedy. */
export function describeGaps({ inconclusive = [], missingShards }: StoredAssessment): string[] {
  const gaps = inconclusive.map(({ reason, remedy }) => `${reason}; ${remedy}`);
  if (missingShards === undefined) return gaps;
  return [
    `the results of shard ${missingShards.join(', ')} are missing; merge all shards`,
    ...gaps,
  ];
}
