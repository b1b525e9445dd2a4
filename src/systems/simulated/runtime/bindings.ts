// Node's own JavaScript for files and sockets runs in the simulator, on replacements of its native
// bindings. These are undocumented, so a member that the simulator does not know is refused.

import process from 'node:process';
import type { Replacement } from './patch.ts';
import { patch } from './patch.ts';
import { refuse } from '../process.ts';

/** The object through which Node.js learns the result of an asynchronous call. */
export interface NativeRequest {
  oncomplete(...results: unknown[]): void;
}

export function bindingOf<Binding>(name: string): Binding {
  const { emitWarning } = process;
  // `process.binding` is deprecated, but users can do nothing about the warning.
  process.emitWarning = () => undefined;
  try {
    return (process as unknown as { binding(name: string): Binding }).binding(name);
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** Finds one of Node's private symbols among the keys of an object. */
export const symbolOf = (owner: object, name: string): symbol =>
  Object.getOwnPropertySymbols(owner).find(({ description }) => description === name) ??
  refuse(`sockets of Node.js ${process.version}`);

/** Returns the names of an object's own functions, without its classes. */
const methodsOf = (owner: object): string[] =>
  Object.entries(Object.getOwnPropertyDescriptors(owner))
    .filter(
      ([name, { value }]) => typeof value === 'function' && !/^[A-Z]|^constructor$/.test(name),
    )
    .map(([name]) => name);

/** Replaces the given functions of a binding, and refuses all its others. */
export function replaceBinding(
  owner: object,
  describe: (name: string) => string,
  replacements: Readonly<Record<string, Replacement>>,
): void {
  for (const name of methodsOf(owner))
    patch(owner, { [name]: replacements[name] ?? (() => refuse(describe(name))) });
}

/** Makes a simulated handle refuse each method that only the native one has. */
export function refuseMissingMethods(simulated: object, native: object, module: string): void {
  for (const name of methodsOf(native))
    if (!(name in simulated)) Reflect.set(simulated, name, () => refuse(`${module} ${name}`));
}
