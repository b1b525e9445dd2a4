// The `globalThis` of one simulated process.

import type { Actor } from '../world.ts';
import { runningActor } from '../world.ts';

const ownVariables = new WeakMap<Actor, Map<PropertyKey, unknown>>();
const exposed = new Set<PropertyKey>();
let hidden: readonly string[] = [];

/** Returns whether a property of the real global object has a separate value in each process. */
export const isProcessVariable = (name: PropertyKey): boolean =>
  exposed.has(name) || hidden.includes(name as string);

/** The global variables that a process has created. */
export const variablesOf = (owner: Actor | null): Map<PropertyKey, unknown> | undefined =>
  owner === null ? undefined : ownVariables.get(owner);

function route(name: PropertyKey, variables: () => Map<PropertyKey, unknown>): void {
  Object.defineProperty(globalThis, name, {
    configurable: true,
    get: () => variables().get(name),
    set: (value: unknown) => void variables().set(name, value),
  });
}

/** Makes a name that a program assigned to `globalThis` also work as a plain identifier. */
function expose(name: PropertyKey): void {
  const real = new Map<PropertyKey, unknown>();
  route(name, () => variablesOf(runningActor()) ?? real);
  exposed.add(name);
}

/** Gives each node its own value of a global variable. Returns a function that undoes this. */
function separate(name: string): () => void {
  const real = new Map<PropertyKey, unknown>([[name, Reflect.get(globalThis, name)]]);
  route(name, () => {
    const own = variablesOf(runningActor());
    return own?.has('process') === true ? own : real;
  });
  return () => {
    if (name in globalThis)
      Object.defineProperty(globalThis, name, { value: real.get(name), writable: true });
  };
}

/**
 * `Function()`, an indirect `eval` and `node:vm` bypass the variables of a module, and use the real global
 * object. Code of linlab that runs as a node must therefore import `node:process` to get the real one.
 */
export function routeRealGlobals(): void {
  for (const name of ['process', 'console', 'global']) separate(name);
}

/** The enumerable globals of Node.js that may have no getter. */
const BUILT_IN =
  /^(?:(?:set|clear)(?:Immediate|Interval|Timeout)|queueMicrotask|structuredClone|atob|btoa|fetch|performance|crypto|navigator|(?:local|session)Storage)$/;

/** Hides the globals that linlab's caller has added, such as a cached client. Returns a function that undoes this. */
export function hideCallerGlobals(): () => void {
  hidden = Object.keys(globalThis).filter((name) => {
    const { configurable, writable } = Object.getOwnPropertyDescriptor(globalThis, name) ?? {};
    return configurable && writable && !BUILT_IN.test(name);
  });
  const undo = hidden.map(separate);
  return () => {
    for (const action of undo) action();
    hidden = [];
  };
}

/** Libraries keep singletons, such as undici's dispatcher, under symbols. No process inherits those. */
const inherits = (name: PropertyKey, isNode: boolean): boolean =>
  name === Symbol.toStringTag ||
  (typeof name === 'string' &&
    name in globalThis &&
    !(isNode ? isProcessVariable(name) : exposed.has(name)));

/** With `isIsolated`, the process may replace built-in globals, because `SharedObjects` restores them. */
export function createGlobalObject(owner: Actor, initial: object, isIsolated: boolean): object {
  const variables = new Map<PropertyKey, unknown>(Object.entries(initial));
  ownVariables.set(owner, variables);
  const isInherited = (name: PropertyKey): boolean => inherits(name, isIsolated);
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
  const enumerable = new Map<PropertyKey, boolean>();
  const isEnumerable = (name: PropertyKey): boolean =>
    enumerable.get(name) ??
    (!isInherited(name) || Object.prototype.propertyIsEnumerable.call(globalThis, name));
  const global = new Proxy(
    {},
    {
      get: (_, name) => get(name),
      set: (_, name, value) => set(name, value),
      has: (_, name) => has(name),
      deleteProperty: (_, name) => variables.delete(name) || true,
      // A property that cannot be changed must also exist on the proxy's target.
      defineProperty(target, name, property) {
        enumerable.set(name, property.enumerable ?? (has(name) && isEnumerable(name)));
        return (
          set(name, property.get === undefined ? property.value : property.get()) &&
          (property.configurable !== false || Reflect.defineProperty(target, name, property))
        );
      },
      getOwnPropertyDescriptor: (target, name) =>
        Reflect.getOwnPropertyDescriptor(target, name) ??
        (has(name)
          ? { value: get(name), writable: true, configurable: true, enumerable: isEnumerable(name) }
          : undefined),
      ownKeys: (target) => [
        ...new Set([
          ...Reflect.ownKeys(globalThis).filter(has),
          ...Reflect.ownKeys(target),
          ...(variables.keys() as Iterable<string>),
        ]),
      ],
    },
  );
  variables.set('global', global).set('globalThis', global);
  return global;
}
