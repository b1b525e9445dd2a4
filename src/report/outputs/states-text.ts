// Lays out the states that violate an invariant as a text table.

import type { StateTable } from '../../lab/run/observations.ts';
import { escapeInvisible } from '../view/format.ts';

const GAP = '  ';

/** Output to a file has no width, but is still read by people. */
const WIDTH_MAX = 140;

type Column = readonly string[];

const widthOf = (column: Column): number => Math.max(...column.map(({ length }) => length));

/** Columns that exceed `width` continue in a further table. */
export function formatStates({ columns, rows }: StateTable, width: number): string[] {
  const names: Column = ['', ...rows.map(({ name }) => escapeInvisible(name))];
  const tables: Column[][] = [];
  let room = 0;
  for (const [position, { name, differs }] of columns.entries()) {
    const cells = [name + (differs ? ' *' : ''), ...rows.map((row) => row.cells[position] ?? '')];
    const column = cells.map(escapeInvisible);
    if (room < GAP.length + widthOf(column)) {
      tables.push([names]);
      room = Math.min(width, WIDTH_MAX) - widthOf(names);
    }
    tables.at(-1)?.push(column);
    room -= GAP.length + widthOf(column);
  }
  const linesOf = (table: readonly Column[]): string[] =>
    names.map((_, row) =>
      table
        .map((column) => (column[row] ?? '').padEnd(widthOf(column)))
        .join(GAP)
        .trimEnd(),
    );
  return [
    ...tables.flatMap((table) => ['', ...linesOf(table)]),
    ...(columns.some(({ differs }) => differs) ? ['* differs between the rows'] : []),
  ];
}
