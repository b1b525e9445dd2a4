// Formats plain-text tables with fixed-width columns and right-aligned numbers.

import { formatDecimal } from '../../base/numbers.ts';
import type { DataTable } from '../../report/report.ts';

const formatCell = (cell: string | number | null | undefined): string =>
  typeof cell === 'number' ? formatDecimal(cell) : (cell ?? '–');

/** Returns the lines of a table, starting with the header row. */
export function tableLines({ columns, rows }: DataTable): string[] {
  const lines = [
    columns.map(String),
    ...rows.map((row) => columns.map((_, column) => formatCell(row[column]))),
  ];
  const widths = columns.map((_, column) =>
    Math.max(...lines.map((line) => line[column]?.length ?? 0)),
  );
  const isText = columns.map(
    (_, column) => column === 0 || rows.some((row) => typeof row[column] === 'string'),
  );
  return lines.map((line) =>
    line
      .map((cell, column) => {
        const width = widths[column] ?? 0;
        return isText[column] === true ? cell.padEnd(width) : cell.padStart(width);
      })
      .join('  ')
      .trimEnd(),
  );
}
