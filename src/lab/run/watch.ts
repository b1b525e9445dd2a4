// The options with which a command follows a run in progress, and ends it early. A host that does not
// support them ignores them.

import type { Guarantee } from '../scenario/guarantee.ts';
import type { RunCheckResult } from './check-run.ts';
import type { RunOptions, RunOutcome } from './outcome.ts';
import type { RunPurpose } from './purpose.ts';
import type { RunningSystem, SystemUnderTest } from './system.ts';
import { withStart } from './system.ts';

/** The options that also apply to the control runs of a case. */
export interface Attention {
  /** Ends the run, whose outcome then has `isUnfinished`. */
  readonly signal?: AbortSignal | undefined;
  /** Receives a phrase such as `waits for n1 to be ready` while a wait is long, and null at its end. */
  readonly onWait?: ((phrase: string | null) => void) | undefined;
}

/** A violation, or else a suspected stall, in a run that has not ended yet. */
export interface EarlyResult {
  readonly outcome: RunOutcome;
  readonly judgement: RunCheckResult;
}

export interface WatchOptions extends RunOptions, Attention {
  /** Called at most once with a violation, and once with a suspected stall. */
  readonly onEarlyResult?: ((result: EarlyResult) => void) | undefined;
  /** Asks real servers for `outsideResources`. Default: `false`. */
  readonly inspectsNodes?: boolean;
  /** Uses the same keys on every cluster, in place of keys that only this run has. Default: `false`. */
  readonly isTrial?: boolean;
}

/** The fields of an outcome that tell how its waits have ended. They are never saved. */
export interface WatchedOutcome extends RunOutcome {
  /** Present if `signal` ended the run or one of its control runs. Such a run never passes. */
  readonly isUnfinished?: true;
  /** Present if the run is a screening that has left a suspected stall undecided. */
  readonly isSuspected?: true;
  /** Present if the run has ended at a violation, without its long waits. */
  readonly hasSkippedWaits?: true;
  /** Present if a fault ended before its time, because the clients had finished. */
  readonly hasShortenedFault?: true;
  /** The part of `steps` that the wait for `quietMs` took. Default: `0`. */
  readonly quietSteps?: number;
  /** Describes each file, port and server outside the cluster that its nodes use. Absent if that is unknown. */
  readonly outsideResources?: readonly string[] | undefined;
}

/** The `undecided` of an outcome with `hasSkippedWaits`. A saved run has only this. */
export const SKIPPED_WAITS = 'the run skipped its final waits after a violation';

export const isUnfinished = (outcome: WatchedOutcome): boolean => outcome.isUnfinished === true;

export const isSuspected = (outcome: WatchedOutcome): boolean => outcome.isSuspected === true;

/** The reason of a signal that has aborted at a campaign's deadline. */
export const AT_DEADLINE = 'deadline';

/** The reason of a signal that has aborted because another case needs the machine to itself. */
export const FOR_ANOTHER_CASE = 'another-case';

const STOP_CAUSES = new Map<unknown, string>([
  [AT_DEADLINE, "at the campaign's deadline"],
  [FOR_ANOTHER_CASE, 'so that another case could run alone'],
]);

export const describeStop = ({ reason }: AbortSignal): string =>
  `the run was stopped ${STOP_CAUSES.get(reason) ?? 'by an interrupt'}`;

/** Marks the outcome of a run that `signal` has ended. No other run can repeat its trace. */
export const asUnfinished = (
  outcome: RunOutcome,
  signal: AbortSignal,
  undecided = describeStop(signal),
): WatchedOutcome => ({ ...outcome, undecided, traceHash: null, isUnfinished: true });

export const attentionOf = ({ signal, onWait }: Omit<WatchOptions, 'purpose'> = {}): Attention => ({
  signal,
  onWait,
});

/** Gives every run the options in `defaults`, unless its caller sets them. */
export const withRunOptions = (running: RunningSystem, defaults: WatchOptions): RunningSystem => ({
  concurrency: running.concurrency ?? 1,
  execute: (scenario, options) => running.execute(scenario, { ...defaults, ...options }),
  stop: () => running.stop(),
});

/** Makes every run without a purpose a search, and lets every guess end as early as a search. */
export const asSearches = (
  running: RunningSystem,
  guarantees: readonly Guarantee[],
): RunningSystem => ({
  concurrency: running.concurrency ?? 1,
  execute(scenario, options = {}) {
    const given: RunPurpose = options.purpose ?? { kind: 'search', guarantees };
    const purpose = given.kind === 'guess' ? { ...given, guarantees } : given;
    return running.execute(scenario, { ...options, purpose });
  },
  stop: () => running.stop(),
});

/** Applies `attention` to every start and every run of a system. */
export const withAttention = (system: SystemUnderTest, attention: WatchOptions): SystemUnderTest =>
  withStart(system, async (host, request) =>
    withRunOptions(await system.start(host, { ...request, ...attentionOf(attention) }), attention),
  );
