// Renders the generated part of docs/known-bugs.md, and reads the results back from it.

import { join } from 'node:path';
import type { KnownBug } from './cases.ts';
import { CASES, CHECKOUT, isSimulated } from './cases.ts';

export const PAGE = join(CHECKOUT, 'docs/known-bugs.md');
export const GENERATED = /(?<=<!-- results -->\n\n).*(?=\n\n<!-- end -->)/s;
export const NOT_RUN = 'n/a';

/** The verdicts of linlab and of the loop on the faulty code, and of linlab on the fixed code. */
export type Result = Readonly<Record<'linlab' | 'loop' | 'fixed', string>>;
type Results = ReadonlyMap<string, Result>;

const GROUPS: Readonly<Record<string, (bug: KnownBug) => boolean>> = {
  'Races in memory': ({ kind }) => kind === 'memory',
  'Races in a database or files': (bug) => bug.kind !== 'memory' && !isSimulated(bug),
  'Crashes and network faults': isSimulated,
  '**All**': () => true,
  'Of these, unseen (†)': ({ unseen }) => unseen,
};

/** Aligns the columns as the formatter does. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = header.map((title, column) =>
    Math.max(3, title.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  return [header, widths.map((width) => '-'.repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`)
    .join('\n');
}

export function renderTotals(results: Results): string {
  const rows = Object.entries(GROUPS).map(([title, includes]) => {
    const group = CASES.filter(includes).flatMap(({ name }) => results.get(name) ?? []);
    const share = (column: keyof Result, verdict: string): string => {
      const cells = group.map((result) => result[column]).filter((cell) => cell !== NOT_RUN);
      const count = cells.filter((cell) => cell === verdict).length;
      return cells.length === 0 ? NOT_RUN : `${count} of ${cells.length}`;
    };
    return [title, share('linlab', 'found'), share('loop', 'found'), share('fixed', 'passes')];
  });
  return table(['Bugs', 'linlab finds', 'The loop finds', 'Fixed code passes'], rows);
}

export function renderResults(results: Results): string {
  const rows = CASES.flatMap(({ name, file, unseen, bug, report, packages, fix }) => {
    const result = results.get(name);
    if (result === undefined) return [];
    const test = `[${name}](../examples/known-bugs/${file})${unseen ? ' †' : ''}`;
    const version = /@(\d\S*)/.exec(packages)?.[1] ?? '';
    return [[test, `[${bug}](${report})`, version, result.linlab, result.loop, fix, result.fixed]];
  });
  const header = ['Test', 'Report', 'Version', 'linlab', 'Loop', 'Fix', 'Fixed code'];
  return `${renderTotals(results)}\n\n${table(header, rows)}`;
}

export function parseResults(page: string): Results {
  const rows = (GENERATED.exec(page)?.[0] ?? '').matchAll(/^\| \[(.*?)\].*/gm);
  return new Map(
    [...rows].map(([row, name = '']) => {
      const [linlab = '', loop = '', , fixed = ''] = row.split(/ *\| */).slice(4);
      return [name, { linlab, loop, fixed }];
    }),
  );
}
