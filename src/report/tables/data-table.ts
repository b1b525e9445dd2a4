// Renders a data table as HTML. `linlab tables` exports the same tables as CSV or JSON.

import { formatDecimal } from '../../base/numbers.ts';
import { withDisplayLabels } from './display-labels.ts';
import type { Markup } from '../markup.ts';
import { html, NOTHING } from '../markup.ts';
import type { Cell, DataTable } from '../view/rows.ts';
import { escapeInvisible } from '../view/format.ts';

export type { Cell, DataTable };

function cellMarkup(cell: Cell, index: number): Markup {
  if (index === 0) {
    const text = typeof cell === 'number' ? formatDecimal(cell) : escapeInvisible(cell ?? '');
    return html`<th scope="row">${text}</th>`;
  }
  if (typeof cell === 'string') return html`<td>${escapeInvisible(cell)}</td>`;
  return html`<td class="count">${cell === null ? '–' : formatDecimal(cell)}</td>`;
}

/** An extra column that shows a small chart in each row. */
export interface ChartColumn {
  readonly heading: string;
  /** The number of data columns that precede the chart column. */
  readonly after: number;
  readonly render: (row: readonly Cell[]) => Markup;
}

function rowMarkup(row: readonly Cell[], chartColumns: readonly ChartColumn[]): Markup {
  const cells = row.map((cell, index) => {
    const chartCells = chartColumns
      .filter(({ after }) => after === index + 1)
      .map(({ render }) => html`<td class="drawn">${render(row)}</td>`);
    return html`${cellMarkup(cell, index)}${chartCells}`;
  });
  return html`<tr>
    ${cells}
  </tr>`;
}

function headMarkup(table: DataTable, chartColumns: readonly ChartColumn[]): Markup {
  const headers = table.columns.map((column, index) => {
    const isNumeric = index > 0 && table.rows.every((row) => typeof row[index] !== 'string');
    const chartCells = chartColumns
      .filter(({ after }) => after === index + 1)
      .map(({ heading }) =>
        heading === ''
          ? html`<td class="drawn"></td>`
          : html`<th scope="col" class="drawn">${heading}</th>`,
      );
    return html`<th scope="col" class="${isNumeric ? 'count' : ''}">${column}</th>
      ${chartCells}`;
  });
  return html`<thead>
    <tr>
      ${headers}
    </tr>
  </thead>`;
}

/** Renders a table in a labeled, scrollable region. Renders nothing if the table has no rows. */
export function tableMarkup(data: DataTable, chartColumns: readonly ChartColumn[] = []): Markup {
  if (data.rows.length === 0) return NOTHING;
  const table = withDisplayLabels(data);
  return html`<div class="scroll data" role="region" aria-label="${table.title}" tabindex="0">
    <table>
      ${headMarkup(table, chartColumns)}
      <tbody>
        ${table.rows.map((row) => rowMarkup(row, chartColumns))}
      </tbody>
    </table>
  </div>`;
}
