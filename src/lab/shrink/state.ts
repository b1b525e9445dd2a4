// The shrinker's state: the smallest failing scenario so far, the runs used, and any other failures
// found. A candidate is accepted only if it reproduces the target failure.

import type { FaultKind } from '../faults/fault.ts';
import type { RunOptions, RunOutcome } from '../run/outcome.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { RunCheckResult } from '../run/check-run.ts';
import type { Operations } from '../run/operations.ts';
import { isFatal } from '../run/fatal-error.ts';
import { HostError } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { RecordedEvents } from '../run/recorded-events.ts';
import { NO_EVENTS, recordedEventsOf, withValidReferences } from '../run/recorded-events.ts';
import { reduceToConflict } from './conflict.ts';
import type { ShrinkHooks } from './hooks.ts';
import { DEFAULT_SHRINK_HOOKS } from './hooks.ts';
import { weightOf } from './parts.ts';
import { checkInterruptibly } from '../run/interruptible-check.ts';

/** Runs a scenario once and returns its outcome. */
export type Execute = (scenario: Scenario, options?: RunOptions) => Promise<RunOutcome>;

/** Runs a candidate once, and returns whether it reproduced the failure, or null if the budget is exhausted. */
export type Attempt = () => Promise<boolean | null>;

/** Decides whether a candidate reproduces the target failure, and may therefore replace `current`. */
export type ReproductionTest = (attempt: Attempt, current: Scenario) => Promise<boolean>;

/** A single run is enough to decide when runs are deterministic. */
const singleRunTest: ReproductionTest = async (attempt) => (await attempt()) === true;

/** The number of runs of one candidate, and how many reproduced the target failure. */
export interface RunTally {
  readonly runs: number;
  readonly reproduced: number;
}

/** The failure that shrinking must preserve. */
export interface TargetFailure {
  /** The failure signature that candidates must reproduce. */
  readonly signature: string;
  /** The guarantees to check in each run. */
  readonly guarantees: readonly Guarantee[];
  /**
   * The maximum number of states that the checker may explore per run. Default: the default budget
   * of `checkRun`.
   */
  readonly statesMax?: number | null | undefined;
}

export interface FailedRun {
  readonly outcome: RunOutcome;
  readonly judgement: RunCheckResult;
}

/** The settings never change. Work that needs others gets them through `withSettings`. */
interface ShrinkSettings extends TargetFailure {
  readonly execute: Execute;
  readonly decide: ReproductionTest;
  /** Returns whether a signature matches the target failure. */
  readonly matchesTarget: (signature: string | null) => boolean;
  /** If not null, the only one of the matching signatures that a candidate may have. */
  readonly pinned: string | null;
  /** Receives the number of runs so far. */
  readonly isOutOfTime: (runs: number) => boolean;
  /** Receives the exception of a candidate or a pass. Shrinking continues unless it throws. */
  readonly onError: (error: unknown) => void;
  /** The operation definitions of a user-defined system, or null for kvpaxos. */
  readonly operations: Operations | null;
  readonly shrinking: ShrinkHooks;
  /** Whether runs are expensive, so that searches for alternatives must be short. */
  readonly hasExpensiveRuns: boolean;
  /** How alike the runs of one scenario are. An `excerpt` is part of a long run in real time. */
  readonly repetition: 'identical' | 'varying' | 'real-time' | 'excerpt';
  /** Whether `execute` supports `RunOptions.recording`. */
  readonly recordsSteps: boolean;
  /** The fault kinds that a replacement for the scenario may use. Null if none is tried. */
  readonly alternativeFaults: readonly FaultKind[] | null;
  /** Collects the candidates that have failed only after a brief wait. Null if candidates get the full wait. */
  readonly guesses: Scenario[] | null;
}

/** The results of the runs so far. Only the functions that run a candidate add to them. */
interface RunResults {
  /** A run of each candidate that reproduced the failure. */
  readonly failedRuns: WeakMap<Scenario, FailedRun>;
  /** Caches whether each candidate reproduced the target failure, keyed by the candidate's JSON. */
  readonly resultCache: Map<string, boolean>;
  readonly tallies: Map<string, RunTally>;
  /**
   * For each run that reproduced the failure, its scenario reduced to the conflicting operations.
   */
  readonly conflicts: Scenario[];
  /** The first scenario seen for each other failure signature. These are separate findings. */
  readonly otherFailures: Map<string, Scenario>;
}

export interface ShrinkState extends ShrinkSettings, RunResults {
  current: Scenario;
  /** The smallest scenario that has reproduced the failure. A pass may move on to a larger one. */
  smallest: Scenario;
  runs: number;
  runsMax: number;
  /** The events of the runs that reproduced the failure, for the parts whose fault a candidate lacks. */
  events: RecordedEvents;
}

type GivenSettings = TargetFailure &
  Pick<ShrinkState, 'execute' | 'runsMax'> & {
    readonly [Name in keyof ShrinkSettings]?: ShrinkSettings[Name] | undefined;
  };

const rethrow = (error: unknown): never => {
  throw error;
};

export function newShrinkState(scenario: Scenario, given: GivenSettings): ShrinkState {
  const { expected: _expected, provenance: _provenance, ...bare } = scenario;
  const { signature, guarantees, statesMax, execute, runsMax } = given;
  return {
    ...{ signature, guarantees, statesMax, execute, runsMax },
    decide: given.decide ?? singleRunTest,
    matchesTarget: given.matchesTarget ?? ((actual) => actual === signature),
    pinned: given.pinned ?? null,
    isOutOfTime: given.isOutOfTime ?? (() => false),
    onError: given.onError ?? rethrow,
    operations: given.operations ?? null,
    shrinking: given.shrinking ?? DEFAULT_SHRINK_HOOKS,
    hasExpensiveRuns: given.hasExpensiveRuns ?? false,
    repetition: given.repetition ?? 'identical',
    recordsSteps: given.recordsSteps ?? false,
    alternativeFaults: given.alternativeFaults ?? null,
    guesses: given.guesses ?? null,
    failedRuns: new WeakMap(),
    resultCache: new Map(),
    tallies: new Map(),
    conflicts: [],
    otherFailures: new Map(),
    current: bare,
    smallest: bare,
    runs: 0,
    events: NO_EVENTS,
  };
}

/** Performs some work with other settings. `state` gets its progress, even if it throws. */
export async function withSettings<Result>(
  state: ShrinkState,
  changed: Partial<ShrinkSettings & Pick<ShrinkState, 'runsMax'>>,
  work: (state: ShrinkState) => Promise<Result>,
): Promise<Result> {
  const copy = { ...state, ...changed };
  try {
    return await work(copy);
  } finally {
    const { current, smallest, runs, events } = copy;
    Object.assign(state, { current, smallest, runs, events });
  }
}

/** Returns a negative number if `left` is the smaller scenario, and 0 if they are equally large. */
export const compareSizes = ({ shrinking }: ShrinkState, left: Scenario, right: Scenario): number =>
  weightOf(left, shrinking) - weightOf(right, shrinking);

export const isBudgetExhausted = (state: ShrinkState): boolean =>
  state.runs >= state.runsMax || state.isOutOfTime(state.runs);

const accepts = ({ pinned, matchesTarget }: ShrinkState, signature: string | null): boolean =>
  pinned === null ? matchesTarget(signature) : signature === pinned;

export function tallyOf(state: ShrinkState, scenario: Scenario): RunTally {
  return state.tallies.get(JSON.stringify(scenario)) ?? { runs: 0, reproduced: 0 };
}

/**
 * Runs a scenario and returns its failure signature. Returns null if the run did not fail, or if the
 * run or its check threw.
 */
async function runForSignature(
  state: ShrinkState,
  scenario: Scenario,
  options: RunOptions = state.guesses ? { purpose: { kind: 'guess' } } : {},
): Promise<string | null> {
  const guesses = options.purpose?.kind === 'guess' ? state.guesses : null;
  try {
    const outcome = await state.execute(scenario, { hash: false, callSites: false, ...options });
    const isGuess = guesses !== null && outcome.mayCatchUp === true;
    const judgement = checkInterruptibly(
      outcome,
      state.guarantees,
      sessionMapping(scenario),
      state.statesMax,
    );
    if (accepts(state, judgement.signature)) {
      state.failedRuns.set(scenario, { outcome, judgement });
      state.events = recordedEventsOf(scenario, outcome, state.events);
      // The list gets a copy, because `failedRuns` keeps a run for as long as its key is in use.
      if (isGuess) guesses.push({ ...scenario });
      else if (compareSizes(state, scenario, state.smallest) <= 0) state.smallest = scenario;
      const conflict = reduceToConflict(scenario, outcome, judgement);
      if (conflict !== null) state.conflicts.push(conflict);
    } else if (
      isGuess &&
      judgement.signature !== null &&
      !state.matchesTarget(judgement.signature)
    ) {
      // Another failure is reported, so it needs the full wait. An expensive stall is left to the campaign.
      if (state.otherFailures.has(judgement.signature)) return null;
      return await runForSignature(state, scenario, {
        purpose: { kind: 'screening', guarantees: state.guarantees },
      });
    }
    return judgement.signature;
  } catch (error) {
    if (!(error instanceof HostError) || isFatal(error)) state.onError(error);
    return null;
  }
}

/**
 * Runs a scenario once, even if the budget is exhausted, and returns whether it reproduced the
 * target failure.
 */
export async function runOnce(
  state: ShrinkState,
  scenario: Scenario,
  options?: RunOptions,
): Promise<boolean> {
  state.runs++;
  const signature = await runForSignature(state, scenario, options);
  const isMatch = accepts(state, signature);
  const { runs, reproduced } = tallyOf(state, scenario);
  const tally = { runs: runs + 1, reproduced: reproduced + (isMatch ? 1 : 0) };
  state.tallies.set(JSON.stringify(scenario), tally);
  if (
    signature !== null &&
    !state.matchesTarget(signature) &&
    !state.otherFailures.has(signature)
  ) {
    state.otherFailures.set(signature, scenario);
  }
  return isMatch;
}

/** Returns a failed run of the current scenario, or null if it needs a new run that does not fail. */
export async function currentRun(state: ShrinkState): Promise<FailedRun | null> {
  const { current, failedRuns } = state;
  if (!failedRuns.has(current) && !isBudgetExhausted(state)) await runOnce(state, current);
  return failedRuns.get(current) ?? null;
}

/**
 * Returns the result of a pass, or null if it throws. Shrinking then continues from the last scenario
 * that the pass accepted.
 */
export async function runPass<Result>(
  state: ShrinkState,
  pass: (state: ShrinkState) => Promise<Result>,
): Promise<Result | null> {
  try {
    return await pass(state);
  } catch (error) {
    state.onError(error);
    return null;
  }
}

/** Performs some work with at most `runs` further runs. */
export async function withinRuns(
  state: ShrinkState,
  runs: number,
  work: (state: ShrinkState) => Promise<void>,
): Promise<void> {
  const runsMax = Math.min(state.runsMax, state.runs + runs);
  await withSettings(state, { runsMax }, (limited) => runPass(limited, work));
}

/**
 * Returns whether the candidate reproduces the target failure. Once the budget is exhausted,
 * untried candidates return false.
 */
export async function reproducesFailure(state: ShrinkState, candidate: Scenario): Promise<boolean> {
  const key = JSON.stringify(candidate);
  const cached = state.resultCache.get(key);
  if (cached !== undefined) return cached;
  if (isBudgetExhausted(state)) return false;
  const isMatch = await state.decide(
    async () => (isBudgetExhausted(state) ? null : runOnce(state, candidate)),
    state.current,
  );
  state.resultCache.set(key, isMatch);
  return isMatch;
}

/**
 * Makes the candidate the current scenario if it is different and reproduces the target failure.
 * Returns whether it was accepted. A pass may leave references to the faults that it has removed.
 */
export async function tryCandidate(state: ShrinkState, edited: Scenario): Promise<boolean> {
  const candidate = withValidReferences(edited, state.events);
  if (JSON.stringify(candidate) === JSON.stringify(state.current)) return false;
  if (!(await reproducesFailure(state, candidate))) return false;
  state.current = candidate;
  return true;
}

/** Accepts the first candidate that reproduces the target failure. */
export async function tryCandidates(
  state: ShrinkState,
  candidates: Iterable<Scenario>,
): Promise<void> {
  for (const candidate of candidates) if (await tryCandidate(state, candidate)) return;
}

/**
 * Returns the first candidate that reproduces the target failure, or null. The current scenario is
 * unchanged.
 */
export async function findFirstFailing(
  state: ShrinkState,
  candidates: Iterable<Scenario>,
): Promise<Scenario | null> {
  for (const candidate of candidates) {
    if (isBudgetExhausted(state)) return null;
    if (await reproducesFailure(state, candidate)) return candidate;
  }
  return null;
}
