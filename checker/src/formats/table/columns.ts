/** Interprets the columns of a table whose names do not make them a field of an operation. */

import type { Edn } from '../syntax/edn.ts';
import type { Tally } from '../history-file.ts';
import { jsonToEdn } from '../jepsen/json.ts';
import { isDescriptive } from '../operations/keys.ts';
import { toReports } from '../outcomes/reports.ts';
import { roleOf } from '../outcomes/spellings.ts';
import type { Report, Role } from '../outcomes/spellings.ts';
import { isNull } from './cells.ts';

/** A column with such a name is the field only if the table has no other column for it. */
const SUBSTITUTES = [
  ['key', /^(?:key|register|reg|object|queue)[ _-]?(?:id|name|key)?$/i],
  ['value', /^\W*message\W*$/i],
  ['start', /^(?:t|ts|time)[ _-]?(?:start|begin|call|invoke)$/i],
  ['end', /^(?:t|ts|time)[ _-]?(?:end|finish|return|complete)$/i],
] as const;

/** These names are flags in some tables, and positions in a log in others. */
const FLAG_OR_INDEX = /^(?:applied|committed|acked|acknowledged)$/i;

type Row = { [F in (typeof SUBSTITUTES)[number][0]]?: unknown } & {
  reports?: Report[];
  ignored?: Map<string, Edn>;
};

/** The cells of a column, by the index of their row. A JSON row may lack one. */
export type Column = unknown[];

export interface ColumnFindings {
  /** Whether the table has a column for errors or statuses, even if it is empty. */
  hasOutcomes: boolean;
}

export interface ColumnOptions {
  /** Selects the cells of ignored columns to keep. */
  readonly isRemark: (text: string) => boolean;
  /** The `key` option. A column that it names has no other purpose. */
  readonly key: readonly string[] | undefined;
}

function roleOfColumn(name: string, cells: Column): Role | undefined {
  if (FLAG_OR_INDEX.test(name) && cells.some((cell) => Number(cell) > 1)) return undefined;
  return name.toLowerCase() === 'message' ? 'reason' : roleOf(name);
}

/** Copies a column into the field that it stands for. Returns false if there is none. */
function substitute(rows: readonly Row[], name: string, cells: Column): boolean {
  const field = SUBSTITUTES.find(([, pattern]) => pattern.test(name))?.[0];
  if (field === undefined || rows.some((row) => field in row)) return false;
  if (field === 'key' && new Set(cells).size === 1) return false;
  rows.forEach((row, index) => {
    if (index in cells) row[field] = cells[index];
  });
  return true;
}

/** Adds the columns to the rows. */
export function addColumns(
  rows: readonly Row[],
  columns: ReadonlyMap<string, Column>,
  { isRemark, key }: ColumnOptions,
  tally: Tally,
): ColumnFindings {
  const findings: ColumnFindings = { hasOutcomes: false };
  const others: [string, Column][] = [];
  for (const [name, cells] of columns) {
    if (key?.includes(name))
      cells.forEach((cell, index) =>
        ((rows[index] as Row).ignored ??= new Map()).set(name, jsonToEdn(cell)),
      );
    else if (!substitute(rows, name, cells)) others.push([name, cells]);
  }
  for (const [name, cells] of others) {
    const role = roleOfColumn(name, cells);
    const mayBeKey = !isDescriptive(name);
    const quoted = JSON.stringify(name.slice(0, 40));
    findings.hasOutcomes ||= role === 'status' || role === 'flag' || role === 'error';
    cells.forEach((cell, index) => {
      const row = rows[index] as Row;
      if (role === undefined) {
        if (mayBeKey && !isNull(cell)) (row.ignored ??= new Map()).set(name, jsonToEdn(cell));
        tally.count(`cells of the ignored column ${quoted}`);
        if (typeof cell !== 'string' || !isRemark(cell)) return;
      } else if (cell === '' || cell === null) return;
      const reports = toReports(role ?? 'remark', jsonToEdn(cell));
      row.reports = row.reports?.concat(reports) ?? reports;
    });
  }
  return findings;
}
