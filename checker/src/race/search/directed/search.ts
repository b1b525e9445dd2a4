/** The default search. It divides its work between flows, learning, the planned cases and random cases. */

import { isDeepStrictEqual } from 'node:util';
import type { PlanProgress } from '../coverage.ts';
import { Flows } from '../flows/flows.ts';
import type { CaseGenerator } from '../generate.ts';
import type { Schedule } from '../../engine/pending-event.ts';
import type { Call, Plan } from '../../engine/plan.ts';
import { clientsOf, isSetup } from '../../engine/plan.ts';
import type { Rng } from '../../engine/rng.ts';
import { createRng } from '../../engine/rng.ts';
import type { Run } from '../../engine/run.ts';
import type { Runner } from '../../runner.ts';
import type { CheckedRun, FailedRun } from '../../oracle/check-run.ts';
import { keyOf } from '../../oracle/sequential-model.ts';
import type { CallLists } from '../../engine/workflow.ts';
import { withoutOrphans } from '../../engine/workflow.ts';
import type { Arguments } from './arguments.ts';
import { Learner } from './learner.ts';
import type { Path } from './paths.ts';
import { mayAffect, usesMemory } from './paths.ts';
import type { Case, Group } from './planner.ts';
import { Planner } from './planner.ts';
import { createPreemptingSchedule, follow } from './preemptions.ts';

/**
 * The share of the calls that each activity makes while it has work. Conflict detection is only a
 * guess and knows no timers, so `blind` ignores all that was learned.
 */
const SHARES = { learn: 2.5, plan: 5, flows: 36, blind: 1.8 } as const;
/** The share of learning once it has stopped finding paths. */
const LATE_LEARNING_SHARE = 1;
/** The share of learning while it shortens setups, which makes all later runs cheaper. */
const SHORTENING_SHARE = 10;
/** The share of flows in a test with faults or jobs, which only the plan covers. */
const REDUCED_FLOW_SHARE = 8;
const FLOW_SHARE_MIN = 0.4;
const READERS_MAX = 3;

type Activity = keyof typeof SHARES;

export interface SearchContext {
  readonly runner: Runner;
  readonly cases: CaseGenerator;
  readonly args: Arguments;
  readonly finalArgs: Arguments;
  readonly clients: number;
  readonly preemptions: number;
  readonly hasInvariant: boolean;
  /** Returns whether only later calls can reveal what these methods wrote. */
  needsReaders(methods: readonly string[]): boolean;
  /** Executes, checks and counts a run. */
  run(plan: Plan, createSchedule?: () => Schedule): Promise<CheckedRun>;
  record(failure: FailedRun): Promise<void>;
  onLearningRun(): void;
  runBlind(): Promise<Plan>;
}

export class DirectedSearch {
  readonly #context: SearchContext;
  readonly #random: Rng;
  readonly #learner: Learner;
  readonly #planner: Planner;
  readonly #flows: Flows | undefined;
  readonly #plans = new WeakMap<Case, Plan>();
  /** The blind runs start late, because a few planned runs find most races. */
  readonly #spent: Record<Activity, number> = { learn: 0, plan: 0, flows: 0, blind: 12 };
  #stepCost = 0;
  #hasFaults = false;

  constructor(context: SearchContext) {
    this.#context = context;
    this.#random = createRng(context.runner.seed ^ 0x5bd1e995);
    this.#planner = new Planner({
      ...context,
      hasFaults: () => this.#hasFaults,
      isCurrent: (path) => this.#learner.isCurrent(path),
      isRejection: (path) => this.#learner.isRejection(path),
      run: (each, create) => this.#runCase(each, create),
    });
    this.#learner = new Learner(context.args, this.#random, {
      onPath: (path) => this.#planner.addPath(path, this.#learner.paths),
      onBoundary: (...boundary) => this.#planner.addBoundary(...boundary),
    });
    if (context.runner.services === null || context.clients < 2) return;
    this.#flows = new Flows({
      args: context.args,
      clients: context.clients,
      random: createRng(context.runner.seed ^ 0x2545f491),
      fixedSetup: context.runner.setup,
      walk: (calls) => this.#runSequence(calls),
      race: (each, order) =>
        this.#runCase(each, (late) => createPreemptingSchedule(late, follow([...order]))),
    });
  }

  get hasWork(): boolean {
    const hasPlan = !this.#learner.rounds.isEmpty || this.#planner.hasWork;
    return hasPlan || (this.#flows?.unfinishedPairs ?? []).length > 0;
  }

  get progress(): PlanProgress {
    const { groups } = this.#planner;
    const flowPairs = this.#flows?.unfinishedPairs ?? [];
    const isFinished = ({ tasks, isCutShort, methods }: Group): boolean =>
      tasks.isEmpty && !isCutShort && !flowPairs.some((pair) => isDeepStrictEqual(pair, methods));
    const pairs = groups.filter(({ methods }) => methods.length === 2);
    const faults = groups.filter(({ methods }) => methods.length === 1);
    const pairOf = ({ methods: [a = '', b = ''] }: Group): [string, string] => [a, b];
    const unplanned = flowPairs.filter(
      (pair) => !pairs.some(({ methods }) => isDeepStrictEqual(pair, methods)),
    );
    const untried = pairs.filter(({ runs }) => runs === 0).length;
    const { rounds, isCutShort } = this.#learner;
    const unchecked = [
      !faults.every(isFinished) && 'unfinished-faults',
      !rounds.isEmpty && 'unlearned-setups',
      isCutShort && 'unplanned-paths',
      groups.some((group) => group.isCutShort) && 'unplanned-orders',
      this.#planner.hasQueuedCalls && this.#context.runner.services !== null && 'shared-connection',
    ] as const;
    return {
      isFinished: !this.hasWork && !isCutShort && groups.every(isFinished),
      hasWork: this.hasWork,
      finishedPairs: pairs.filter(isFinished).map(pairOf),
      unfinishedPairs: [...pairs.filter((group) => !isFinished(group)).map(pairOf), ...unplanned],
      untriedPairs: untried,
      unchecked: unchecked.filter((code) => code !== false),
    };
  }

  /** Makes a run of the activity that is furthest behind its share, or of the `requested` one. */
  async step(requested?: 'blind'): Promise<void> {
    const { rounds, isStale } = this.#learner;
    const { hasWork, hasUntried } = this.#planner;
    const shares: Record<Activity, number> = {
      learn: rounds.isEmpty
        ? 0
        : rounds.rank < 0
          ? SHORTENING_SHARE
          : !isStale || !hasWork
            ? SHARES.learn
            : LATE_LEARNING_SHARE,
      plan: hasWork ? SHARES.plan * (hasUntried ? 2 : 1) : 0,
      flows: this.#flowShare,
      blind: SHARES.blind * (hasWork ? 1 : 2),
    };
    const activity =
      requested ??
      (Object.keys(shares) as Activity[])
        .filter((name) => shares[name] > 0)
        .reduce((a, b) => (this.#spent[b] < this.#spent[a] ? b : a));
    this.#stepCost = 1;
    if (activity === 'learn') await this.#learner.step((calls) => this.#runSequence(calls));
    else if (activity === 'plan') await this.#planner.step();
    else if (activity === 'flows') await this.#flows?.step(!hasWork);
    else this.#charge(await this.#context.runBlind(), true);
    this.#spent[activity] += this.#stepCost / shares[activity];
  }

  get #flowShare(): number {
    const flows = this.#flows;
    if (flows === undefined) return 0;
    if (!this.#planner.hasWork && flows.unfinishedPairs.length > 0) return SHARES.flows;
    const hasJobs = this.#learner.paths.some(({ requests }) => requests.some(({ isJob }) => isJob));
    const share = this.#hasFaults || hasJobs ? REDUCED_FLOW_SHARE : SHARES.flows;
    return Math.max(FLOW_SHARE_MIN, share / 2 ** flows.staleness);
  }

  /**
   * Estimates the calls of a run and of the sequential runs that check a new case. The true number
   * depends on caches and repetitions, through which time could steer the search.
   */
  #charge({ calls, last }: Plan, isNew: boolean): void {
    const needsOrders = isNew && this.#context.runner.sequentialModel !== null;
    const orders = needsOrders ? clientsOf(calls.filter((call) => !isSetup(call))).length : 0;
    this.#stepCost += (calls.length + last.length) * (1 + orders);
  }

  /** Races a method against itself, after the setup that lets it succeed if that is known. */
  async exercise(method: string): Promise<void> {
    const { args, clients } = this.#context;
    if (!args.methods.includes(method)) return;
    const find = (outcome: 'hasSucceeded' | 'hasCompleted'): Path | undefined =>
      this.#learner.paths.find((path) => path.method === method && path[outcome]);
    while (find('hasCompleted') === undefined && this.#learner.rounds.rank <= 1)
      await this.#learner.step((calls) => this.#runSequence(calls));
    const { setup = [], call = args.like(method) } =
      find('hasSucceeded') ?? find('hasCompleted') ?? {};
    await this.#runCase({ setup, clients: [[call], [call]].slice(0, clients) }, (late) =>
      createPreemptingSchedule(late, (_, [to]) => (to === undefined ? undefined : { to })),
    );
  }

  #plan(lists: CallLists): Plan {
    const { cases, args } = this.#context;
    return cases.plan(lists, (method, nth) => {
      // Two results are more likely to conflict if they have the same parent.
      const call = args.like(method);
      return args.shift(call, (at) => ('$result' in Object(call[at + 1]) ? 0 : nth));
    });
  }

  #finalCalls(calls: readonly Call[]): Call[] {
    const { finalArgs } = this.#context;
    return finalArgs.methods.flatMap((method) => finalArgs.forKeysOf(method, calls));
  }

  async #runSequence(calls: readonly Call[]): Promise<Run> {
    const { runner } = this.#context;
    const run = await runner.executeSequence(this.#plan({ setup: calls, clients: [] }));
    this.#charge(run.plan, false);
    this.#context.onLearningRun();
    this.#hasFaults ||= run.faults.size > 0;
    this.#flows?.observe(run);
    if (await runner.acceptSequence(run)) return run;
    const last = this.#finalCalls(calls);
    const attempt = await this.#context.run(this.#plan({ clients: [calls], last }));
    const hasPassed = attempt.fault === null || attempt.fault.kind === 'data';
    const fault = hasPassed && run.limitsReached.size === 0 ? await runner.recheck(run, 0) : null;
    // A failure that does not recur still counts, but an invariant may need the final calls.
    if (fault !== null && (fault.kind !== 'invariant' || last.length === 0))
      await this.#context.record({ run, fault });
    return run;
  }

  /** Returns the calls that need no setup: one for each method, and then other paths and arguments. */
  get openingCalls(): Call[] {
    const { args } = this.#context;
    const calls = args.methods.map((method) => args.like(method));
    const learned = this.#learner.paths.flatMap(({ setup, call }) =>
      setup.length === 0 ? [call] : [],
    );
    const all = [...calls, ...learned, ...calls.map((call) => args.shift(call, () => 1))];
    return [...new Map(all.map((call) => [keyOf(call), call])).values()];
  }

  /** Adds the calls that read the outcome of a case. `late` has their IDs. */
  planOf(each: Case): { readonly plan: Plan; readonly late: ReadonlySet<string> } {
    const [own = [], ...others] = each.clients;
    const calls = each.clients.flat();
    const plan =
      this.#plans.get(each) ??
      this.#plan({
        setup: each.setup,
        clients: [[...own, ...this.#readersOf(calls, each.readers)], ...others],
        last: this.#finalCalls(calls),
      });
    this.#plans.set(each, plan);
    const readers = plan.calls.filter(({ client }) => client === 'A').slice(own.length);
    return { plan, late: new Set(readers.map(({ id }) => id)) };
  }

  async #runCase<S extends Schedule>(
    each: Case,
    create: (late: ReadonlySet<string>) => S,
  ): Promise<{ schedule: S; hasFailed: boolean } | null> {
    const isNew = !this.#plans.has(each);
    const { plan, late } = this.planOf(each);
    this.#charge(plan, isNew);
    let schedule: S | null = null;
    const { run, fault } = await this.#context.run(plan, () => (schedule = create(late)));
    if (fault?.kind !== 'invariant' && this.#mayHideDamage(plan, late))
      await this.#runWithout(plan, late, create);
    // A failed run leads to further orders too, because they may do more harm.
    const isUnchecked =
      fault === null ? this.#context.runner.evidence.isUndecided(run) : run.hasLagged;
    return isUnchecked || schedule === null ? null : { schedule, hasFailed: fault !== null };
  }

  /** A reader that writes too may repair the damage before the invariant sees it. */
  #mayHideDamage({ calls }: Plan, readers: ReadonlySet<string>): boolean {
    const methods = calls.filter(({ id }) => readers.has(id)).map(({ call }) => call[0]);
    const mayWrite = (path: Path): boolean =>
      methods.includes(path.method) && (path.writes.length > 0 || usesMemory(path));
    return this.#context.hasInvariant && this.#learner.paths.some(mayWrite);
  }

  /** The run is not counted, so that an invariant takes no runs from the comparison of results. */
  async #runWithout(
    plan: Plan,
    readers: ReadonlySet<string>,
    create: (late: ReadonlySet<string>) => Schedule,
  ): Promise<void> {
    const { runner } = this.#context;
    const calls = withoutOrphans([
      ...plan.calls.filter(({ id }) => !readers.has(id)),
      ...plan.last,
    ]);
    const last = plan.last.filter((call) => calls.includes(call));
    const { run, fault } = await runner.attemptFully(
      { calls: calls.filter((call) => !last.includes(call)), last, order: [] },
      () => runner.limitIdling(create(readers)),
    );
    if (fault !== null) await this.#context.record({ run, fault });
  }

  /** Returns calls whose results depend on what `calls` write, because a lost update shows only later. */
  #readersOf(calls: readonly Call[], known?: readonly Call[]): Call[] {
    const { args, finalArgs } = this.#context;
    const methods = calls.map(([method]) => method);
    if (!this.#context.needsReaders(methods)) return [];
    if (known !== undefined) return known.slice(0, READERS_MAX);
    const { paths } = this.#learner;
    const writers = paths.filter(({ method }) => methods.includes(method));
    const affected = args.methods.filter((method) =>
      paths.some(
        (path) =>
          path.method === method &&
          writers.some((each) => mayAffect(each, path) || (usesMemory(each) && usesMemory(path))),
      ),
    );
    // A reader may fill a cache, so one path without writes is enough.
    const readers = affected.filter((method) =>
      paths.some(
        (path) => path.method === method && path.hasSucceeded && !this.#learner.hasEffect(path),
      ),
    );
    const isPure = (method: string): boolean =>
      paths.every((path) => path.method !== method || !this.#learner.hasEffect(path));
    const pure = readers.filter((method) => isPure(method) || methods.includes(method));
    const candidates = pure.some(isPure) || finalArgs.methods.length > 0 ? pure : affected;
    // Repeating a racing call could repair its lost update before another call has seen the loss.
    const riskOf = (method: string): number =>
      isPure(method) ? -1 : Number(methods.includes(method));
    const chosen = candidates
      .filter((method) => !finalArgs.methods.includes(method))
      .map((method) => ({ method, rank: this.#random() + riskOf(method) }))
      .sort((a, b) => a.rank - b.rank)
      .flatMap(({ method }) => args.forKeysOf(method, calls));
    const canSee = (reader: Call): boolean =>
      reader.length === 1 ||
      calls.some((call) => call.slice(1).some((arg) => isDeepStrictEqual(arg, reader[1])));
    // A lookup by key may write too, as when it renews a session, and still be the only way to see the data.
    const lookup = [...chosen, ...this.#finalCalls(calls)].some(canSee)
      ? undefined
      : affected
          .flatMap((method) => args.forKeysOf(method, calls))
          .find((call) => call.length === 2 && canSee(call));
    return (lookup ? [lookup, ...chosen] : chosen).slice(0, READERS_MAX);
  }
}
