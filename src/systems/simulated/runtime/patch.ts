// Replaces functions of Node.js for simulated processes. All other code keeps the original ones.

import type { SimulatedProcess } from '../process.ts';
import { currentProcess } from '../process.ts';

/** Returned by a replacement to let the original function handle the call. */
export const ORIGINAL = Symbol('original');

// The replaced functions have many overloads, so each replacement declares its own parameters.
export type Replacement = (this: never, process: SimulatedProcess, ...args: never[]) => unknown;

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** Permanently replaces the named functions of `owner`. A function that it lacks is skipped. */
export function patch(owner: object, replacements: Readonly<Record<string, Replacement>>): void {
  for (const [name, replacement] of Object.entries(replacements)) {
    const original = Reflect.get(owner, name) as AnyFunction | undefined;
    if (typeof original !== 'function') continue;
    const routed = function (this: unknown, ...args: unknown[]): unknown {
      const process = currentProcess();
      const result =
        process === null ? ORIGINAL : (replacement as AnyFunction).call(this, process, ...args);
      if (result !== ORIGINAL) return result;
      return new.target === undefined
        ? original.apply(this, args)
        : Reflect.construct(original, args, new.target);
    };
    // Keeps `name`, `prototype`, `realpath.native` and the hooks for `util.promisify`.
    const { prototype: _, ...properties } = Object.getOwnPropertyDescriptors(original);
    if ('prototype' in original) routed.prototype = original.prototype as object;
    Object.setPrototypeOf(routed, Object.getPrototypeOf(original) as object);
    const { enumerable = false } = Object.getOwnPropertyDescriptor(owner, name) ?? {};
    const value = Object.defineProperties(routed, properties);
    Reflect.defineProperty(owner, name, { value, enumerable, writable: true, configurable: true });
  }
}

/** Builds the same replacement for each of the space-separated names. */
export const forEachName = (
  names: string,
  create: (name: string) => Replacement,
): Record<string, Replacement> =>
  Object.fromEntries(names.split(' ').map((name) => [name, create(name)]));
