/** Arguments that stand for the result of an earlier call. */

import * as fc from 'fast-check';
import type { ResultArbitrary } from '../arbitrary.ts';
import { deepCopy } from './copy.ts';
import { isContainer, isReference as isObject } from './values.ts';

/** A reference is plain data, so that it can be copied and stored in a replay string. */
export interface Reference {
  /** The method that produces the result. */
  readonly $result: string;
  readonly path: string;
  /** The position of the producer among the earlier calls of its method. -1 selects the latest. */
  readonly nth?: number;
  /** The ID of the producer, once the reference is part of a plan. */
  readonly call?: string;
}

const ARBITRARIES = new WeakMap<object, Reference>();

/**
 * Generates an argument that is the result of an earlier call to `method`, or the field of that result
 * at the dotted `path`. `race` makes such a call first if there is none. It skips the dependent call
 * if the earlier one throws, or if the value is null or undefined.
 *
 * @example
 * ```ts
 * await race({
 *   object: () => ({ create: async () => ({ id: 1 }), pay: async (id: number) => id > 0 }),
 *   calls: { create: [], pay: [resultOf('create', 'id')] },
 * });
 * ```
 */
export function resultOf<const M extends string, const P extends string = ''>(
  method: M,
  path: P = '' as P,
): ResultArbitrary<NoInfer<M>, NoInfer<P>> {
  if (typeof method !== 'string' || typeof path !== 'string')
    throw new TypeError(
      "race: `resultOf` takes the name of a method and an optional path, as in resultOf('create', 'body.id')",
    );
  const refuse = (): never => {
    throw new TypeError(
      `race: resultOf('${method}') cannot be transformed, because it has no value until its call runs. Select a field with a path, or convert the value in the method that receives it.`,
    );
  };
  const at = (nth: number): Reference =>
    Object.defineProperty({ $result: method, path, nth }, Symbol.toPrimitive, { value: refuse });
  const arbitrary = fc.constantFrom(at(0), at(1), at(-1));
  ARBITRARIES.set(arbitrary, at(-1));
  return Object.assign(arbitrary, { map: refuse, filter: refuse, chain: refuse });
}

/** Copies plain data, and replaces each reference or `resultOf` arbitrary in it. */
export function mapReferences<T>(value: T, replace: (reference: Reference) => unknown): T {
  return deepCopy(value, (object) => {
    const listed = ARBITRARIES.get(object);
    if (listed !== undefined) return replace(listed);
    if (!isContainer(object)) return object;
    return '$result' in object && 'path' in object ? replace(object as Reference) : undefined;
  }) as T;
}

export function referencesIn(args: readonly unknown[]): Reference[] {
  const found: Reference[] = [];
  if (args.some(isObject)) mapReferences(args, (reference) => found.push(reference));
  return found;
}

export const formatReference = ({ $result, path }: Reference): string =>
  `<${$result}${path === '' ? '' : `.${path}`}>`;

/** The results of the calls of one execution, by call ID. */
export class Results extends Map<string, unknown> {
  /** Returns the first reference of a call that has no value. Such a call is skipped. */
  findMissing(call: readonly unknown[]): Reference | undefined {
    return referencesIn(call).find((reference) => this.#valueOf(reference) === null);
  }

  /** Copies an argument. A result keeps its identity, because it may be a handle. */
  readonly resolve = <T>(value: T): T => mapReferences(value, (each) => this.#valueOf(each));

  #valueOf({ call = '', path }: Reference): unknown {
    const keys = path === '' ? [] : path.split('.');
    return keys.reduce((value, key) => Reflect.get(Object(value), key), this.get(call)) ?? null;
  }
}
