/**
 * Finds the race in an asynchronous object: many runs, each with other calls in another order; the first
 * one that fails is made as short as it can be and thrown. Called by tests.
 */

import { isDeepStrictEqual } from 'node:util';
import { having, mustCall, mustMakeSense } from './asked.ts';
import { Cases } from './draw.ts';
import type { Arguments } from './draw.ts';
import { EveryOrder } from './every.ts';
import { Exercise } from './exercise.ts';
import { failure, headline } from './failure.ts';
import { alone } from './install.ts';
import { Fickle, oneAtATime } from './itself.ts';
import type { OneAtATime } from './itself.ts';
import type { Judge } from './judge.ts';
import { Undecided, faultOf } from './judge.ts';
import { fileOf, keep, kept, testName } from './kept.ts';
import { sceneOf } from './picture.ts';
import type { Call, Plan } from './plan.ts';
import { planned } from './plan.ts';
import { RealWorkError, realWorkOf } from './real-work.ts';
import type { Made, Run, Subject } from './run.ts';
import { STEPS_MAX, execute } from './run.ts';
import { chance } from './schedules.ts';
import type { Failed, Tried } from './shrink.ts';
import { shrink } from './shrink.ts';
import type { Schedule } from './turn.ts';
import type { Race, Raced, When } from './types.ts';
import { read, written } from './written.ts';

/** Unless `runs` says it: as many, or what a slow machine does in so much time. Runners end tests after 2 to 5 s. */
const RUNS = 1_000;
const RUNS_MS = 1_500;
/** Fewer find little: whoever had no time for more is told so. */
const RUNS_ENOUGH = 250;
const SIZE = { clients: 3, each: 3 } as const;
const LATE_MS = 60_000;
/** Other orders in which a kept failure is tried, once it passes in its own. */
const ORDERS_OF_KEPT = 200;
/** Plans that are drawn at a time. */
const DRAWN = 50;
/** For every order of a case. */
const RUNS_OF_EVERY = 100_000;
/** Small cases of which every order is tried: two clients with two calls at most. */
const SMALL = { clients: 2, each: 2 } as const;
const SMALL_CASES = 100;
/** A run that seems to go on for ever is given so many times as long before it is called that. */
const PATIENCE = 20;

/**
 * Passes when every run was linearizable: when what the callers saw can be explained by the calls taking
 * effect one at a time. Otherwise rejects with a RaceError that shows the shortest failure.
 */
export function race<C extends object, const I>(test: Race<C, I>): Promise<Raced> {
  const name = test.name ?? testName();
  return alone(async () => {
    mustMakeSense(test as unknown as AnyRace);
    return new Search(test as unknown as AnyRace, name).run();
  });
}

/** A race whose types were checked where it was written. */
interface AnyRace extends Omit<
  Race<Record<string, () => unknown>>,
  'calls' | 'then' | 'input' | 'every'
> {
  readonly calls: Arguments;
  readonly then?: Arguments;
  readonly every?: boolean | readonly (readonly Call[])[];
  readonly input?: (call: Call, when: When) => unknown;
}

class Search {
  readonly #test: AnyRace;
  readonly #name: string | null;
  readonly #subject: Subject;
  readonly #itself: OneAtATime | null;
  readonly #judge: Judge<unknown, unknown>;
  readonly #seed: number;
  readonly #cases: Cases;
  readonly #methods: readonly string[];
  readonly #exercise = new Exercise();
  /** Whether anybody has looked at a clock: only then do answers take long. */
  #looks = false;

  constructor(test: AnyRace, name: string | null) {
    const later = new Set<string>();
    this.#test = test;
    this.#name = name;
    this.#seed = test.seed ?? Math.floor(Math.random() * 1e6);
    this.#cases = new Cases(test.calls, test.then ?? {});
    const methods = Object.keys({ ...test.calls, ...test.then });
    this.#methods = methods;
    const object = having('object', test.object, methods);
    this.#subject = { make: object, mayRefuse: test.mayRefuse ?? (() => false), later };
    const make = test.like === undefined ? object : having('like', test.like, methods);
    this.#itself =
      test.model === undefined ? oneAtATime({ make, later }, test.like !== undefined) : null;
    const input = test.input ?? ((call: Call) => call);
    this.#judge = {
      model: (this.#itself?.model ?? test.model) as Judge<unknown, unknown>['model'],
      inputOf:
        this.#itself === null
          ? ({ planned: { call }, atMs }, answeredMs) => input(call, { atMs, answeredMs })
          : (made: Made) => made,
    };
  }

  async run(): Promise<Raced> {
    const { again, every = false } = this.#test;
    if (again !== undefined) {
      const plan = read(again);
      mustCall('again', plan, this.#methods);
      await this.#mustPass(plan, [], true);
      return { runs: 1, complete: false };
    }
    await this.#passKept();
    const raced =
      every === false
        ? await this.#byChance()
        : await this.#inEveryOrder(every === true ? null : planned(every));
    const doubt = raced.runs > 0 ? this.#exercise.doubt(this.#test.inMemory === true) : null;
    if (doubt !== null) console.warn(doubt);
    return raced;
  }

  async #byChance(): Promise<Raced> {
    const { runs = RUNS, clients = SIZE.clients } = this.#test;
    const size = { ...SIZE, clients };
    const since = performance.now();
    const isLate = (): boolean =>
      this.#test.runs === undefined && performance.now() - since > RUNS_MS;
    for (let from = 0; from < runs; from += DRAWN) {
      const plans = await this.#cases.draw(size, this.#seed + from, Math.min(DRAWN, runs - from));
      for (const [at, plan] of plans.entries()) {
        const tried = await this.#attempt(plan, this.#chance(this.#seed + from + at));
        if (tried.fault !== null) await this.#found(tried as Failed, from + at + 1);
        this.#looks ||= tried.run.looked;
        this.#exercise.see(tried.run);
        if (!isLate()) continue;
        const done = from + at + 1;
        if (done < RUNS_ENOUGH) this.#exercise.cut(done);
        return { runs: done, complete: false };
      }
      this.#itself?.forget('too many');
    }
    return { runs, complete: false };
  }

  async #inEveryOrder(calls: Plan['calls'] | null): Promise<Raced> {
    const { runs: runsMax = RUNS_OF_EVERY } = this.#test;
    const plans =
      calls === null
        ? await this.#cases.draw(SMALL, this.#seed, SMALL_CASES)
        : [{ calls, last: [], order: [] }];
    let runs = 0;
    for (const plan of plans) {
      const orders = new EveryOrder();
      do {
        if (runs === runsMax) throw new Error(tooMany(runs));
        const tried = await this.#attempt(plan, orders.schedule);
        runs++;
        if (tried.fault !== null) await this.#found(tried as Failed, runs);
        this.#exercise.see(tried.run);
      } while (orders.advance());
    }
    return { runs, complete: true };
  }

  #chance(seed: number): Schedule {
    return chance(seed, this.#looks ? (this.#test.lateMs ?? LATE_MS) : 0);
  }

  async #attempt(plan: Plan, schedule?: Schedule): Promise<Tried> {
    const tried = await this.#glance(plan, schedule);
    if (tried.fault?.kind !== 'endless') return tried;
    const longer = await execute(this.#subject, tried.run.plan, undefined, STEPS_MAX * PATIENCE);
    const fault = await this.#judged(longer);
    return fault?.kind === 'endless' ? tried : { run: longer, fault };
  }

  /** What seems to go on for ever may yet end. */
  async #glance(plan: Plan, schedule?: Schedule): Promise<Tried> {
    const run = await execute(this.#subject, plan, schedule);
    return { run, fault: await this.#judged(run) };
  }

  async #judged(run: Run): Promise<Tried['fault']> {
    try {
      return await faultOf(this.#judge, run);
    } catch (error) {
      if (error instanceof Undecided) {
        this.#exercise.giveUp();
        return null;
      }
      if (!(error instanceof Fickle)) throw error;
      throw new TypeError(
        `race: the object cannot be its own model: called one call at a time, ${error.message}. Say what is right with \`like\` (an object whose clock shows when each call was made) or \`model\`.`,
        { cause: error },
      );
    }
  }

  /** What failed before comes first: as it was, then in other orders, since the code may have changed. */
  async #passKept(): Promise<void> {
    const file = this.#file;
    const again = file === null ? null : kept(file);
    if (again === null) return;
    const plan = read(again);
    mustCall(String(file), plan, this.#methods);
    const notes = [`This failure was kept in ${String(file)}.`];
    await this.#mustPass(plan, notes, false);
    for (let nth = 0; nth < ORDERS_OF_KEPT; nth++) {
      const tried = await this.#attempt(plan, this.#chance(nth));
      if (tried.fault !== null) await this.#found(tried as Failed, null);
    }
  }

  async #mustPass(plan: Plan, notes: readonly string[], isExact: boolean): Promise<void> {
    const tried = await this.#attempt(plan);
    if (tried.fault === null) return;
    const found = tried as Failed;
    if (!isExact) await this.#found(found, null);
    const told = { run: found.run, again: written(plan), file: null, seed: this.#seed, notes };
    throw failure({ ...told, headline: await headline(this.#judge, found) });
  }

  async #found(found: Failed, nth: number | null): Promise<never> {
    await this.#suspect(found);
    await this.#mustRepeat(found);
    const small = await this.#smallest(found);
    const again = written(small.run.plan);
    const file = this.#file;
    const notes = nth === null ? [] : [`Found in run ${nth} of seed ${this.#seed}.`];
    const told = { run: small.run, again, seed: this.#seed, notes };
    const head = await headline(this.#judge, small);
    const message = failure({ ...told, file: null, headline: head }).message.split('\n');
    const content = { name: this.#name ?? 'race', message, scene: sceneOf(small.run) };
    const isKept = file !== null && again !== null && keep(file, { ...content, again });
    throw failure({ ...told, file: isKept ? file : null, headline: head });
  }

  async #smallest(found: Failed): Promise<Failed> {
    const small = await shrink(this.#lab, found);
    if (small.fault.kind !== 'endless') return small;
    const { fault } = await this.#attempt(small.run.plan);
    return fault?.kind === 'endless' ? small : found;
  }

  /** What does not happen again in the same order hangs on something that the race does not know of. */
  async #mustRepeat({ run, fault }: Failed): Promise<void> {
    const again = await this.#glance(run.plan);
    const seen = (one: Run): unknown[] => one.history.map(({ output }) => output);
    const isSame =
      again.fault?.kind === fault.kind && isDeepStrictEqual(seen(again.run), seen(run));
    if (isSame && fault.kind !== 'stuck') return;
    const [work] = await realWorkOf(() => this.#glance(run.plan));
    if (work !== undefined) throw new RealWorkError(work);
    if (isSame) return;
    const head = `a failure that does not repeat: ${await headline(this.#judge, { run, fault })}`;
    const told = { run, again: written(run.plan), file: null, seed: this.#seed };
    throw failure({ ...told, headline: head, notes: [UNREPEATED] });
  }

  /** Before anything is called wrong: whether the object can be its own model at all. */
  async #suspect({ run }: Failed): Promise<void> {
    if (this.#test.like !== undefined || !(run.looked || run.drew || run.waited)) return;
    this.#itself?.forget('suspicion');
    await this.#judged(run);
  }

  get #lab(): Parameters<typeof shrink>[0] {
    return {
      attempt: (plan, schedule) => this.#glance(plan, schedule),
      plainer: (calls, at) => this.#cases.plainer(calls, at),
      chance: (nth) => this.#chance(nth),
    };
  }

  get #file(): string | null {
    const { keep: folder = 'race-failures' } = this.#test;
    return folder === false || this.#name === null ? null : fileOf(folder, this.#name);
  }
}

const UNREPEATED =
  'The same calls in the same order came to something else the second time. Something in it is neither a call, nor an answer of what is behind `slow`, nor a timer: state that is shared between runs, say.';

const tooMany = (runs: number): string =>
  `race: not every order was tried: there are more than ${runs}. Nothing was found in these. Raise \`runs\`, or take fewer calls.`;
