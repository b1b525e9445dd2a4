/** Sends each call of a Node function either to a virtual clock or to the original function. */

import type { Replacements } from '../replacements.ts';
import type { CurrentClock, VirtualClock } from './clock.ts';
import type { Callback } from './handles.ts';

/** Returned by a virtual implementation to let Node handle the call, usually to reject its arguments. */
export const NATIVE = Symbol('native');

export type Route = (
  owner: object,
  name: string,
  virtual: (clock: VirtualClock, ...args: never[]) => unknown,
  /** Recognizes a call for Node by its first argument, because finding the clock can take a stack trace. */
  isNative?: (argument: unknown) => boolean,
) => void;

export function createRoute(replacements: Replacements, current: CurrentClock): Route {
  return (owner, name, virtual, isNative) => {
    // Browser-like test environments remove some globals, such as setImmediate.
    if (typeof Reflect.get(owner, name) !== 'function') return;
    const isImmediate = name.endsWith('Immediate') || name === 'yield';
    replacements.replace(owner as Record<string, Callback>, name, (native) => {
      function routed(this: unknown, ...args: unknown[]): unknown {
        const clock = isNative?.(args[0]) ? undefined : current(isImmediate);
        const result = clock === undefined ? NATIVE : virtual(clock, ...(args as never[]));
        return result === NATIVE ? native.apply(this, args) : result;
      }
      // Keeps `name`, `length`, `hrtime.bigint` and the hook for `util.promisify`.
      const { prototype: _, ...properties } = Object.getOwnPropertyDescriptors(native);
      return Object.defineProperties(routed, properties);
    });
  };
}
