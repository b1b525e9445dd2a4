// Renders the results of the mutation benchmark (`linlab mutants`): how quickly each mutant was
// detected and how far its scenario shrank, optionally compared with a baseline.

import { pluralize } from '../../base/numbers.ts';
import type { Grade, Spread } from '../../lab/benchmark/mutation-benchmark.ts';
import type { MutantBar } from '../charts/mutation-chart.ts';
import { mutationChart } from '../charts/mutation-chart.ts';
import type { Cell, DataTable } from '../tables/data-table.ts';
import { tableMarkup } from '../tables/data-table.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';
import { commandBox, factList } from './run.ts';
import { escapeInvisible } from '../view/format.ts';

interface MutantResult {
  readonly system: string;
  readonly grade: Grade;
  readonly trials: number;
  readonly censored: number;
  readonly cases: { readonly median: number | null; readonly min: number; readonly max: number };
  readonly cpuSeconds: Spread;
  readonly signatures: Readonly<Record<string, number>>;
  readonly shrunk: { readonly parts: Spread; readonly runs: Spread } | null;
  readonly failOnSound: number;
}

/** The fields of a `linlab/zoo@1` result that the report displays. */
export interface MutationSummary {
  readonly seed: number;
  readonly casesMax: number;
  readonly replicas: number;
  readonly rows: readonly MutantResult[];
  readonly regressions: readonly string[];
}

export interface MutationPage {
  readonly zoo: MutationSummary;
  /** The baseline results and their file name, or null if there is no baseline. */
  readonly before: { readonly zoo: Pick<MutationSummary, 'rows'>; readonly name: string } | null;
  /** The names of the mutants that regressed relative to the baseline. */
  readonly worse: ReadonlySet<string>;
  readonly command: string;
  readonly version: string;
}

const GRADES: readonly Grade[] = ['easy', 'medium', 'hard'];
const nameOf = (system: string): string => system.replace(/^kvpaxos:/, '');

/** Sorts mutants by the median number of cases needed to detect them, lowest first. */
function sortByDifficulty(rows: readonly MutantResult[]): MutantResult[] {
  const medianCases = ({ cases }: MutantResult): number => cases.median ?? Infinity;
  const byName = (left: MutantResult, right: MutantResult): number =>
    left.system < right.system ? -1 : 1;
  return [...rows].sort((left, right) => {
    const leftMedian = medianCases(left);
    const rightMedian = medianCases(right);
    return leftMedian === rightMedian ? byName(left, right) : leftMedian - rightMedian;
  });
}

const findBaselineResult = (
  before: MutationPage['before'],
  { system }: MutantResult,
): MutantResult | null => before?.zoo.rows.find((row) => row.system === system) ?? null;

/**
 * Builds the table of benchmark results. If there is a baseline, the table also shows its medians
 * and any regressions.
 */
export function mutationTable({
  zoo,
  before,
  worse,
}: Pick<MutationPage, 'zoo' | 'before' | 'worse'>): DataTable {
  const rows = sortByDifficulty(zoo.rows).map((row): Cell[] => {
    const { system, grade, trials, censored, cases, cpuSeconds, shrunk, signatures } = row;
    const names = Object.entries(signatures).sort(
      ([, leftCount], [, rightCount]) => rightCount - leftCount,
    );
    const baselineCells =
      before === null ? [] : [findBaselineResult(before, row)?.cases.median ?? null];
    const change = before === null ? [] : [worse.has(system) ? 'yes' : 'no'];
    const sizes = [shrunk?.parts.median ?? null, shrunk?.runs.median ?? null];
    return [
      ...[nameOf(system), grade, trials - censored, trials, cases.median, cases.min, cases.max],
      ...[
        ...baselineCells,
        ...change,
        cpuSeconds.median,
        ...sizes,
        names.map(([name]) => name).join(', '),
      ],
    ];
  });
  const baselineColumns = before === null ? [] : ['Median before', 'Worse'];
  const cases = ['Cases, median', 'Least', 'Most', ...baselineColumns];
  const rest = ['CPU s', 'Parts', 'Runs', 'Found as'];
  return {
    id: 'zoo',
    title: 'Mutants',
    columns: ['Planted bug', 'Grade', 'Found', 'Trials', ...cases, ...rest],
    rows,
  };
}

function barOf(page: MutationPage, row: MutantResult): MutantBar {
  const { system, grade, cases, censored, trials } = row;
  const before = findBaselineResult(page.before, row)?.cases ?? null;
  const isWorse = page.worse.has(system);
  return { name: nameOf(system), grade, ...cases, censored, trials, before, isWorse };
}

function legend({ before }: MutationPage): Markup {
  const grades = GRADES.map(
    (grade) => html`<li><span class="key ${grade}" aria-hidden="true"></span>${grade}</li>`,
  );
  const baselineEntry =
    before === null
      ? NOTHING
      : html`<li>
          <span class="key before" aria-hidden="true"></span>baseline:
          ${escapeInvisible(before.name)}
        </li>`;
  return html`<ul class="legend">
    ${grades}
    <li>● median, with a bar from minimum to maximum</li>
    <li>○ › trials that missed the mutant</li>
    ${baselineEntry}
  </ul>`;
}

/** Returns the badge text. Regressions and false positives take priority over missed mutants. */
function describeResult(regressions: number, falsePositives: number, missed: number): string {
  if (regressions > 0)
    return `${pluralize(regressions, 'mutant')} harder to find than in the baseline`;
  if (falsePositives > 0) return pluralize(falsePositives, 'false positive');
  if (missed > 0) return `${pluralize(missed, 'mutant')} missed in at least half of the trials`;
  return 'all found';
}

/** Renders the body of the mutation benchmark report. */
export function mutationSection(page: MutationPage): Markup {
  const { zoo, worse, command, version } = page;
  const missed = zoo.rows.filter(({ cases }) => cases.median === null).length;
  const falsePositives = zoo.rows.reduce((sum, { failOnSound }) => sum + failOnSound, 0);
  const kind =
    worse.size + falsePositives > 0 ? 'violation' : missed > 0 ? 'unknown' : 'linearizable';
  const sign = { violation: '✗', unknown: '?', linearizable: '✓' }[kind];
  const badge = describeResult(worse.size, falsePositives, missed);
  const grades = GRADES.map(
    (grade) => `${String(zoo.rows.filter((row) => row.grade === grade).length)} ${grade}`,
  );
  const regressions = zoo.regressions.map((text) => html`<li>${escapeInvisible(text)}</li>`);
  return html`<header class="verdict ${kind}">
      <p class="badge ${kind}"><span aria-hidden="true">${sign}</span> ${badge}</p>
      <h1>${pluralize(zoo.rows.length, 'mutant')}: ${grades.join(', ')}</h1>
    </header>
    ${
      regressions.length === 0
        ? NOTHING
        : html`<h2>Regressions</h2>
            <ul>
              ${regressions}
            </ul>`
    }
    <div class="top">
      <div class="told">
        <h2>Reproduce</h2>
        ${commandBox(command)}
      </div>
      <div class="known">
        <h2>Details</h2>
        ${factList([
          ['Limit per trial', pluralize(zoo.casesMax, 'case')],
          ['Seed', String(zoo.seed)],
          ['Replicas', String(zoo.replicas)],
          ['False positives', String(falsePositives)],
          ['linlab', version],
        ])}
      </div>
    </div>
    <h2>Cases until found</h2>
    ${legend(page)}${mutationChart(
      sortByDifficulty(zoo.rows).map((row) => barOf(page, row)),
      zoo.casesMax,
    )}
    <h2>Results</h2>
    ${tableMarkup(mutationTable(page))}`;
}
