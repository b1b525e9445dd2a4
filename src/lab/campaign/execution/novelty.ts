// Coverage-guided case generation. Cases that reached new coverage are mutated, and strategies that
// recently found more coverage get more cases.
//
// Generation must not depend on which worker runs a case or when it finishes. A campaign therefore
// proceeds in epochs, and each case is a function of its index and the search's state at the
// start of the epoch.
//
// The design follows coverage-guided fuzzing (Zalewski, AFL), uses cluster states as coverage (Meng
// et al., CCS 2023, Mallory), and favors rare coverage (Böhme et al., CCS 2016, AFLFast).

import { hashNumber, mix, mixWide, newHash } from '../../../base/hash.ts';
import type { Draft } from '../../generate/draft.ts';
import type { Generator, Plan } from '../../generate/generate.ts';
import { generateDraft, defaultPlan, strategiesOf } from '../../generate/generate.ts';
import type { CampaignStrategy, Strategy } from '../../generate/strategies.ts';
import { NOVELTY } from '../../generate/strategies.ts';
import type { KeyedRandom } from '../../generate/mutate.ts';
import { mutateDraft } from '../../generate/mutate.ts';
import type { CaseStatistics } from './batch.ts';
import { isEpochBoundary } from './epoch.ts';

/** A generated case that reached new coverage. */
export interface NoveltyCorpusEntry {
  readonly case: number;
  readonly strategy: Strategy;
  readonly draft: Draft;
  /** The coverage keys that this case reached first, as returned by `findNewCoverage`. */
  readonly shown: readonly string[];
  /** The number of times this case was mutated before the current epoch. */
  readonly varied: number;
  /** The relative probability of selecting this case for mutation in the current epoch. */
  readonly weight: number;
}

/**
 * The number of cases that a strategy ran, and the number of new coverage items (`news`) that they
 * reached.
 */
export interface CoverageYield {
  readonly cases: number;
  readonly news: number;
}

export type YieldByStrategy = Readonly<Partial<Record<CampaignStrategy, CoverageYield>>>;

/** The serializable state that determines how the search generates cases. */
export interface NoveltyState {
  /** The cases available for mutation, fixed at the start of the epoch. */
  readonly corpus: readonly NoveltyCorpusEntry[];
  /**
   * The number of cases and the new coverage of each strategy, with one entry for each recent epoch
   * (a block of `EPOCH_CASES` cases).
   */
  readonly lately: readonly YieldByStrategy[];
  /** The cases that reached new coverage in the current epoch. */
  readonly found: readonly NoveltyCorpusEntry[];
  /**
   * The number of cases that each strategy ran in the current epoch, and the new coverage that they
   * reached.
   */
  readonly paid: YieldByStrategy;
  /** The number of mutations of each corpus entry in the current epoch, by case index. */
  readonly varied: Readonly<Record<string, number>>;
}

export const INITIAL_NOVELTY_STATE: NoveltyState = {
  corpus: [],
  lately: [],
  found: [],
  paid: {},
  varied: {},
};

/** The coverage keys that each case of a batch reached first, by case index. */
export type NewCoverage = ReadonlyMap<number, readonly string[]>;

type SeenCoverage = Pick<CaseStatistics, 'states' | 'firstSeen'>;

/**
 * Returns the coverage that a batch adds. `before` must include all earlier batches and exclude
 * this one.
 */
export function findNewCoverage(
  before: SeenCoverage,
  { states, firstSeen }: SeenCoverage,
): NewCoverage {
  const newCoverage = new Map<number, string[]>();
  const add = (index: number, name: string): void => {
    const names = newCoverage.get(index);
    if (names === undefined) newCoverage.set(index, [name]);
    else names.push(name);
  };
  for (const state in states) {
    const first = states[state]?.[0];
    if (first !== undefined && before.states[state] === undefined) add(first, state);
  }
  for (const name in firstSeen) {
    const first = firstSeen[name];
    if (first !== undefined && before.firstSeen[name] === undefined) add(first, name);
  }
  return newCoverage;
}

/**
 * The fraction of cases that is divided among the strategies by their configured weights,
 * regardless of coverage. New coverage does not always lead to bugs, so no strategy may be starved.
 */
const BASE_FRACTION = 0.5;

/**
 * Cases are divided among the strategies based on the coverage that they found in this many recent
 * epochs. Older results no longer predict new coverage.
 */
const EPOCHS_REMEMBERED = 4;

/**
 * Added to the denominator of a strategy's new coverage per case, so that a few lucky cases do not
 * give it a very high rate.
 */
const SMOOTHING_CASES = 10;

function yieldRateOf(
  recentYields: readonly YieldByStrategy[],
  arm: CampaignStrategy,
): number | null {
  let cases = 0;
  let newCoverage = 0;
  for (const epoch of recentYields) {
    cases += epoch[arm]?.cases ?? 0;
    newCoverage += epoch[arm]?.news ?? 0;
  }
  return cases === 0 ? null : (newCoverage + 1) / (cases + SMOOTHING_CASES);
}

/**
 * Returns each strategy's share of the next epoch's cases. The shares sum to 1. Half is allocated
 * by how often a strategy appears in `strategies`, and half by its recent new coverage per case.
 */
export function strategySharesOf(
  strategies: readonly CampaignStrategy[],
  recentYields: readonly YieldByStrategy[],
): Map<CampaignStrategy, number> {
  const distinctStrategies = [...new Set(strategies)];
  const measuredRates = distinctStrategies.map((arm) => yieldRateOf(recentYields, arm));
  const knownRates = measuredRates.filter((rate) => rate !== null);
  // Assume that a strategy without recent cases finds new coverage at the average rate.
  const defaultRate = knownRates.length === 0 ? 1 : totalOf(knownRates) / knownRates.length;
  const rates = measuredRates.map((rate) => rate ?? defaultRate);
  const total = totalOf(rates);
  return new Map(
    distinctStrategies.map((arm, position) => {
      const baseShare =
        strategies.filter((strategy) => strategy === arm).length / strategies.length;
      return [
        arm,
        BASE_FRACTION * baseShare + ((1 - BASE_FRACTION) * (rates[position] ?? 0)) / total,
      ] as const;
    }),
  );
}

const totalOf = (numbers: readonly number[]): number =>
  numbers.reduce((sum, value) => sum + value, 0);

const CORPUS_MAX = 128;

/**
 * After a case has been mutated this many times, its weight for being selected again has dropped to
 * half.
 */
const HALF_WEIGHT_MUTATIONS = 16;

/**
 * Returns the relative probability of selecting a case for mutation. Each state or coverage point
 * that the case discovered adds 1/n, where n is the number of cases that have reached it. The
 * weight falls with each mutation of the case.
 */
function weightOf(
  { shown, varied }: Pick<NoveltyCorpusEntry, 'shown' | 'varied'>,
  { states, coverage }: Pick<CaseStatistics, 'states' | 'coverage'>,
): number {
  let rarity = 0;
  for (const name of shown) {
    const mark = name.startsWith('mark:') ? coverage.marks[name.slice(5)] : undefined;
    const cases = states[name]?.[1] ?? mark;
    if (cases !== undefined) rarity += 1 / cases;
  }
  return (rarity * HALF_WEIGHT_MUTATIONS) / (HALF_WEIGHT_MUTATIONS + varied);
}

const RESOLUTION = 2 ** 32;

/** Picks an item with probability proportional to its weight. Returns null if `items` is empty. */
function pickWeighted<T>(
  items: readonly T[],
  weightOf: (item: T) => number,
  random: KeyedRandom,
  key: number,
): T | null {
  const total = items.reduce((sum, item) => sum + weightOf(item), 0);
  let remaining = (random(RESOLUTION, key) / RESOLUTION) * total;
  for (const item of items) {
    remaining -= weightOf(item);
    if (remaining < 0) return item;
  }
  return items.at(-1) ?? null;
}

/** Returns a deterministic random source for one case of a campaign. */
function randomForCase(seed: number, index: number): KeyedRandom {
  return (below, ...key) => {
    const hash = newHash();
    mixWide(hash, seed);
    mix(hash, index);
    for (const part of key) mix(hash, part);
    return hashNumber(hash) % below;
  };
}

/**
 * Keys passed to `KeyedRandom`, one for each random choice. They are large so that they do not
 * collide with the small keys that `mutateDraft` uses with the same random source.
 */
const STRATEGY_KEY = 1001;
const PARENT_KEY = 1002;
const DONOR_KEY = 1003;

type EpochContext = Pick<NoveltySearch, 'generator' | 'seed'> & {
  readonly corpus: readonly NoveltyCorpusEntry[];
  readonly shares: ReadonlyMap<CampaignStrategy, number>;
};

/** Decides how to generate a case, using only the state from the start of its epoch. */
function planCase({ generator, seed, corpus, shares }: EpochContext, index: number): Plan {
  const fallback = defaultPlan(generator, seed, index);
  if (corpus.length === 0) return fallback;
  const random = randomForCase(seed, index);
  const arm =
    pickWeighted([...shares], ([, share]) => share, random, STRATEGY_KEY)?.[0] ?? fallback.arm;
  if (arm !== NOVELTY) return { arm, strategy: arm, draft: null, parent: null };
  const parent = pickWeighted(corpus, ({ weight }) => weight, random, PARENT_KEY);
  const donor = pickWeighted(corpus, ({ weight }) => weight, random, DONOR_KEY);
  if (parent === null || donor === null) return fallback;
  const draft = mutateDraft(parent.draft, donor.draft, random, generator.settings);
  return { arm, strategy: parent.strategy, draft, parent: parent.case };
}

function addYield(
  yields: YieldByStrategy,
  arm: CampaignStrategy,
  newCoverage: number,
): YieldByStrategy {
  const { [arm]: before = { cases: 0, news: 0 } } = yields;
  return { ...yields, [arm]: { cases: before.cases + 1, news: before.news + newCoverage } };
}

/** Returns the search's state for the next epoch. */
function nextEpochState(
  { corpus, lately, found, paid, varied }: NoveltyState,
  sum: CaseStatistics,
): NoveltyState {
  const entries = [...corpus, ...found].map((entry): NoveltyCorpusEntry => {
    const mutationCount = entry.varied + (varied[entry.case] ?? 0);
    return {
      ...entry,
      varied: mutationCount,
      weight: weightOf({ ...entry, varied: mutationCount }, sum),
    };
  });
  const best = entries.sort((left, right) => right.weight - left.weight || left.case - right.case);
  return {
    ...INITIAL_NOVELTY_STATE,
    corpus: best.slice(0, CORPUS_MAX),
    lately: [...lately, paid].slice(-EPOCHS_REMEMBERED),
  };
}

/** Tracks a campaign's coverage feedback and uses it to plan cases. */
export interface NoveltySearch {
  readonly generator: Generator;
  readonly seed: number;
  /** Decides how to generate a case of the current epoch. */
  plan(index: number): Plan;
  /**
   * Records the new coverage of a batch. Batches must be recorded in order and must not span an
   * epoch boundary.
   */
  recordBatch(cases: readonly number[], plans: readonly Plan[], newCoverage: NewCoverage): void;
  /**
   * Starts the next epoch if the current one is complete. `sum` holds the campaign's totals so far.
   */
  advanceEpoch(sum: CaseStatistics): void;
  state(): NoveltyState;
  /**
   * Returns each strategy's share of the current epoch. Empty in the first epoch, which has no
   * feedback yet.
   */
  shares(): ReadonlyMap<CampaignStrategy, number>;
}

/** Returns whether the generator uses coverage feedback. */
export function isCoverageGuided({ settings }: Generator): boolean {
  return settings.strategies?.includes(NOVELTY) === true;
}

/** Creates a search from a saved state. Pass `INITIAL_NOVELTY_STATE` for a new campaign. */
export function newNoveltySearch(
  generator: Generator,
  seed: number,
  before: NoveltyState,
): NoveltySearch {
  const strategies: readonly CampaignStrategy[] = [...strategiesOf(generator), NOVELTY];
  let state = before;
  const epochContextOf = ({ corpus, lately }: NoveltyState): EpochContext => {
    const shares =
      lately.length === 0
        ? new Map<CampaignStrategy, number>()
        : strategySharesOf(strategies, lately);
    return { generator, seed, corpus, shares };
  };
  let epoch = epochContextOf(state);
  const recordCase = (index: number, plan: Plan, shown: readonly string[]): void => {
    const { arm, strategy, draft, parent } = plan;
    const { [String(parent)]: mutationCount = 0 } = state.varied;
    const varied =
      parent === null ? state.varied : { ...state.varied, [parent]: mutationCount + 1 };
    state = { ...state, paid: addYield(state.paid, arm, shown.length), varied };
    if (shown.length === 0) return;
    const caseDraft = draft ?? generateDraft(generator, seed, index);
    const entry = { case: index, strategy, draft: caseDraft, shown, varied: 0, weight: 0 };
    state = { ...state, found: [...state.found, entry] };
  };
  return {
    generator,
    seed,
    plan: (index) => planCase(epoch, index),
    recordBatch: (cases, plans, newCoverage) =>
      cases.forEach((index, position) => {
        const plan = plans[position];
        if (plan !== undefined) recordCase(index, plan, newCoverage.get(index) ?? []);
      }),
    advanceEpoch: (sum) => {
      if (!isEpochBoundary(sum.cases)) return;
      state = nextEpochState(state, sum);
      epoch = epochContextOf(state);
    },
    state: () => state,
    shares: () => epoch.shares,
  };
}
