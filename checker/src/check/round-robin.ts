/**
 * Searches partitions round-robin, smallest first and with a growing state quota, so that an
 * intractable partition cannot hide a violation in another. If the model has a specialized search,
 * it alternates with the general search within each partition.
 */

import type { Model } from '../model.ts';
import type { UnknownCause } from '../result.ts';
import type { SearchStatus } from '../search/search.ts';
import type { Partition } from '../timeline.ts';
import { monitorOf } from '../monitors/attach-monitor.ts';
import { stopCause } from './budget.ts';
import type { Budget } from './budget.ts';
import {
  needsWindows,
  sizeOf,
  startGeneralSearch,
  startSpecializedSearch,
} from './running-search.ts';
import type { CheckContext, RunningSearch } from './running-search.ts';

/**
 * The number of states that a partition may explore in the first round. The quota doubles in each
 * round.
 */
const INITIAL_QUOTA = 1 << 12;
/**
 * The number of states that the general search explores before the specialized search starts. The
 * monitor's `headStart` adds more states per operation.
 */
const HEAD_START = 1 << 8;
/**
 * The fraction of a partition's quota that goes to the specialized search when both searches are
 * active.
 */
const SPECIALIZED_SHARE = 7 / 8;
/** The windowed search gets less, because it rarely proves a violation. */
const WINDOWED_SHARE = 1 / 2;
/** The number of states to explore between checks of the clock, the abort signal and memory use. */
const STATES_PER_POLL = 1 << 7;
/**
 * A search continues after cache eviction only if memory use has dropped to this fraction of the
 * limit.
 */
const MAX_USAGE_AFTER_EVICTION = 0.75;

export type RoundRobinResult =
  | { readonly kind: 'linearizable'; readonly orders: readonly Int32Array[] }
  | { readonly kind: 'violation'; readonly part: Partition }
  | {
      readonly kind: 'unknown';
      readonly cause: UnknownCause;
      /** The smallest undecided partition. */
      readonly part: Partition;
      /** The number of undecided partitions. */
      readonly open: number;
      readonly explained: number;
    };

/** The searches of one partition, kept from round to round. */
interface PartitionTask {
  readonly part: Partition;
  /**
   * The search that works for any model. Like `own`, it is undefined until it starts, and null if
   * it has ended or is unavailable.
   */
  general: RunningSearch | null | undefined;
  /** The search specialized for the model's data type. */
  own: RunningSearch | null | undefined;
  /** The search that found a linearization, if any. */
  found: RunningSearch | undefined;
  /**
   * The best progress of either search: how many consecutive operations, in return order, it has
   * linearized.
   */
  explained: number;
}

/**
 * Searches `partitions`, which must be sorted smallest first, until there is a verdict or a limit
 * is reached. Yields whenever the limits are polled.
 */
export function* searchRoundRobin<S, I, O>(
  check: CheckContext<S, I, O>,
  partitions: readonly Partition[],
): Generator<undefined, RoundRobinResult> {
  const tasks = partitions.map((part): PartitionTask => {
    return { part, general: undefined, own: undefined, found: undefined, explained: 0 };
  });
  try {
    return yield* runRounds(check, tasks);
  } finally {
    for (const task of tasks) releaseTask(check.budget, task);
  }
}

function* runRounds<S, I, O>(
  check: CheckContext<S, I, O>,
  tasks: readonly PartitionTask[],
): Generator<undefined, RoundRobinResult> {
  const { budget, model } = check;
  const orders: Int32Array[] = [];
  const outOfMemory: PartitionTask[] = [];
  let queue = tasks;
  for (let roundQuota = INITIAL_QUOTA; queue.length > 0; roundQuota *= 2) {
    const paused: PartitionTask[] = [];
    let remaining = queue.length;
    for (const task of queue) {
      const quota = remaining === 1 ? budget.statesLeft : Math.ceil(budget.statesLeft / remaining);
      const isAlone = queue.length === 1 && headStartOf(model, task.part) === Infinity;
      const status = yield* runTask(check, task, isAlone ? quota : Math.min(quota, roundQuota));
      if (status === 'violation') return { kind: 'violation', part: task.part };
      if (status === 'time' || status === 'aborted') {
        return undecidedResult(
          status,
          [...outOfMemory, ...paused, ...queue.slice(-remaining)],
          task,
        );
      }
      remaining--;
      if (status === 'paused') paused.push(task);
      if (status === 'memory') outOfMemory.push(task);
      if (status === 'linearizable' && task.found !== undefined) {
        orders.push(task.found.order());
        budget.decided++;
      }
      if (status !== 'paused') releaseTask(budget, task);
    }
    const [first] = paused;
    if (first !== undefined && budget.statesLeft <= 0) {
      return undecidedResult('states', [...outOfMemory, ...paused], first);
    }
    queue = paused;
  }
  const [first] = outOfMemory;
  return first === undefined
    ? { kind: 'linearizable', orders }
    : undecidedResult('memory', outOfMemory, first);
}

function undecidedResult(
  cause: UnknownCause,
  open: readonly PartitionTask[],
  first: PartitionTask,
): RoundRobinResult {
  let smallest = first;
  for (const other of open) if (sizeOf(other.part) < sizeOf(smallest.part)) smallest = other;
  const { part, explained } = smallest;
  return { kind: 'unknown', cause, part, open: open.length, explained };
}

function releaseTask(budget: Budget, task: PartitionTask): void {
  task.general = releaseSearch(budget, task.general);
  task.own = releaseSearch(budget, task.own);
}

function releaseSearch(budget: Budget, search: RunningSearch | null | undefined): null {
  search?.end();
  budget.memoryUsed -= search?.heldBytes ?? 0;
  return null;
}

/** Returns the number of states that the general search explores before a second search starts. */
function headStartOf<S, I, O>(model: Model<S, I, O>, part: Partition): number {
  if (needsWindows(model, part)) return INITIAL_QUOTA + sizeOf(part);
  const monitor = monitorOf(model);
  if (monitor?.explore === undefined) return Infinity;
  return HEAD_START + sizeOf(part) * (monitor.headStart ?? 0);
}

/** Runs a partition's searches for a total of at most `quota` more states. */
function* runTask<S, I, O>(
  check: CheckContext<S, I, O>,
  task: PartitionTask,
  quota: number,
): Generator<undefined, SearchStatus | UnknownCause> {
  const { budget } = check;
  const cause = stopCause(budget, budget.statesUsed);
  if (cause !== undefined) return cause;
  if (task.general === undefined) task.general = startGeneralSearch(check, task.part) ?? null;
  const { general, part } = task;
  const headStartStates = headStartOf(check.model, part);
  const hasSpecialized = headStartStates !== Infinity;
  let remaining = quota;
  if (general !== null && general.explored() < headStartStates) {
    const headStart = Math.min(quota, headStartStates - general.explored());
    const status = yield* advanceSearch(budget, task, general, headStart);
    if (status === 'linearizable') task.found = general;
    if (!hasSpecialized || (status !== 'paused' && status !== 'memory')) return status;
    if (status === 'memory') task.general = releaseSearch(budget, general);
    remaining -= headStart;
    if (remaining === 0) return 'paused';
  }
  return hasSpecialized ? yield* runBothSearches(check, task, remaining) : 'memory';
}

/**
 * Runs the specialized search and then the general search. Returns `memory` if neither can continue
 * within the memory limit.
 */
function* runBothSearches<S, I, O>(
  check: CheckContext<S, I, O>,
  task: PartitionTask,
  quota: number,
): Generator<undefined, SearchStatus | UnknownCause> {
  const { budget } = check;
  if (task.own === undefined) task.own = startSpecializedSearch(check, task.part) ?? null;
  const share = needsWindows(check.model, task.part) ? WINDOWED_SHARE : SPECIALIZED_SHARE;
  let remaining = quota;
  for (const kind of ['own', 'general'] as const) {
    const search = task[kind];
    if (search === undefined || search === null) continue;
    const before = search.explored();
    const isShared = kind === 'own' && task.general !== null;
    const status = yield* advanceSearch(
      budget,
      task,
      search,
      isShared ? Math.ceil(remaining * share) : remaining,
    );
    if (status === 'linearizable') task.found = search;
    if (status !== 'paused' && status !== 'memory') return status;
    if (status === 'memory') task[kind] = releaseSearch(budget, search);
    remaining -= search.explored() - before;
  }
  return task.own === null && task.general === null ? 'memory' : 'paused';
}

/**
 * Runs one search for at most `quota` more states, polling the clock, the abort signal and memory
 * use regularly.
 */
function* advanceSearch(
  budget: Budget,
  task: PartitionTask,
  search: RunningSearch,
  quota: number,
): Generator<undefined, SearchStatus | UnknownCause> {
  const before = search.explored();
  const goal = before + quota;
  let status: SearchStatus | UnknownCause;
  do {
    yield;
    status =
      stopCause(budget, budget.statesUsed + search.explored() - before) ??
      reserveMemory(budget, search) ??
      search.run(Math.min(goal, search.explored() + STATES_PER_POLL));
    const gain = Math.max(0, search.furthest() - task.explained);
    task.explained += gain;
    budget.newlyExplained += gain;
  } while (status === 'paused' && search.explored() < goal);
  const used = search.explored() - before;
  budget.statesUsed += used;
  budget.statesLeft -= used;
  return status;
}

/**
 * Reserves memory for the search's next batch of states. Returns `memory` if too little is
 * available even after cache eviction.
 */
function reserveMemory(budget: Budget, search: RunningSearch): 'memory' | undefined {
  const otherBytes = budget.memoryUsed - search.heldBytes;
  let bytes = search.bytes(STATES_PER_POLL);
  if (otherBytes + bytes > budget.memoryMax) {
    search.evict();
    bytes = search.bytes(STATES_PER_POLL);
    if (otherBytes + bytes > budget.memoryMax * MAX_USAGE_AFTER_EVICTION) return 'memory';
  }
  search.heldBytes = bytes;
  budget.memoryUsed = otherBytes + bytes;
  return undefined;
}
