// Assigns the entries of a plan to case numbers. The order depends only on the seed and on the
// probes' observations, so every shard and every resumed campaign finds the same order.

import type { Fault } from '../faults/fault.ts';
import { cutsPower, stopPointOf, withStopPoint } from '../faults/fault.ts';
import type { Dice } from '../generate/dice.ts';
import { newDice } from '../generate/dice.ts';
import type { ScenarioParts } from '../generate/directed.ts';
import { interleave, partsOfScript, randomSeed, stageOf } from '../generate/directed.ts';
import type { Generator } from '../generate/generate.ts';
import { generateScenario } from '../generate/generate.ts';
import { initialFaults } from '../generate/initial-cases.ts';
import type { WorkloadSettings } from '../generate/interpret.ts';
import { completeScenario } from '../generate/interpret.ts';
import { allowsFault, allowsKind, recipesFor } from '../generate/scripts.ts';
import type { HostName, SystemUnderTest } from '../run/system.ts';
import { hasPlan, waitsToSettle } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { PlanCoverage, PlanRow } from './coverage.ts';
import { mergeRows } from './coverage.ts';
import { SHORT_MS } from './durations.ts';
import type { Entry, PlanSettings } from './entry.ts';
import { formatDuration } from './entry.ts';
import type { Observation } from './observation.ts';
import { allowsLongFaults, firstProbe } from './probes.ts';
import { PlanWorkload } from './workload.ts';

/** The kinds of case take turns. One under load or a random one costs several times as much as the others. */
const TURNS = ['load', 'point', 'point', 'point', 'load', 'point', 'point', 'random'] as const;
const LOAD_COST = 4;

/** A probe's entries join the plan this many cases after it, so that other workers need not wait. */
const LAG = 3;

/** How long a planned fault waits for its point, once everything else has ended. */
const BACKGROUND_MS = 5000;

export interface PlannedCase {
  /** Absent if the case does not count toward the plan. */
  readonly entry?: Entry;
  /** Absent for a random case. */
  readonly scenario?: () => Scenario;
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
function vary(scenario: Scenario, dice: Dice): Scenario {
  const faults = scenario.faults.map((fault): Fault => {
    const point = stopPointOf(fault);
    if (point === undefined) return fault;
    const moved = withStopPoint(fault, {
      ...point,
      nth: (point.nth ?? 1) + dice.oneOf(0, 0, 0, 1),
    });
    const forMs = Math.ceil(fault.forMs * (fault.forMs < SHORT_MS ? 8 : 1 / 8) ** dice.random());
    return { ...moved, forMs, ...('seed' in fault && { seed: randomSeed(dice) }) };
  });
  return { ...scenario, faults, seed: randomSeed(dice) };
}

export class Planner {
  /** The number of the next case. */
  index = 0;
  readonly #seed: number;
  readonly #settings: PlanSettings;
  readonly #queues: Record<'load' | 'point', Entry[]>;
  readonly #assigned: Entry[] = [];
  /** The probes whose observations are outstanding, by case number. */
  readonly #probes = new Map<number, Entry>();
  #canTear: boolean | null = null;
  #cappedOutageMs = Infinity;
  #names: readonly string[] = [];

  constructor(generator: Generator, asked: WorkloadSettings, seed: number, settles: boolean) {
    const { replicas, faults: kinds, guarantees } = generator.settings;
    const stage = stageOf(asked, replicas, kinds);
    const caseSeed = (this.#seed = randomSeed(newDice(seed, 0x91a)));
    const complete = (parts: ScenarioParts): Scenario => ({
      ...completeScenario(asked, parts),
      ...(guarantees && { guarantees }),
    });
    this.#settings = {
      stage,
      settles,
      onCappedOutage: (ms) => (this.#cappedOutageMs = Math.min(this.#cappedOutageMs, ms)),
      workload: new PlanWorkload(asked.operations, caseSeed),
      nameOf: (node) => this.#names[node] ?? `node ${String(node)}`,
      scenarioOf: (clients, faults) => ({
        ...complete({ replicas, clients, faults, seed: caseSeed }),
        backgroundMs: BACKGROUND_MS,
      }),
    };
    const underLoad = (fault: string, scenario: Entry['scenario']): Entry => ({
      place: 'each role, under load',
      fault,
      rank: 0,
      cost: LOAD_COST,
      scenario,
    });
    const initial = initialFaults(generator.settings, asked.roleNodes).flatMap(
      ({ kind, target }, nth) =>
        allowsKind(stage, kind, target)
          ? underLoad(kind, (dice) =>
              generateScenario(generator, dice ? randomSeed(dice) : seed, nth),
            )
          : [],
    );
    const scripted = interleave(recipesFor(stage)).flatMap((recipe) => {
      const { faults, added = [] } = recipe(null);
      const fault = [...faults, ...added].find((each) => allowsFault(stage, each));
      return fault
        ? underLoad(fault.kind, (dice) => complete(partsOfScript(asked, stage, recipe(dice))))
        : [];
    });
    this.#queues = { load: interleave([initial, scripted]), point: [firstProbe(this.#settings)] };
  }

  get isFinished(): boolean {
    return this.#queues.load.length + this.#queues.point.length + this.#probes.size === 0;
  }

  /** Returns a probe whose observation `learn` must receive before the next case is chosen. */
  get dueProbe(): readonly [index: number, Entry] | undefined {
    const [oldest] = this.#probes;
    return oldest && (oldest[0] + LAG <= this.index || this.#queues.point.length === 0)
      ? oldest
      : undefined;
  }

  learn(index: number, seen: Observation): void {
    if (this.#names.length === 0) this.#names = seen.nodeNames;
    if (seen.canTear !== null) this.#canTear ||= seen.canTear;
    this.#queues.point.push(...(this.#probes.get(index)?.expand?.(seen) ?? []));
    this.#queues.point.sort((left, right) => left.rank - right.rank);
    this.#probes.delete(index);
  }

  /** After the plan, every third case varies one of its entries, and the others are random. */
  next(): PlannedCase {
    const [index, { load, point }] = [this.index++, this.#queues];
    if (this.isFinished) {
      const dice = newDice(this.#seed, index);
      return index % 3 === 0
        ? { scenario: () => vary(dice.oneOf(...this.#assigned).scenario(dice), dice) }
        : {};
    }
    const turn = TURNS[index % TURNS.length] ?? 'random';
    const entry =
      turn === 'random' ? undefined : (this.#queues[turn].shift() ?? point.shift() ?? load.shift());
    if (entry === undefined) return {};
    this.#assigned.push(entry);
    if (entry.expand) this.#probes.set(index, entry);
    return { entry, scenario: () => entry.scenario(null) };
  }

  /** Returns the plan as far as it is known, with no case counted as run. */
  coverage(): PlanCoverage {
    const [{ load, point }, { faults, targets }] = [this.#queues, this.#settings.stage];
    const gaps = [
      this.#cappedOutageMs < Infinity &&
        `outages that outlast all retries, because some took too many steps and ended after ${formatDuration(this.#cappedOutageMs)} (make the programs poll or reconnect less often)`,
      this.#canTear === false &&
        faults.some(cutsPower) &&
        'torn writes, because the records were too small to tear (write values of more than 512 bytes)',
      this.#canTear !== null &&
        !faults.includes('tear') &&
        `the loss of unsynced ${faults.includes('power-loss') ? 'renames (add the fault tear)' : 'writes (add the fault power-loss)'}`,
      targets.length > 1 &&
        !allowsLongFaults(this.#settings) &&
        `outages of more than ${formatDuration(SHORT_MS)} (add the fault idle)`,
    ];
    return {
      rows: mergeRows(
        [...this.#assigned, ...load, ...point].map(rowOf),
        (left, right) => left + right,
      ),
      isGrowing: this.#probes.size > 0 || point.some(({ expand }) => expand),
      gaps: gaps.filter((gap) => gap !== false),
    };
  }
}

interface PlanRequest {
  readonly system: SystemUnderTest;
  readonly host: HostName;
  readonly seed: number;
  readonly guarantees: readonly Guarantee[];
}

/** Returns null if the campaign has no plan. */
export function plannerFor(
  { system, host, seed, guarantees }: PlanRequest,
  generator: Generator,
): Planner | null {
  const { asked, faults } = generator.settings;
  if (asked === undefined || !hasPlan(system, host, faults)) return null;
  return new Planner(generator, asked, seed, waitsToSettle(system, guarantees));
}
