// Makes a failing scenario as small and plain as it goes without changing why it fails: first
// fast-check's own shrinking, then passes that know what a scenario is, until none finds anything. What
// is left depends on where it came from; a known or standard scenario that fails alike does not.

import type { FaultKind } from '../faults/fault.ts';
import type { Drawn } from '../generate/generate.ts';
import type { Operations } from '../run/operations.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { LINEARIZABLE } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import {
  fewerReplicas,
  fewerRounds,
  plainCluster,
  plainCrashes,
  askedAsUsual,
  withoutPipelines,
} from './cluster.ts';
import { alikeTo, knownFor } from './known.ts';
import {
  certainFaults,
  dropExtras,
  dropFaultKinds,
  fewerClients,
  fewerKeys,
  fewerLinks,
  makeExplicit,
  removeParts,
  removeWithOtherSeeds,
  silence,
  unpinClients,
} from './passes.ts';
import { searchNearby } from './nearby.ts';
import { nameMoments, removeAndRecount } from './moments.ts';
import { partsOf } from './parts.ts';
import { makePlain } from './plain.ts';
import { absorbDelays, quietSchedule } from './schedule.ts';
import type { Shrinking, Standard } from './shrinking.ts';
import { shrinkThriftily } from './thrifty.ts';
import { removeInPlace } from './times.ts';
import type { Execute, Trial } from './trial.ts';
import { firstToFail, isSpent, newTrial, take } from './trial.ts';

/** Candidates taken from fast-check's shrinking; it stalls where the lab's own passes do not. */
const INTEGRATED_ATTEMPTS = 60;

/** Most failures take a few hundred; those that need many parts are worth more. */
export const SHRINK_RUNS_MAX = 3000;

/** Of them for the scenario itself, before standard ones with two faults are tried. */
const OWN_RUNS_MAX = 300;

/** Of them for a last look at whether a part can go, where they were not enough for all else. */
const LAST_SHARE = 0.05;

export interface ShrinkRequest {
  readonly scenario: Scenario;
  readonly signature: string;
  /** Whether a failure with another signature will do as well. Default: none does. */
  readonly willDo?: (signature: string) => boolean;
  /** What runs are judged by. Default: linearizability. */
  readonly guarantees?: readonly Guarantee[];
  readonly execute: Execute;
  readonly drawn?: Drawn;
  /**
   * Faults that the system can suffer. If they are given, standard scenarios with such faults are tried
   * as well, so that one bug is told in one way; otherwise only what this scenario has.
   */
  readonly faults?: readonly FaultKind[];
  /** Scenarios that failed before, perhaps for other reasons; with `faults`, they are tried first. */
  readonly known?: readonly Scenario[];
  readonly runsMax?: number;
  /** Runs are dear: a scenario that is small enough is not made another one. */
  readonly isThrifty?: boolean;
  /** Of a system that says itself what its clients can ask. */
  readonly operations?: Operations;
  /** What the system knows of its scenarios. */
  readonly shrinking?: Shrinking;
}

export interface Shrunk {
  readonly scenario: Scenario;
  readonly runs: number;
  /** Scenarios that failed for another reason, by signature. */
  readonly slipped: ReadonlyMap<string, Scenario>;
  /** False where the runs were spent before nothing more went. */
  readonly finished: boolean;
}

/** fast-check's integrated shrinking: takes the first simpler draft that fails, and starts again. */
async function shrinkDraft(trial: Trial, drawn: Drawn): Promise<void> {
  let { draft } = drawn;
  let attempts = 0;
  let better = true;
  while (better) {
    better = false;
    for (const candidate of drawn.arbitrary.shrink(draft, undefined)) {
      if (++attempts > INTEGRATED_ATTEMPTS) return;
      if (!(await take(trial, drawn.interpret(candidate.value_)))) continue;
      draft = candidate.value_;
      better = true;
      break;
    }
  }
}

type Pass = (trial: Trial) => Promise<void>;

const COARSE: readonly Pass[] = [
  silence,
  plainCluster,
  dropFaultKinds,
  fewerReplicas,
  removeParts,
  quietSchedule,
  removeInPlace,
  fewerKeys,
];
const FINE: readonly Pass[] = [
  silence,
  plainCluster,
  withoutPipelines,
  fewerRounds,
  askedAsUsual,
  plainCrashes,
  fewerReplicas,
  removeParts,
  removeInPlace,
  quietSchedule,
  removeWithOtherSeeds,
  certainFaults,
  makeExplicit,
  fewerLinks,
  absorbDelays,
  removeParts,
  quietSchedule,
  fewerClients,
  unpinClients,
  fewerKeys,
  dropExtras,
  nameMoments,
  removeAndRecount,
  makePlain,
];

async function passUntilNothingGoes(trial: Trial): Promise<void> {
  let before: Scenario;
  do {
    before = trial.current;
    for (const pass of FINE) if (!isSpent(trial)) await pass(trial);
  } while (trial.current !== before && !isSpent(trial));
}

const weightOf = (scenario: Scenario): number => partsOf(scenario).length;

/** Until neither the passes nor a look around find anything smaller. */
async function shrinkToTheEnd(trial: Trial, few?: number): Promise<void> {
  let before: number;
  do {
    await passUntilNothingGoes(trial);
    before = weightOf(trial.current);
    await searchNearby(trial, few);
  } while (weightOf(trial.current) < before && !isSpent(trial));
}

/** A story so short that no other can be told by much less. */
const SHORT = 2;

/** A standard scenario of which so much is needed tells no better than any other. */
const TOLD_MAX = 12;

/** Spends the other's runs. What fails there for other reasons is no finding of the other. */
function asideOf(trial: Trial, current: Scenario): Trial {
  return { ...trial, current, slipped: new Map() };
}

/** Another scenario that fails for this reason, as small as it goes; null where that is not small. */
async function tellBy(
  trial: Trial,
  find: (aside: Trial) => Promise<Scenario | null>,
): Promise<Scenario | null> {
  const aside = asideOf(trial, trial.current);
  const told = await find(aside);
  if (told !== null) {
    aside.current = told;
    await removeParts(aside);
    if (weightOf(aside.current) <= TOLD_MAX) await passUntilNothingGoes(aside);
  }
  trial.runs = aside.runs;
  return told === null || weightOf(aside.current) > TOLD_MAX ? null : aside.current;
}

/** What a failure may be told by, beside its own scenario. */
interface Others {
  readonly known: readonly Scenario[];
  /** Of standard scenarios. */
  readonly faults: readonly FaultKind[];
}

/**
 * The scenario's own passes, and a look at known and standard ones that fail alike: one stays if it is
 * no larger, a known one before others.
 */
async function shrinkBeside(trial: Trial, { known, faults }: Others): Promise<void> {
  const { runsMax } = trial;
  const isShort = (told: Scenario | null): told is Scenario =>
    told !== null && weightOf(told) <= Math.min(SHORT, weightOf(trial.current));
  const byStandard = (standard: Standard): Promise<Scenario | null> =>
    tellBy(trial, (aside) => {
      const failure = { scenario: aside.current, signature: aside.signature, faults };
      return firstToFail(aside, aside.shrinking.standards(failure, standard));
    });
  const alike = alikeTo(trial.current, known, trial.shrinking);
  const old = await tellBy(trial, (aside) => firstToFail(aside, knownFor(alike, faults)));
  const simple = isShort(old) ? null : await byStandard('simple');
  for (const told of [old, simple]) {
    if (!isShort(told)) continue;
    trial.current = told;
    return;
  }
  trial.runsMax = Math.min(runsMax, trial.runs + OWN_RUNS_MAX);
  await passUntilNothingGoes(trial);
  trial.runsMax = runsMax;
  const own = weightOf(trial.current);
  const isLarger = simple === null || weightOf(simple) > own;
  const paired = own > SHORT && isLarger ? await byStandard('paired') : null;
  for (const told of [paired, simple, old]) {
    if (told !== null && weightOf(told) <= weightOf(trial.current)) trial.current = told;
  }
  await shrinkToTheEnd(trial);
}

/**
 * From what is left, until nothing smaller comes of it: which standard scenarios are tried depends on what
 * a scenario has. What was tried before costs nothing.
 */
async function shrinkAgainAndAgain(trial: Trial, others: Others): Promise<void> {
  let before: number;
  do {
    before = weightOf(trial.current);
    await shrinkBeside(trial, others);
  } while (weightOf(trial.current) < before && weightOf(trial.current) > SHORT && !isSpent(trial));
}

/** A look around takes hundreds of runs: where they are dear, it is for what has more parts. */
const THRIFTY_FEW = 6;

async function shrinkThoroughly(trial: Trial, request: ShrinkRequest): Promise<void> {
  const { faults, known = [] } = request;
  for (const pass of COARSE) await pass(trial);
  const hasParts = weightOf(trial.current) > 0;
  if (faults !== undefined && hasParts) await shrinkAgainAndAgain(trial, { known, faults });
  else await shrinkToTheEnd(trial, request.isThrifty === true ? THRIFTY_FEW : undefined);
}

/** Shrinks a failing scenario. Deterministic, bounded by `runsMax` executions. */
export async function shrink(request: ShrinkRequest): Promise<Shrunk> {
  const { scenario, signature, execute, drawn, willDo } = request;
  const {
    guarantees = LINEARIZABLE,
    runsMax = SHRINK_RUNS_MAX,
    operations = null,
    shrinking,
    isThrifty = false,
  } = request;
  const lastRuns = Math.floor(runsMax * LAST_SHARE);
  const pinned = { signature, guarantees };
  const trial = newTrial(scenario, pinned, execute, runsMax - lastRuns, operations, shrinking);
  trial.isSame = (met) => met === signature || (met !== null && willDo?.(met) === true);
  if (drawn !== undefined && !isThrifty) await shrinkDraft(trial, drawn);
  if (!(isThrifty && (await shrinkThriftily(trial)))) await shrinkThoroughly(trial, request);
  const finished = !isSpent(trial);
  trial.runsMax = runsMax;
  if (!finished) await removeParts(trial);
  const { provenance } = scenario;
  const kept = provenance === undefined ? {} : { provenance };
  return {
    scenario: { ...trial.current, ...kept },
    runs: trial.runs,
    slipped: trial.slipped,
    finished,
  };
}
