/** Rewrites the numbers of a CSV table that a spreadsheet formatted, such as `0,5` or `1.234,5`. */

import type { Source } from '../format-error.ts';
import { errorAt, previewValue } from '../format-error.ts';
import type { Tally } from '../history-file.ts';
import type { Row } from './rows.ts';
import { headOf } from '../syntax/streamed-source.ts';

const NOTATIONS = [
  {
    pattern: /^-?(?:\d+|[1-9]\d{0,2}(?:[,'\s]\d{3})+)(?:\.\d+)?$/,
    separators: /[,'\s]/g,
    mark: 'point',
  },
  {
    pattern: /^-?(?:\d+|[1-9]\d{0,2}(?:[.'\s]\d{3})+)(?:,\d+)?$/,
    separators: /[.'\s]/g,
    mark: 'comma',
  },
];
const TIMES = ['start', 'end'] as const;
const VALUES = ['value', 'input', 'output', 'from', 'to'] as const;

const withoutPoints = (cell: unknown): number => Number(String(cell).replaceAll('.', '') || NaN);

/** `1,234` fits both notations, so the other numbers of the table decide. Throws `FormatError` if they do not. */
export function normalizeNumbers(
  source: Source,
  rows: readonly Row[],
  hasNumericValues: boolean,
  tally: Tally,
): void {
  const cells: { row: Row; field: (typeof TIMES | typeof VALUES)[number]; text: string }[] = [];
  const fields = hasNumericValues ? [...TIMES, ...VALUES] : TIMES;
  for (const row of rows) {
    for (const field of fields) {
      const text = String(row[field]);
      if (/\d\D/.test(text) && NOTATIONS.some(({ pattern }) => pattern.test(text)))
        cells.push({ row, field, text });
    }
  }

  const [notation, other] = NOTATIONS.filter(({ pattern }) =>
    cells.every(({ text }) => pattern.test(text)),
  );
  // Spreadsheets that separate cells with semicolons write 999 and then 1.000.
  const mayGroupWithPoints =
    other !== undefined &&
    /^[^\r\n]*;/.test(headOf(source).slice(rows[0]?.at)) &&
    !rows.some(({ start, end }) => withoutPoints(end) < withoutPoints(start)) &&
    rows.some((row) => fields.some((field) => /^[1-9]\d{0,2}$/.test(String(row[field]))));
  const formatted = cells.find(({ text }) => mayGroupWithPoints || Number.isNaN(Number(text)));
  if (formatted === undefined) {
    if (cells[0] && other)
      tally.count(`assumption: the point in ${cells[0].text} is a decimal point`);
    return;
  }
  const isAmbiguous = other !== undefined && cells.some(({ text }) => /[.,]/.test(text));
  if (notation === undefined || isAmbiguous)
    throw errorAt(
      source,
      formatted.row.at,
      `the number ${previewValue(formatted.text)}, ${isAmbiguous ? 'which may have a decimal mark or a thousands separator' : 'in a table with both decimal commas and decimal points'}`,
      'one decimal mark and no thousands separators. If the numbers are fractions, show four decimal places.',
    );
  for (const { row, field, text } of cells)
    row[field] = text.replace(notation.separators, '').replace(',', '.');
  tally.count(
    `assumption: numbers have a decimal ${notation.mark}, so ${formatted.text} is ${String(formatted.row[formatted.field])}`,
  );
}
