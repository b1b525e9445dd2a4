// Loads modules into one simulated process, which gets its own copy of each.

import Module, { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileModule, resolveModule } from './compile.ts';
import type { Globals } from './globals.ts';
import type { SimulatedProcess } from './process.ts';
import { refuse } from './process.ts';
import { outside } from './world.ts';
import { createZeromqAddon } from './zeromq.ts';

interface LoadedModule {
  exports: unknown;
  readonly id: string;
  readonly filename: string;
  readonly parent: LoadedModule | null;
  readonly paths: string[];
  readonly children: LoadedModule[];
  loaded: boolean;
  require?: unknown;
}

const requireBuiltin = createRequire(import.meta.url);

const ZEROMQ_ADDON = /[\\/]zeromq[\\/]lib[\\/]native\.js$/;

/** Packages such as graceful-fs modify these modules, so each process gets a copy. */
const COPIED_BUILTINS: ReadonlySet<string> = new Set(['fs', 'os']);

/** Modules that would start real work as soon as they are used. */
const REFUSED_BUILTINS: ReadonlySet<string> = new Set(['sqlite', 'wasi']);

const toPath = (location: string | URL): string =>
  String(location).startsWith('file:') ? fileURLToPath(location) : String(location);

/** Whether each ES module, or one that it imports, uses `await` at its top level. */
const needsAwait = new Map<string, boolean>();

function isAsyncGraph(file: string): boolean {
  if (!needsAwait.has(file) && !file.endsWith('.node')) {
    needsAwait.set(file, false);
    const { isAsync, imports } = compileModule(file);
    const files = imports.flatMap((name) =>
      isBuiltin(name) ? [] : (resolveModule(name, file, true) ?? []),
    );
    needsAwait.set(file, files.filter(isAsyncGraph).length > 0 || isAsync);
  }
  return needsAwait.get(file) === true;
}

/** Node.js makes the exports of a CommonJS module its default export, even if they have a `default`. */
function asNamespace(exports: unknown): unknown {
  const isObject =
    (typeof exports === 'object' && exports !== null) || typeof exports === 'function';
  const fields = isObject
    ? Object.keys(exports).map(
        (name) =>
          [name, { get: () => Reflect.get(exports, name) as unknown, enumerable: true }] as const,
      )
    : [];
  return Object.defineProperties(
    {},
    {
      ...Object.fromEntries(fields),
      default: { value: exports, enumerable: true },
      __esModule: { value: true },
    },
  );
}

export class ModuleLoader {
  readonly #process: SimulatedProcess;
  readonly #globals: Globals;
  readonly #cache: Record<string, LoadedModule> = Object.create(null);
  readonly #builtins = new Map<string, unknown>();
  /** The evaluation of each module that has to wait, including the wait for its imports. */
  readonly #evaluations = new Map<string, Promise<unknown>>();
  readonly #entry: string | null;

  /** `entry` is the program's main file, if it has one. */
  constructor(process: SimulatedProcess, globals: Globals, entry: string | null) {
    [this.#process, this.#globals, this.#entry] = [process, globals, entry];
  }

  #builtin(specifier: string): unknown {
    const name = specifier.replace(/^node:/, '');
    if (REFUSED_BUILTINS.has(name)) refuse(specifier);
    if (name === 'process' || name === 'console') return this.#globals[name];
    if (!this.#builtins.has(name)) {
      const real = outside(() => requireBuiltin(specifier) as object);
      const createOwnRequire = (from: string | URL): unknown =>
        this.#requireFor(toPath(from).replace(/\/$/, '/index.js'), null);
      const copy =
        name === 'module'
          ? {
              ...Module,
              createRequire: createOwnRequire,
              register: () => refuse('module.register'),
            }
          : null;
      this.#builtins.set(name, copy ?? (COPIED_BUILTINS.has(name) ? { ...real } : real));
    }
    return this.#builtins.get(name);
  }

  #resolve(specifier: string, parent: string, isImport: boolean): string {
    const file = outside(() =>
      resolveModule(isImport ? toPath(specifier) : specifier, parent, isImport),
    );
    if (file !== null) return file;
    const code = isImport ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
    throw Object.assign(new Error(`Cannot find module '${specifier}' from ${parent}`), { code });
  }

  #requireFor(
    file: string,
    module: LoadedModule | null,
    isImport = false,
    isNativeImport = false,
  ): unknown {
    const require = (specifier: string): unknown => {
      if (isBuiltin(specifier)) return this.#builtin(specifier);
      const target = this.#resolve(specifier, file, isImport);
      const exports = this.#load(target, module);
      if (ZEROMQ_ADDON.test(target) || !compileModule(target).isModule)
        return isNativeImport && Object(exports).__esModule === true
          ? asNamespace(exports)
          : exports;
      return !isImport && 'module.exports' in Object(exports)
        ? Object(exports)['module.exports']
        : exports;
    };
    const resolve = (specifier: string): string =>
      isBuiltin(specifier) ? specifier : this.#resolve(specifier, file, false);
    return Object.assign(require, {
      resolve,
      cache: this.#cache,
      extensions: {},
      main: this.#cache[this.#entry ?? ''],
    });
  }

  #load(file: string, parent: LoadedModule | null): unknown {
    const cached = this.#cache[file];
    if (cached !== undefined) return cached.exports;
    if (file.endsWith('.node')) refuse(`the native addon ${basename(file)}`);
    if (!ZEROMQ_ADDON.test(file) && outside(() => compileModule(file)).isAsync)
      throw Object.assign(new Error(`require() cannot load ${file}, which uses top-level await`), {
        code: 'ERR_REQUIRE_ASYNC_MODULE',
      });
    void this.#evaluate(file, parent);
    return this.#cache[file]?.exports;
  }

  /** Runs a module's code. Returns a promise if the module uses `await` at its top level. */
  #evaluate(file: string, parent: LoadedModule | null): unknown {
    const directory = dirname(file);
    const module: LoadedModule = {
      exports: {},
      id: file,
      filename: file,
      parent,
      paths: [join(directory, 'node_modules')],
      children: [],
      loaded: false,
    };
    this.#cache[file] = module;
    if (ZEROMQ_ADDON.test(file)) return void (module.exports = createZeromqAddon(this.#process));
    const { instantiate, isModule, isNativeModule } = outside(() => compileModule(file));
    const meta = isModule && {
      url: pathToFileURL(file).href,
      filename: file,
      dirname: directory,
      main: file === this.#entry,
      resolve: (specifier: string) => pathToFileURL(this.#resolve(specifier, file, true)).href,
    };
    const helpers = {
      meta,
      import: (specifier: string | URL) => this.import(String(specifier), file),
    };
    const { process, console, global } = this.#globals;
    module.require = this.#requireFor(file, module, isModule, isNativeModule);
    try {
      const run = instantiate(process, console, global, global, helpers);
      return run.call(module.exports, module.exports, module.require, module, file, directory);
    } catch (error) {
      Reflect.deleteProperty(this.#cache, file);
      throw error;
    } finally {
      module.loaded = true;
    }
  }

  /** Evaluates a module after its imports, waiting for each top-level `await` on the way. */
  #evaluateInOrder(file: string, importers: readonly string[]): Promise<unknown> | undefined {
    if (importers.includes(file)) return undefined;
    if (ZEROMQ_ADDON.test(file) || !outside(() => isAsyncGraph(file)))
      return void this.#load(file, null);
    const evaluate = async (): Promise<void> => {
      for (const name of compileModule(file).imports.filter((specifier) => !isBuiltin(specifier)))
        await this.#evaluateInOrder(this.#resolve(name, file, true), [...importers, file]);
      if (this.#cache[file] === undefined) await this.#evaluate(file, null);
    };
    if (!this.#evaluations.has(file)) this.#evaluations.set(file, evaluate());
    return this.#evaluations.get(file);
  }

  /** Runs the program's main file. */
  start(): void {
    void this.#evaluateInOrder(this.#entry ?? '', []);
  }

  /** Implements `import()` in the file `parent`. */
  async import(specifier: string, parent: string | URL): Promise<unknown> {
    await new Promise<void>((done) => this.#process.after(0, done));
    if (isBuiltin(specifier)) return asNamespace(this.#builtin(specifier));
    const file = this.#resolve(specifier, toPath(parent), true);
    await this.#evaluateInOrder(file, []);
    const { exports } = this.#cache[file] ?? {};
    return compileModule(file).isModule ? exports : asNamespace(exports);
  }
}
