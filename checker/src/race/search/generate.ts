/**
 * Generates test cases: the calls of each client and their arguments. Calls conflict only if they
 * use the same key, and independently generated keys rarely collide. Each case therefore reuses a
 * small pool of values.
 */

import { inspect, isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { copyPlainData } from '../engine/copy.ts';
import { formatValue } from '../engine/format-value.ts';
import type { Rng } from '../engine/rng.ts';
import { createRng, pick } from '../engine/rng.ts';
import type { Call, Plan, PlannedCall } from '../engine/plan.ts';
import { mapReferences, referencesIn } from '../engine/references.ts';
import { isReference } from '../engine/values.ts';
import type { CallLists, Producer } from '../engine/workflow.ts';
import { planWorkflow } from '../engine/workflow.ts';

type Arbitrary = fc.Arbitrary<unknown>;

/** Maps each method name to the arbitraries that generate its arguments. */
export type MethodArbitraries = Readonly<Record<string, readonly Arbitrary[] | undefined>>;

export interface CaseSize {
  readonly clients: number;
  /** The maximum number of calls per client. */
  readonly callsPerClient: number;
}

/**
 * The number of values sampled from each arbitrary per batch. Each case picks its arguments from
 * these samples.
 */
const SAMPLE_COUNT = 50;

/**
 * The possible numbers of distinct values per argument in a case. The first argument is usually a
 * key, which should repeat. Later arguments are usually payloads, which should vary.
 */
const KEY_POOL_SIZES = [1, 2, 2] as const;
const VALUE_POOL_SIZES = [2, 3, Infinity] as const;

export class CaseGenerator {
  readonly #calls: MethodArbitraries;
  readonly #then: MethodArbitraries;
  readonly #setup: readonly PlannedCall[];
  #shrinkSamples: Samples | undefined;

  constructor(
    calls: MethodArbitraries,
    then: MethodArbitraries,
    setup: readonly PlannedCall[] = [],
  ) {
    // The package installs beside any version of fast-check, because only `race` needs it.
    if (parseInt(fc.__version) < 3)
      throw new Error(
        `race needs fast-check 3 or newer, but found ${fc.__version}. Upgrade it with: npm install --save-dev fast-check@4`,
      );
    this.#setup = setup;
    this.#calls = calls;
    this.#then = then;
  }

  /** Generates `count` cases. The same seed always produces the same cases. */
  async generate(
    { clients, callsPerClient }: CaseSize,
    seed: number,
    count: number,
    methods: readonly string[] = Object.keys(this.#calls),
  ): Promise<readonly Plan[]> {
    // Invert the seed so that the cases are independent of the first run's schedule, which uses the
    // same seed.
    const random = createRng(~seed);
    const valuesOf = await this.#sample(seed);
    const takesObjects = Object.values(this.#calls).some(
      (list) =>
        list?.[0] !== undefined &&
        valuesOf(list[0]).all.some((value) => isReference(value) && !('$result' in value)),
    );
    const commandShare = methods.length === 1 || takesObjects ? 0.6 : 0.1;
    return Array.from({ length: count }, (): Plan => {
      const pool = new ArgumentPool(random, valuesOf, random() < commandShare);
      const call = (): Call => pool.call(pick(random, methods), this.#calls);
      const calls = (): readonly Call[] =>
        Array.from({ length: 1 + Math.floor(random() * callsPerClient) }, call);
      const lists = {
        clients: Array.from({ length: clientCount(random, clients) }, calls),
        last: Object.keys(this.#then).map((method) => pool.call(method, this.#then)),
      };
      return this.plan(lists, (method) => pool.call(method, this.#calls));
    });
  }

  /** Plans a given case. Each `then` method is called with every key of the case that it accepts. */
  async planListed(clients: CallLists['clients'], seed: number): Promise<Plan> {
    const samples = await this.#sample(seed);
    const pool = new ArgumentPool(createRng(~seed), samples, false);
    const usedValues = distinctOf(clients.flat().flatMap((call) => call.slice(1)));
    const finalCalls = Object.entries(this.#then).flatMap(([method, list]): Call[] => {
      const key = list?.[0];
      const generatedCall = pool.call(method, this.#then);
      const keys = usedValues.filter(
        (value) => key !== undefined && canGenerate(key, value, samples),
      );
      return keys.length === 0
        ? [generatedCall]
        : keys.map((value) => [method, value, ...generatedCall.slice(2)]);
    });
    return this.plan({ clients, last: finalCalls }, (method) => pool.call(method, this.#calls));
  }

  plan(lists: CallLists, produce: Producer): Plan {
    return planWorkflow(this.#setup, lists, (method, nth) => {
      if (Object.hasOwn(this.#calls, method)) return produce(method, nth);
      if (this.#setup.some(({ call }) => call[0] === method)) return null;
      throw new TypeError(
        `race: resultOf('${method}') needs a call to ${method}. List the method in \`calls\` or \`setup\`.`,
      );
    });
  }

  /** Returns distinct values for each argument of each method. Equal arbitraries get equal values. */
  async sampleArguments(
    option: 'calls' | 'then',
    seed: number,
  ): Promise<Map<string, (readonly unknown[])[]>> {
    const samples = await this.#sample(seed);
    return new Map(
      Object.entries(option === 'calls' ? this.#calls : this.#then).map(([method, list = []]) => [
        method,
        list.map((arbitrary) => samples(arbitrary).distinct),
      ]),
    );
  }

  /**
   * Yields variants of `calls` in which one argument of the call at `index` is simpler. Each
   * replacement is tried first in every call that uses the value, then in this call only.
   */
  async *shrinkArguments(
    calls: readonly PlannedCall[],
    index: number,
  ): AsyncIterable<readonly PlannedCall[]> {
    const target = calls[index];
    if (target === undefined) return;
    const samples = (this.#shrinkSamples ??= await this.#sample(0));
    const [method, ...args] = target.call;
    for (const [argumentIndex, value] of args.entries()) {
      for (const simplerValue of shrinkValue(
        this.#arbitraryOf(method, argumentIndex),
        value,
        samples,
      )) {
        if (referencesIn([value]).length === 0)
          yield calls.map((entry) => ({
            ...entry,
            call: this.#replaceArgument(entry.call, value, simplerValue, samples),
          }));
        yield calls.with(index, {
          ...target,
          call: [method, ...args.with(argumentIndex, simplerValue)],
        });
      }
    }
  }

  async #sample(seed: number): Promise<Samples> {
    const samples = new Map<Arbitrary, Values>();
    const lists = [...Object.values(this.#calls), ...Object.values(this.#then)];
    for (const arbitrary of new Set(lists.flatMap((list) => list ?? [])))
      samples.set(arbitrary, await sampleValues(arbitrary, seed));
    return (arbitrary) => samples.get(arbitrary) ?? { all: [], distinct: [] };
  }

  #replaceArgument(
    [method, ...args]: Call,
    value: unknown,
    simplerValue: unknown,
    samples: Samples,
  ): Call {
    const changed = args.map((argument, argumentIndex) =>
      isDeepStrictEqual(argument, value) &&
      canGenerate(this.#arbitraryOf(method, argumentIndex), simplerValue, samples)
        ? simplerValue
        : argument,
    );
    return [method, ...changed];
  }

  #arbitraryOf(method: string, argumentIndex: number): Arbitrary {
    return (this.#calls[method] ?? this.#then[method])?.[argumentIndex] ?? fc.constant(undefined);
  }
}

/**
 * Chooses the number of clients for a case. Some races need every client, while others are masked
 * by a third client's calls.
 */
const clientCount = (random: Rng, maxClients: number): number =>
  maxClients <= 2 || random() < 0.6 ? maxClients : 2 + Math.floor(random() * (maxClients - 2));

/** The small set of argument values that the calls of one case share. */
class ArgumentPool {
  readonly #random: Rng;
  readonly #valuesOf: Samples;
  readonly #windows: Window[] = [];
  #sharedField: string | undefined;

  /** Whether first arguments are treated as commands, which must differ, instead of keys. */
  readonly #hasCommands: boolean;

  constructor(random: Rng, valuesOf: Samples, hasCommands: boolean) {
    this.#hasCommands = hasCommands;
    this.#random = random;
    this.#valuesOf = valuesOf;
  }

  call(method: string, arbitraries: MethodArbitraries): Call {
    return [
      method,
      ...(arbitraries[method] ?? []).map((arbitrary, argumentIndex) =>
        this.#pickArgument(arbitrary, argumentIndex),
      ),
    ];
  }

  /**
   * Picks an argument value. Equivalent arbitraries produce the same samples, so `get` and `put`
   * use the same keys.
   */
  #pickArgument(arbitrary: Arbitrary, argumentIndex: number): unknown {
    const random = this.#random;
    const { from, size } = (this.#windows[argumentIndex] ??= {
      from: Math.floor(random() * SAMPLE_COUNT),
      size: pick(random, argumentIndex === 0 ? KEY_POOL_SIZES : VALUE_POOL_SIZES),
    });
    const { all, distinct } = this.#valuesOf(arbitrary);
    if (argumentIndex === 0 && this.#hasCommands) return this.#pickCommand(arbitrary, all, from);
    if (size === Infinity) return pick(random, all);
    return distinct[(from + Math.floor(random() * size)) % distinct.length];
  }

  /**
   * Picks a random command object. If the arbitrary allows it, one field, such as the key, has the
   * same value in all commands of the case.
   */
  #pickCommand(arbitrary: Arbitrary, all: readonly unknown[], anchorIndex: number): unknown {
    const command = pick(this.#random, all);
    const anchor = all[anchorIndex];
    if (!isReference(command) || !isReference(anchor)) return command;
    const fields = Object.keys(anchor).filter((key) => key in command);
    if (fields.length === 0) return command;
    const field = (this.#sharedField ??= pick(this.#random, fields));
    const related = copyPlainData(command) as object;
    if (related === command || !(field in command)) return command;
    Reflect.set(related, field, Reflect.get(anchor, field));
    return arbitrary.canShrinkWithoutContext(related) ? related : command;
  }
}

interface Window {
  readonly from: number;
  readonly size: number;
}

interface Values {
  /** All samples, including duplicates, which preserves the arbitrary's distribution. */
  readonly all: readonly unknown[];
  readonly distinct: readonly unknown[];
}

type Samples = (arbitrary: Arbitrary) => Values;

async function sampleValues(arbitrary: Arbitrary, seed: number): Promise<Values> {
  // `sample` returns an array in fast-check 4 and a promise in fast-check 5.
  const all = await Promise.resolve(fc.sample(arbitrary, { seed, numRuns: SAMPLE_COUNT }));
  return { all, distinct: distinctOf(all) };
}

export function distinctOf<T>(all: readonly T[]): T[] {
  return [...new Set(all)].filter(
    (value, index, list) =>
      !isReference(value) || list.findIndex((other) => isDeepStrictEqual(other, value)) === index,
  );
}

/**
 * Returns simpler alternatives to `value`, simplest first. If the arbitrary cannot shrink the
 * value, as with a mapped arbitrary, shorter samples are used instead.
 */
function shrinkValue(arbitrary: Arbitrary, value: unknown, samples: Samples): Iterable<unknown> {
  const references = referencesIn([value]);
  if (references.length > 0) {
    // The simpler values must refer to the same calls.
    const rebind = (sample: unknown, index = 0): unknown =>
      mapReferences(sample, (other) => {
        const own = references[index++];
        return own?.$result === other.$result && own.path === other.path ? own : other;
      });
    const sizeOf = (each: unknown): number => inspect(each, { depth: null }).length;
    return samples(arbitrary)
      .distinct.map((sample) => rebind(sample))
      .filter((sample) => sizeOf(sample) < sizeOf(value))
      .sort((a, b) => sizeOf(a) - sizeOf(b));
  }
  if (arbitrary.canShrinkWithoutContext(value))
    return arbitrary.shrink(value, undefined).map((candidate) => candidate.value);
  const size = formatValue(value).length;
  const byLength = (a: unknown, b: unknown): number =>
    formatValue(a).length - formatValue(b).length;
  return samples(arbitrary)
    .distinct.filter((sample) => formatValue(sample).length < size)
    .sort(byLength);
}

const canGenerate = (arbitrary: Arbitrary, value: unknown, samples: Samples): boolean =>
  arbitrary.canShrinkWithoutContext(value) ||
  samples(arbitrary).all.some((sample) => isDeepStrictEqual(sample, value));
