// Tests that the READMEs of examples/ and scenarios/ are complete and have no broken link.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { TEMPLATES } from '../src/cli/arguments/templates.ts';
import { ROOT } from './setup/sources.ts';

const indexOf = (directory: string): string =>
  readFileSync(join(ROOT, directory, 'README.md'), 'utf8');

const linksIn = (text: string): string[] => text.match(/(?<=\]\()[^\s)#]+/g) ?? [];

describe.each(['examples', 'scenarios'])('%s/README.md', (directory) => {
  test('links to every entry of its directory', () => {
    const links = linksIn(indexOf(directory));
    const entries = readdirSync(join(ROOT, directory), { withFileTypes: true })
      .map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name))
      // Running an example in place leaves a `reports` directory.
      .filter((name) => !/^(README\.md|reports\/|\..*)$/.test(name));
    expect(entries.filter((name) => !links.includes(name))).toEqual([]);
  });

  test('links only to paths that exist', () => {
    const links = linksIn(indexOf(directory));
    expect(links.filter((link) => !existsSync(join(ROOT, directory, link)))).toEqual([]);
  });
});

test('examples/README.md lists each template of `linlab init` with its files', () => {
  const rows = indexOf('examples').split('\n');
  for (const [name, { file, extraFiles }] of Object.entries(TEMPLATES)) {
    const row = rows.find((text) => text.includes(`| \`${name}\` `)) ?? '';
    expect(linksIn(row), name).toEqual([file, ...extraFiles]);
  }
});
