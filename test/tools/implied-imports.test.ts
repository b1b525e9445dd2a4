import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { withoutImpliedImports } from '../../tools/implied-imports.ts';

const bare = (name: string) => `import "./${name}.js";\n`;
const named = (name: string) => `import {\n  x\n} from "./${name}.js";\n`;

const CHUNKS = { a: named('b'), b: bare('c'), c: '', lazy: 'import("./c.js");\n' };

const prune = (main: string) =>
  withoutImpliedImports(
    Object.entries({ main, ...CHUNKS }).map(([name, text]) => ({
      path: resolve(`${name}.js`),
      text,
    })),
  )[0]?.text;

it('removes the import of a chunk that an earlier import loads indirectly', () => {
  expect(prune(named('a') + bare('c'))).toBe(`${named('a')}\n`);
});

it.each([
  ['has bindings', bare('a') + named('c')],
  ['decides the order of evaluation', bare('c') + bare('a')],
  ['is otherwise dynamic', bare('lazy') + bare('c')],
])('keeps an import that %s', (_, main) => {
  expect(prune(main)).toBe(main);
});
