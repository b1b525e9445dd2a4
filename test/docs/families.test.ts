import { expect, test } from 'vitest';
import { FAMILIES } from '../../src/lab/plan/families.ts';
import { readPage } from '../support/markdown.ts';

test('the page on the plan lists every family with its shares', () => {
  const [, table = ''] =
    /## Kinds of case([^]*?)\n## /.exec(readPage('docs/internals/plan.md')) ?? [];
  const listed = Array.from(table.matchAll(/^\| \[(.+?)\].*/gm), ([row, name = '']) => [
    name.toLowerCase(),
    ...row.split('|').slice(3, -1).map(Number),
  ]);
  expect(listed).toEqual(FAMILIES.map(({ name, shares }) => [name, ...Object.values(shares)]));
});
