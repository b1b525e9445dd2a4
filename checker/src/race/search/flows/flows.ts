/**
 * The core of the search with services. It alternates between walks, which build states, and races of
 * the calls between which data flowed in a sequential run.
 */

import type { Call, PlannedCall } from '../../engine/plan.ts';
import type { Rng } from '../../engine/rng.ts';
import { pick } from '../../engine/rng.ts';
import type { Run } from '../../engine/run.ts';
import type { Arguments } from '../directed/arguments.ts';
import { familyOf } from '../directed/paths.ts';
import { responseTo } from '../directed/pauses.ts';
import type { Case } from '../directed/planner.ts';
import type { Deviation } from '../directed/preemptions.ts';
import { Candidates } from './candidates.ts';
import type { Trace, Use } from './traces.ts';
import { callsOf, tracesOf } from './traces.ts';
import { Siblings } from './siblings.ts';
import { Walks } from './walks.ts';

export interface FlowContext {
  readonly args: Arguments;
  readonly clients: number;
  readonly random: Rng;
  readonly fixedSetup: readonly PlannedCall[];
  walk(calls: readonly Call[]): Promise<Run>;
  race(each: Case, order: readonly Deviation[]): Promise<unknown>;
}

export class Flows {
  readonly #context: FlowContext;
  readonly #walks: Walks;
  readonly #siblings: Siblings;
  readonly #candidates = new Candidates();
  /** The methods that read each table or family of keys. */
  readonly #readers = new Map<string, Set<string>>();
  /** The calls of walks, less the weighted calls of races. A walk is due when it is negative. */
  #credit = 0;
  #fruitlessSteps = 0;
  #isSiblingDue = false;

  constructor(context: FlowContext) {
    this.#context = context;
    this.#walks = new Walks(context.args, context.random, context.fixedSetup);
    this.#siblings = new Siblings(context.args, context.fixedSetup);
  }

  /** The number of steps for each method since a walk found a new path, or a race had new paths. */
  get staleness(): number {
    return this.#fruitlessSteps / this.#context.args.methods.length;
  }

  /** The pairs of methods that have a pause left to try. */
  get unfinishedPairs(): [string, string][] {
    const pairs = new Map<string, [string, string]>();
    for (const { paused, rivals } of this.#candidates.untried) {
      const [a = '', b = ''] = [paused, ...rivals].map(({ call }) => call[0]).sort();
      pairs.set(`${a} ${b}`, [a, b]);
    }
    return [...pairs.values()];
  }

  /** Learns from a sequential run. */
  observe(run: Run): void {
    const traces = tracesOf(run);
    for (const [index, trace] of traces.entries()) {
      const earlier = traces.slice(0, index);
      this.#walks.add(trace, earlier);
      this.#siblings.add(trace, earlier);
      this.#candidates.add(trace, earlier);
      // A lone update, such as an increment, tends to return the stored value.
      const showsData = ({ kind }: Use): boolean =>
        kind === 'update' ? trace.uses.length === 1 : kind !== 'insert';
      for (const { tables } of trace.uses.filter(showsData))
        for (const table of tables.map(familyOf))
          this.#readers.set(table, new Set(this.#readers.get(table)).add(trace.call[0]));
    }
  }

  /** Makes one run. With `isFinishing`, the pauses of the unfinished pairs come first. */
  async step(isFinishing: boolean): Promise<void> {
    const { args, clients, fixedSetup } = this.#context;
    const candidates = this.#candidates;
    const untried = isFinishing ? candidates.take(candidates.untried) : undefined;
    const candidate = untried ?? (this.#credit < 0 ? undefined : candidates.take());
    this.#fruitlessSteps++;
    if (candidate === undefined) return this.#walk();
    const { setup, paused, rivals, request, rank, isNew } = candidate;
    if (isNew && rivals.length === 1) this.#fruitlessSteps = 0;
    // Poor candidates call for more walks, unless those have stopped finding paths.
    const weight = Math.min(rank, 2) ** 2 / (1 + this.#walks.fruitless / args.methods.length);
    this.#credit -= (setup.length + 4) * weight;
    const calls = callsOf([...setup, paused, ...rivals], fixedSetup);
    const racing = calls.splice(setup.length);
    const readers = this.#readersOf([paused, ...rivals]).map((method) =>
      args.like(method, ...racing, ...calls.toReversed()),
    );
    const lists = [racing.slice(0, 1), racing.slice(1)];
    const turns = rivals.map((_, index) => `B${index + 1}`);
    // A read that starts after the rivals must see their writes, so it cannot share the paused response.
    if (clients > 2 && !this.#walks.writers.has(paused.call[0])) {
      lists.push(racing.slice(0, 1));
      turns.push('C1');
    }
    await this.#context.race(
      { setup: calls, clients: lists, readers },
      turns.map((to) => ({ at: `A1:${responseTo(request)}`, to })),
    );
  }

  /** Siblings take turns with random walks. */
  async #walk(): Promise<void> {
    const walk = async (calls: readonly Call[]): Promise<Trace[]> => {
      this.#credit += 1 + calls.length;
      return tracesOf(await this.#context.walk(calls));
    };
    const hasRunSiblings = this.#isSiblingDue && (await this.#siblings.step(walk));
    this.#isSiblingDue = !hasRunSiblings;
    if (!hasRunSiblings) await walk(this.#walks.next());
    if (this.#walks.fruitless === 0) this.#fruitlessSteps = 0;
  }

  /** Returns methods that read the changed tables. One that also writes could repair the damage, so it comes last. */
  #readersOf(traces: readonly Trace[]): string[] {
    const { random } = this.#context;
    const { writers } = this.#walks;
    const tables = traces.flatMap(({ changes }) => changes.flatMap(({ changed }) => changed));
    const methods = [...new Set(tables.map(familyOf))].flatMap((table) => {
      const all = [...(this.#readers.get(table) ?? [])];
      const pure = all.filter((method) => !writers.has(method));
      return pure.length > 0 || all.length === 0 ? pure : [pick(random, all)];
    });
    return [...new Set(methods)]
      .map((method) => ({ method, rank: random() + Number(writers.has(method)) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ method }) => method);
  }
}
