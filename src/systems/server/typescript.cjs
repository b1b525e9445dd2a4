// Applies a project's tsconfig.json to its nodes, in the simulator and in real processes.

'use strict';

const { existsSync, readFileSync, realpathSync, statSync } = require('node:fs');
const { createRequire, isBuiltin } = require('node:module');
const { dirname, join, resolve } = require('node:path');
const { createPathsMatcher, getTsconfig } = require('get-tsconfig');

const cache = new Map();

const isTypeScript = (file) => /\.[cm]?tsx?$/.test(file);

const configOf = (file) =>
  isTypeScript(file) ? getTsconfig(dirname(file), undefined, cache) : null;

const compilerOptionsOf = (file) => configOf(file)?.config.compilerOptions ?? {};

function packageTypeOf(directory) {
  const manifest = join(directory, 'package.json');
  if (existsSync(manifest)) return JSON.parse(readFileSync(manifest, 'utf8').trim()).type;
  return dirname(directory) === directory ? undefined : packageTypeOf(dirname(directory));
}

const isNativeModule = (file) =>
  /\.m[jt]s$/.test(file) || (!/\.c[jt]s$/.test(file) && packageTypeOf(dirname(file)) === 'module');

/** Whether the project's own compiler would emit CommonJS for a file. */
function compilesToCommonJs(file) {
  if (configOf(file) === null || isNativeModule(file)) return false;
  return /^(?:commonjs|node)/i.test(compilerOptionsOf(file).module ?? 'commonjs');
}

/** Whether TypeScript compiles `import * as name` to a plain `require`, whose result may be a function. */
const requiresNamespaces = (file) =>
  compilesToCommonJs(file) && compilerOptionsOf(file).esModuleInterop !== true;

/** esbuild names the variables of all other imports `import_…`. */
const COMPILED_NAMESPACE = /^var (?!import_)([\w$]+) = __toESM\((require\(".+?"\))\);$/gm;

/**
 * Corrects esbuild's CommonJS, which ignores `esModuleInterop`. A file that reads the `default` of a
 * namespace was written for a runner that ignores it too.
 */
function applyInterop(file, code) {
  if (!requiresNamespaces(file)) return code;
  return code.replace(COMPILED_NAMESPACE, (statement, name, load) =>
    code.includes(`${name}.default`) ? statement : `var ${name} = ${load};`,
  );
}

function resolveTypeScript(specifier, parent) {
  const config = configOf(parent);
  const paths = /^[./]/.test(specifier)
    ? [resolve(dirname(parent), specifier)]
    : ((config && createPathsMatcher(config)?.(specifier)) ?? []);
  const found = paths
    .flatMap((path) => [
      path.replace(/\.([cm]?)js$/, '.$1ts'),
      ...['', '.ts', '.tsx', '/index.ts', '.js', '/index.js'].map((end) => path + end),
    ])
    .find((file) => existsSync(file) && statSync(file).isFile());
  return found === undefined ? null : realpathSync(found);
}

/** As in the simulator, a JavaScript file comes before the TypeScript that it was compiled from. */
function resolveFile(specifier, parent) {
  try {
    if (specifier.startsWith('.')) return createRequire(parent).resolve(specifier);
  } catch {
    // Only TypeScript's rules can find the file.
  }
  return resolveTypeScript(specifier, parent);
}

const CODE_LINE = /^(?!\s*(?:\/\/|\/?\*)).*$/gm;
const SPECIFIER = /\b(?:(require)\s*\(|from|import\s*\(?)\s*['"]([^'"]+)['"]/g;

const NAMESPACE_IMPORT = /\bimport\s*\*\s*as\s+[\w$]+\s+from\s*['"]([^'"]+)/g;

/**
 * Follows the literal imports of a program outside its packages. Returns whether it has TypeScript, and
 * whether that depends on `require`.
 */
function surveyImports(entry) {
  const files = new Set([entry]);
  let needsCommonJs = false;
  for (const file of files) {
    const code = readFileSync(file, 'utf8').match(CODE_LINE)?.join('\n') ?? '';
    const namespaces = [...code.matchAll(NAMESPACE_IMPORT)];
    if (namespaces.some(([, name]) => !isBuiltin(name)) && requiresNamespaces(file))
      needsCommonJs = true;
    for (const [, isRequire, specifier] of code.matchAll(SPECIFIER)) {
      const target = resolveFile(specifier, file);
      if (target === null || !/\.[cm]?[jt]sx?$/.test(target)) continue;
      if (!target.includes('node_modules')) files.add(target);
      if (isRequire && isTypeScript(target)) needsCommonJs = true;
    }
  }
  return { hasTypeScript: [...files].some(isTypeScript), needsCommonJs };
}

function emitWithMetadata(file, text) {
  const options = compilerOptionsOf(file);
  if (options.emitDecoratorMetadata !== true) return null;
  const load = createRequire(file);
  let compiler;
  try {
    compiler = load('typescript');
  } catch {
    // The error below names the remedy.
  }
  if (compiler?.transpileModule === undefined)
    throw new Error(
      `${file} needs emitDecoratorMetadata. Install typescript 5 or 6, or compile the project and use its output as \`entry\``,
    );
  const { outputText, sourceMapText } = compiler.transpileModule(text, {
    fileName: file,
    compilerOptions: {
      target: 'es2021',
      ...options,
      module: isNativeModule(file) ? 'esnext' : 'commonjs',
      ...{
        moduleResolution: undefined,
        outDir: undefined,
        sourceRoot: undefined,
        mapRoot: undefined,
      },
      ...{ sourceMap: true, inlineSourceMap: false, inlineSources: true },
    },
  });
  return { code: outputText.replace(/\/\/# sourceMappingURL=.*$/, ''), map: sourceMapText };
}

module.exports = {
  applyInterop,
  compilesToCommonJs,
  compilerOptionsOf,
  emitWithMetadata,
  isNativeModule,
  isTypeScript,
  resolveTypeScript,
  surveyImports,
};
