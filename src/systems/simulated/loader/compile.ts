// Finds and compiles the modules of simulated programs. Each file is compiled once, to a function
// that every process calls with its own `require` and globals. ES modules and TypeScript become
// CommonJS. The exported functions take and return simulated paths.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import type { TransformFailure } from 'esbuild';
import { transformSync } from 'esbuild';
import { moduleResolve } from 'import-meta-resolve';
import { allowLongComputation } from '../../object/watchdog.ts';
import { tryOr } from '../fs/disk.ts';
import { toRealPath, toSimulatedPath } from '../fs/host-paths.ts';
import type { Learned } from '../learned.ts';
import { selectsBinary } from '../runtime/linux.ts';
import { mapComment, publishMap, recordCompiled } from '../source-maps.ts';
import { project } from './typescript.ts';
import { outside } from '../world.ts';
import { currentProcess } from '../process.ts';

/** The variables of a module. `$mport` is as long as `import`, so that positions in the code stay valid. */
const LOCALS = [
  'exports',
  'require',
  'module',
  '__filename',
  '__dirname',
  'process',
  'global',
  'globalThis',
  '$meta',
  '$mport',
] as const;

export interface CompiledModule {
  readonly source: string;
  readonly run: (locals: Record<(typeof LOCALS)[number], unknown>) => unknown;
  /** Whether the file uses `import` or `export`, so that its imports resolve as those of an ES module. */
  readonly isModule: boolean;
  /** Whether Node.js itself would load the file as an ES module. */
  readonly isNativeModule: boolean;
  /** Whether the module uses `await` at its top level. Its function then returns a promise. */
  readonly isAsync: boolean;
  /** The specifiers of the static imports of an ES module, in order. */
  readonly imports: readonly string[];
  readonly selectsBinary: boolean;
}

const CONDITIONS = new Set([
  'node',
  'import',
  ...(import.meta.url.endsWith('.ts') ? ['@linlab/source'] : []),
]);

/** A compilation is reused only for the same source, so it may outlive a campaign. */
const compiled = new Map<string, CompiledModule>();
const readFiles = (): Set<string> => new Set();
const resolutions = (): Map<string, string | null> => new Map();

function resolveRealFile(specifier: string, parent: string, isImport: boolean): string | null {
  const asImport = (): string =>
    fileURLToPath(moduleResolve(specifier, pathToFileURL(parent), CONDITIONS));
  const asRequire = (): string => createRequire(parent).resolve(specifier);
  const [first, second] = isImport ? [asImport, asRequire] : [asRequire, asImport];
  return tryOr(null, first) ?? tryOr(null, second) ?? project.resolveTypeScript(specifier, parent);
}

/** Returns the file that `parent` gets for a specifier, or null if there is none. */
export function resolveModule(
  learned: Learned,
  specifier: string,
  parent: string,
  isImport: boolean,
): string | null {
  const resolved = learned.get(resolutions);
  const key = `${String(isImport)} ${parent} ${specifier}`;
  if (!resolved.has(key)) {
    const file = resolveRealFile(toRealPath(specifier), toRealPath(parent), isImport);
    resolved.set(key, file && toSimulatedPath(file));
  }
  return resolved.get(key) ?? null;
}

/**
 * esbuild cannot convert a top-level `await` to CommonJS. Each one is therefore replaced with syntax
 * that esbuild preserves and that real programs do not use. The `await` is restored afterward.
 */
const HIDDEN_AWAIT = 'typeof void typeof ';
const HIDDEN_FOR_AWAIT = '__forAwait: for';

function hideTopLevelAwaits(text: string, { errors }: TransformFailure): string | null {
  const lines = text.split(/\r\n|[\n\r\u2028\u2029]/);
  const places = errors.flatMap(({ text: message, location }) =>
    message.startsWith('Top-level await') ? (location ?? []) : [],
  );
  for (const { line, column } of places.sort((a, b) => b.line - a.line || b.column - a.column)) {
    const bytes = Buffer.from(lines[line - 1] ?? '');
    const before = bytes.toString('utf8', 0, column);
    const after = bytes.toString('utf8', column + 'await'.length);
    lines[line - 1] =
      (/\bfor\s*$/.test(before)
        ? before.replace(/for\s*$/, HIDDEN_FOR_AWAIT)
        : before + HIDDEN_AWAIT) + after;
  }
  return places.length === 0 ? null : lines.join('\n');
}

/** Reads the source map of a file that another tool has compiled. */
const inlineMapOf = (file: string, text: string): string =>
  text.replace(/\n\/\/# sourceMappingURL=(\S+\.map)\s*$/, (comment, name: string) =>
    tryOr(comment, () => mapComment(readFileSync(resolve(dirname(file), name), 'utf8'))),
  );

function toCommonJs(
  file: string,
  text: string,
  isModule: boolean,
  isAsync = false,
): { readonly code: string; readonly isAsync: boolean } {
  const transform = (input: string, sourcesContent: boolean): { code: string; map: string } =>
    transformSync(input, {
      format: 'cjs',
      platform: 'neutral',
      target: `node${process.versions.node}`,
      sourcemap: true,
      sourcesContent,
      logLevel: 'silent',
      logLimit: 0,
      supported: { 'dynamic-import': true },
      loader: !project.isTypeScript(file) ? 'js' : file.endsWith('x') ? 'tsx' : 'ts',
      tsconfigRaw: { compilerOptions: project.compilerOptionsOf(file) },
      // esbuild would rename the inner class of `let A = class A {}`.
      keepNames: /\b(\w+) = (?:\w+ = )?class \1\b/.test(text),
      define: { 'import.meta': '$meta' },
      banner: `${isModule ? "'use strict';" : ''}${isAsync ? 'return (async () => {' : ''}`,
      footer: isAsync ? '})();' : '',
    });
  try {
    const { code: emitted, map } = transform(text, false);
    const code = project.applyInterop(file, emitted);
    recordCompiled(file, map);
    const restored = code
      .replaceAll(HIDDEN_AWAIT, 'await'.padEnd(HIDDEN_AWAIT.length))
      .replace(/__forAwait:(\s*)for/g, '$1for await');
    return {
      code: publishMap(
        file,
        isAsync ? restored : code,
        () => transform(inlineMapOf(file, text), true).map,
      ),
      isAsync,
    };
  } catch (error) {
    const hidden =
      'errors' in Object(error) ? hideTopLevelAwaits(text, error as TransformFailure) : null;
    if (hidden === null) throw new SyntaxError(`${file}: ${(error as Error).message}`);
    return toCommonJs(file, hidden, isModule, true);
  }
}

/** Matches `import(` outside strings and comments, except after a regular expression that contains a quote. */
const DYNAMIC_IMPORT =
  /\/\/.*|\/\*[^]*?\*\/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|(?<![\w$.#`])(import)(?=\s*\((?![^()]*\)\s*\{))/g;

/** Libraries write this to hide an `import()` from compilers. */
const HIDDEN_IMPORT =
  /(?:new )?\bFunction\(\s*(['"])(\w+)\1,\s*['"`]return import\(\2\);?['"`],?\s*\)/g;

const redirectImports = (code: string): string =>
  /import\s*\(/.test(code)
    ? code
        .replace(HIDDEN_IMPORT, (call) => `$mport${call.slice('$mport'.length).replace(/./g, ' ')}`)
        .replace(DYNAMIC_IMPORT, (token, keyword?: string) =>
          keyword === undefined ? token : '$mport',
        )
    : code;

/** The code gets no header, so that debuggers and coverage tools see its own positions. */
function toFunction(
  filename: string,
  code: string,
  names: readonly (typeof LOCALS)[number][] = LOCALS,
): CompiledModule['run'] {
  try {
    const body = redirectImports(code);
    const run = compileFunction(body, names, { filename });
    return (locals) =>
      (currentProcess()?.environment.recorder?.code.probed(filename, body, names) ?? run).apply(
        locals.exports,
        names.map((name) => locals[name]),
      );
  } catch (error) {
    const others = names.filter(
      (name) => !String(error).includes(`'${name}' has already been declared`),
    );
    if (others.length === names.length) throw error;
    return toFunction(filename, code, others);
  }
}

function compileFile(file: string, source: string): Omit<CompiledModule, 'selectsBinary'> {
  const text = source.replace(/^\uFEFF/, '').replace(/^#!/, '//');
  const plain = { source, isModule: false, isNativeModule: false, isAsync: false, imports: [] };
  if (file.endsWith('.json'))
    return { ...plain, run: ({ module }) => void (Object(module).exports = JSON.parse(text)) };
  const isNativeModule = project.isNativeModule(file);
  const emitted = project.emitWithMetadata(file, text);
  recordCompiled(file, emitted?.map ?? null);
  if (emitted !== null && !isNativeModule)
    return {
      ...plain,
      run: toFunction(
        file,
        publishMap(file, emitted.code, () => emitted.map),
      ),
    };
  const run =
    isNativeModule || project.isTypeScript(file) ? null : tryOr(null, () => toFunction(file, text));
  if (run !== null) return { ...plain, run };
  const isModule =
    isNativeModule || (!file.endsWith('.cts') && /^\s*(?:import|export)\b/m.test(text));
  const { code, isAsync } = toCommonJs(
    file,
    emitted ? emitted.code + mapComment(emitted.map) : text,
    isModule,
  );
  // An ES module may define its own `require` and `module`, which esbuild then renames.
  const imports = [
    ...code.matchAll(/^(?:var \w+ = |__reExport\(\w+, )?(?:__toESM\()?require\("(.+?)"\)/gm),
  ].map(([, name = '']) => name);
  return {
    source,
    isModule,
    isNativeModule,
    isAsync,
    imports: isModule ? imports : [],
    run: toFunction(file, code),
  };
}

/** Without `source`, the real file is read on its first use in a campaign. */
export function compileModule(learned: Learned, file: string, source?: string): CompiledModule {
  const known = compiled.get(file);
  const files = learned.get(readFiles);
  const text =
    source ??
    (files.has(file) ? known?.source : undefined) ??
    outside(() => readFileSync(toRealPath(file), 'utf8'));
  files.add(file);
  if (known?.source === text) return known;
  allowLongComputation(true);
  const module = outside(() => ({
    ...compileFile(toRealPath(file), text),
    selectsBinary: selectsBinary(file, text),
  }));
  compiled.set(file, module);
  return module;
}
