import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const namesIn = (file: string, field: string): string[] =>
  Object.keys(JSON.parse(readFileSync(new URL(file, import.meta.url), 'utf8'))[field]);

it('no link to a package of a group replaces another package in the root', () => {
  const links = ['subjects', 'tools', 'mutation']
    .flatMap((group) => namesIn(`../../dev-dependencies/${group}/package.json`, 'dependencies'))
    .map((name) => `node_modules/${name}`);
  const paths = [...namesIn('../../package-lock.json', 'packages'), ...links];
  expect(paths.filter((path, index) => paths.indexOf(path) !== index)).toEqual([]);
});
