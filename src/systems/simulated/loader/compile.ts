// Finds and compiles the modules of simulated programs. Each file is compiled once, to a function
// that every process calls with its own `require` and globals. ES modules and TypeScript become
// CommonJS. The exported functions take and return simulated paths.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import type { TransformFailure, TransformOptions, TransformResult } from 'esbuild';
import { moduleResolve } from 'import-meta-resolve';
import { loadEsbuild } from '../../../platform/esbuild.ts';
import { allowLongComputation } from '../../object/watchdog.ts';
import { tryOr } from '../fs/disk.ts';
import { toRealPath, toSimulatedPath } from '../fs/host-paths.ts';
import type { Learned } from '../learned.ts';
import { selectsBinary } from '../runtime/linux.ts';
import { mapComment, publishMap, recordCompiled } from '../source-maps.ts';
import { PLACEHOLDERS, hasPlaceholders, redirectImports, swapPlaceholders } from './rewrite.ts';
import { project } from './typescript.ts';
import { outside } from '../world.ts';
import { currentProcess } from '../process.ts';

const { transformSync } = loadEsbuild();

const COMMON_LOCALS = ['process', 'global', 'globalThis', '$meta', '$mport'] as const;

/** The variables of each kind of module. The code that esbuild adds to an ES module needs two of CommonJS. */
const LOCALS = {
  commonJs: ['exports', 'require', 'module', '__filename', '__dirname', ...COMMON_LOCALS],
  esModule: ['require', 'module', ...COMMON_LOCALS],
  swapped: [PLACEHOLDERS.require, PLACEHOLDERS.module, ...COMMON_LOCALS],
} as const;

type Local = (typeof LOCALS)[keyof typeof LOCALS][number];

export interface CompiledModule {
  readonly source: string;
  readonly run: (locals: Record<(typeof LOCALS.commonJs)[number], unknown>) => unknown;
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
  text.replace(
    /\n\/\/# sourceMappingURL=(\S+\.map)(?=\s*(?:export \{\};)?$)/,
    (comment, name: string) =>
      tryOr(comment, () => mapComment(readFileSync(resolve(dirname(file), name), 'utf8'))),
  );

/** A `typescript` module has the variables of CommonJS, as on real processes. A `native` one has none. */
type Kind = 'native' | 'typescript' | 'script';

/** `await using` cannot be hidden, so it first becomes ordinary code with `await`. */
const AWAIT_USING = /\bawait\s+using\b/;

function toCommonJs(
  file: string,
  text: string,
  kind: Kind,
  isAsync = false,
): { readonly code: string; readonly isAsync: boolean } {
  const transform = (input: string, overrides: TransformOptions = {}): TransformResult =>
    transformSync(input, {
      format: 'cjs',
      platform: 'neutral',
      target: `node${process.versions.node}`,
      sourcemap: true,
      sourcesContent: false,
      logLevel: 'silent',
      logLimit: 0,
      supported: { 'dynamic-import': true },
      loader: !project.isTypeScript(file) ? 'js' : file.endsWith('x') ? 'tsx' : 'ts',
      tsconfigRaw: { compilerOptions: project.compilerOptionsOf(file) },
      // esbuild would rename the inner class of `let A = class A {}`.
      keepNames: /\b(\w+) = (?:\w+ = )?class \1\b/.test(text),
      define: { 'import.meta': '$meta', ...(kind === 'native' && PLACEHOLDERS) },
      banner: `${kind === 'script' ? '' : "'use strict';"}${isAsync ? 'return (async () => {' : ''}`,
      footer: isAsync ? '})();' : '',
      ...overrides,
    });
  try {
    const { code: emitted, map } = transform(text);
    const code = project.applyInterop(file, emitted);
    recordCompiled(file, map);
    const restored = code
      .replaceAll(HIDDEN_AWAIT, 'await'.padEnd(HIDDEN_AWAIT.length))
      .replace(/__forAwait:(\s*)for/g, '$1for await');
    return {
      code: publishMap(
        file,
        isAsync ? restored : code,
        () => transform(inlineMapOf(file, text), { sourcesContent: true }).map,
      ),
      isAsync,
    };
  } catch (error) {
    const hidden =
      'errors' in Object(error) ? hideTopLevelAwaits(text, error as TransformFailure) : null;
    if (hidden === null) throw new SyntaxError(`${file}: ${(error as Error).message}`);
    if (isAsync || !AWAIT_USING.test(text)) return toCommonJs(file, hidden, kind, true);
    const lowered = transform(text, {
      format: 'esm',
      supported: { using: false },
      sourcemap: 'inline',
      define: {},
      banner: '',
    });
    return toCommonJs(file, lowered.code, kind, true);
  }
}

/** The code gets no header, so that debuggers and coverage tools see its own positions. */
function toFunction(
  filename: string,
  code: string,
  names: readonly Local[] = LOCALS.commonJs,
): CompiledModule['run'] {
  try {
    const body = redirectImports(code);
    const run = compileFunction(body, names, { filename });
    const keys = names.map((name) =>
      name === PLACEHOLDERS.require ? 'require' : name === PLACEHOLDERS.module ? 'module' : name,
    );
    return (locals) =>
      (currentProcess()?.environment.recorder?.code.probed(filename, body, names) ?? run).apply(
        locals.exports,
        keys.map((key) => locals[key]),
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
  const isNative = isModule && !project.isTypeScript(file);
  const input = emitted ? emitted.code + mapComment(emitted.map) : text;
  // Without an export, esbuild would take a file that mentions `module` for CommonJS.
  const { code, isAsync } = isNative
    ? toCommonJs(file, `${input}\nexport {};`, 'native')
    : toCommonJs(file, input, isModule ? 'typescript' : 'script');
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
    run:
      isNative && hasPlaceholders(code)
        ? toFunction(file, swapPlaceholders(code), LOCALS.swapped)
        : toFunction(file, code, isNative ? LOCALS.esModule : LOCALS.commonJs),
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
