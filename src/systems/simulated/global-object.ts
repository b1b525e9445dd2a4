// The `globalThis` of one simulated process.

import type { Actor } from './world.ts';
import { runningActor } from './world.ts';

const ownVariables = new WeakMap<Actor, Map<PropertyKey, unknown>>();
const exposed = new Set<PropertyKey>();

/** Returns whether a property of the real global object has a separate value in each process. */
export const isProcessVariable = (name: PropertyKey): boolean => exposed.has(name);

/** The global variables that a process has created. */
export const variablesOf = (owner: Actor | null): Map<PropertyKey, unknown> | undefined =>
  owner === null ? undefined : ownVariables.get(owner);

/** Makes a name that a program assigned to `globalThis` also work as a plain identifier. */
function expose(name: PropertyKey): void {
  const real = new Map<PropertyKey, unknown>();
  const variables = (): Map<PropertyKey, unknown> => variablesOf(runningActor()) ?? real;
  Object.defineProperty(globalThis, name, {
    configurable: true,
    get: () => variables().get(name),
    set: (value: unknown) => void variables().set(name, value),
  });
  exposed.add(name);
}

/** Libraries keep singletons, such as undici's dispatcher, under symbols. No process inherits those. */
const isInherited = (name: PropertyKey): boolean =>
  name === Symbol.toStringTag ||
  (typeof name === 'string' && name in globalThis && !exposed.has(name));

/** With `isIsolated`, the process may replace built-in globals, because `SharedObjects` restores them. */
export function createGlobalObject(owner: Actor, initial: object, isIsolated: boolean): object {
  const variables = new Map<PropertyKey, unknown>(Object.entries(initial));
  ownVariables.set(owner, variables);
  const set = (name: PropertyKey, value: unknown): boolean => {
    if (isIsolated && !variables.has(name) && isInherited(name))
      return Reflect.defineProperty(globalThis, name, { value, writable: true });
    if (typeof name === 'string' && !(name in globalThis)) expose(name);
    variables.set(name, value);
    return true;
  };
  const has = (name: PropertyKey): boolean => variables.has(name) || isInherited(name);
  const get = (name: PropertyKey): unknown =>
    variables.has(name) || !isInherited(name) ? variables.get(name) : Reflect.get(globalThis, name);
  const global = new Proxy(
    {},
    {
      get: (_, name) => get(name),
      set: (_, name, value) => set(name, value),
      has: (_, name) => has(name),
      deleteProperty: (_, name) => variables.delete(name) || true,
      // A property that cannot be changed must also exist on the proxy's target.
      defineProperty: (target, name, property) =>
        set(name, property.get === undefined ? property.value : property.get()) &&
        (property.configurable !== false || Reflect.defineProperty(target, name, property)),
      getOwnPropertyDescriptor: (target, name) =>
        Reflect.getOwnPropertyDescriptor(target, name) ??
        (has(name) ? { value: get(name), writable: true, configurable: true } : undefined),
    },
  );
  variables.set('global', global).set('globalThis', global);
  return global;
}
