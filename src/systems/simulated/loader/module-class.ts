// The `node:module` of one simulated process, with the hooks that tracing and aliasing libraries replace.

import RealModule from 'node:module';
import { dirname, join } from 'node:path/posix';
import { toPath } from '../fs/host-paths.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';

export interface LoadedModule {
  exports: unknown;
  filename: string;
  loaded: boolean;
  require(specifier: string): unknown;
  readonly children?: LoadedModule[];
  _compile(source: string, file: string): unknown;
}

export interface ModuleClass {
  new (file: string, parent: LoadedModule | null): LoadedModule;
  readonly _cache: Record<string, LoadedModule>;
  readonly _extensions: Record<string, (module: LoadedModule, file: string) => unknown>;
  _resolveFilename(
    specifier: string,
    parent: LoadedModule | null,
    isMain?: boolean,
    options?: { paths?: string[] },
  ): string;
  _load(specifier: string, parent: LoadedModule | null): unknown;
}

interface Loader extends Pick<ModuleClass, '_resolveFilename' | '_load'> {
  /** Runs a module's code. Default source: the module's file. */
  run(module: LoadedModule, source?: string): unknown;
  sourceOf(file: string): string;
  requireFor(module: LoadedModule): unknown;
}

const UNCHANGED =
  /^(?:isBuiltin|SourceMap|find\w+|get\w+|stripTypeScriptTypes|_nodeModulePaths|_resolveLookupPaths|_findPath)$/;
/** These have no visible effect on modules that linlab compiles. */
const IGNORED =
  /^(?:syncBuiltinESMExports|enableCompileCache|flushCompileCache|setSourceMapsSupport)$/;
const TRACING_HOOKS = /import-in-the-middle|instrumentation\/hook/;

export function createModuleClass(
  { machine }: SimulatedProcess,
  { run, sourceOf, requireFor, ...hooks }: Loader,
): ModuleClass {
  class Module implements LoadedModule {
    exports: unknown = {};
    loaded = false;
    filename: string;

    constructor(file = '', parent: LoadedModule | null = null) {
      this.filename = file;
      parent?.children?.push(this);
      const path = dirname(file);
      Object.assign(this, {
        id: file,
        path,
        parent,
        children: [],
        paths: [join(path, 'node_modules')],
      });
    }

    require(specifier: string): unknown {
      return statics._load(specifier, this);
    }

    _compile(source: string, file: string): unknown {
      this.filename = file;
      return run(this, source);
    }
  }
  const { _compile: compile } = Module.prototype;
  const load = (module: LoadedModule, file: string): unknown =>
    module._compile === compile ? run(module) : module._compile(sourceOf(file), file);
  const inherited = Object.entries(RealModule).map(([name, value]): [string, unknown] => [
    name,
    typeof value !== 'function' || UNCHANGED.test(name)
      ? value
      : () => (IGNORED.test(name) ? {} : refuse(`module.${name}`)),
  ]);
  const statics: ModuleClass = Object.assign(Module, Object.fromEntries(inherited), hooks, {
    Module,
    _cache: Object.create(null) as ModuleClass['_cache'],
    _extensions: {
      '.js': load,
      '.json': (module: LoadedModule) => run(module),
      '.node': (module: LoadedModule) => run(module),
    },
    createRequire: (from: string | URL) =>
      requireFor(new Module(toPath(from).replace(/\/$/, '/index.js'))),
    register(specifier: string | URL): void {
      if (!TRACING_HOOKS.test(String(specifier))) refuse('module.register');
      machine.calls?.unobserved.add('the tracing of ES imports, which module.register would add');
    },
  });
  return statics;
}
