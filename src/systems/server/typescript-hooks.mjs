// Lets a real Node.js process load a node's TypeScript. The process imports this file,
// which then registers itself as the loader hooks.

import { readFileSync } from 'node:fs';
import Module, { createRequire, register } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import project from './typescript.cjs';

function emitWithMetadata(file) {
  const { code, map } = project.emitWithMetadata(file, readFileSync(file, 'utf8'));
  return `${code}//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
}

const needsMetadata = (file) => project.compilerOptionsOf(file).emitDecoratorMetadata === true;

const esbuild = () => createRequire(import.meta.url)('esbuild');

const optionsFor = (sourcefile) => ({
  loader: sourcefile.endsWith('x') ? 'tsx' : 'ts',
  tsconfigRaw: { compilerOptions: project.compilerOptionsOf(sourcefile) },
  target: `node${process.versions.node}`,
  sourcemap: 'inline',
  logLevel: 'silent',
  sourcefile,
});

function toCommonJs(file) {
  if (needsMetadata(file)) return emitWithMetadata(file);
  const meta = { url: pathToFileURL(file).href, filename: file, dirname: dirname(file) };
  const text = readFileSync(file, 'utf8');
  const isModule = !file.endsWith('.cts') && /^\s*(?:import|export)\b/m.test(text);
  const { code } = esbuild().transformSync(text, {
    ...optionsFor(file),
    format: 'cjs',
    supported: { 'dynamic-import': false },
    banner: isModule ? "'use strict';" : '',
    define: { 'import.meta': JSON.stringify(meta) },
  });
  return project.applyInterop(file, code);
}

/**
 * A file that `require` and `import` both load must run once, so such a program stays CommonJS if it can.
 * So does a project that is written for CommonJS, unless this Node.js could then load no ES module.
 */
function staysCommonJs(entry) {
  try {
    const isMeant = project.compilesToCommonJs(entry) && process.features.require_module;
    if (project.isNativeModule(entry) || !(isMeant || project.surveyImports(entry).needsCommonJs))
      return false;
    toCommonJs(entry);
    return true;
  } catch {
    // A top-level `await` needs an ES module.
    return false;
  }
}

if (isMainThread) {
  const entry = process.argv[1] ?? '';
  register(import.meta.url, { data: staysCommonJs(entry) ? pathToFileURL(entry).href : null });
  const { _resolveFilename: resolveFilename } = Module;
  Module._resolveFilename = (specifier, parent, ...rest) => {
    try {
      return resolveFilename(specifier, parent, ...rest);
    } catch (error) {
      const file = project.resolveTypeScript(specifier, parent?.filename ?? '');
      if (file === null) throw error;
      return file;
    }
  };
  // The extensions are not enumerable, so that Node.js still prefers `x.js` and `x/index.js` to `x.ts`.
  for (const extension of ['.ts', '.tsx', '.cts', '.mts'])
    Object.defineProperty(Module._extensions, extension, {
      get: () => (module, file) => module._compile(toCommonJs(file), file, 'commonjs'),
      // As in the simulator, a compiler that the program registers has no effect.
      set: () => undefined,
      configurable: true,
    });
}

let commonJsEntry = null;

export function initialize(url) {
  commonJsEntry = url;
}

/** As in the simulator, an import may name a directory or omit an extension. */
function resolveAsCommonJs(specifier, parent) {
  try {
    return project.resolveTypeScript(specifier, parent) ?? createRequire(parent).resolve(specifier);
  } catch {
    return null;
  }
}

export async function resolve(specifier, context, next) {
  try {
    return await next(specifier, context);
  } catch (error) {
    const { parentURL = '' } = context;
    const file =
      parentURL.startsWith('file:') && resolveAsCommonJs(specifier, fileURLToPath(parentURL));
    if (!file) throw error;
    return next(pathToFileURL(file).href, context);
  }
}

/** TypeScript that is meant for CommonJS may use these names. */
const COMMONJS_NAMES = {
  banner:
    "import { createRequire as __createRequire } from 'node:module'; const __require_ = __createRequire(import.meta.url);",
  define: {
    require: '__require_',
    __dirname: 'import.meta.dirname',
    __filename: 'import.meta.filename',
  },
};

export async function load(url, context, next) {
  if (!/^file:.*\.[cm]?tsx?$/.test(url)) return next(url, context);
  const sourcefile = fileURLToPath(url);
  if (url === commonJsEntry) return { format: 'commonjs', shortCircuit: true };
  // Decorator metadata refers to classes across circular imports, so such a project stays CommonJS.
  if (needsMetadata(sourcefile))
    return project.isNativeModule(sourcefile)
      ? { format: 'module', source: emitWithMetadata(sourcefile), shortCircuit: true }
      : { format: 'commonjs', shortCircuit: true };
  const { code } = await esbuild().transform(readFileSync(sourcefile, 'utf8'), {
    ...optionsFor(sourcefile),
    ...COMMONJS_NAMES,
  });
  return { format: 'module', source: code, shortCircuit: true };
}
