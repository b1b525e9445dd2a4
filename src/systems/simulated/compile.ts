// Finds and compiles the modules of simulated programs. Each file is compiled once, to a function
// that every process calls with its own `require` and globals. ES modules and TypeScript become
// CommonJS.

import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { SourceMap, createRequire } from 'node:module';
import type { SourceMapPayload, SourceMapping } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Script } from 'node:vm';
import type { TransformFailure } from 'esbuild';
import { transformSync } from 'esbuild';
import { moduleResolve } from 'import-meta-resolve';
import { tryOr } from './disk.ts';

export interface CompiledModule {
  /** Returns the module's function for the given values of `SHADOWED_GLOBALS`. */
  readonly instantiate: (...globals: unknown[]) => (...locals: unknown[]) => unknown;
  /** Whether the file uses `import` or `export`, so that its imports resolve as those of an ES module. */
  readonly isModule: boolean;
  /** Whether Node.js itself would load the file as an ES module. */
  readonly isNativeModule: boolean;
  /** Whether the module uses `await` at its top level. Its function then returns a promise. */
  readonly isAsync: boolean;
  /** The specifiers of the static imports of an ES module, in order. */
  readonly imports: readonly string[];
}

/** These are parameters of an outer function, so that a module may declare the same names. */
const SHADOWED_GLOBALS = 'process, console, global, globalThis, __linlab';

const CONDITIONS = new Set([
  'node',
  'import',
  ...(import.meta.url.endsWith('.ts') ? ['@linlab/source'] : []),
]);
const TYPESCRIPT = /\.[cm]?tsx?$/;

const compiled = new Map<string, CompiledModule>();
const resolved = new Map<string, string | null>();
const sourceMaps = new Map<string, string>();

const isFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** TypeScript imports may omit the extension, or name the JavaScript file that the compiler would write. */
function resolveTypeScript(specifier: string, parent: string): string | null {
  const path = resolve(dirname(parent), specifier);
  const found = [path.replace(/\.([cm]?)js$/, '.$1ts'), `${path}.ts`, join(path, 'index.ts')].find(
    (file) => tryOr(false, () => isFile(file)),
  );
  return /^[./]/.test(specifier) && found !== undefined ? realpathSync(found) : null;
}

/** Returns the file that `parent` gets for a specifier, or null if there is none. */
export function resolveModule(specifier: string, parent: string, isImport: boolean): string | null {
  const key = `${String(isImport)} ${parent} ${specifier}`;
  if (!resolved.has(key)) {
    const asImport = (): string =>
      fileURLToPath(moduleResolve(specifier, pathToFileURL(parent), CONDITIONS));
    const asRequire = (): string => createRequire(parent).resolve(specifier);
    const [first, second] = isImport ? [asImport, asRequire] : [asRequire, asImport];
    resolved.set(
      key,
      tryOr(null, first) ?? tryOr(null, second) ?? resolveTypeScript(specifier, parent),
    );
  }
  return resolved.get(key) ?? null;
}

function packageTypeOf(directory: string): unknown {
  const manifest = join(directory, 'package.json');
  if (existsSync(manifest))
    return (JSON.parse(readFileSync(manifest, 'utf8')) as { type?: unknown }).type;
  return dirname(directory) === directory ? undefined : packageTypeOf(dirname(directory));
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
    const [before, after] = [
      bytes.toString('utf8', 0, column),
      bytes.toString('utf8', column + 'await'.length),
    ];
    lines[line - 1] =
      (/\bfor\s*$/.test(before)
        ? before.replace(/for\s*$/, HIDDEN_FOR_AWAIT)
        : before + HIDDEN_AWAIT) + after;
  }
  return places.length === 0 ? null : lines.join('\n');
}

function toCommonJs(
  file: string,
  text: string,
): { readonly code: string; readonly isAsync: boolean } {
  try {
    const { code, map } = transformSync(text, {
      format: 'cjs',
      platform: 'neutral',
      target: `node${process.versions.node}`,
      sourcemap: true,
      sourcesContent: false,
      logLevel: 'silent',
      logLimit: 0,
      supported: { 'dynamic-import': true },
      loader: TYPESCRIPT.test(file) ? 'ts' : 'js',
      define: { 'import.meta': '__linlab.meta' },
    });
    sourceMaps.set(file, map);
    return { code, isAsync: false };
  } catch (error) {
    const hidden =
      'errors' in Object(error) ? hideTopLevelAwaits(text, error as TransformFailure) : null;
    if (hidden === null) throw new SyntaxError(`${file}: ${(error as Error).message}`);
    const { code } = toCommonJs(file, hidden);
    return {
      code: code.replaceAll(HIDDEN_AWAIT, 'await ').replace(/__forAwait:(\s*)for/g, '$1for await'),
      isAsync: true,
    };
  }
}

/** Matches `import(` outside strings and comments, except after a regular expression that contains a quote. */
const DYNAMIC_IMPORT =
  /\/\/.*|\/\*[^]*?\*\/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|(?<![\w$.#`])(import)(?=\s*\((?![^()]*\)\s*\{))/g;

function wrap(file: string, code: string, isAsync: boolean): CompiledModule['instantiate'] {
  const body = /import\s*\(/.test(code)
    ? code.replace(DYNAMIC_IMPORT, (token, keyword?: string) =>
        keyword === undefined ? token : '__linlab.import',
      )
    : code;
  const header = `(function (${SHADOWED_GLOBALS}) { return ${isAsync ? 'async ' : ''}function (exports, require, module, __filename, __dirname) {\n`;
  return new Script(`${header}${body}\n}; })`, {
    filename: file,
    lineOffset: -1,
  }).runInThisContext() as CompiledModule['instantiate'];
}

function compileFile(file: string): CompiledModule {
  const text = readFileSync(file, 'utf8')
    .replace(/^\uFEFF/, '')
    .replace(/^#!.*/, '');
  const plain = { isModule: false, isNativeModule: false, isAsync: false, imports: [] };
  if (file.endsWith('.json'))
    return {
      ...plain,
      instantiate: wrap(file, `module.exports = JSON.parse(${JSON.stringify(text)});`, false),
    };
  const isNativeModule =
    /\.m[jt]s$/.test(file) ||
    (!/\.c[jt]s$/.test(file) && packageTypeOf(dirname(file)) === 'module');
  const instantiate =
    isNativeModule || TYPESCRIPT.test(file) ? null : tryOr(null, () => wrap(file, text, false));
  if (instantiate !== null) return { ...plain, instantiate };
  const { code, isAsync } = toCommonJs(file, text);
  const isModule =
    isNativeModule || (!file.endsWith('.cts') && /^\s*(?:import|export)\b/m.test(text));
  if (!isModule) return { ...plain, isAsync, instantiate: wrap(file, code, isAsync) };
  // An ES module may define its own `require` and `module`, which esbuild then renames.
  const imports = [
    ...code.matchAll(/^(?:var \w+ = |__reExport\(\w+, )?(?:__toESM\()?require\("(.+?)"\)/gm),
  ].map(([, name = '']) => name);
  return {
    isModule,
    isNativeModule,
    isAsync,
    imports,
    instantiate: wrap(file, `'use strict';${code}`, isAsync),
  };
}

export function compileModule(file: string): CompiledModule {
  const module = compiled.get(file) ?? compileFile(file);
  compiled.set(file, module);
  return module;
}

export const isCompiled = (file: string): boolean => compiled.has(file);

/** Converts a line and a column of compiled code, counted from 1, to those of its source. */
export function sourcePosition(file: string, line: number, column: number): [number, number] {
  const map = sourceMaps.get(file);
  if (map === undefined) return [line, column];
  const { originalLine, originalColumn = 0 }: Partial<SourceMapping> = new SourceMap(
    JSON.parse(map) as SourceMapPayload,
  ).findEntry(line - 1, column - 1);
  return originalLine === undefined ? [line, column] : [originalLine + 1, originalColumn + 1];
}

/** Makes the positions in a stack trace refer to the source files, and removes linlab's own frames. */
export function mapStack(stack: string): string {
  const isForeign = (line: string): boolean =>
    /^\s+at /.test(line) && !compiled.has(/([^\s(]+):\d+:\d+\)?$/.exec(line)?.[1] ?? '');
  const lines = stack.split('\n').filter((line) => !isForeign(line));
  return lines
    .join('\n')
    .replace(/([^\s(]+):(\d+):(\d+)/g, (position, file: string, line: string, column: string) =>
      sourceMaps.has(file)
        ? [file, ...sourcePosition(file, Number(line), Number(column))].join(':')
        : position,
    );
}
