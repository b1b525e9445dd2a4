// Finds the step at which a mutated rule caused a run to fail. The scenario is replayed to compare
// each mutated rule with the correct rule. It is then replayed once per difference, using the
// correct result at that step only, to see whether the failure disappears.

import { formatMs, formatMsCell } from '../../../base/numbers.ts';
import type { ProtocolRules } from '../../testing/protocol-rules.ts';
import { CORRECT_CODE } from '../../testing/protocol-rules.ts';
import { observeRun } from '../../testing/sim/observe.ts';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import type { RuleDifference } from '../../testing/observed-run.ts';
import type { RuleBreach } from '../../../report/view/broken-rule.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { CommitRule } from '../../kv/commit.ts';
import type { KvpaxosSystem } from '../../testing/system.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { formatBallot } from '../../protocol/ballot.ts';
import type { Command } from '../../protocol/command.ts';
import type { Configuration } from '../../protocol/configuration.ts';
import type { AcceptanceReport } from '../../protocol/message.ts';
import type { DurableRecord } from '../../protocol/record.ts';
import { showCommand } from '../../replica/invariants.ts';
import { slotNames } from '../narrative/names.ts';
import { describeRuleInputs } from './rule-inputs.ts';
import { describeQuorumRules } from './quorum-sizes.ts';
import { RULE_QUESTIONS } from './rule-questions.ts';
import type { CounterfactualRun } from './counterfactual.ts';
import { simulateCounterfactual } from './counterfactual.ts';

const TEXT_MAX = 60;

function describeCommandOrRecord(result: Command | DurableRecord): string {
  switch (result.kind) {
    case 'promise':
      return `a promise of ${formatBallot(result.ballot)}`;
    case 'acceptance':
      return `an acceptance of ${formatBallot(result.ballot)} at slot ${String(result.slot)}`;
    case 'identity':
      return 'its identity record';
    case 'noop':
    case 'register':
    case 'request':
    case 'configure':
      return showCommand(result);
  }
}

/**
 * Describes a rule result that is a command, durable record or configuration. Returns null for any
 * other object.
 */
function describeObject(result: object): string | null {
  if ('kind' in result) return describeCommandOrRecord(result as Command | DurableRecord);
  return 'voters' in result ? `configuration ${String((result as Configuration).number)}` : null;
}

/** Describes the result that a client receives for a request. */
function describeRequestResult(result: unknown): string {
  if (result === undefined) return 'none';
  if (typeof result === 'string') return JSON.stringify(result);
  if (result === null) return 'ok (the result of a put)';
  return result === false ? 'not done' : 'done';
}

/** Describes the outcome that a client reports after a timeout or an expired session. */
function describeOutcome(outcome: unknown): string {
  const hasKind = typeof outcome === 'object' && outcome !== null && 'kind' in outcome;
  return hasKind && outcome.kind === 'fail' ? 'failed with no effect' : 'unknown outcome';
}

function describeEarlyResponse(early: unknown): string {
  if (early === null) return 'nothing';
  const hasResult = typeof early === 'object' && 'result' in early && early.result !== undefined;
  return hasResult ? 'its result' : 'an instruction to retry';
}

const describeSession = (slot: unknown): string =>
  typeof slot === 'number' ? `the session registered at slot ${String(slot)}` : 'none';

function describeSessionCount(sessions: unknown): string {
  const count = Array.isArray(sessions) ? sessions.length : 0;
  return count === 0 ? 'none' : `${String(count)} of them`;
}

/** Describes whether a commit succeeds and which keys it writes. */
function describeCommitResult(result: unknown): string {
  const { isDone, writes } = result as ReturnType<CommitRule>;
  const keys = Object.keys(writes).join(' and ');
  return `${isDone ? '' : 'not '}committed, writes ${keys === '' ? 'nothing' : keys}`;
}

const describeReports = (reports: readonly AcceptanceReport[]): string =>
  reports.length === 0
    ? 'none'
    : `the acceptances for ${slotNames(reports.map(({ slot }) => slot))}`;

/** An upper bound on cluster size. Larger replica IDs can only come from a mutant. */
const REPLICAS_MAX = 32;

/** Names the replica whose ID a rule returned. */
function describeReplica(voter: unknown): string {
  const isKnown = typeof voter === 'number' && voter < REPLICAS_MAX;
  return isKnown ? `r${String(voter)}` : 'a replica that does not exist';
}

/** Formatters, by rule name, for results that the generic formatting would not explain. */
const RESULT_FORMATTERS: Readonly<Record<string, (result: unknown) => string>> = {
  commits: describeCommitResult,
  reports: (reports) => describeReports(reports as readonly AcceptanceReport[]),
  resultAgain: describeRequestResult,
  voterFor: describeReplica,
  whenSilent: describeOutcome,
  whenExpired: describeOutcome,
  answersEarly: describeEarlyResponse,
  sessionToEvict: describeSession,
  snapshotSessions: describeSessionCount,
  truncatesBeyond: (upTo) =>
    upTo === null ? 'none' : `those up to ${formatBallot(upTo as Ballot)}`,
  leaseLastsMs: (ms) => formatMsCell(Number(ms)),
  awaitsSuccessorMs: (ms) => (ms === null ? 'forever' : formatMs(Number(ms))),
  nextToAsk: describeReplica,
};

function describeRuleResult(rule: string, result: unknown): string {
  const formatter = RESULT_FORMATTERS[rule];
  if (formatter !== undefined) return formatter(result);
  if (Array.isArray(result)) {
    return result.map((item) => describeRuleResult(rule, item)).join(', ') || 'nothing';
  }
  if (typeof result === 'boolean') return result ? 'yes' : 'no';
  if (result === undefined || result === null) return 'none';
  if (typeof result === 'object') {
    const name = describeObject(result);
    if (name !== null) return name;
  }
  const text = JSON.stringify(result);
  return text.length <= TEXT_MAX ? text : `${text.slice(0, TEXT_MAX)}…`;
}

/** Returns a sentence that describes a mutant's bug and cites its source. */
export function describeMutantBug({
  description,
  cites,
}: Pick<KvpaxosSystem, 'description' | 'cites'>): string {
  return `Violated rule: ${description}${cites === null ? '' : ` (${cites})`}.`;
}

/**
 * Which failures disappear when the run is replayed with one rule result corrected: all of them,
 * only the invariant violation being explained (`this`), or none. The check may also be undecided.
 */
export type FixedFailures = 'all' | 'this' | 'nothing' | 'unknown';

/** The failure whose cause is being searched for. */
export interface TargetFailure {
  /**
   * The step at which the failure was detected, or null if unknown. Later steps cannot be the
   * cause.
   */
  readonly untilStep: number | null;
  /**
   * True for a liveness failure. Many steps could restore progress if they used the correct rule,
   * so the earliest such step is reported as the cause.
   */
  readonly isStuck: boolean;
  /** The length of the failing run. */
  readonly steps: number;
  /** Reports which failures have disappeared in a counterfactual run. */
  readonly fixedIn: (outcome: RunOutcome) => FixedFailures;
}

interface Difference {
  /**
   * The 1-based position among all watched steps. Trace step numbers differ because they count only
   * replica and client steps.
   */
  readonly nth: number;
  /** The trace step number. For a fault, this is the number of the next step. */
  readonly step: number;
  readonly atMs: number;
  /** The replica that evaluated the rule, or null if a client did. */
  readonly replica: number | null;
  readonly differs: RuleDifference;
}

/**
 * Replays the scenario and lists every step and rule whose result differs from the correct rule's.
 */
function findDifferences(code: ProtocolRules, scenario: Scenario): Difference[] {
  const differences: Difference[] = [];
  let nth = 0;
  let next = 0;
  for (const { entry, rules } of observeRun(scenario, code, CORRECT_CODE, { omitsStates: true })) {
    nth++;
    const step = 'step' in entry ? entry.step : next;
    if ('step' in entry) next = step + 1;
    const replica = 'replica' in entry ? entry.replica : null;
    for (const differs of rules)
      differences.push({ nth, step, atMs: entry.atMs, replica, differs });
  }
  return differences;
}

/**
 * The maximum number of incorrect rule results to test as the cause of a failure. Each test replays
 * the whole scenario.
 */
const COUNTERFACTUAL_RUNS_MAX = 60;

/** Runs with more steps than this are too long to replay repeatedly. */
const COUNTERFACTUAL_STEPS_MAX = 5000;

interface Cause extends CounterfactualRun {
  readonly difference: Difference;
  readonly fixed: FixedFailures;
}

/**
 * Finds the incorrect rule result that caused the failure, by replaying the run with one result
 * corrected at a time.
 *
 * If several corrections make the run pass, the latest in virtual time is chosen, with ties going
 * to the earliest step. For a liveness failure, the earliest correction is chosen instead. If no
 * correction makes the run pass, falls back to a correction that removes only the failure being
 * explained. Returns `unknown` if a limit ended the search before it found either.
 */
function findCause(
  differences: readonly Difference[],
  code: ProtocolRules,
  scenario: Scenario,
  { untilStep, isStuck, steps, fixedIn }: TargetFailure,
): Cause | 'unknown' | null {
  if (steps > COUNTERFACTUAL_STEPS_MAX) return 'unknown';
  const before = differences.filter(({ step }) => untilStep === null || step <= untilStep);
  const candidates = isStuck
    ? before.slice(0, COUNTERFACTUAL_RUNS_MAX)
    : before.slice(-COUNTERFACTUAL_RUNS_MAX).reverse();
  let best: Cause | null = null;
  for (const difference of candidates) {
    const { step, atMs, differs } = difference;
    if (best?.fixed === 'all' && (isStuck || atMs < best.difference.atMs)) break;
    const counterfactual = simulateCounterfactual(scenario, code, { step, rule: differs.rule });
    const candidate = { ...counterfactual, difference, fixed: fixedIn(counterfactual.outcome) };
    // The remaining histories are similar, and each would exhaust the checker's budget too.
    if (candidate.fixed === 'unknown') return best ?? 'unknown';
    if (candidate.fixed === 'all' || (candidate.fixed === 'this' && best === null))
      best = candidate;
  }
  return best ?? (candidates.length < before.length ? 'unknown' : null);
}

/** Sentences that report the effect of correcting a single rule result. */
const FIX_DESCRIPTIONS: Readonly<Record<FixedFailures, string | null>> = {
  all: 'If the correct rule is used at this step only, the run has no violation.',
  this: 'If the correct rule is used at this step only, this violation does not occur.',
  nothing: null,
  unknown:
    'This is the first incorrect result. The search for the one that caused the failure stopped at its limit.',
};

/**
 * Returns the step at which an incorrect rule result caused the failure. Falls back to the first
 * incorrect result if no single step is responsible or `target` is null. Returns null if all
 * results match the correct rules.
 */
export function findBreach(
  code: ProtocolRules,
  scenario: Scenario,
  target: TargetFailure | null,
): RuleBreach | null {
  const differences = findDifferences(code, scenario);
  const [first] = differences;
  if (first === undefined) return null;
  const found = target === null ? null : findCause(differences, code, scenario, target);
  const cause = found === 'unknown' ? null : found;
  const { nth, atMs, replica, differs } = cause?.difference ?? first;
  const { rule, answer: result, other } = differs;
  const args = cause?.args ?? null;
  return {
    step: nth,
    atMs,
    who: replica === null ? 'a client' : `r${String(replica)}`,
    rule,
    question: RULE_QUESTIONS[rule] ?? rule,
    about: args === null ? null : describeRuleInputs(rule, args),
    mine: describeRuleResult(rule, result),
    sound: describeRuleResult(rule, other),
    note: describeQuorumRules(code.rules)[rule] ?? null,
    without: found === null ? null : FIX_DESCRIPTIONS[cause?.fixed ?? 'unknown'],
  };
}

/** Describes, in one paragraph, the step at which a mutated rule returned an incorrect result. */
export function formatBreach(breach: RuleBreach): string {
  const { atMs, who, rule, question, about, mine, sound: expected, note, without } = breach;
  const questionText = `${question}${about === null ? '' : ` (${about})`}`;
  return [
    `At ${String(atMs)} ms, ${who} (rule ${rule}): ${questionText}`,
    `Actual: ${mine}. Expected (unmodified kvpaxos): ${expected}.`,
    ...[note, without].filter((sentence) => sentence !== null),
  ].join(' ');
}
