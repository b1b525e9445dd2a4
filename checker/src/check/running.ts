/**
 * The searches of one partition as turns.ts runs them: the general one and, where the data type has it, one
 * of its own. Each has its share of the budget's memory.
 */

import type { Operation } from '../history.ts';
import type { Model } from '../model.ts';
import type { PartView } from '../monitors/monitor.ts';
import { monitorOf } from '../monitors/monitored.ts';
import {
  endSearch,
  forgetSegments,
  foundOrder,
  planBytesAhead,
  runSearch,
  searchBytes,
  startSearch,
} from '../search/search.ts';
import type { Step } from '../search/search.ts';
import type { Part, Timeline } from '../timeline.ts';
import { isOverOf } from './budget.ts';
import type { Budget } from './budget.ts';
import { searchedModel } from './stand-ins.ts';

export interface Check<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
  readonly timeline: Timeline;
  readonly budget: Budget;
}

export interface Running {
  entered(): number;
  run(enteredMax: number): Step;
  /** How many returns it has passed at most. */
  furthest(): number;
  order(): Int32Array;
  bytes(more: number): number;
  /** Lets go of what is the least use. */
  forget(): void;
  end(): void;
  /** Bytes as the budget counts them. */
  held: number;
}

/** Operations from which on a partition is measured before its search begins. */
const LARGE = 1 << 12;

/** Undefined: there is no room for it. Only a large partition can be too large. */
export function startGeneral<S, I, O>(
  { model, operations, timeline, budget }: Check<S, I, O>,
  part: Part,
): Running | undefined {
  if (
    sizeOf(part) >= LARGE &&
    budget.memoryUsed + planBytesAhead(timeline, part) > budget.memoryMax
  ) {
    return undefined;
  }
  const searched = searchedModel(model, operations, callsOf(timeline, part));
  const search = startSearch(searched, operations, timeline, part);
  return {
    entered: () => search.entered,
    run: (enteredMax) => runSearch(search, enteredMax),
    furthest: () => search.furthest,
    order: () => foundOrder(search),
    bytes: (more) => searchBytes(search, more),
    forget: () => forgetSegments(search),
    end: () => endSearch(search),
    held: 0,
  };
}

/** Undefined: the data type has none, or none for this partition. */
export function startOwn<S, I, O>(check: Check<S, I, O>, part: Part): Running | undefined {
  const own = monitorOf(check.model)?.explore?.(viewOf(check, part));
  if (own === undefined) return undefined;
  return {
    entered: () => own.entered(),
    run: (enteredMax) => own.run(enteredMax),
    furthest: () => own.furthest?.() ?? 0,
    order: () => own.order(),
    bytes: (more) => own.bytes(more),
    forget: () => undefined,
    end: () => undefined,
    held: 0,
  };
}

/** One partition as its fast path sees it. */
export function viewOf<S, I, O>(
  { operations, timeline, budget }: Omit<Check<S, I, O>, 'model'>,
  part: Part,
): PartView<I, O> {
  const { callAt, returnAt } = timeline;
  const calls = callsOf(timeline, part);
  const returns = timeline.returns.subarray(part.returnFrom, part.returnTo);
  return { operations, callAt, returnAt, calls, returns, isOver: isOverOf(budget) };
}

export function callsOf(timeline: Timeline, part: Part): Int32Array {
  return timeline.calls.subarray(part.callFrom, part.callTo);
}

export function sizeOf(part: Part): number {
  return part.callTo - part.callFrom;
}
