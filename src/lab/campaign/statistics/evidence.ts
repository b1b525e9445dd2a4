// Counts the evidence behind a campaign's verdict: completed operations, overlaps and applied faults.

import { kvModel } from 'linlab/porcupine';
import { pluralize } from '../../../base/numbers.ts';
import { listedKindOf } from '../../faults/fault.ts';
import type { RunOutcome, ZeromqUse } from '../../run/outcome.ts';
import type { SystemUnderTest } from '../../run/system.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../scenario/size.ts';
import type { Counts } from './counts.ts';
import { incrementCount, mergeCounts, totalOf } from './counts.ts';
import type { Reach } from './reach.ts';
import { reachOf, addReach, describeReach } from './reach.ts';
import type { PlanCoverage } from '../../plan/coverage.ts';
import { addPlanCoverage } from '../../plan/coverage.ts';

/** Evidence that a campaign lacks. */
export interface Gap {
  readonly reason: string;
  readonly remedy: string;
}

type Messages = Readonly<Record<string, string>>;

/**
 * Counts that show whether a campaign exercised the system enough to pass. They are serializable
 * and can be merged in any order.
 */
export interface Evidence {
  /** The number of cases that these counts cover. */
  readonly cases: number;
  /**
   * True if the system declares its operation types. A campaign then passes only if each type
   * succeeded at least once.
   */
  readonly declaresOperations: boolean;
  /** Successful operations by type, including types with none. */
  readonly completed: Counts;
  /** One error for each operation type that was called and never succeeded. */
  readonly errors: Messages;
  /** Operations of the type `cas` that returned false. */
  readonly casMismatches: number;
  /** Calls that began while another call was in progress. */
  readonly overlaps: number;
  /**
   * The number of cases in which calls could have overlapped, because there were several clients
   * and at least one call had a nonzero duration.
   */
  readonly concurrentCases: number;
  /** Applied faults by kind, including kinds with none. */
  readonly faults: Counts;
  /** One explanation for each kind of fault that was injected and never had an effect. */
  readonly ineffectiveFaults: Messages;
  /** The gaps that the counts do not show, such as a fault that the machine cannot inject. Default: none. */
  readonly gaps?: readonly Gap[] | undefined;
  /** One of the errors that the system's adapter left uncaught, or null. */
  readonly uncaughtError: string | null;
  /** The coverage points that even a short campaign must reach. Default: none. */
  readonly requiredMarks?: readonly string[] | undefined;
  /** The crash points and timers of servers. Absent for other systems. */
  readonly reach?: Reach | undefined;
  /** How much of the plan ran. Present only for simulated servers. */
  readonly plan?: PlanCoverage | undefined;
  /** The processes and messages of all cases. Present on the `zeromq` host. */
  readonly zeromq?: ZeromqUse | undefined;
}

const zeros = (names: readonly string[]): Counts =>
  Object.fromEntries(names.map((name) => [name, 0]));

/**
 * Returns zero counts for every operation type that a system declares, and for the enabled faults. If none
 * is enabled, the counts show that the system's own faults are missing.
 */
export function emptyEvidence(system: SystemUnderTest, enabled: readonly string[] = []): Evidence {
  const { operations, faults, model, marks, triggers } = system;
  const kinds = operations?.kinds ?? [];
  // `put` and `append` return nothing, so a system with only these operations would pass every
  // check.
  const onlyWrites =
    model?.name === kvModel.name &&
    operations?.kinds.every((kind) => ['put', 'append'].includes(kind));
  return {
    cases: 0,
    declaresOperations: operations !== undefined,
    completed: zeros(onlyWrites === true ? [...kinds, 'get'] : kinds),
    errors: {},
    casMismatches: 0,
    overlaps: 0,
    concurrentCases: 0,
    faults: zeros(enabled.length > 0 ? enabled : faults),
    ineffectiveFaults: {},
    uncaughtError: null,
    ...(marks === undefined || triggers === undefined ? {} : { requiredMarks: marks }),
  };
}

function faultEvidence(
  scenario: Scenario,
  { faultPeriods, ineffectiveFaults = [] }: RunOutcome,
): Pick<Evidence, 'faults' | 'ineffectiveFaults'> {
  const kinds = scenario.faults.map(listedKindOf);
  const kindOf = (fault: number): string => kinds[fault] ?? 'unknown';
  const faults: Record<string, number> = {};
  for (const { fault } of faultPeriods) {
    if (!ineffectiveFaults.some((miss) => miss.fault === fault))
      incrementCount(faults, kindOf(fault));
  }
  const reasons = ineffectiveFaults.map(({ fault, reason }) => [kindOf(fault), reason] as const);
  return {
    faults,
    ineffectiveFaults: unresolvedMessages(faults, Object.fromEntries(reasons)),
  };
}

/** Keeps one gap for each remedy, whatever the order of the sources. */
function gapsField(...sources: readonly Evidence[]): Pick<Evidence, 'gaps'> {
  const sorted = sources
    .flatMap(({ gaps = [] }) => gaps)
    .sort((left, right) => (left.reason < right.reason ? -1 : 1));
  const gaps = [...new Map(sorted.map((gap) => [gap.remedy, gap])).values()];
  return gaps.length === 0 ? {} : { gaps };
}

/** Counts the completed operations, overlapping calls and applied faults of one case. */
export function evidenceOf(scenario: Scenario, outcome: RunOutcome): Evidence {
  const completed: Record<string, number> = {};
  const errors: Record<string, string> = {};
  const pending = new Map<number, { readonly kind: string; readonly time: number }>();
  let overlaps = 0;
  let casMismatches = 0;
  let tookTime = false;
  for (const event of outcome.history) {
    const { process, type, time } = event;
    if (type === 'invoke') {
      const kind = event.input?.kind ?? 'unknown';
      // Do not count the reads that linlab adds at the end of a run. They overlap only each other,
      // which cannot expose a race.
      if (pending.size > 0 && process < FIRST_PROBE_PROCESS) overlaps++;
      pending.set(process, { kind, time });
      completed[kind] ??= 0;
      continue;
    }
    const call = pending.get(process);
    if (call === undefined) continue;
    pending.delete(process);
    tookTime ||= time > call.time;
    if (type === 'ok') incrementCount(completed, call.kind);
    else errors[call.kind] ??= event.note ?? 'the call failed';
    if (call.kind === 'cas' && event.output === false) casMismatches++;
  }
  for (const { kind } of pending.values()) errors[kind] ??= 'the call never returned';
  const reach = reachOf(scenario, outcome);
  return {
    ...(reach && { reach }),
    ...(outcome.zeromq && { zeromq: outcome.zeromq }),
    cases: 1,
    declaresOperations: false,
    completed,
    errors: unresolvedMessages(completed, errors),
    casMismatches,
    overlaps,
    concurrentCases: Number(tookTime && scenario.clients.length > 1),
    ...faultEvidence(scenario, outcome),
    uncaughtError: outcome.uncaughtError ?? null,
  };
}

/**
 * Returns the message that sorts first, so that merged results do not depend on the order of
 * batches.
 */
function firstMessage(left: string | null | undefined, right: string): string {
  return typeof left === 'string' && left < right ? left : right;
}

/**
 * Keeps one message for each operation type that has never succeeded, or each fault kind that has
 * never had an effect, according to `counts`.
 */
function unresolvedMessages(counts: Counts, ...sources: readonly Messages[]): Messages {
  const messages: Record<string, string> = {};
  for (const [name, message] of sources.flatMap((source) => Object.entries(source))) {
    if ((counts[name] ?? 0) === 0) messages[name] = firstMessage(messages[name], message);
  }
  return messages;
}

function addCounts(left: Counts, right: Counts): Counts {
  const total = { ...left };
  mergeCounts(total, right);
  return total;
}

function addZeromqUse(left?: ZeromqUse, right?: ZeromqUse): ZeromqUse | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return {
    processes: Math.max(left.processes, right.processes),
    messages: left.messages + right.messages,
  };
}

export function addEvidence(left?: Evidence, right?: Evidence): Evidence | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  const completed = addCounts(left.completed, right.completed);
  const faults = addCounts(left.faults, right.faults);
  const { requiredMarks = right.requiredMarks } = left;
  const reach = addReach(left.reach, right.reach);
  const plan = addPlanCoverage(left.plan, right.plan);
  const zeromq = addZeromqUse(left.zeromq, right.zeromq);
  return {
    ...(zeromq && { zeromq }),
    ...(plan && { plan }),
    ...(reach && { reach }),
    ...(requiredMarks === undefined ? {} : { requiredMarks }),
    cases: left.cases + right.cases,
    declaresOperations: left.declaresOperations || right.declaresOperations,
    completed,
    errors: unresolvedMessages(completed, left.errors, right.errors),
    casMismatches: left.casMismatches + right.casMismatches,
    overlaps: left.overlaps + right.overlaps,
    concurrentCases: left.concurrentCases + right.concurrentCases,
    faults,
    ineffectiveFaults: unresolvedMessages(faults, left.ineffectiveFaults, right.ineffectiveFaults),
    ...gapsField(left, right),
    uncaughtError:
      right.uncaughtError === null
        ? left.uncaughtError
        : firstMessage(left.uncaughtError, right.uncaughtError),
  };
}

/** Formats the evidence on one line: `812 operations completed, 240 overlaps, 31 faults applied`. */
export function describeEvidence({ completed, overlaps, faults, reach, plan }: Evidence): string {
  return [
    `${pluralize(totalOf(completed), 'operation')} completed`,
    pluralize(overlaps, 'overlap'),
    `${pluralize(totalOf(faults), 'fault')} applied`,
    ...(reach === undefined ? [] : describeReach(reach, plan)),
  ].join(', ');
}
