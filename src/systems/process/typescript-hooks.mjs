// Lets a real Node.js process load a node's TypeScript as ES modules. The process imports this file,
// which then registers itself as the loader hooks.

import { readFile } from 'node:fs/promises';
import { register } from 'node:module';
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';

if (isMainThread) register(import.meta.url);

/** A TypeScript import may omit the extension, or name the JavaScript file that the compiler would write. */
export async function resolve(specifier, context, next) {
  let firstError;
  const others = [
    specifier.replace(/\.(m?)js$/, '.$1ts'),
    `${specifier}.ts`,
    `${specifier}/index.ts`,
    `${specifier}.js`,
  ];
  for (const candidate of [specifier, ...(specifier.startsWith('.') ? others : [])]) {
    try {
      return await next(candidate, context);
    } catch (error) {
      firstError ??= error;
    }
  }
  throw firstError;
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
  if (!/^file:.*\.[cm]?ts$/.test(url)) return next(url, context);
  const { transform } = await import('esbuild');
  const sourcefile = fileURLToPath(url);
  const options = {
    loader: 'ts',
    target: `node${process.versions.node}`,
    sourcemap: 'inline',
    sourcefile,
  };
  const { code } = await transform(await readFile(sourcefile, 'utf8'), {
    ...options,
    ...COMMONJS_NAMES,
  });
  return { format: 'module', source: code, shortCircuit: true };
}
