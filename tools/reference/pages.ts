// Assembles all pages of the generated reference.

import { posix } from 'node:path';
import { addonsPage } from './addons.ts';
import type { ApiModel } from './api-model.ts';
import { apiPages } from './api-pages.ts';
import { checkerCliPage, kvpaxosCliPage, linlabCliPage } from './cli-pages.ts';
import type { EntryPoint } from './entry-points.ts';
import { CHECKER_API, ENTRY_POINTS, LINLAB_API } from './entry-points.ts';
import { code, paragraphs, table } from './markdown.ts';
import { raceCodesPage } from './race-codes.ts';
import { waitsPage } from './waits.ts';

const CLI = 'docs/reference/cli';
const NOTICE = '<!-- Generated from the source by `npm run tool -- docs`. Do not edit. -->';

/** Directories that contain only generated pages. */
export const GENERATED_DIRECTORIES = [LINLAB_API, CHECKER_API, CLI];

/**
 * Adds a notice that the page is generated. Also disables Prettier, which would pad every table row
 * to the width of the longest.
 */
const markAsGenerated = (text: string): string =>
  paragraphs(NOTICE, '<!-- prettier-ignore-start -->', text, '<!-- prettier-ignore-end -->\n');

const link = (text: string, directory: string, page: string): string =>
  `[${text}](${posix.relative(directory, page)})`;

const INDEX_NOTE = 'A `?` marks an optional property or parameter.';

const checkerIndex = (entries: readonly EntryPoint[]): string =>
  paragraphs(
    '# API reference',
    INDEX_NOTE,
    table(
      ['Entry point', 'Path in linlab', 'Purpose'],
      entries.map(({ name, linlabName, page, summary }) => [
        link(code(name), CHECKER_API, page),
        code(linlabName),
        summary,
      ]),
    ),
  );

const linlabIndex = (): string =>
  paragraphs(
    '# API reference',
    `Most tests need only the [ten essential names](../essentials.md). ${INDEX_NOTE}`,
    table(
      ['Import from', 'Purpose'],
      ENTRY_POINTS.map(({ linlabName, page, summary }) => [
        link(code(linlabName), LINLAB_API, page),
        summary,
      ]),
    ),
  );

/** Returns the text of each page by its path in the repository. Call it once per process. */
export function referencePages(model: ApiModel): Map<string, string> {
  const checkerEntries = ENTRY_POINTS.filter(({ page }) => page.startsWith(CHECKER_API));
  const pages: [string, string][] = [
    ...apiPages(model),
    [`${LINLAB_API}/README.md`, linlabIndex()],
    [`${CHECKER_API}/README.md`, checkerIndex(checkerEntries)],
    [`${CLI}/linlab.md`, linlabCliPage()],
    [`${CLI}/kvpaxos.md`, kvpaxosCliPage()],

    ['docs/reference/addons.md', addonsPage()],
    ['docs/reference/waits.md', waitsPage()],
    ['checker/docs/race-codes.md', raceCodesPage()],
    ['checker/docs/cli.md', checkerCliPage()],
  ];
  return new Map(pages.map(([path, text]) => [path, markAsGenerated(text)]));
}
