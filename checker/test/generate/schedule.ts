/**
 * Generates the call time, linearization point and return time of each operation. Clients run in a
 * closed loop, with one operation in flight at a time.
 */

import type { RandomInt } from './random.ts';

/**
 * Parallel arrays with one entry per operation, in linearization order. All timestamps are distinct
 * integers.
 */
export interface Schedule {
  readonly process: Int32Array;
  readonly call: Int32Array;
  /** The return timestamps, with `NEVER` for an operation that did not return. */
  readonly end: Int32Array;
}

export const NEVER = -1;

export interface ScheduleOptions {
  readonly operations: number;
  readonly clients: number;
  /**
   * The percentage of operations that never return. After such an operation, the client continues
   * as a new process.
   */
  readonly unknownPercent: number;
}

/**
 * The ranges of the random gap between a client's operations and of an operation's duration, in
 * arbitrary time units.
 */
const GAP = 200;
const DURATION = 2000;

export function generateSchedule(options: ScheduleOptions, randomInt: RandomInt): Schedule {
  const { operations: count } = options;
  const timings = generateTimings(options, randomInt);
  // Each operation has three events: call, effect and return. Pack each event's time and index into
  // one number so that a numeric sort orders them.
  const unit = 2 ** Math.ceil(Math.log2(3 * count + 1));
  const keys = new Float64Array(3 * count);
  for (let i = 0; i < count; i++) {
    keys[3 * i] = (timings.call[i] ?? 0) * unit + 3 * i;
    keys[3 * i + 1] = (timings.effectTime[i] ?? 0) * unit + 3 * i + 1;
    keys[3 * i + 2] = (timings.end[i] ?? 0) * unit + 3 * i + 2;
  }
  keys.sort();
  return rankTimings(timings, keys, unit, count);
}

interface Timings {
  readonly process: Int32Array;
  readonly isUnknown: Uint8Array;
  readonly call: Float64Array;
  readonly effectTime: Float64Array;
  readonly end: Float64Array;
}

function generateTimings(
  { operations, clients, unknownPercent }: ScheduleOptions,
  randomInt: RandomInt,
): Timings {
  const column = (): Float64Array => new Float64Array(operations);
  const timings = {
    process: new Int32Array(operations),
    isUnknown: new Uint8Array(operations),
    call: column(),
    effectTime: column(),
    end: column(),
  };
  const freeAt = Array.from({ length: clients }, () => randomInt(GAP));
  const processOf = Array.from({ length: clients }, (_, client) => client);
  let processes = clients;
  for (let i = 0; i < operations; i++) {
    const client = indexOfEarliest(freeAt);
    const call = (freeAt[client] ?? 0) + 1 + randomInt(GAP);
    const end = call + 2 + randomInt(DURATION);
    timings.process[i] = processOf[client] ?? 0;
    timings.call[i] = call;
    timings.effectTime[i] = call + 1 + randomInt(end - call - 1);
    timings.end[i] = end;
    freeAt[client] = end;
    if (randomInt(100) >= unknownPercent) continue;
    timings.isUnknown[i] = 1;
    processOf[client] = processes++;
    // Half of the indeterminate operations take effect after all others, so their effect is never
    // observed.
    if (randomInt(2) === 0) timings.effectTime[i] = Infinity;
  }
  const last = freeAt.reduce((a, b) => Math.max(a, b), 0) + 1;
  for (let i = 0; i < operations; i++) {
    timings.effectTime[i] = Math.min(timings.effectTime[i] ?? last, last);
  }
  return timings;
}

function indexOfEarliest(times: readonly number[]): number {
  let best = 0;
  for (let i = 1; i < times.length; i++) {
    if ((times[i] ?? 0) < (times[best] ?? 0)) best = i;
  }
  return best;
}

/**
 * Replaces each call and return time with its rank, and sorts the operations into linearization
 * order.
 */
function rankTimings(timings: Timings, keys: Float64Array, unit: number, count: number): Schedule {
  const effectRank = new Int32Array(count);
  const callRank = new Int32Array(count);
  const endRank = new Int32Array(count);
  let rank = 0;
  let effects = 0;
  for (const key of keys) {
    const eventIndex = key % unit;
    const i = Math.floor(eventIndex / 3);
    if (eventIndex % 3 === 0) callRank[i] = rank++;
    else if (eventIndex % 3 === 1) effectRank[i] = effects++;
    else endRank[i] = rank++;
  }
  const process = new Int32Array(count);
  const call = new Int32Array(count);
  const end = new Int32Array(count);
  for (let i = 0; i < count; i++) {
    const position = effectRank[i] ?? 0;
    process[position] = timings.process[i] ?? 0;
    call[position] = callRank[i] ?? 0;
    end[position] = timings.isUnknown[i] === 1 ? NEVER : (endRank[i] ?? 0);
  }
  return { process, call, end };
}
