// Checks that `linlab tables` exports every table of a report, with all of its columns and rows.

import { describe, expect, it } from 'vitest';
import type { CampaignSummary, DataTable } from '../../src/report/report.ts';
import {
  campaignTables,
  compareCampaigns,
  renderComparison,
  withDisplayLabels,
} from '../../src/report/report.ts';
import { runTables } from './with-plugin.ts';
import { renderCampaignReport, renderRunReport } from '../../src/builtin/reports.ts';
import { getPassingCampaign, withInjectedMarkup } from './campaigns.ts';
import { LOST_WRITE, simulateRecord, RECONFIGURATION, STALE_READ } from './records.ts';
import { createReportOptions } from './observed-runs.ts';

const REPORT_OPTIONS = { command: 'npx linlab run --seed 1', version: '0.1.0' };

interface DisplayedTable {
  readonly headings: readonly string[];
  readonly rows: number;
}

const unescapeHtml = (text: string): string =>
  text.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&').trim();

/** Returns the data column headings and the row count of each table in the HTML. */
function parseTables(html: string): DisplayedTable[] {
  // The sequence diagram of the story is a table only in its markup.
  return [...html.matchAll(/<table(?! class="sequence")[^]*?<\/table>/g)].map(([table]) => {
    const [head = '', body = ''] = table.split('</thead>');
    const headings = [...head.matchAll(/<th scope="col"([^>]*)>([^<]*)</g)]
      .filter(([, attributes = '']) => !attributes.includes('drawn'))
      .map(([, , text = '']) => unescapeHtml(text));
    return { headings, rows: body.split('<tr').length - 1 };
  });
}

/** The export format names the client column `Process`. */
const toExportedHeading = (heading: string): string => (heading === 'Client' ? 'Process' : heading);

/**
 * Returns true if an exported table has all columns of the displayed table and at least as many
 * rows.
 */
const isExported = (tables: readonly DataTable[], { headings, rows }: DisplayedTable): boolean =>
  tables.some(
    (table) =>
      headings.every((heading) =>
        withDisplayLabels(table).columns.includes(toExportedHeading(heading)),
      ) && table.rows.length >= rows,
  );

function expectAllExported(html: string, tables: readonly DataTable[]): void {
  const displayedTables = parseTables(html);
  expect(displayedTables.length).toBeGreaterThan(2);
  expect(displayedTables.filter((table) => !isExported(tables, table))).toEqual([]);
}

const REVISION = { commit: 'abc', changed: false, at: '2026-01-02T00:00:00Z' };

/** Adds the optional sections to a campaign so that its report contains every table. */
function withAllSections(campaign: CampaignSummary): CampaignSummary {
  return {
    ...withInjectedMarkup(campaign),
    guarantees: [{ guarantee: 'session', holds: 3, violation: 2, unknown: 1 }],
    corpus: [
      {
        scenario: 'found/a.json',
        verdict: 'violation',
        signature: 'stale-read',
        status: { firstSeen: REVISION, lastReproduced: REVISION, passesSince: 2 },
      },
    ],
    unknowns: [{ case: 7, why: 'the checker stopped', command: 'linlab replay 7.json' }],
  };
}

describe('table export', () => {
  it.each([
    ['a stale read', STALE_READ, 'local-reads'],
    ['an invariant violation', LOST_WRITE, 'volatile-acceptance'],
    ['a change of voters', RECONFIGURATION, null],
  ] as const)(
    'exports every table in the report of %s',
    { tags: 'slow' },
    async (_, scenario, mutant) => {
      const run = simulateRecord(scenario, mutant);
      const extra = createReportOptions(scenario, mutant);
      expectAllExported(await renderRunReport(run, extra), runTables(run, extra));
    },
  );

  it('exports every table in a campaign report', { tags: 'search' }, async () => {
    const campaign = withAllSections(await getPassingCampaign(30, 1));
    const tables = campaignTables(campaign);
    expectAllExported(await renderCampaignReport(campaign, [null], REPORT_OPTIONS), tables);
    const firstRowOf = (id: string) => tables.find((table) => table.id === id)?.rows[0];
    expect(firstRowOf('unknowns')).toEqual([7, 'the checker stopped', 'linlab replay 7.json']);
    expect(firstRowOf('corpus')?.[3]).toBe(
      'first seen at abc, 2026-01-02, last reproduced at abc, 2026-01-02, 2 passes since',
    );
  });

  it('exports every table in a campaign comparison', { tags: 'search' }, async () => {
    const [first, second] = [
      await getPassingCampaign(30, 1),
      withAllSections(await getPassingCampaign(20, 2)),
    ];
    const comparison = compareCampaigns(first, second);
    const sides = {
      first: { name: 'a', campaign: first },
      second: { name: 'b', campaign: second },
    };
    const html = await renderComparison({ ...sides, comparison, version: '0.1.0' });
    expectAllExported(html, comparison.tables);
  });

  it(
    'exports keep the table titles and headings of past releases, while reports display reworded ones',
    { tags: 'slow' },
    async () => {
      const { tables } = compareCampaigns(
        await getPassingCampaign(30, 1),
        await getPassingCampaign(20, 2),
      );
      const availability = tables.filter(({ id }) => id === 'availability');
      const labelsOf = ({ title, columns }: DataTable) => [title, ...columns.slice(0, 3)];
      expect(availability.map(labelsOf)).toEqual([
        ['Service by fault under way', 'While', 'ok (%), first', 'second'],
      ]);
      expect(availability.map(withDisplayLabels).map(labelsOf)).toEqual([
        [
          'Availability and latency by active fault',
          'Active fault',
          'ok (%), first',
          'ok (%), second',
        ],
      ]);
    },
  );

  it(
    'a comparison tells a crash that an edit has moved from a new one',
    { tags: 'slow' },
    async () => {
      const base = withAllSections(await getPassingCampaign(20, 2));
      const withCrashes = (...lines: number[]) => ({
        ...base,
        crashCodes: new Map(lines.map((line) => [`crash: Error @ a.js:${line}`, 'same'])),
        findings: lines.map(
          (line) =>
            ({
              signature: `crash: Error @ a.js:${line}`,
              firstCase: 0,
              shrunk: { operations: 1, faults: 0, overrides: 0 },
              confirmed: {},
            }) as never,
        ),
      });
      expect(compareCampaigns(withCrashes(1, 5), withCrashes(6, 1, 9)).findings).toMatchObject({
        onlyFirst: [],
        onlySecond: ['crash: Error @ a.js:9'],
      });
    },
  );

  it('exports steps and state changes when replica states are available', () => {
    const tables = runTables(
      simulateRecord(STALE_READ, 'local-reads'),
      createReportOptions(STALE_READ, 'local-reads'),
    );
    const steps = tables.find(({ id }) => id === 'steps');
    const states = tables.find(({ id }) => id === 'states');
    const { steps: stepCount } = simulateRecord(STALE_READ, 'local-reads');
    expect(steps?.rows.length).toBeGreaterThanOrEqual(stepCount);
    expect(states?.rows).toContainEqual(expect.arrayContaining(['r0', 'on disk', 'Acceptor']));
    const idsWithoutStates = runTables(simulateRecord(STALE_READ, 'local-reads')).map(
      ({ id }) => id,
    );
    expect(idsWithoutStates).not.toContain('states');
    expect(idsWithoutStates).toContain('guarantees');
  });
});
