// Lets a real Node.js process load a node's TypeScript. The process imports this file,
// which then registers itself as the loader hooks.

import { readFileSync } from 'node:fs';
import Module, { register } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import project from './typescript.cjs';

function emitWithMetadata(file) {
  const { code, map } = project.emitWithMetadata(file, readFileSync(file, 'utf8'));
  return `${code}//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
}

const needsMetadata = (file) => project.compilerOptionsOf(file).emitDecoratorMetadata === true;

if (isMainThread) register(import.meta.url);

// Decorator metadata refers to classes across circular imports, so such a project stays CommonJS.
if (isMainThread && needsMetadata(process.argv[1] ?? '')) {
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
  Module._extensions['.ts'] = (module, file) =>
    module._compile(emitWithMetadata(file), file, 'commonjs');
}

export async function resolve(specifier, context, next) {
  try {
    return await next(specifier, context);
  } catch (error) {
    const { parentURL = '' } = context;
    const file =
      parentURL.startsWith('file:') &&
      project.resolveTypeScript(specifier, fileURLToPath(parentURL));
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
  if (needsMetadata(sourcefile))
    return project.isNativeModule(sourcefile)
      ? { format: 'module', source: emitWithMetadata(sourcefile), shortCircuit: true }
      : { format: 'commonjs', shortCircuit: true };
  const { transform } = await import('esbuild');
  const options = {
    loader: url.endsWith('x') ? 'tsx' : 'ts',
    tsconfigRaw: { compilerOptions: project.compilerOptionsOf(sourcefile) },
    target: `node${process.versions.node}`,
    sourcemap: 'inline',
    sourcefile,
  };
  const { code } = await transform(readFileSync(sourcefile, 'utf8'), {
    ...options,
    ...COMMONJS_NAMES,
  });
  return { format: 'module', source: code, shortCircuit: true };
}
