// Chooses every case of a campaign on servers, from the family that is furthest below its share. The order
// depends only on the seed and on the observations of earlier cases, so every shard and every resumed
// campaign finds the same order.

import type { Fault } from '../faults/fault.ts';
import { stopPointOf, withStopPoint } from '../faults/fault.ts';
import type { Draw } from '../generate/draw.ts';
import { composite, fraction, oneOf, sample, seeds } from '../generate/draw.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { PlanCoverage, PlanRow } from './coverage.ts';
import { mergeRows } from './coverage.ts';
import { SHORT_MS } from './durations.ts';
import { Endings } from './endings.ts';
import type { Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';
import type { Cases, Context, Family, PlannerSettings } from './family.ts';
import { profileOf } from './family.ts';
import { WorkLedger } from './ledger.ts';
import type { Observation } from './observation.ts';

/** An observation takes effect this many cases after its own, so that other workers need not wait. */
const LAG = 3;

export interface PlannedCase {
  /** The name of the family. */
  readonly family: string;
  readonly cost: number;
  /** Absent if the case does not count toward the plan. */
  readonly entry?: Entry;
  /** Absent for a random case. */
  readonly scenario?: () => Scenario;
}

/** One family in one campaign. */
interface Source {
  readonly family: Family;
  readonly cases: Cases;
  /** The entries that have left the queue. */
  readonly assigned: Entry[];
}

export const rowOf = ({ place, fault, cost }: Entry): PlanRow => ({
  place,
  fault,
  planned: 1,
  run: 0,
  missed: 0,
  cost,
});

/** Changes the timing, the occurrence of each point, and the data that a power loss destroys. */
function vary(scenario: Scenario, draw: Draw): Scenario {
  const faults = scenario.faults.map((fault): Fault => {
    const point = stopPointOf(fault);
    if (point === undefined) return fault;
    const moved = withStopPoint(fault, {
      ...point,
      nth: (point.nth ?? 1) + draw(oneOf(0, 0, 0, 1)),
    });
    const forMs = Math.ceil(fault.forMs * (fault.forMs < SHORT_MS ? 8 : 1 / 8) ** draw(fraction));
    return { ...moved, forMs, ...('seed' in fault && { seed: draw(seeds) }) };
  });
  return { ...scenario, faults, seed: draw(seeds) };
}

const mayAddEntries = (entry: Entry | undefined): boolean =>
  entry?.expand !== undefined || entry?.follow !== undefined;

export class Planner {
  /** The number of the next case. */
  index: number;
  readonly settings: PlannerSettings;
  readonly #context: Context;
  readonly #sources: ReadonlyMap<string, Source>;
  /** The cases whose observations are outstanding, by case number. */
  readonly #awaited = new Map<number, PlannedCase>();
  readonly #ledger: WorkLedger;
  readonly #endings: Endings;
  #phase: 'opening' | 'plan' | 'variations' = 'opening';

  constructor(context: Context, families: readonly Family[]) {
    this.settings = context.settings;
    this.index = context.settings.start;
    this.#context = context;
    this.#sources = new Map(
      families.map((family) => [
        family.name,
        { family, cases: family.open?.(context) ?? { queue: [] }, assigned: [] },
      ]),
    );
    this.#ledger = new WorkLedger([...this.#sources.keys()]);
    this.#endings = new Endings(context);
  }

  #sourceOf({ family }: PlannedCase): Source {
    return this.#sources.get(family) as Source;
  }

  get #planned(): Source[] {
    return [...this.#sources.values()].filter(({ family }) => family.isPlanned(this.#context));
  }

  get #awaitsEntries(): boolean {
    return [...this.#awaited.values()].some(({ entry }) => mayAddEntries(entry));
  }

  get isFinished(): boolean {
    return this.#planned.every(({ cases }) => cases.queue.length === 0) && !this.#awaitsEntries;
  }

  /** Returns whether `learn` will need the observation of an assigned case. */
  awaits(index: number): boolean {
    return this.#awaited.has(index);
  }

  /** Returns a case whose observation `learn` must receive before the next case is chosen. */
  get due(): readonly [index: number, PlannedCase] | undefined {
    const [oldest] = this.#awaited;
    const needsProbe = [...this.#awaited.values()].some(
      (planned) => planned.entry?.expand && this.#sourceOf(planned).cases.queue.length === 0,
    );
    return oldest && (oldest[0] + LAG <= this.index || needsProbe) ? oldest : undefined;
  }

  learn(index: number, seen: Observation): void {
    const planned = this.#awaited.get(index) as PlannedCase;
    const { family, cost, entry } = planned;
    this.#awaited.delete(index);
    this.#ledger.measure(family, cost, seen.events);
    this.#sourceOf(planned).cases.queue.push(...(entry?.follow?.(seen) ?? []));
    for (const { cases } of this.#sources.values()) cases.learn?.(entry, seen);
  }

  /** Returns the next case of a family, if it has one. After the plan, it varies one of its entries. */
  #candidateOf({ family: { name, open }, cases, assigned }: Source): PlannedCase | undefined {
    if (open === null) return { family: name, cost: LOAD_COST };
    const [entry] = this.#phase === 'variations' ? [] : cases.queue;
    if (entry)
      return { family: name, cost: entry.cost, entry, scenario: () => entry.scenario(null) };
    const further = cases.further?.(this.index);
    const entries = this.#phase === 'variations' ? [...assigned, ...cases.queue] : [];
    if (further === undefined && entries.length === 0) return undefined;
    const { seed } = this.settings;
    const { index } = this;
    const { cost, scenario } = further ?? sample(oneOf(...entries), seed, index);
    const scenarios = composite(further ? scenario : (draw) => vary(scenario(draw), draw));
    return { family: name, cost, scenario: () => sample(scenarios, ~seed, index) };
  }

  /** Returns the families that may supply the next case. */
  #enterPhase(): Source[] {
    const leading = this.#planned.filter(
      ({ cases, assigned }) => cases.queue.length > 0 && assigned.length < (cases.leading?.() ?? 0),
    );
    if (leading.length > 0 && this.#phase === 'opening') return leading;
    const phase = this.isFinished ? 'variations' : 'plan';
    // The opening of real processes is long, and its family would otherwise pause for as long.
    const isNew =
      phase !== this.#phase && (phase === 'variations' || this.settings.workload.isLive);
    if (isNew) this.#ledger.clear();
    this.#phase = phase;
    if (phase === 'plan') return this.#planned;
    return [...this.#sources.values()].filter(
      ({ family }) => family.open || family.isPlanned(this.#context),
    );
  }

  next(): PlannedCase {
    const sources = this.#enterPhase();
    const profile = profileOf(this.#context, this.#phase === 'variations');
    const useOf = (planned: PlannedCase): number =>
      this.#ledger.stepsAfter(planned.family, planned.cost) /
      this.#sourceOf(planned).family.shares[profile];
    const chosen = sources
      .flatMap((source) => this.#candidateOf(source) ?? [])
      .reduce((least, other) => (useOf(other) < useOf(least) ? other : least));
    const { family, cases, assigned } = this.#sourceOf(chosen);
    if (chosen.entry) assigned.push(cases.queue.shift() as Entry);
    const planned = family.hasEndings
      ? this.#endings.addTo(chosen, this.index, this.#phase === 'opening')
      : chosen;
    const isMeasured = this.#ledger.charge(family.name, chosen.cost) && this.settings.hasProbes;
    if (isMeasured || mayAddEntries(chosen.entry)) this.#awaited.set(this.index, planned);
    this.index++;
    return planned;
  }

  /** Returns the plan as far as it is known, with no case counted as run. */
  coverage(): PlanCoverage {
    const sources = this.#planned;
    const entries = sources.flatMap(({ assigned, cases }) => [...assigned, ...cases.queue]);
    return {
      rows: mergeRows(entries.map(rowOf), (left, right) => left + right),
      isGrowing:
        this.#awaitsEntries || sources.some(({ cases }) => cases.queue.some(mayAddEntries)),
      gaps: sources.flatMap(({ cases }) => cases.gaps?.(this.isFinished) ?? []),
    };
  }
}
