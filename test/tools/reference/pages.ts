// Assembles all pages of the generated reference.

import { posix } from 'node:path';
import { addonsPage } from './addons.ts';
import type { ApiModel } from './api-model.ts';
import { apiPages } from './api-pages.ts';
import { checkerCliPage, kvpaxosCliPage, linlabCliPage } from './cli-pages.ts';
import type { EntryPoint } from './entry-points.ts';
import {
  audiencePage,
  AUDIENCES,
  CHECKER_API,
  DEPRECATED_PAGE,
  deprecatedAliases,
  ENTRY_POINTS,
  LINLAB_API,
} from './entry-points.ts';
import { code, paragraphs, section, table } from './markdown.ts';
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

const INDEX_NOTE = `A \`?\` marks an optional property or parameter. [Deprecated names](${DEPRECATED_PAGE}) still work.`;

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

function groupOf({ linlabName }: EntryPoint): string {
  if (/client|replica/.test(linlabName)) return 'kvpaxos';
  return /formats|generate|page|text/.test(linlabName) ? 'advanced' : 'testing';
}

function linlabIndex(): string {
  const rows = [
    ...ENTRY_POINTS.map((entry) => ({ ...entry, group: groupOf(entry) })),
    ...Object.entries(AUDIENCES).map(([group, summary]) => ({
      group,
      summary,
      linlabName: 'linlab',
      page: audiencePage(group),
    })),
  ];
  const titles = { testing: 'Testing your system', advanced: 'Advanced', kvpaxos: 'kvpaxos' };
  return paragraphs(
    '# API reference',
    `Most tests need only the [ten essential names](../essentials.md). ${INDEX_NOTE}`,
    ...Object.entries(titles).flatMap(([name, title]) => [
      `## ${title}`,
      table(
        ['Import from', 'Purpose'],
        rows
          .filter(({ group }) => group === name)
          .map(({ linlabName, page, summary }) => [
            link(code(linlabName), LINLAB_API, page),
            summary,
          ]),
      ),
    ]),
  );
}

const deprecatedPage = (entries: readonly EntryPoint[], spelling: 'name' | 'linlabName'): string =>
  paragraphs(
    '# Deprecated names',
    'These aliases keep programs for earlier releases working.',
    ...entries.map((entry) =>
      section(
        `## ${entry[spelling]}`,
        table(
          ['Alias', 'Use instead'],
          deprecatedAliases(entry).map((names) => names.map(code)),
        ),
      ),
    ),
  );

/** Returns the text of each page by its path in the repository. Call it once per process. */
export function referencePages(model: ApiModel): Map<string, string> {
  const checkerEntries = ENTRY_POINTS.filter(({ page }) => page.startsWith(CHECKER_API));
  const pages: [string, string][] = [
    ...apiPages(model),
    [`${LINLAB_API}/README.md`, linlabIndex()],
    [`${CHECKER_API}/README.md`, checkerIndex(checkerEntries)],
    [`${LINLAB_API}/${DEPRECATED_PAGE}`, deprecatedPage(ENTRY_POINTS, 'linlabName')],
    [`${CHECKER_API}/${DEPRECATED_PAGE}`, deprecatedPage(checkerEntries, 'name')],
    [`${CLI}/linlab.md`, linlabCliPage()],
    [`${CLI}/kvpaxos.md`, kvpaxosCliPage()],

    ['docs/reference/addons.md', addonsPage()],
    ['docs/reference/waits.md', waitsPage()],
    ['checker/docs/race-codes.md', raceCodesPage()],
    ['checker/docs/cli.md', checkerCliPage()],
  ];
  return new Map(pages.map(([path, text]) => [path, markAsGenerated(text)]));
}
