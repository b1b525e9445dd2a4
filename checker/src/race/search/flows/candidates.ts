/** Derives races from sequential calls that used the same rows, and ranks them. */

import { isDeepStrictEqual } from 'node:util';
import { first } from '../../engine/pending-event.ts';
import { excludes, feeds } from './rows.ts';
import type { Trace, Use } from './traces.ts';
import { causesOf, readsFrom, refersTo } from './traces.ts';
import { SETUP_CALLS_MAX } from './walks.ts';

const WRITERS_PER_CALL = 3;

/** A candidate of a lower rank runs first. These are the amounts by which each property raises the rank. */
const COSTS = {
  /** A lock, WATCH or snapshot seems to cover the pause. */
  guarded: 2,
  /** The same, but the pause precedes the commit, so it exposes a write that escapes the transaction. */
  commit: 1.5,
  /** The rival at that pause is a lone statement on the same key. No other pause can test such a pair. */
  commitAndStatement: 0.5,
  /** No call has used more data after this request, and the method has been paused before. */
  lastRequest: 2,
  /** The rivals change only the rows of a later request. The pause still fixes a snapshot or a place in a queue. */
  early: 1.5,
  /** The paused call is the one that ran first. */
  reversed: 0.3,
  /** The setup lacks a call whose changes the paused call saw. */
  inexact: 0.4,
  /** A method that can write has never done so after such a setup, so its call will probably be rejected. */
  rejected: 0.8,
  secondRival: 0.6,
  setupCall: 0.04,
  /** It applies for each doubling of the runs in each class of the candidate. */
  runs: 0.3,
} as const;

interface Method {
  /** The requests after which it has used more data or committed. */
  readonly innerRequests: Set<string>;
  /** For each situation in which it was called, whether it has ever changed data there. */
  readonly effects: Map<string, boolean>;
  isWriter: boolean;
  hasPaused: boolean;
}

/** After `setup`, the response to `request` of `paused` waits while the `rivals` run. */
export interface Candidate {
  readonly setup: readonly Trace[];
  readonly paused: Trace;
  readonly rivals: readonly Trace[];
  readonly request: string;
  /** The keys that it shares with similar candidates, from coarse to fine. */
  readonly classes: readonly [
    methods: string,
    pause: string,
    paths: string,
    keys: string,
    state: string,
  ];
  /** The situations of the paused call and of the first rival. */
  readonly situations: readonly (readonly [method: string, situation: string])[];
  readonly cost: number;
}

/** Describes the data that a call finds after `setup` by the paths that have written it. */
const situationOf = ({ causes }: Trace, setup: readonly Trace[]): string =>
  causes
    .filter((each) => setup.includes(each))
    .map(({ path }) => path)
    .join();

/** Predicts whether the requests in `others` can run while `paused` waits after `use`. */
function predict(paused: Trace, use: Use, others: readonly Use[]): 'open' | 'guarded' | 'deadlock' {
  if (paused.isSnapshot) return 'guarded';
  const blocked = others.find((other) => use.held.some((held) => excludes(held, other)));
  if (blocked === undefined) return 'open';
  const later = paused.uses.slice(paused.uses.indexOf(use) + 1);
  const taken = blocked.held.slice(0, -1);
  return taken.some((held) => later.some((next) => excludes(held, next))) ? 'deadlock' : 'guarded';
}

interface Pause {
  readonly use: Use;
  readonly outcome: ReturnType<typeof predict> | 'commit';
  readonly cost: number;
}

/** Returns the requests of `paused` after which it may matter that the `rivals` run. */
function findPauses(paused: Trace, rivals: readonly Trace[], sharesKey: boolean): Pause[] {
  const others = rivals.flatMap(({ uses }) => uses);
  const contended = paused.uses.filter((use) =>
    others.some((other) => feeds(other, use) || (use.held.length === 0 && feeds(use, other))),
  );
  return paused.uses.flatMap((use): Pause | [] => {
    const outcome = predict(paused, use, others);
    const guarded = outcome === 'guarded' ? COSTS.guarded : 0;
    const isContended = outcome === 'deadlock' || contended.includes(use);
    const precedesCommit = use === paused.changes.at(-1) && use.held.length > 0;
    if (precedesCommit && rivals.length === 1 && (guarded > 0 || !isContended)) {
      const isStatement = others.length === 1 && first(others).held.length === 0;
      const cost = isStatement && sharesKey ? COSTS.commitAndStatement : COSTS.commit;
      return { use, outcome: 'commit', cost };
    }
    if (isContended) return { use, outcome, cost: guarded };
    const isEarly = use === paused.uses[0] && use.kind === 'read' && contended.length > 0;
    return isEarly ? { use, outcome, cost: COSTS.early + guarded } : [];
  });
}

export class Candidates {
  readonly #waiting = new Map<string, Candidate>();
  readonly #runs = new Map<string, number>();
  readonly #methods = new Map<string, Method>();

  /** The candidates with two calls whose methods have never raced at that pause. */
  get untried(): Candidate[] {
    return [...this.#waiting.values()].filter(
      (each) => each.rivals.length === 1 && this.#isInner(each) && !this.#runs.has(each.classes[1]),
    );
  }

  /** Removes the best candidate. `isNew` tells whether its paths have never raced at its pause with such arguments. */
  take(among?: readonly Candidate[]): (Candidate & { rank: number; isNew: boolean }) | undefined {
    let best: Candidate | undefined;
    let rank = Infinity;
    for (const each of among ?? this.#waiting.values()) {
      const own = each.cost < rank ? this.#rankOf(each) : Infinity;
      if (own < rank) {
        best = each;
        rank = own;
      }
    }
    if (best === undefined) return undefined;
    const isNew = this.#isInner(best) && !this.#runs.has(best.classes[3]);
    this.#waiting.delete(best.classes[4]);
    for (const key of best.classes) this.#runs.set(key, (this.#runs.get(key) ?? 0) + 1);
    const method = this.#methods.get(best.paused.call[0]);
    if (method !== undefined) method.hasPaused = true;
    return { ...best, rank, isNew };
  }

  #isInner({ paused, request }: Candidate): boolean {
    return this.#methods.get(paused.call[0])?.innerRequests.has(request) === true;
  }

  #rankOf(candidate: Candidate): number {
    const isDue =
      this.#isInner(candidate) || !this.#methods.get(candidate.paused.call[0])?.hasPaused;
    let rank = candidate.cost + (isDue ? 0 : COSTS.lastRequest);
    for (const key of candidate.classes)
      rank += COSTS.runs * Math.log2(1 + (this.#runs.get(key) ?? 0));
    for (const [name, situation] of candidate.situations) {
      const method = this.#methods.get(name);
      if (method?.isWriter === true && method.effects.get(situation) === false)
        rank += COSTS.rejected;
    }
    return rank;
  }

  #learn(trace: Trace): void {
    const { call, uses, changes, causes } = trace;
    const method: Method = this.#methods.get(call[0]) ?? {
      innerRequests: new Set(),
      effects: new Map(),
      isWriter: false,
      hasPaused: false,
    };
    this.#methods.set(call[0], method);
    const situation = situationOf(trace, causes);
    const hasEffect = changes.length > 0;
    method.isWriter ||= hasEffect;
    if (method.effects.get(situation) !== true) method.effects.set(situation, hasEffect);
    for (const use of uses)
      if (use !== uses.at(-1) || (hasEffect && use.held.length > 0))
        method.innerRequests.add(use.name);
  }

  /** Adds the races of `trace` with itself and with the calls in `earlier`. */
  add(trace: Trace, earlier: readonly Trace[]): void {
    const { uses, causes } = trace;
    this.#learn(trace);
    if (readsFrom(uses, trace)) this.#addPauses(causesOf([trace], earlier), trace, [trace], 0);
    const deadlocking = earlier.filter((other) =>
      uses.some((use) => predict(trace, use, other.uses) === 'deadlock'),
    );
    for (const rival of new Set([...causes.slice(-WRITERS_PER_CALL), ...deadlocking]))
      this.#addRivals(trace, [rival], earlier);
    // Two calls in one pause can restore a value that the paused call has checked.
    if (causes.length > 1) this.#addRivals(trace, causes.slice(-2), earlier);
  }

  #addRivals(trace: Trace, rivals: readonly Trace[], earlier: readonly Trace[]): void {
    // The calls that build on a rival cannot be part of the setup.
    const omitted = new Set(rivals);
    for (const each of earlier)
      if (each.causes.some((cause) => omitted.has(cause))) omitted.add(each);
    if ([...omitted].some((each) => refersTo(trace, each))) return;
    const available = earlier.filter((each) => !omitted.has(each));
    const setup = causesOf([...rivals, trace], available);
    const isExact = trace.causes.every((each) => rivals.includes(each) || !omitted.has(each));
    const cost = isExact ? 0 : COSTS.inexact;
    this.#addPauses(setup, trace, rivals, cost + COSTS.secondRival * (rivals.length - 1));
    if (rivals.length === 1) this.#addPauses(setup, first(rivals), [trace], cost + COSTS.reversed);
  }

  #addPauses(setup: readonly Trace[], paused: Trace, rivals: readonly Trace[], base: number): void {
    if (setup.length > SETUP_CALLS_MAX) return;
    const others = rivals.flatMap(({ uses }) => uses);
    const [method, ...args] = paused.call;
    const [rivalMethod, ...rivalArgs] = first(rivals).call;
    const shared = args.map((arg) => rivalArgs.findIndex((each) => isDeepStrictEqual(each, arg)));
    // A call that repeats one of the setup may have no effect left.
    const repeats = [paused, ...rivals].map(({ call }) =>
      setup.some((each) => isDeepStrictEqual(each.call, call)),
    );
    const situations = [paused, first(rivals)].map(
      (each) => [each.call[0], situationOf(each, setup)] as const,
    );
    const sizes = [...paused.uses, ...others].map(({ size }) => size).join();
    const sharesKey = rivalArgs.length === 0 || shared.includes(0);
    for (const { use, outcome, cost: ofPause } of findPauses(paused, rivals, sharesKey)) {
      const methods = `${method} ${rivalMethod} ${outcome}`;
      const pause = `${methods} ${use.name}`;
      const paths = [pause, paused.path, ...rivals.map(({ path }) => path)].join();
      const keys = `${paths} ${shared.join()} ${repeats.join()}`;
      const state = `${keys} ${sizes} ${setup.length}`;
      const cost = base + COSTS.setupCall * setup.length + ofPause;
      if (this.#runs.has(state) || (this.#waiting.get(state)?.cost ?? Infinity) <= cost) continue;
      const classes = [methods, pause, paths, keys, state] as const;
      this.#waiting.set(state, {
        setup,
        paused,
        rivals,
        request: use.name,
        classes,
        situations,
        cost,
      });
    }
  }
}
