// Keeps the code that `node:vm` runs inside its simulated process.

import vm from 'node:vm';
import { tryOr } from '../fs/disk.ts';
import { ORIGINAL, patch } from './patch.ts';
import { refuse } from '../process.ts';
import { outside } from '../world.ts';

/** The simulator has replaced parts of these objects, so a context gets those of the main one. */
const SHARED = ['Atomics', 'FinalizationRegistry', 'Intl', 'Temporal', 'WeakRef', 'WebAssembly'];

const prepared = new WeakSet<object>();

/** Gives a context the clock, the random numbers and the background work of the simulation. */
function prepare(context: vm.Context | undefined): symbol {
  if (!context || !vm.isContext(context) || prepared.has(context)) return ORIGINAL;
  prepared.add(context);
  const [global, root] = vm.runInContext('[this, {}.__proto__]', context) as [
    typeof globalThis,
    object,
  ];
  // The program may have given the context objects of its own.
  const isBuiltIn = (name: string): boolean => root.isPrototypeOf(Reflect.get(global, name));
  const replace = (name: string, value: unknown): unknown =>
    Reflect.defineProperty(global, name, { value, writable: true, configurable: true });
  for (const name of SHARED.filter(isBuiltIn)) replace(name, Reflect.get(globalThis, name));
  // The main context's `Math.random` is seeded for each process.
  if (isBuiltIn('Math')) global.Math.random = () => Math.random();
  if (!isBuiltIn('Date')) return ORIGINAL;
  const date = new Proxy(global.Date, {
    construct: (native, args, subclass) =>
      Reflect.construct(native, args.length === 0 ? [Date.now()] : args, subclass),
    apply: () => Date(),
  });
  date.now = () => Date.now();
  replace('Date', (date.prototype.constructor = date));
  return ORIGINAL;
}

const sources = new WeakMap<object, string>();
const checkedSources = new Set<string>();

/** A script declares its variables before its first statement, and may not declare a constant twice. */
function declaresGlobals(source: string): boolean {
  const context = vm.createContext();
  const script = tryOr(null, () => new vm.Script(`throw 0; ${source.replace(/^#!/, '//')}`));
  return [1, 2].some(() => {
    try {
      return script?.runInContext(context);
    } catch (thrown) {
      return thrown !== 0 || vm.runInContext('Object.keys(this).length > 0', context);
    }
  });
}

/** Nothing can remove such a variable, so every node and every later run would share it. */
function refuseDeclarations(source = ''): symbol {
  if (!checkedSources.has(source) && outside(() => declaresGlobals(source)))
    refuse('runInThisContext of node:vm to declare a global variable');
  checkedSources.add(source);
  return ORIGINAL;
}

export function confineContexts(): void {
  vm.Script = new Proxy(vm.Script, {
    construct(native, args, subclass) {
      const script = Reflect.construct(native, args, subclass) as object;
      sources.set(script, String(args[0]));
      return script;
    },
  });
  patch(vm.Script.prototype, {
    runInContext: (_, context: vm.Context) => prepare(context),
    runInThisContext(this: vm.Script) {
      return refuseDeclarations(sources.get(this));
    },
  });
  patch(vm, {
    createScript: (_, source: string, options: vm.ScriptOptions) => new vm.Script(source, options),
    runInThisContext: (_, source: unknown) => refuseDeclarations(String(source)),
    compileFunction: (_, ...[, , options]: Parameters<typeof vm.compileFunction>) =>
      prepare(options?.parsingContext),
  });
}
