// Keeps the operation and message tables in sync with the search, filter and sort order. Counts
// update immediately, but rows are rendered only when a table is open or printed.

import { formatDecimal, formatMsCell } from '../../base/numbers.ts';
import { msAtPx } from '../draw/layout.ts';
import type { Cell } from '../view/rows.ts';
import { messageCells, operationCells } from '../view/rows.ts';
import type { MessageView, OperationView } from '../view/run-view.ts';
import { element } from './elements.ts';
import type { TimeRange } from './lazy-lists.ts';
import { messageTimeRange, loadTimeRange } from './lazy-lists.ts';
import { matchingMessages, countMatchingMessages } from './filtered-messages.ts';
import type { SortOrder } from './sorting.ts';
import { sortByColumn, addSortButtons } from './sorting.ts';
import type { Timeline } from './timeline.ts';

/** The same row limit as in the static HTML tables. */
const ROWS_MAX = 2000;

/** Supplies and renders the rows of a table. */
interface TableSource<T> {
  readonly name: 'operations' | 'messages';
  /** Returns the matching rows in time order. Rows beyond `limit` may be omitted. */
  readonly rows: (limit: number) => readonly T[];
  /** Returns the number of matching rows and the total number of rows. */
  readonly count: () => { readonly shown: number; readonly all: number };
  readonly cells: (row: T) => readonly Cell[];
  readonly element: (row: T) => HTMLTableRowElement;
}

/** Returns the time range that the tables are limited to, or null if they cover the whole run. */
function tableTimeRange({ tablesFollow, layout, window }: Timeline): TimeRange | null {
  if (!tablesFollow) return null;
  return { fromMs: msAtPx(layout, window, 0), toMs: msAtPx(layout, window, window.widthPx) };
}

const overlaps = (range: TimeRange, { fromMs, toMs }: TimeRange): boolean =>
  range.toMs >= fromMs && range.fromMs <= toMs;

/**
 * Renders a row whose first cell links to its item. The cell at index `codeColumn` is formatted as
 * code.
 */
function renderRow(
  cells: readonly Cell[],
  item: string,
  run: number,
  codeColumn: number | null,
): HTMLTableRowElement {
  const [id, ...others] = cells;
  const link = element('a', '', String(id));
  link.href = `#${run === 0 ? '' : `run=${String(run)}&`}${item}=${String(id)}`;
  const cellElements = others.map((cell, index) => {
    if (typeof cell !== 'string') return element('td', 'number', formatMsCell(cell));
    return element('td', '', index + 1 === codeColumn ? element('code', '', cell) : cell);
  });
  return element('tr', '', element('td', 'number', link), ...cellElements);
}

function operationSource(timeline: Timeline, run: number): TableSource<OperationView> {
  const { view } = timeline;
  const rows = (): readonly OperationView[] => {
    const matches = timeline.matches ?? view.operations;
    const range = tableTimeRange(timeline);
    if (range === null) return matches;
    return matches.filter(({ callMs, returnMs }) =>
      overlaps({ fromMs: callMs, toMs: returnMs ?? view.endMs }, range),
    );
  };
  return {
    name: 'operations',
    rows,
    cells: operationCells,
    count: () => ({ shown: rows().length, all: view.operations.length }),
    element: (operation) => {
      const row = renderRow(operationCells(operation), 'op', run, 2);
      row.dataset['op'] = String(operation.id);
      if (operation.inConflict) row.className = 'conflict';
      return row;
    },
  };
}

function messageSource(timeline: Timeline, run: number): TableSource<MessageView> {
  const { view, lazyLists } = timeline;
  const messagesInRange = (range: TimeRange): readonly MessageView[] => {
    const limits = { messages: Infinity, events: 0 };
    if (lazyLists !== null)
      return loadTimeRange(view, lazyLists, range, timeline.filter, limits).view.messages;
    const matches = [...matchingMessages(view, lazyLists, timeline.filter)];
    return matches.filter((message) => overlaps(messageTimeRange(message), range));
  };
  const firstMessages = (limit: number): MessageView[] => {
    const found: MessageView[] = [];
    for (const message of matchingMessages(view, lazyLists, timeline.filter)) {
      if (found.push(message) === limit) break;
    }
    return found;
  };
  return {
    name: 'messages',
    rows: (limit) => {
      const range = tableTimeRange(timeline);
      return range === null ? firstMessages(limit) : messagesInRange(range);
    },
    count: () => {
      const counts = countMatchingMessages(view, lazyLists, timeline.filter);
      const range = tableTimeRange(timeline);
      return range === null ? counts : { ...counts, shown: messagesInRange(range).length };
    },
    cells: messageCells,
    element: (message) => renderRow(messageCells(message), 'msg', run, null),
  };
}

/** Updates a table's row count, and shows a note if the table is truncated. */
function updateRowCount(
  table: HTMLElement,
  { shown, all }: ReturnType<TableSource<unknown>['count']>,
): void {
  const count = table.querySelector('summary .count');
  const prefix = shown === all ? '' : `${formatDecimal(shown)} of `;
  if (count !== null) count.textContent = `${prefix}${formatDecimal(all)}`;
  const note = table.querySelector('.note') ?? element('p', 'note');
  const countText = `${formatDecimal(ROWS_MAX)} of ${formatDecimal(shown)}`;
  note.textContent = `Showing the first ${countText} rows.`;
  if (shown <= ROWS_MAX) note.remove();
  else table.querySelector('summary')?.after(note);
}

/**
 * Binds a table to its source. Returns a function to call whenever the search or filter changes.
 */
function bindTable<T>(section: HTMLElement, source: TableSource<T>): () => void {
  const table = section.querySelector<HTMLDetailsElement>(`details[data-table="${source.name}"]`);
  const body = table?.querySelector('tbody') ?? null;
  if (table === null || body === null) return () => undefined;
  let order: SortOrder | null = null;
  let isUpToDate = true;
  const renderRows = (): void => {
    if (isUpToDate) return;
    isUpToDate = true;
    const sorted = sortByColumn(
      // Sorting needs all rows, because any of them can move to the top.
      source.rows(order === null ? ROWS_MAX : Infinity),
      order,
      (row, column) => source.cells(row)[column] ?? null,
    );
    body.replaceChildren(...sorted.slice(0, ROWS_MAX).map(source.element));
  };
  const invalidate = (): void => {
    isUpToDate = false;
    if (table.open) renderRows();
  };
  addSortButtons(table, (newOrder) => {
    order = newOrder;
    invalidate();
  });
  table.addEventListener('toggle', () => {
    if (table.open) renderRows();
  });
  addEventListener('beforeprint', renderRows);
  return () => {
    updateRowCount(table, source.count());
    invalidate();
  };
}

/** Functions that refresh each table. */
interface TableRefreshers {
  readonly operations: () => void;
  readonly messages: () => void;
}

export const bindRunTables = (
  section: HTMLElement,
  run: number,
  timeline: Timeline,
): TableRefreshers => ({
  operations: bindTable(section, operationSource(timeline, run)),
  messages: bindTable(section, messageSource(timeline, run)),
});
