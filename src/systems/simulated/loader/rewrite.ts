// Renames identifiers in compiled code. Each new name is as long as the old one, so that positions stay valid.

import type { AnyNode } from 'acorn';
import { parse } from 'acorn';
import { tryOr } from '../fs/disk.ts';

/** The placeholders that an ES module's own uses of these names have while esbuild compiles it. */
export const PLACEHOLDERS = { require: '$equire', module: '$odule', exports: '$xports' } as const;

/** Code that acorn cannot parse stays as it is, so that V8 reports the error. */
function rename(code: string, nameOf: (node: AnyNode) => string | undefined): string {
  const options = { ecmaVersion: 'latest', allowReturnOutsideFunction: true } as const;
  const pending: unknown[] = [tryOr(null, () => parse(code, options))];
  const names = new Map<number, string>();
  while (pending.length > 0) {
    const node = pending.pop();
    if (typeof node !== 'object' || node === null) continue;
    const name = 'type' in node ? nameOf(node as AnyNode) : undefined;
    if (name !== undefined) names.set((node as AnyNode).start, name);
    for (const child of Object.values(node)) pending.push(child);
  }
  let result = '';
  for (const [start, name] of [...names].sort(([left], [right]) => left - right))
    result += code.slice(result.length, start) + name;
  return result + code.slice(result.length);
}

/** Libraries write this to hide an `import()` from compilers. */
const HIDDEN_IMPORT =
  /(?:new )?\bFunction\(\s*(['"])(\w+)\1,\s*['"`]return import\(\2\);?['"`],?\s*\)/g;

/** Type annotations in comments often contain `import(`, and parsing a large file is slow. */
const MAY_IMPORT = /^(?![ \t]*(?:\/\/|\/?\*+[ \t](?!.*\*\/.*import))).*\bimport\s*\(/m;

/** Makes each `import()` call the module's variable `$mport`. */
export function redirectImports(code: string): string {
  if (!/import\s*\(/.test(code)) return code;
  const plain = code.replace(
    HIDDEN_IMPORT,
    (call) => `$mport${call.slice('$mport'.length).replace(/./g, ' ')}`,
  );
  return MAY_IMPORT.test(plain)
    ? rename(plain, ({ type }) => (type === 'ImportExpression' ? '$mport' : undefined))
    : plain;
}

const ORIGINAL_NAMES = new Map<string, string>(
  Object.entries(PLACEHOLDERS).map(([name, placeholder]) => [placeholder, name]),
);

export const hasPlaceholders = (code: string): boolean =>
  [...ORIGINAL_NAMES.keys()].some((placeholder) => code.includes(placeholder));

/**
 * Gives the placeholders to the code that esbuild has added, which needs `require` and `module`. The
 * module's own uses get their names back, and therefore refer to globals, as in Node.js.
 */
export const swapPlaceholders = (code: string): string =>
  rename(code, (node) => {
    if (node.type === 'Identifier') return ORIGINAL_NAMES.get(node.name);
    const first =
      node.type === 'CallExpression'
        ? node.callee
        : node.type === 'MemberExpression' && node.object;
    const name = first && first.type === 'Identifier' && first.start === node.start && first.name;
    return name === 'require' || name === 'module' ? PLACEHOLDERS[name] : undefined;
  });
