// Renders the results as the summaries of docs/known-bugs.md and README.md, and as docs/known-bugs.csv.

import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify as toCsv } from 'csv-stringify/sync';
import { stringify } from 'yaml';
import type { Verdict } from './cases.ts';
import { CASES, CHECKOUT, isSimulated } from './cases.ts';
import type { Result, Results, Score } from './results.ts';
import { readRecord, readResults, RESULTS } from './results.ts';
import { VARIANTS } from './subjects.ts';

const NOT_RUN = 'not run';
const TITLES = {
  consensus: 'Consensus',
  application: 'Applications',
  race: 'Races',
  server: 'Real servers',
};

/** A bug or a correct program. */
interface Entry {
  readonly name: string;
  readonly group: string;
  readonly seen: boolean;
  /** Undefined for correct code. */
  readonly bug?: string | undefined;
  /** The runs of linlab and of the baseline in which a failure is a false alarm. */
  readonly controls: readonly ('linlab' | 'loop' | 'fixed' | 'fixed-loop')[];
}

const TOOLS = ['linlab', 'loop'] as const;
const ENTRIES: readonly Entry[] = [
  ...VARIANTS.filter(({ subject }) => !subject.isScoreboardOnly || !subject.seen).map(
    ({ name, bug, subject: { kind, seen, isScoreboardOnly } }) => ({
      name,
      group: `${TITLES[kind]}${seen ? '' : ', blind'}${isScoreboardOnly ? ', no baseline' : ''}`,
      seen,
      bug,
      controls: bug ? [] : TOOLS,
    }),
  ),
  ...CASES.map((each): Entry => ({
    name: each.name,
    group: isSimulated(each)
      ? 'Public crash and network bugs'
      : `Public races in ${each.kind === 'memory' ? 'memory' : 'a database or files'}`,
    seen: true,
    bug: each.bug,
    controls: each.partial ? [] : ['fixed', 'fixed-loop'],
  })),
].toSorted((a, b) => Number(a.seen) - Number(b.seen));

/** Aligns the columns as the formatter does. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = header.map((title, column) =>
    Math.max(3, title.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  return [header, widths.map((width) => '-'.repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`)
    .join('\n');
}

/** A run that broke says nothing about its tool. */
const isMeasured = (score?: Score): score is Score =>
  score !== undefined && score.verdict !== 'error';

const countOf = (verdict: Verdict, scores: readonly (Score | undefined)[]): number =>
  scores.filter((score) => score?.verdict === verdict).length;

function share(verdict: Verdict, scores: readonly (Score | undefined)[]): string {
  const measured = scores.filter(isMeasured).length;
  return measured === 0 ? NOT_RUN : `${countOf(verdict, scores)} of ${measured}`;
}

const budgetOf = ({ budget, cases = 200 }: Result): string =>
  budget === null ? `${cases} cases` : `${budget} s`;

interface Row {
  readonly cells: readonly string[];
  readonly isBlind: boolean;
  /** Whether the baseline finds more bugs, or raises fewer false alarms. */
  readonly isLost: boolean;
}

/** If the baseline ran on any bug of the group, only the bugs that both tools ran count. */
function rowOf(group: string, results: Results): Row | null {
  const entries = ENTRIES.filter((entry) => entry.group === group);
  const all = entries.filter(({ bug }) => bug !== undefined).map(({ name }) => results[name]);
  const hasBaseline = all.some((result) => result?.loop !== undefined);
  const bugs = all.flatMap((result) =>
    isMeasured(result?.linlab) && (!hasBaseline || isMeasured(result.loop)) ? [result] : [],
  );
  if (bugs.length === 0) return null;
  const [ours = [], theirs = []] = TOOLS.map((tool) => bugs.map((result) => result[tool]));
  const [ourControls = [], theirControls = []] = TOOLS.map((_, tool) =>
    entries.map(({ name, controls: { [tool]: mode } }) => mode && results[name]?.[mode]),
  );
  const rest = bugs.length < all.length ? ` (${all.length - bugs.length} more ${NOT_RUN})` : '';
  return {
    cells: [
      group + rest,
      [...new Set(bugs.map(budgetOf))].toSorted().join(' or '),
      share('found', ours),
      share('found', theirs),
      `${share('fails', ourControls)} / ${share('fails', theirControls)}`,
    ],
    isBlind: entries.every(({ seen }) => !seen),
    isLost:
      countOf('found', theirs) > countOf('found', ours) ||
      countOf('fails', theirControls) < countOf('fails', ourControls),
  };
}

function renderRows(results: Results, isShown: (row: Row) => boolean): string {
  const rows = [...new Set(ENTRIES.map(({ group }) => group))].flatMap((group) => {
    const row = rowOf(group, results);
    return row && isShown(row) ? [row.cells] : [];
  });
  const alarms = 'False alarms, linlab / baseline';
  return table(['Bugs', 'Budget', 'linlab finds', 'Baseline finds', alarms], rows);
}

export const renderSummary = (results: Results): string => renderRows(results, () => true);

/** Renders the blind rows, and every row that linlab loses. */
export const renderHeadline = (results: Results): string =>
  renderRows(results, ({ isBlind, isLost }) => isBlind || isLost);

/** Renders one record for each bug and each correct program. */
export function renderDetails(results: Results): string {
  const records = ENTRIES.flatMap(({ name, group, bug = 'None' }) => {
    const result = results[name];
    if (result === undefined) return [];
    const { linlab, loop, fixed } = result;
    const known = CASES.find((each) => each.name === name);
    return {
      name,
      group,
      bug,
      budget: budgetOf(result),
      linlab: linlab?.verdict ?? NOT_RUN,
      linlab_seconds: linlab?.seconds,
      shrinking_seconds: linlab?.shrinkSeconds,
      baseline: loop?.verdict ?? NOT_RUN,
      baseline_seconds: loop?.seconds,
      report: known?.report,
      packages: known?.packages,
      test: known && `examples/known-bugs/${known.file}`,
      fix: known?.partial ? `${known.fix}, partial` : known?.fix,
      linlab_on_fix: fixed?.verdict,
      baseline_on_fix: result['fixed-loop']?.verdict,
    };
  });
  return toCsv(records, { header: true });
}

const TABLES = { summary: renderSummary, headline: renderHeadline };

/** Replaces the text between each `<!-- results: TABLE -->` and the next `<!-- end -->`. */
const withTables = (page: string, results: Results): string =>
  readFileSync(join(CHECKOUT, page), 'utf8').replace(
    /(?<=<!-- results: (\w+) -->).*?(?=<!-- end -->)/gs,
    (_, name: keyof typeof TABLES) => `\n\n${TABLES[name](results)}\n\n`,
  );

/** Returns the text that each file should have, by its path in the repository. */
export function resultFiles(): Map<string, string> {
  const record = readRecord();
  return new Map([
    ...['README.md', 'docs/known-bugs.md'].map((page) => [page, withTables(page, record)] as const),
    ['docs/known-bugs.csv', renderDetails(record)],
  ]);
}

export function writeResultFiles(): void {
  for (const [path, text] of resultFiles()) writeFileSync(join(CHECKOUT, path), text);
}

const LOCK = `${RESULTS}.lock`;

/** Saves the changed results and their tables. Several runners may do so at once. */
export function updateResults(change: (saved: Results) => Results): void {
  for (let waitedMs = 0; ; waitedMs += 50) {
    try {
      mkdirSync(LOCK);
      break;
    } catch (cause) {
      if (waitedMs > 30_000)
        throw new Error(`If no other runner is active, remove ${LOCK}.`, { cause });
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    }
  }
  try {
    writeFileSync(RESULTS, stringify(change(readResults()), { sortMapEntries: true }));
    writeResultFiles();
  } finally {
    rmdirSync(LOCK);
  }
}
