// Chooses every case of a campaign on servers: a row of the opening table, a planned point, a storm or a
// random case. The order depends only on the seed and on the observations of earlier cases, so every
// shard and every resumed campaign finds the same order.

import { formatDuration } from '../../base/numbers.ts';
import type { Fault } from '../faults/fault.ts';
import { cutsPower, stopPointOf, withStopPoint } from '../faults/fault.ts';
import type { Dice } from '../generate/dice.ts';
import { newDice, randomSeed } from '../generate/dice.ts';
import { roleOf, crashKindsOf } from '../generate/stage.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { PlanCoverage, PlanRow } from './coverage.ts';
import { mergeRows } from './coverage.ts';
import { damageEntries } from './damage.ts';
import { SHORT_MS } from './durations.ts';
import type { CaseSettings, Entry, PlanSettings } from './entry.ts';
import { LOAD_COST } from './entry.ts';
import { guessedPoints } from './guessed-points.ts';
import type { Observation, Step } from './observation.ts';
import { openingTable } from './opening.ts';
import { allowsLongFaults, firstProbe } from './probes.ts';
import type { CaseKind } from './shares.ts';
import { CASE_KINDS, sharesOf, WorkLedger } from './shares.ts';
import { PlanWorkload } from './workload.ts';
import type { Doubts } from '../run/doubts.ts';
import { FileSites } from './file-sites.ts';
import { lastingEntries, turnEntries, withTurns } from './turns.ts';
import type { Tolerance } from './turns.ts';
import { longCases } from './long-cases.ts';
import { keylessEntries } from './keyless.ts';
import type { QuietSettings } from './quiet.ts';
import { QuietCases, withQuiet } from './quiet.ts';

/** An observation takes effect this many cases after its own, so that other workers need not wait. */
const LAG = 3;

/** Storms wait for this many cases, because a failure with a single fault is easier to shrink. */
const SIMPLE_CASES = 3;

/** One in this many rows and storms ends by taking each node out in turn. */
const TURNS_EVERY = 4;

/** One in this many early rows has a fault that lasts. */
const LASTING_EVERY = 3;

/** The other storms between two catch-up storms. In the simulator, this grows as the sites run out. */
const OTHER_STORMS = { step: 3, max: 9 } as const;

/** How long a planned fault waits for its point, once everything else has ended. */
const BACKGROUND_MS = 5000;

export interface PlannedCase {
  readonly kind: CaseKind;
  readonly cost: number;
  /** Absent if the case does not count toward the plan. */
  readonly entry?: Entry;
  /** Absent for a random case. */
  readonly scenario?: () => Scenario;
}

export interface PlannerSettings extends CaseSettings, Doubts, Pick<PlanSettings, 'settles'> {
  readonly seed: number;
  /** The number of the plan's first case. */
  readonly start: number;
  /** Whether probes can discover the points, which needs the simulator. */
  readonly hasProbes: boolean;
  /** The storms of a finished plan, if the nodes talk to each other. */
  readonly storms: readonly Entry[];
  /** Further cases that follow the opening table's outage of all nodes. Default: none. */
  readonly outages?: readonly Entry[];
  readonly tolerances: readonly Tolerance[];
  /** The settings of the cases that wait for the recovery. Default: none waits. */
  readonly quiet?: QuietSettings | undefined;
  /** The faults that the cluster is spared, each with a remedy. */
  readonly gaps: readonly string[];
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
  index: number;
  readonly settings: PlannerSettings;
  readonly #pointSettings: PlanSettings;
  readonly #queues: Record<CaseKind, Entry[]> = { opening: [], point: [], storm: [], random: [] };
  readonly #assigned: Record<CaseKind, Entry[]> = { opening: [], point: [], storm: [], random: [] };
  /** The cases whose observations are outstanding, by case number. */
  readonly #awaited = new Map<number, PlannedCase>();
  /** On real servers, each storm may be part of a long case. */
  readonly #storms: readonly Entry[];
  readonly #ledger = new WorkLedger();
  readonly #quiet = new QuietCases();
  #sites: FileSites | null = null;
  /** The cases at file operations, which run only if the catch-up storms miss their sites. */
  readonly #reserve: Entry[] = [];
  #simpleCases = SIMPLE_CASES;
  #hasPeers = false;
  #wasFinished = false;
  #canTear: boolean | null = null;
  #cappedOutageMs = Infinity;
  #names: readonly string[] = [];

  constructor(settings: PlannerSettings) {
    const { asked, stage, settles, seed, complete } = settings;
    this.settings = settings;
    this.index = settings.start;
    this.#pointSettings = {
      stage,
      settles,
      onCappedOutage: (ms) => (this.#cappedOutageMs = Math.min(this.#cappedOutageMs, ms)),
      workload: new PlanWorkload(asked.operations, seed),
      nameOf: (node) => this.#names[node] ?? `node ${String(node)}`,
      scenarioOf: (clients, faults) => ({
        ...complete({ replicas: stage.replicas, clients, faults, seed }),
        backgroundMs: BACKGROUND_MS,
      }),
    };
    const table = openingTable(settings);
    const bulk = table.filter(({ isBulk }) => isBulk && asked.isLive);
    this.#queues.opening = table.filter((row) => !bulk.includes(row));
    if (asked.isLive)
      this.#simpleCases = stage.faults.filter((kind) =>
        table.some(({ fault }) => fault === kind),
      ).length;
    const outagesAt = asked.isLive ? this.#simpleCases : 2;
    if (asked.hasServerFaults) this.#planEarlyCases();
    this.#queues.opening.splice(outagesAt, 0, ...(settings.outages ?? []));
    // A run can call `failover` only once.
    const hasLongCases = settings.retiresKeys && !asked.callsFailover;
    this.#storms = hasLongCases
      ? longCases(settings, table, settings.storms, seed)
      : settings.storms;
    if (hasLongCases) this.#queues.storm = [...this.#storms];
    if (settings.hasProbes) this.#queues.point = [firstProbe(this.#pointSettings)];
    else if (asked.hasServerFaults) this.#queues.point = guessedPoints(settings);
    // Servers that have a supporting role may talk only to that role.
    if (stage.servers > 1 && (stage.hasLeader || stage.servers === stage.replicas))
      this.#planStorms();
    this.#queues.storm.splice(1, 0, ...bulk.map((row) => ({ ...row, cost: 2 * LOAD_COST })));
  }

  #planEarlyCases(): void {
    const [{ settings }, { opening }] = [this, this.#queues];
    const early = [
      ...keylessEntries(settings, settings.seed),
      ...[turnEntries, damageEntries].flatMap((plan) => plan(settings, settings.tolerances)),
    ];
    const first = this.#simpleCases;
    opening.splice(first, 0, ...early);
    this.#simpleCases += early.length;
    const lasting = settings.tolerances.flatMap((role) => lastingEntries(settings, role));
    for (const [nth, entry] of lasting.entries())
      opening.splice(first + LASTING_EVERY * (nth + 1), 0, entry);
  }

  #planStorms(): void {
    if (this.#hasPeers) return;
    const [storms, { stage, seed, hasProbes }] = [this.#storms, this.settings];
    [this.#hasPeers, this.#queues.storm] = [true, [...storms]];
    if (storms.length === 0 || crashKindsOf(stage, 0).length === 0) return;
    const sites = (this.#sites = new FileSites(this.settings, seed));
    this.#queues.storm = storms.flatMap((storm, nth) =>
      nth === 0 || (!hasProbes && nth % OTHER_STORMS.step === 0)
        ? [storm, ...sites.storm(nth / OTHER_STORMS.step)]
        : storm,
    );
  }

  get #hasSitesLeft(): boolean {
    const running = [...this.#awaited.values()].map(({ entry }) => entry);
    return [...running, ...this.#queues.storm].some((entry) => entry?.follow);
  }

  #planPoints(found: readonly Entry[]): void {
    const { point: queue } = this.#queues;
    const isReserved = this.#hasSitesLeft;
    for (const entry of [...this.#reserve.splice(0), ...found]) {
      if (entry.strike === undefined) queue.push(entry);
      else if (!this.#sites?.hasStruck(entry.strike))
        (isReserved ? this.#reserve : queue).push(entry);
    }
    queue.sort((left, right) => left.rank - right.rank);
  }

  get #awaitsProbe(): boolean {
    return [...this.#awaited.values()].some(({ entry }) => entry?.expand);
  }

  get isFinished(): boolean {
    return (
      CASE_KINDS.every((kind) => this.#queues[kind].length === 0) &&
      !this.#awaitsProbe &&
      !this.#hasSitesLeft
    );
  }

  /** Returns whether `learn` will need the observation of an assigned case. */
  awaits(index: number): boolean {
    return this.#awaited.has(index);
  }

  /** Returns a case whose observation `learn` must receive before the next case is chosen. */
  get due(): readonly [index: number, PlannedCase] | undefined {
    const [oldest] = this.#awaited;
    const lacksPoints = this.#queues.point.length === 0 && this.#awaitsProbe;
    return oldest && (oldest[0] + LAG <= this.index || lacksPoints) ? oldest : undefined;
  }

  learn(index: number, seen: Observation): void {
    const { kind, cost, entry } = this.#awaited.get(index) as PlannedCase;
    this.#awaited.delete(index);
    this.#ledger.measure(kind, cost, seen.events);
    if (entry?.follow) {
      const earlier = this.#assigned.storm.filter(({ follow }) => follow).length - 1;
      const position = Math.min(OTHER_STORMS.step * earlier, OTHER_STORMS.max);
      this.#queues.storm.splice(position, 0, ...entry.follow(seen));
      this.#planPoints([]);
    }
    if (entry?.expand === undefined) return;
    if (this.#names.length === 0) this.#names = seen.nodeNames;
    if (seen.canTear !== null) this.#canTear ||= seen.canTear;
    const { stage } = this.settings;
    const isToPeer = ({ node, request }: Step): boolean =>
      request !== undefined && roleOf(stage, node) === roleOf(stage, request.peer);
    if (seen.steps.some(isToPeer)) this.#planStorms();
    this.#planPoints(entry.expand(seen));
  }

  /** Returns the next case of a kind, if it has one. After the plan, it varies one of its entries. */
  #candidateOf(kind: CaseKind): PlannedCase | undefined {
    if (kind === 'random') return { kind, cost: LOAD_COST };
    const [entry] = this.#queues[kind];
    if (entry) return { kind, cost: entry.cost, entry, scenario: () => entry.scenario(null) };
    const earlier = kind === 'storm' && !this.#hasPeers ? this.#storms : this.#assigned[kind];
    if (!this.#wasFinished || earlier.length === 0) return undefined;
    const dice = newDice(this.settings.seed, this.index);
    const { cost, scenario } = dice.oneOf(...earlier);
    return { kind, cost, scenario: () => vary(scenario(dice), dice) };
  }

  #withTurns(planned: PlannedCase): PlannedCase {
    const [{ kind, scenario }, { index }] = [planned, this];
    const { stage, seed, tolerances } = this.settings;
    if (scenario === undefined || kind === 'point') return planned;
    return {
      ...planned,
      scenario() {
        const dice = newDice(seed + 1, index);
        return dice.chance(1 / TURNS_EVERY)
          ? withTurns(stage, tolerances, scenario(), dice)
          : scenario();
      },
    };
  }

  /** The data of a system without peers or a failover may be meant to expire, unless it allows long faults. */
  #withQuiet(planned: PlannedCase): PlannedCase {
    const { kind, entry, scenario } = planned;
    const { stage, quiet } = this.settings;
    if (scenario === undefined || kind === 'point' || quiet === undefined) return planned;
    const allowsPauses = stage.hasLeader || allowsLongFaults(this.#pointSettings);
    const mayWait = this.#hasPeers || (stage.replicas > 1 && allowsPauses);
    return mayWait && this.#quiet.selects(entry?.fault)
      ? { ...planned, scenario: () => withQuiet(scenario(), quiet) }
      : planned;
  }

  /** Chooses the kind that is furthest below its share. The opening table supplies the first cases. */
  next(): PlannedCase {
    const { isFinished, settings } = this;
    const { isLive } = settings.asked;
    const endsFirstRound = isLive && this.index - settings.start === this.#simpleCases;
    if (endsFirstRound || (isFinished && !this.#wasFinished)) this.#ledger.clear();
    this.#wasFinished = isFinished;
    const { hasProbes, settles } = settings;
    const shares = sharesOf({ hasPeers: this.#hasPeers, isLive: !hasProbes, isFinished, settles });
    const isEarly =
      this.index - settings.start < (this.#hasPeers || isLive ? this.#simpleCases : 1);
    const useOf = ({ kind, cost }: PlannedCase): number =>
      isEarly ? 0 : this.#ledger.stepsAfter(kind, cost) / shares[kind];
    const chosen = CASE_KINDS.flatMap((kind) => this.#candidateOf(kind) ?? []).reduce(
      (least, other) => (useOf(other) < useOf(least) ? other : least),
    );
    const planned = this.#withQuiet(isEarly ? chosen : this.#withTurns(chosen));
    const { kind, cost, entry } = planned;
    this.#assigned[kind].push(...this.#queues[kind].splice(0, 1));
    const isMeasured = this.#ledger.charge(kind, cost) && settings.hasProbes;
    if (isMeasured || entry?.expand || entry?.follow) this.#awaited.set(this.index, planned);
    this.index++;
    return planned;
  }

  /** Returns the plan as far as it is known, with no case counted as run. */
  coverage(): PlanCoverage {
    const { faults, targets } = this.settings.stage;
    const points = [...this.#assigned.point, ...this.#queues.point];
    const missed = this.#sites?.describeMissed(points.map(({ strike }) => strike)) ?? [];
    const gaps = [
      ...this.settings.gaps,
      this.isFinished &&
        missed.length > 0 &&
        `some crashes at rare file operations, such as ${String(missed[0])} (try other seeds)`,
      this.#cappedOutageMs < Infinity &&
        `outages that outlast all retries, because some took too many steps and ended after ${formatDuration(this.#cappedOutageMs)} (make the programs poll or reconnect less often)`,
      this.#canTear === false &&
        faults.some(cutsPower) &&
        'torn writes, because the records were too small to tear (write values of more than 512 bytes)',
      this.#canTear !== null &&
        !faults.includes('tear') &&
        `the loss of unsynced ${faults.includes('power-loss') ? 'renames (add the fault tear)' : 'writes (add the fault power-loss)'}`,
      targets.length > 1 &&
        !allowsLongFaults(this.#pointSettings) &&
        `outages of more than ${formatDuration(SHORT_MS)} (add the fault idle)`,
    ];
    return {
      rows: mergeRows(
        CASE_KINDS.flatMap((kind) => [...this.#assigned[kind], ...this.#queues[kind]]).map(rowOf),
        (left, right) => left + right,
      ),
      isGrowing:
        this.#awaitsProbe || this.#hasSitesLeft || this.#queues.point.some(({ expand }) => expand),
      gaps: gaps.filter((gap) => gap !== false),
    };
  }
}
