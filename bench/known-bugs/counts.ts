// Compares and prints the results of the scoreboard.

import { table } from './page.ts';
import type { Score } from './results.ts';
import type { Effort } from './script.ts';

export type Count = Effort & Score;

/** Cases are numbered from 0, as in a campaign's output. */
export function cellOf({ verdict, cases, steps, seconds = 0 }: Count): string {
  const hasFailed = ['found', 'fails', 'other failure'].includes(verdict);
  return `${verdict} in ${hasFailed ? `case ${cases - 1}` : `${cases} cases`}, ${steps} steps, ${seconds.toFixed(0)} CPU s`;
}

export interface Row {
  readonly name: string;
  readonly seed: string;
  readonly after: Count;
  readonly before?: Count | undefined;
}

const isRight = ({ verdict }: Count): boolean => verdict === 'found' || verdict === 'passes';

function changeOf({ before, after }: Row): string {
  if (before === undefined) return '';
  if (isRight(before) !== isRight(after)) return isRight(after) ? 'gained' : 'lost';
  return isRight(after) ? `${(after.steps / before.steps).toFixed(2)} times the steps` : '';
}

/** Returns whether a search lost its result, raised a false alarm or could not run. */
export const isRegression = (row: Row): boolean =>
  changeOf(row) === 'lost' || ['fails', 'error', 'timeout'].includes(row.after.verdict);

/** Sums the searches for bugs, because a correct program can give no family a find. */
function renderFamilies(rows: readonly Row[]): string {
  const searches = rows.map(({ after }) => after).filter(({ verdict }) => verdict !== 'passes');
  const names = new Set(searches.flatMap(({ families = {} }) => Object.keys(families)));
  const cells = [...names].map((name) => [
    name,
    String(searches.reduce((sum, { families }) => sum + (families?.[name] ?? 0), 0)),
    String(searches.filter(({ verdict, finder }) => verdict === 'found' && finder === name).length),
  ]);
  return names.size === 0 ? '' : `${table(['Family', 'Steps', 'Finds'], cells)}\n\n`;
}

export function renderScoreboard(rows: readonly Row[]): string {
  const compares = rows.some(({ before }) => before);
  const cells = rows.map((row) => [
    row.name,
    row.seed,
    cellOf(row.after),
    ...(row.before ? [cellOf(row.before), changeOf(row)] : []),
  ]);
  const finds = (side: 'before' | 'after'): number =>
    rows.filter((row) => row[side]?.verdict === 'found').length;
  return `${table(['Name', 'Seed', 'Result', ...(compares ? ['Before', 'Change'] : [])], cells)}

${renderFamilies(rows)}Finds: ${finds('after')}${compares ? ` (before: ${finds('before')})` : ''}. Regressions: ${rows.filter(isRegression).length}.`;
}
