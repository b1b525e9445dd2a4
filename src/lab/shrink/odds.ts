// Removes parts by probabilistic delta debugging (Wang et al., 2021). Each part has odds of being
// needed, which rise whenever a candidate without it passes. Each candidate lacks the parts that
// promise the largest gain.
//
// In a chaotic system, any change can decide which node wins the next election. A candidate with all needed
// parts then fails only sometimes, so a pass is weak evidence, and each retry gets another seed.

import type { Scenario } from '../scenario/scenario.ts';
import { condense, plannedExcerptOf } from './condense.ts';
import type { Timing } from './focus.ts';
import { nearestFirst } from './focus.ts';
import { countParts } from './parts.ts';
import type { ShrinkState } from './state.ts';
import { currentRun, isBudgetExhausted, tryCandidate } from './state.ts';
import type { Timeline } from './timeline.ts';
import { excerptOf, mergeFaults, startAtOnce, timelineOf } from './timeline.ts';

/** The assumed probability that a candidate with all needed parts fails in a chaotic system. */
const CHAOTIC_RATE = 0.2;

/** A scenario with at most this many parts is not worth the runs with other seeds. */
const FEW_PARTS = 4;

/** A part with these odds stays. */
const NEEDED_ODDS = 9;

/** The odds of an operation that the verdict names, before any candidate has lacked it. */
const NAMED_ODDS = 2;

/** The assumed number of needed faults, and of needed operations that the verdict does not name. */
const NEEDED_PER_KIND = 2;

/** Removing a shorter time from the start of a run does not make it much cheaper. */
const IDLE_MS = 1000;

interface Suspect {
  readonly index: number;
  readonly odds: number;
}

/** Returns the parts that may be unnecessary, the likeliest first. `evidence` multiplies the odds of each part. */
function suspectsOf(timeline: Timeline, evidence: readonly number[]): Suspect[] {
  const { parts } = timeline;
  const counts = { operation: 0, fault: 0, override: 0 };
  for (const { part } of parts) counts[part.kind]++;
  const indexes = new Map(parts.map((timed, index) => [timed, index]));
  return nearestFirst(timeline)
    .reverse()
    .map((timed) => {
      const index = indexes.get(timed) ?? 0;
      const namedOdds = counts.operation > 1 ? NAMED_ODDS : Infinity;
      const prior = timed.isNamed ? namedOdds : NEEDED_PER_KIND / counts[timed.part.kind];
      return { index, odds: prior * (evidence[index] ?? 1) };
    })
    .filter(({ odds }) => odds < NEEDED_ODDS)
    .sort((left, right) => left.odds - right.odds);
}

/** Returns the suspects whose removal has the largest expected gain, and the chance that none is needed. */
function selectRemoval(suspects: readonly Suspect[]): { removed: Suspect[]; chance: number } {
  const removed: Suspect[] = [];
  let chance = 1;
  for (const suspect of suspects) {
    if (removed.length * suspect.odds >= 1) break;
    removed.push(suspect);
    chance /= 1 + suspect.odds;
  }
  return { removed, chance };
}

/** Tries the first variant that has not run yet, with the first such seed. */
function tryWithNewSeed(state: ShrinkState, variants: readonly Scenario[]): Promise<boolean> {
  for (let offset = 0; ; offset++) {
    for (const variant of variants) {
      const candidate = { ...variant, seed: variant.seed + offset };
      if (state.resultCache.get(JSON.stringify(candidate)) !== false)
        return tryCandidate(state, candidate);
    }
  }
}

/** For runs in real time, `runs` is the timing of the candidates. */
export async function removeUnneeded(
  state: ShrinkState,
  runs: 'stable' | 'chaotic' | Timing,
): Promise<void> {
  const isRealTime = runs === 'planned' || runs === 'recorded';
  let evidence: number[] = [];
  while (!isBudgetExhausted(state)) {
    const run = await currentRun(state);
    if (run === null) return;
    const timeline = timelineOf(state.current, run);
    const startsMs = timeline.parts.map(({ fromMs }) => fromMs).filter((ms) => ms > 1);
    const startsLate = !isRealTime && Math.min(...startsMs) > IDLE_MS;
    if (startsLate && (await tryCandidate(state, startAtOnce(state.current)))) continue;
    const { removed, chance } = selectRemoval(suspectsOf(timeline, evidence));
    if (removed.length === 0) return;
    const indexes = new Set(removed.map(({ index }) => index));
    const isKept = (_: unknown, index: number): boolean => !indexes.has(index);
    const kept = timeline.parts.filter(isKept);
    const [plain, merged = plain] =
      runs === 'recorded'
        ? [condense(state.current, run.outcome, kept, state.shrinking)]
        : runs === 'planned'
          ? [plannedExcerptOf(timeline, kept)]
          : [excerptOf(timeline, kept), mergeFaults(timeline, kept)];
    const rate = runs === 'chaotic' && timeline.parts.length > FEW_PARTS ? CHAOTIC_RATE : 1;
    const isAccepted =
      rate < 1
        ? await tryWithNewSeed(state, [merged, plain])
        : (await tryCandidate(state, plain)) || (await tryCandidate(state, merged));
    evidence = timeline.parts.map((_, index) => evidence[index] ?? 1);
    if (isAccepted) evidence = evidence.filter(isKept);
    // Bayes' rule: the candidate would have failed only if it kept all needed parts.
    else
      for (const { index, odds } of removed)
        evidence[index] = (evidence[index] ?? 1) / Math.max(0, 1 - rate * chance * (1 + odds));
  }
}

/** Tries other seeds only after the scenario's own seed allows no further removal. */
export async function removeByOdds(state: ShrinkState): Promise<void> {
  await removeUnneeded(state, 'stable');
  if (countParts(state.current) > FEW_PARTS) await removeUnneeded(state, 'chaotic');
}
