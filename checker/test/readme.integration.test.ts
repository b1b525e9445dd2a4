/**
 * Tests the checker's manual against the packed package. In a `js` block, the comment after each
 * `console.log` is its expected output. Shell commands, and the files that they use, are tested by
 * test/docs/commands.ts.
 */

import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { installOffline } from '../../test/support/offline-install.ts';
import { CODE_BLOCK, pagesIn, readPage } from '../../test/support/markdown.ts';
import { Project } from '../../test/support/project.ts';

const pages = ['checker', 'checker/docs'].flatMap((directory) =>
  pagesIn(directory, { recursive: false }),
);

const scripts = pages.flatMap((page) =>
  [...readPage(page).matchAll(CODE_BLOCK)]
    .filter(([, marker, language]) => marker === undefined && language === 'js')
    .map(([, , , code = ''], index) => ({ page, number: index + 1, code })),
);

const project = new Project('module');
beforeAll(() => installOffline(project));

it('the manual contains runnable scripts', () => {
  expect(scripts.length).toBeGreaterThan(0);
});

it.each(scripts)('script $number of $page prints its documented output', async ({ code }) => {
  const expected = [...code.matchAll(/console\.log\(.*; \/\/ (.*)$/gm)].map(([, line]) => line);
  project.write('example.js', code);
  await project.run('node example.js > stdout.txt');
  expect(project.read('stdout.txt').trimEnd().split('\n')).toEqual(expected);
});

it.each(['porcupine-ts', 'linlab/checker'])(
  '%s ships every page and every linked file',
  (directory) => {
    const linkedFiles = pages.flatMap((page) =>
      [...readPage(page).matchAll(/\]\(([\w./-]+)[#)]/g)].map(([, link = '']) =>
        join(dirname(page), link),
      ),
    );
    const isInstalled = (file: string): boolean =>
      existsSync(project.path(join('node_modules', directory, relative('checker', file))));
    expect([...pages, ...linkedFiles].filter((file) => !isInstalled(file))).toEqual([]);
  },
);
