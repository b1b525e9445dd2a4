/** Plans and runs the cases for the learned paths: conflicting pairs, triples of one call, and faults. */

import { affects } from '../../engine/access.ts';
import type { Schedule } from '../../engine/pending-event.ts';
import type { Call } from '../../engine/plan.ts';
import { keyOf } from '../../oracle/sequential-model.ts';
import { findJobEvents, workersOf } from './actors.ts';
import { Agenda } from './agenda.ts';
import type { Arguments } from './arguments.ts';
import type { Path, Request } from './paths.ts';
import { conflictsWith, mayAffect } from './paths.ts';
import type { Deviation } from './preemptions.ts';
import {
  createPreemptingSchedule,
  findFaults,
  findReversals,
  follow,
  isFutile,
} from './preemptions.ts';

/** Work of a lower rank runs first. These are the amounts by which each property raises the rank. */
const COSTS = {
  preemption: 1,
  /** The first call writes nothing after it has read data that the other call changes. */
  unsuspicious: 1,
  otherMethod: 0.2,
  rejection: 0.7,
  otherArguments: 0.4,
  otherSetup: 0.9,
  enumeration: 0.7,
  heldResponse: 0.8,
  thirdClient: 1,
  retry: 0.3,
  /** The first requests of a handler tend to read only settings. */
  earlierRequest: 0.03,
  /** It applies for each doubling of a pair's runs, so that no pair takes the whole budget. */
  runs: 0.25,
} as const;

const ORDERS_PER_CASE = 2_000;

export interface Case {
  readonly setup: readonly Call[];
  readonly clients: readonly (readonly Call[])[];
}

export interface PlannerContext {
  readonly args: Arguments;
  readonly clients: number;
  readonly preemptions: number;
  hasFaults(): boolean;
  isCurrent(path: Path): boolean;
  isRejection(path: Path): boolean;
  /** Runs a case. Returns its schedule, or null if the run could not be checked as scheduled. */
  run<S extends Schedule>(each: Case, create: (late: ReadonlySet<string>) => S): Promise<S | null>;
}

/** The work for two methods, or for the faults of one. A task returns a promise if it starts a run. */
export interface Group {
  readonly methods: readonly string[];
  readonly tasks: Agenda<() => Promise<void> | void>;
  runs: number;
  isCutShort: boolean;
}

interface Entry extends Case {
  readonly group: Group;
  readonly rank: number;
  /** For each planned order, whether it has run. */
  readonly orders: Map<string, boolean>;
}

/** Returns the write that ends the widest window in which `other` can invalidate a read of `path`. */
function findStaleWrite(path: Path, other: Path): Request | undefined {
  const read = path.requests.findIndex(
    ({ access }) =>
      access.writes.length === 0 && other.writes.some((write) => affects(write, access)),
  );
  const writes = path.requests.filter(
    ({ access }, at) => read >= 0 && at > read && access.writes.length > 0,
  );
  return writes.find(({ access }) => conflictsWith(access, other));
}

/** Appends the calls of `b` that `a` lacks. */
function mergeSetups(a: readonly Call[], b: readonly Call[]): Call[] {
  const unmatched = a.map(keyOf);
  const isExtra = (call: Call): boolean => {
    const index = unmatched.indexOf(keyOf(call));
    if (index >= 0) unmatched.splice(index, 1);
    return index < 0;
  };
  return [...a, ...b.filter(isExtra)];
}

const responseTo = (request: string): string => request.replace(/\?(?=(\*\d+)?$)/, '=');

const rankOf = ({ tasks, runs }: Group): number => tasks.rank + COSTS.runs * Math.log2(1 + runs);

export class Planner {
  readonly #groups = new Map<string, Group>();
  readonly #entries = new Map<string, Entry>();
  readonly #context: PlannerContext;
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

  /** Executes the most promising run, if there is one. */
  async step(): Promise<void> {
    while (this.hasWork) {
      const group = this.groups.reduce((a, b) => (rankOf(b) < rankOf(a) ? b : a));
      const run = group.tasks.take()?.();
      if (run !== undefined) return run;
    }
  }

  /** `known` includes `path`. */
  addPath(path: Path, known: readonly Path[]): void {
    const { setup, call, method } = path;
    if (path.writes.length > 0 && this.#context.hasFaults()) {
      const rank = path.hasSucceeded ? 0 : COSTS.rejection;
      this.#groupOf([method]).tasks.add(rank, () => {
        if (!this.#context.isCurrent(path)) return;
        this.#addCase({ setup, clients: [[call]] }, rank - COSTS.enumeration);
        this.#addCase({ setup, clients: [[call, call]] }, rank - COSTS.enumeration + COSTS.retry);
      });
    }
    for (const other of this.#context.clients > 1 ? known : []) {
      if (!mayAffect(path, other) && !mayAffect(other, path)) continue;
      this.#addPair(path, other);
      if (other !== path) this.#addPair(other, path);
    }
  }

  addBoundary(last: Path, { call }: Path): void {
    if (this.#context.clients < 2) return;
    const write = findStaleWrite(last, last);
    const rank = write === undefined ? COSTS.unsuspicious : -COSTS.otherArguments;
    this.#addCase({ setup: last.setup, clients: [[last.call], [call]] }, rank, write);
  }

  #addPair(x: Path, y: Path): void {
    const { args, clients, isCurrent, isRejection } = this.#context;
    const write = findStaleWrite(x, y);
    const contended = x.requests.filter(({ access }) => conflictsWith(access, y));
    const rank =
      (write === undefined ? COSTS.unsuspicious * (contended.length > 1 ? 0.6 : 1) : 0) +
      (x === y ? 0 : COSTS.otherMethod) +
      COSTS.rejection * (Number(isRejection(x)) + Number(isRejection(y)));
    // Most cases never run in a short search, so they are built on demand.
    this.#groupOf([x.method, y.method]).tasks.add(rank, () => {
      if (!isCurrent(x) || !isCurrent(y)) return;
      const add = (setup: readonly Call[], cost: number, ...others: Call[]): void =>
        this.#addCase(
          { setup, clients: [x.call, ...others].map((call) => [call]) },
          rank + cost,
          write ?? contended.slice(1).at(-1),
        );
      const aligned = x === y ? x.call : args.like(y.method, x.call, y.call);
      const merged = mergeSetups(x.setup, y.setup);
      // A setup that contains the first call has probably used up its effect.
      const isSpent = merged.slice(x.setup.length).some(([method]) => method === x.method);
      add(merged, isSpent ? COSTS.otherSetup : 0, aligned);
      add(x.setup, isSpent ? 0 : COSTS.otherArguments, aligned);
      if (isSpent)
        add(
          merged.filter(([method], at) => at < x.setup.length || method !== x.method),
          0,
          aligned,
        );
      add(merged, COSTS.otherSetup, y.call);
      if (isRejection(x) || isRejection(y)) return;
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

  /** `guess` is the request of the first call before which a preemption is most likely to fail. */
  #addCase(each: Case, rank: number, guess?: Request): void {
    const key = [each.setup, ...each.clients].map((calls) => calls.map(keyOf).join()).join(' | ');
    const known = this.#entries.get(key);
    if (known !== undefined && known.rank <= rank) return;
    const group = this.#groupOf(each.clients.slice(0, 2).map(([call]) => call?.[0] ?? ''));
    const entry: Entry = { ...each, group, rank, orders: known?.orders ?? new Map() };
    this.#entries.set(key, entry);
    if (guess?.isJob === true) this.#addJobGuesses(entry, guess);
    else if (guess !== undefined) group.tasks.add(rank, () => this.#startGuess(entry, guess));
    group.tasks.add(rank + COSTS.enumeration, () => this.#start(entry, []));
  }

  /** A job waits for the other call, and then for the job of that call. */
  #addJobGuesses(entry: Entry, { name: at }: Request): void {
    const waits = ['B1', workersOf(0), workersOf(1)].map((to) => ({ at, to }));
    // A worker that polls would otherwise start only after both calls.
    for (const order of [waits, [{ at: 'B1', to: workersOf(0) }, ...waits]])
      entry.group.tasks.add(entry.rank, () => this.#start(entry, order, true));
  }

  /** On a shared connection, no request can overtake `guess`, so the previous response waits instead. */
  #startGuess(entry: Entry, guess: Request): Promise<void> | void {
    const { name, previous } = guess;
    const isEarly = this.#keepsRequestOrder && previous !== undefined;
    const at = `A1:${isEarly ? responseTo(previous) : name}`;
    return this.#start(entry, [{ at, to: 'B1' }], true)?.then(() => {
      if (!isEarly && this.#keepsRequestOrder)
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
    const schedule = await this.#context.run(entry, (late) =>
      createPreemptingSchedule(late, follow((remaining = [...deviations]))),
    );
    group.isCutShort ||= schedule === null || (remaining.length > 0 && !isGuess);
    if (schedule === null) return;
    const { decisions } = schedule;
    this.#keepsRequestOrder ||= isGuess && isFutile(decisions);
    if (clients.length === 1) {
      if (deviations.length > 0) return;
      // The case without a retry already covers the faults of the job.
      const jobEvents = findJobEvents(clients.flat().length === 1 ? decisions : []);
      const ofCall = findFaults(decisions.filter(({ turn }) => turn.owner === 'A1'));
      const ofJob = findFaults(decisions.filter(({ turn }) => jobEvents.has(turn)));
      for (const fault of [...ofCall, ...ofJob]) this.#addOrder(entry, [fault], COSTS.enumeration);
      return;
    }
    if (decisions.some(({ preempted }) => preempted?.kind === 'answer')) return;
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
      isCutShort: false,
    };
    this.#groups.set(key, group);
    return group;
  }
}
