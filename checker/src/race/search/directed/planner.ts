/** Plans and runs the cases for the learned paths: conflicting pairs, two calls in one pause, triples of one call, and faults. */

import type { Schedule } from '../../engine/pending-event.ts';
import type { Call } from '../../engine/plan.ts';
import { keyOf } from '../../oracle/sequential-model.ts';
import { findJobEvents, workersOf } from './actors.ts';
import { Agenda } from './agenda.ts';
import type { Arguments } from './arguments.ts';
import { COSTS } from './costs.ts';
import type { Path } from './paths.ts';
import {
  conflictsWith,
  leavesDataFor,
  mayAffect,
  mergeSetups,
  needs,
  usesMemory,
} from './paths.ts';
import type { Pause } from './pauses.ts';
import {
  atResponse,
  findDataPauses,
  findMemoryPauses,
  findStaleWrite,
  responseTo,
} from './pauses.ts';
import type { Deviation } from './preemptions.ts';
import {
  createPreemptingSchedule,
  findFaults,
  findReversals,
  follow,
  hasQueued,
  isFutile,
} from './preemptions.ts';

const FEW_METHODS = 3;
const ORDERS_PER_CASE = 2_000;
/** The number of places at which a call is paused for two others. */
const LONG_PAUSES_MAX = 3;

export interface Case {
  readonly setup: readonly Call[];
  readonly clients: readonly (readonly Call[])[];
  /** The calls that can see the outcome, best first. By default, the learned paths determine them. */
  readonly readers?: readonly Call[];
}

export interface PlannerContext {
  readonly args: Arguments;
  readonly clients: number;
  readonly preemptions: number;
  hasFaults(): boolean;
  isCurrent(path: Path): boolean;
  isRejection(path: Path): boolean;
  /** Runs a case. Returns null if the run could not be checked as scheduled. */
  run<S extends Schedule>(
    each: Case,
    create: (late: ReadonlySet<string>) => S,
  ): Promise<{ schedule: S; hasFailed: boolean } | null>;
}

/**
 * The work for two methods, or for the faults of one. The group without methods has the pairs for which
 * no conflict is known. A task returns a promise if it starts a run.
 */
export interface Group {
  readonly methods: readonly string[];
  readonly tasks: Agenda<() => Promise<void> | void>;
  runs: number;
  failures: number;
  isCutShort: boolean;
}

interface PlannedCase extends Case {
  readonly group: Group;
  /** The first call is paused at each of these events in turn. */
  readonly pauses?: readonly Pause[];
  /** Whether only the pauses are tried, and no other order. */
  readonly isGuess?: boolean;
}

interface Entry extends PlannedCase {
  readonly rank: number;
  /** For each planned order, whether it has run. */
  readonly orders: Map<string, boolean>;
}

/** Returns whether `path` shows that the method of `x` fails directly after that of `y`. */
const showsInvalidation = (path: Path, x: Path, y: Path): boolean =>
  !path.hasSucceeded &&
  x.hasSucceeded &&
  y.hasSucceeded &&
  path.method === x.method &&
  path.setup.at(-1)?.[0] === y.method;

const rankOf = ({ tasks, runs, failures }: Group): number =>
  tasks.rank + COSTS.runs * Math.log2(1 + runs) + COSTS.failures * Math.log2(1 + failures);

export class Planner {
  /** Whether a queue inside the process has ruled out orders that two processes would permit. */
  hasQueuedCalls = false;
  readonly #groups = new Map<string, Group>();
  readonly #entries = new Map<string, Entry>();
  readonly #context: PlannerContext;
  readonly #paths: Path[] = [];
  /** Each function plans the cases in which a path follows the second call of a pair. */
  readonly #extensions: ((path: Path) => void)[] = [];
  #keepsRequestOrder = false;

  constructor(context: PlannerContext) {
    this.#context = context;
  }

  get groups(): Group[] {
    return [...this.#groups.values()];
  }

  get hasWork(): boolean {
    return this.groups.some(({ tasks }) => !tasks.isEmpty);
  }

  get hasUntried(): boolean {
    return this.groups.some(({ runs, tasks }) => runs === 0 && !tasks.isEmpty);
  }

  /** Executes the most promising run, if there is one. No group gets a second run while another has had none. */
  async step(): Promise<void> {
    while (this.hasWork) {
      const open = this.groups.filter(({ tasks }) => !tasks.isEmpty);
      const untried = open.filter(({ runs }) => runs === 0);
      const group = (untried.length > 0 ? untried : open).reduce((a, b) =>
        rankOf(b) < rankOf(a) ? b : a,
      );
      const run = group.tasks.take()?.();
      if (run !== undefined) return run;
    }
  }

  /** `known` includes `path`. */
  addPath(path: Path, known: readonly Path[]): void {
    const { setup, call, method } = path;
    if (path.writes.length > 0 && this.#context.hasFaults()) {
      const rank = path.hasSucceeded ? 0 : COSTS.rejection;
      const group = this.#groupOf([method]);
      group.tasks.add(rank, () => {
        if (!this.#context.isCurrent(path)) return;
        this.#addCase({ group, setup, clients: [[call]] }, rank - COSTS.enumeration);
        this.#addCase(
          { group, setup, clients: [[call, call]] },
          rank - COSTS.enumeration + COSTS.retry,
        );
      });
    }
    if (this.#context.clients < 2) return;
    this.#paths.push(path);
    for (const other of known) {
      this.#addPair(path, other);
      if (other !== path) this.#addPair(other, path);
      // A new rejection raises the priority of pairs that are already planned.
      for (const y of other.method === method ? known : [])
        if (showsInvalidation(path, other, y)) this.#addPair(other, y);
    }
    for (const extend of this.#extensions) extend(path);
  }

  addBoundary(last: Path, { call }: Path, isFirst: boolean): void {
    if (this.#context.clients < 2) return;
    const write = findStaleWrite(last, last);
    const rank = write === undefined || !isFirst ? COSTS.unsuspicious : -COSTS.otherArguments;
    const group = this.#groupOf([last.method, last.method]);
    const pauses = write ? [write] : [];
    const setup = this.#context.args.withKeysOf([call], last.setup);
    this.#addCase({ group, pauses, setup, clients: [[last.call], [call]] }, rank);
  }

  #rankOfPair(x: Path, y: Path, hasPause: boolean): number {
    const { isRejection } = this.#context;
    return (
      (findStaleWrite(x, y) === undefined ? COSTS.unsuspicious * (hasPause ? 0.6 : 1) : 0) +
      COSTS.setupCall * Math.max(x.setup.length, y.setup.length) +
      (this.#paths.some((path) => showsInvalidation(path, x, y)) ? COSTS.invalidation : 0) +
      (x !== y && (needs(x, y) || needs(y, x)) ? COSTS.repeatedSetup : 0) +
      (x === y ? 0 : COSTS.otherMethod) +
      COSTS.rejection * (Number(isRejection(x)) + Number(isRejection(y)))
    );
  }

  /** Plans the cases in which `y` interrupts `x`. */
  #addPair(x: Path, y: Path): void {
    const { args, clients, isCurrent, isRejection } = this.#context;
    const hasConflict = mayAffect(x, y) || mayAffect(y, x);
    const pauses = [...findDataPauses(x, [y]).slice(0, 1), ...findMemoryPauses(x, [y])];
    if (!hasConflict && pauses.length === 0) return;
    const isRelated = hasConflict || (usesMemory(x) && usesMemory(y)) || needs(x, y);
    const contended = x.requests.filter(({ access }) => conflictsWith(access, y));
    const rank = this.#rankOfPair(x, y, pauses.length > 0) + (isRelated ? 0 : COSTS.unrelated);
    // With a single conflict, only what the call does with the response can be stale.
    if (pauses.length === 0)
      pauses.push(...contended.filter(({ isJob }) => !isJob).map(atResponse));
    const group = this.#groupOf(isRelated ? [x.method, y.method] : []);
    // Most cases never run in a short search, so they are built on demand.
    group.tasks.add(rank, () => {
      if (!isCurrent(x) || !isCurrent(y)) return;
      const add = (setup: readonly Call[], cost: number, ...others: Call[]): void =>
        this.#addCase(
          {
            group,
            pauses,
            isGuess: !hasConflict,
            setup,
            clients: [x.call, ...others].map((call) => [call]),
          },
          rank + cost,
        );
      const aligned = x === y ? x.call : args.like(y.method, x.call, y.call);
      const merged = mergeSetups(x.setup, y.setup);
      // A setup that contains the first call has probably used up its effect.
      const isSpent = merged.slice(x.setup.length).some(([method]) => method === x.method);
      if (x === y) this.#addOtherPayload(x, group, rank);
      add(merged, isSpent ? COSTS.otherSetup : 0, aligned);
      const hasRejection = isRejection(x) || isRejection(y);
      if (!hasRejection && (leavesDataFor(y, x) || usesMemory(y) || (isRelated && usesMemory(x)))) {
        const pair = { group, setup: isSpent ? x.setup : merged, clients: [[x.call], [aligned]] };
        const extend = (z: Path): void =>
          this.#addSecondCall(pair, [x, y, z], rank + COSTS.secondCall);
        group.tasks.add(rank + COSTS.secondCall, () => {
          this.#extensions.push(extend);
          for (const z of this.#paths.filter(isCurrent)) extend(z);
        });
      }
      if (!isRelated) return;
      add(x.setup, isSpent ? 0 : COSTS.otherArguments, aligned);
      if (isSpent)
        add(
          merged.filter(([method], at) => at < x.setup.length || method !== x.method),
          0,
          aligned,
        );
      add(merged, COSTS.otherSetup, y.call);
      if (hasRejection) return;
      for (const call of args.variants(aligned)) {
        add(isSpent ? x.setup : merged, COSTS.otherArguments, call);
        if (x !== y) continue;
        // A call with other arguments may need a setup of its own.
        const own = x.setup.map((each) => args.like(each[0], call, each));
        add(mergeSetups(x.setup, own), COSTS.otherArguments, call);
      }
      if (x !== y || clients < 3 || contended.length < 2) return;
      add(x.setup, COSTS.thirdClient, x.call, x.call);
      add(x.setup, COSTS.thirdClient, ...[1, 2].map((by) => args.shift(x.call, () => by)));
    });
  }

  /** Equal payloads hide a lost update, and among many pairs the second order comes late. */
  #addOtherPayload(path: Path, group: Group, rank: number): void {
    const { args } = this.#context;
    const { call, setup } = path;
    const write = findStaleWrite(path, path);
    if (call.length <= 2 || args.methods.length <= FEW_METHODS || write?.previous === undefined)
      return;
    const varied = args.shift(call, (at) => Number(at > 0));
    // On a shared connection, only one call can start during the pause.
    const clients = [[call], this.#keepsRequestOrder ? [varied] : [call, varied]];
    this.#addCase({ group, setup, clients, pauses: [write], isGuess: true }, rank);
  }

  /** Runs `y` and `z` while `x` is paused. A check in `x` that notices a delete may miss a delete and a create. */
  #addSecondCall(
    { group, setup, clients }: PlannedCase,
    [x, y, z]: [Path, Path, Path],
    rank: number,
  ): void {
    const { args, isCurrent, isRejection } = this.#context;
    const isLikely = y.method !== z.method && (needs(x, z) || needs(z, y));
    const mayMatter = usesMemory(x)
      ? leavesDataFor(z, x) || usesMemory(z) || isLikely
      : (leavesDataFor(y, x) && leavesDataFor(z, x)) || (y !== z && usesMemory(y) && usesMemory(z));
    if (!mayMatter) return;
    const pauses = [...findDataPauses(x, [y, z]), ...findMemoryPauses(x, [y, z])]
      .filter(({ isJob }) => !isJob)
      .slice(0, isLikely ? LONG_PAUSES_MAX : 1);
    if (pauses.length === 0) return;
    const total = rank + (isLikely ? 0 : COSTS.unrelatedCall);
    group.tasks.add(total, () => {
      if (![x, y, z].every(isCurrent) || isRejection(z)) return;
      const [paused = [], others = []] = clients;
      const aligned = args.like(z.method, ...others, ...paused, ...setup.toReversed(), z.call);
      // Restoring exactly the old state is usually harmless, so another argument comes first.
      const [varied = aligned, ...rest] = args.variants(aligned);
      for (const call of [varied, aligned, ...(isLikely ? rest : [])]) {
        const cost = rest.includes(call) ? COSTS.otherArguments : 0;
        this.#addCase(
          { group, pauses, isGuess: true, setup, clients: [paused, [...others, call]] },
          total + cost,
        );
      }
    });
  }

  #addCase(each: PlannedCase, rank: number): void {
    const { group, pauses = [], isGuess = false } = each;
    const key = [each.setup, ...each.clients].map((calls) => calls.map(keyOf).join()).join(' | ');
    const known = this.#entries.get(key);
    const entry: Entry = {
      ...each,
      rank: Math.min(rank, known?.rank ?? rank),
      orders: known?.orders ?? new Map(),
    };
    this.#entries.set(key, entry);
    for (const [index, pause] of pauses.entries())
      if (pause.isJob === true) this.#addJobGuesses(entry, pause);
      else group.tasks.add(rank + index * COSTS.laterPause, () => this.#startGuess(entry, pause));
    if (!isGuess) group.tasks.add(rank + COSTS.enumeration, () => this.#start(entry, []));
  }

  /** A job waits for the other call, and then for the job of that call. */
  #addJobGuesses(entry: Entry, { name: at }: Pause): void {
    const waits = ['B1', workersOf(0), workersOf(1)].map((to) => ({ at, to }));
    // A worker that polls would otherwise start only after both calls.
    for (const order of [waits, [{ at: 'B1', to: workersOf(0) }, ...waits]])
      entry.group.tasks.add(entry.rank, () => this.#start(entry, order, true));
  }

  /** On a shared connection, no request can overtake `guess`, so the previous response waits instead. */
  #startGuess(entry: Entry, guess: Pause): Promise<void> | void {
    const { name, previous } = guess;
    const isEarly = this.#keepsRequestOrder && previous !== undefined;
    const at = `A1:${isEarly ? responseTo(previous) : name}`;
    const order = (entry.clients[1] ?? []).map((_, index) => ({ at, to: `B${index + 1}` }));
    return this.#start(entry, order, true)?.then(() => {
      if (isEarly || !this.#keepsRequestOrder) return;
      // The run reordered nothing, so the pair keeps its turn.
      entry.group.runs--;
      entry.group.tasks.add(entry.rank, () => this.#startGuess(entry, guess));
    });
  }

  #addOrder(entry: Entry, deviations: readonly Deviation[], cost: number): void {
    const key = JSON.stringify(deviations);
    if (entry.orders.has(key)) return;
    if (entry.orders.size >= ORDERS_PER_CASE) return void (entry.group.isCutShort = true);
    entry.orders.set(key, false);
    entry.group.tasks.add(entry.rank + cost, () => this.#start(entry, deviations));
  }

  #start(
    entry: Entry,
    deviations: readonly Deviation[],
    isGuess = false,
  ): Promise<void> | undefined {
    const key = JSON.stringify(deviations);
    if (entry.orders.get(key) === true) return undefined;
    entry.orders.set(key, true);
    return this.#run(entry, deviations, isGuess);
  }

  async #run(entry: Entry, deviations: readonly Deviation[], isGuess: boolean): Promise<void> {
    const { group, clients } = entry;
    let remaining: Deviation[] = [];
    group.runs++;
    const result = await this.#context.run(entry, (late) =>
      createPreemptingSchedule(late, follow((remaining = [...deviations]))),
    );
    group.isCutShort ||= result === null || (remaining.length > 0 && !isGuess);
    if (result === null) return;
    const { decisions } = result.schedule;
    group.failures += Number(result.hasFailed);
    this.#keepsRequestOrder ||= isGuess && isFutile(decisions);
    // A third client shares an instance even if there are two.
    const isQueued = clients.length === 2 && hasQueued(decisions);
    this.hasQueuedCalls ||= isQueued;
    if (clients.length === 1) {
      if (deviations.length > 0) return;
      // The case without a retry already covers the faults of the job.
      const jobEvents = findJobEvents(clients.flat().length === 1 ? decisions : []);
      const ofCall = findFaults(decisions.filter(({ turn }) => turn.owner === 'A1'));
      const ofJob = findFaults(decisions.filter(({ turn }) => jobEvents.has(turn)));
      for (const fault of [...ofCall, ...ofJob]) this.#addOrder(entry, [fault], COSTS.enumeration);
      return;
    }
    if (entry.isGuess || decisions.some(({ preempted }) => preempted?.kind === 'answer')) return;
    // Calls in one queue take turns, so each start of the second call gives another order.
    for (const { turn, preempted } of isQueued ? decisions : []) {
      if (preempted !== null) break;
      if (turn.kind === 'question' && turn.owner === 'A1')
        this.#addOrder(entry, [{ at: turn.name, to: 'B1' }], COSTS.preemption);
    }
    const reversals = findReversals(decisions);
    // A preemption before the first conflict only lets the other call start, so it is free.
    const opening = reversals[0]?.length === 1 ? reversals[0][0] : deviations[0];
    const isSymmetric = new Set(clients.flat().map(keyOf)).size === 1;
    const limit = clients.length > 2 ? 2 : this.#context.preemptions;
    for (const [position, order] of reversals.toReversed().entries()) {
      const delay = COSTS.earlierRequest * position;
      const [{ at, to } = { at: '' }] = order;
      const isOpening = at === opening?.at;
      if (isSymmetric && to === 'C1') continue;
      // The caller may change state in memory, such as a cache, when the response arrives.
      if (order.length === 1 && to !== undefined) {
        const response = responseTo(at);
        if (decisions.some(({ turn }) => turn.name === response))
          this.#addOrder(entry, [{ at: response, to }], COSTS.heldResponse + delay);
      }
      if ((isOpening && isSymmetric) || order.length - Number(isOpening) > limit) continue;
      this.#addOrder(
        entry,
        order,
        delay + COSTS.preemption * (order.length - (isOpening ? 0 : 0.6)),
      );
    }
  }

  #groupOf(names: readonly string[]): Group {
    const methods = names.toSorted();
    const key = JSON.stringify(methods);
    const group: Group = this.#groups.get(key) ?? {
      methods,
      tasks: new Agenda(),
      runs: 0,
      failures: 0,
      isCutShort: false,
    };
    this.#groups.set(key, group);
    return group;
  }
}
