import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../setup/sources.ts';
import { CODE_BLOCK, MANUAL, pagesIn, readPage } from '../support/markdown.ts';

const PAGES = new Set([
  ...MANUAL,
  ...['.', 'reports'].flatMap((directory) => pagesIn(directory, { recursive: false })),
  ...['src', 'checker/src', 'test/kvpaxos', 'test/systems'].flatMap((directory) =>
    pagesIn(directory),
  ),
  'test/stored/README.md',
]);

const proseOf = (page: string): string => readPage(page).replaceAll(CODE_BLOCK, '');

/** Returns a page's explicit anchors and the anchors that GitHub derives from its headings. */
function anchorsOf(page: string): Set<string> {
  const prose = proseOf(page);
  const anchors = new Set<string>();
  for (const [, heading = ''] of prose.matchAll(/^#+ (.*)$/gm)) {
    const slug = heading
      .toLowerCase()
      .replaceAll(/\]\(.*?\)|[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-');
    let anchor = slug;
    for (let count = 1; anchors.has(anchor); count++) anchor = `${slug}-${count}`;
    anchors.add(anchor);
  }
  for (const [, id = ''] of prose.matchAll(/<a (?:id|name)="(.*?)"/g)) anchors.add(id);
  return anchors;
}

function relativeLinksIn(page: string): string[] {
  const prose = proseOf(page).replaceAll(/`[^`\n]*`/g, '');
  const links = new Set(prose.match(/(?<=\]\()[^\s)]+|(?<=^\[[^\]^]+\]: )\S+/gm));
  return [...links].filter((link) => !/^\w+:/.test(link));
}

function resolves(page: string, link: string): boolean {
  const [path = '', anchor] = decodeURI(link).split('#');
  const target = path === '' ? page : join(dirname(page), path);
  if (!existsSync(join(ROOT, target))) return false;
  return anchor === undefined || !target.endsWith('.md') || anchorsOf(target).has(anchor);
}

test('every relative Markdown link points to an existing file and anchor', () => {
  const links = [...PAGES].flatMap((page) => relativeLinksIn(page).map((link) => ({ page, link })));
  expect(links.length).toBeGreaterThan(100);
  const broken = links.filter(({ page, link }) => !resolves(page, link));
  expect(broken.map(({ page, link }) => `${page}: ${link}`)).toEqual([]);
});

test("only the standalone package's README imports from another package than linlab", () => {
  const pages = MANUAL.filter((page) =>
    /^import .*'(porcupine-ts|fast-check)/m.test(readPage(page)),
  );
  expect(pages.filter((page) => !page.includes('api'))).toEqual([join('checker', 'README.md')]);
});
