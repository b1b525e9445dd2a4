/**
 * Generates seeded histories for benchmarks and tests. Each operation takes effect at one point
 * within its interval, so the history is linearizable by construction. A violation is injected by
 * changing results in a provably invalid way.
 */

import type { Operation } from '../../src/index.ts';
import { classes } from './classes.ts';
import type { HistoryClass } from './classes.ts';
import { createRandomInt } from './random.ts';
import type { Schedule } from './schedule.ts';
import { NEVER, generateSchedule } from './schedule.ts';
import type { Workload } from './workloads.ts';

/** The name of a history class, such as `register-unique` or `queue`. */
export type ClassName = keyof typeof classes;

/** Options for `generate`. */
export interface GenerateOptions {
  /** The number of operations, from 0 to 2^22. */
  readonly operations: number;
  /**
   * The number of concurrent clients, from 1 to 10,000. Each client almost always has one operation
   * in flight. Default: `5`.
   */
  readonly clients?: number;
  /** The random seed. The same seed and options always produce the same history. Default: `1`. */
  readonly seed?: number;
  /** The verdict that the generated history must have. Default: `linearizable`. */
  readonly verdict?: 'linearizable' | 'violation';
  /**
   * The percentage of operations that never return, as an integer from 0 to 100. About half of
   * those operations take effect. Default: `0`.
   */
  readonly unknownPercent?: number;
}

type ClassOf<K extends ClassName> = (typeof classes)[K];
type InputOf<K extends ClassName> =
  ClassOf<K> extends HistoryClass<infer _N, infer I, infer _O> ? I : never;
type OutputOf<K extends ClassName> =
  ClassOf<K> extends HistoryClass<infer _N, infer _I, infer O> ? O : never;

/** A generated history and the name of its model. */
export interface GeneratedHistory<K extends ClassName> {
  /** The name of the model to check the history against. */
  readonly model: ClassOf<K>['model'];
  /** The operations in call order. All timestamps are distinct integers. */
  readonly operations: readonly Operation<InputOf<K>, OutputOf<K>>[];
}

/**
 * Generates a history of the given class. Throws `RangeError` for an invalid option. Throws `Error`
 * if a violation is requested but none can be injected for this class, size and seed.
 *
 * @example
 * ```ts
 * const { model, operations } = generate('queue', { operations: 1000, seed: 7 });
 * checkOperations(models[model], operations).verdict; // 'linearizable'
 * ```
 */
export function generate<K extends ClassName>(
  kind: K,
  options: GenerateOptions,
): GeneratedHistory<K> {
  const {
    operations,
    clients = 5,
    seed = 1,
    unknownPercent = 0,
    verdict = 'linearizable',
  } = options;
  if (!['linearizable', 'violation'].includes(verdict)) {
    throw new RangeError(`verdict must be linearizable or violation, but received ${verdict}`);
  }
  requireIntegerInRange(operations, 'operations', 0, 2 ** 22);
  requireIntegerInRange(clients, 'clients', 1, 10_000);
  requireIntegerInRange(unknownPercent, 'unknownPercent', 0, 100);
  // TypeScript cannot infer the input and output types from a lookup by the type parameter `K`.
  const historyClass = classes[kind] as unknown as HistoryClass<
    ClassOf<K>['model'],
    InputOf<K>,
    OutputOf<K>
  >;
  const randomInt = createRandomInt(seed);
  const schedule = generateSchedule({ operations, clients, unknownPercent }, randomInt);
  const validHistory = runWorkload(historyClass.machine(), schedule, randomInt);
  if (verdict !== 'violation') return { model: historyClass.model, operations: validHistory };
  const invalidHistory = historyClass.spoil?.(validHistory);
  if (invalidHistory !== undefined)
    return { model: historyClass.model, operations: invalidHistory };
  const reason =
    historyClass.spoil === null
      ? 'this class does not support provable violations'
      : 'no suitable operation was found. Try more operations or another seed.';
  throw new Error(
    `cannot inject a violation into ${kind} (${operations} operations, seed ${seed}): ${reason}`,
  );
}

function requireIntegerInRange(value: number, name: string, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  throw new RangeError(`${name} must be an integer from ${min} to ${max}, but received ${value}`);
}

function runWorkload<I, O>(
  workload: Workload<I, O>,
  { process, call, end }: Schedule,
  randomInt: (bound: number) => number,
): Operation<I, O>[] {
  const operations: Operation<I, O>[] = [];
  for (let i = 0; i < process.length; i++) {
    const { input, output } = workload(randomInt);
    operations.push(createOperation(process[i] ?? 0, input, output, call[i] ?? 0, end[i] ?? NEVER));
  }
  return operations.sort((a, b) => a.call - b.call);
}

/**
 * Uses complete object literals so that operations share a memory layout, which keeps property
 * access fast.
 */
function createOperation<I, O>(
  process: number,
  input: I,
  output: O,
  call: number,
  end: number,
): Operation<I, O> {
  if (end === NEVER) return { process, input, call, return: null };
  return { process, input, output, call, return: end };
}
