/** Names and describes SQL statements and their results, for both SQL protocols. */

import type { Cell, GeneratedId, IdSource, Request, Response, Summary } from './protocol.ts';
import { withCache } from './text.ts';

export interface Column {
  readonly name: string;
  /** The protocol's code for the column's type. */
  readonly type: number;
  readonly idSource: IdSource | undefined;
}

/** Drivers send these statements once for each connection, or to test a connection. */
const DRIVER_STATEMENT = /\bpg_type\b|^\s*(select (version\(\)|1)[\s;]*$|show\s)/i;

const SESSION_LOCK = /advisory_lock|\bget_lock\b|\block\s+tables?\b/i;

const ROWS_SHOWN = 3;

/** Recognizes a column of IDs by its name alone. */
export const guessIdSource = (name: string): IdSource | undefined =>
  /^(id|nextval)$/.test(name) ? { table: '', column: name === 'id' ? name : '' } : undefined;

type SqlClass = Required<Pick<Request, 'kind' | 'label' | 'holdsSession'>>;

export const classifySql = withCache((text): SqlClass => {
  const code = text.replaceAll(/\/\*[^]*?\*\/|--.*/g, ' ');
  const [, verb = 'sql', word] = /(\w+)(?:\s+([a-z_]+)\b)?/i.exec(code) ?? [];
  const table = /\b(?:from|into|update)\s+(?:[\w"`]+\.)?["`]?(\w+)/i.exec(code)?.[1] ?? word;
  const label = (table === undefined ? verb : `${verb}.${table}`).toLowerCase();
  return {
    kind: DRIVER_STATEMENT.test(code) ? 'silent' : 'scheduled',
    label,
    holdsSession: SESSION_LOCK.test(code),
  };
});

export function sqlRequest(
  text: string,
  parameters: () => readonly Cell[],
  database?: () => string,
): Request {
  return {
    ...classifySql(text),
    describe: () => formatStatement(text, parameters()),
    content: { sql: text, parameters, ...(database && { database }) },
  };
}

const formatCell = (cell: Cell): string =>
  cell === null || /^-?\d+(\.\d+)?$/.test(cell) ? String(cell) : JSON.stringify(cell);

const collapseSpaces = withCache((text) => text.replaceAll(/\s+/g, ' ').trim());

export function formatStatement(text: string, parameters: readonly Cell[]): string {
  const list = parameters.length === 0 ? '' : ` [${parameters.map(formatCell).join(', ')}]`;
  return collapseSpaces(text) + list;
}

/** Collects the results of one request, which may contain several statements. */
export class SqlResult {
  readonly #rows: (readonly Cell[])[] = [];
  readonly #generatedIds: GeneratedId[] = [];
  readonly #summaries: string[] = [];
  #shownRows: string[] = [];
  #rowCount = 0;
  #firstColumns: readonly Column[] | undefined;
  #isUnchanged = true;
  #error: string | undefined;

  addRow(columns: readonly Column[], cells: readonly Cell[]): void {
    this.#rows.push(cells);
    this.#firstColumns ??= columns;
    for (const [index, id] of cells.entries()) {
      const source = columns[index]?.idSource;
      if (id !== null && source !== undefined) this.addGeneratedId({ ...source, id });
    }
    if (this.#rowCount++ >= ROWS_SHOWN) return;
    const fields = cells.map((cell, index) => `${columns[index]?.name}: ${formatCell(cell)}`);
    this.#shownRows.push(`{${fields.join(', ')}}`);
  }

  addGeneratedId(id: GeneratedId): void {
    this.#generatedIds.push(id);
  }

  /** Ends a statement. `summary` is shown if it returned no rows. `isMiss` marks a write that matched none. */
  complete(summary: string, isMiss: boolean): void {
    this.#isUnchanged &&= isMiss;
    const hidden = this.#rowCount - this.#shownRows.length;
    if (hidden > 0) this.#shownRows.push(`and ${hidden} more`);
    this.#summaries.push(this.#rowCount === 0 ? summary : this.#shownRows.join(', '));
    this.#shownRows = [];
    this.#rowCount = 0;
  }

  fail(message: string): void {
    this.#error = message;
    this.#summaries.push(`error: ${message}`);
  }

  toResponse(): Response {
    return {
      rows: this.#rows,
      error: this.#error,
      generatedIds: this.#generatedIds,
      describe: () => this.#summaries.join('; '),
      summarize: () => this.#summarize(),
    };
  }

  #summarize(): Summary {
    const row = new Map<string, string>();
    for (const [index, { name }] of this.#firstColumns?.entries() ?? []) {
      const cell = this.#rows[0]?.[index];
      if (typeof cell === 'string') row.set(name, cell);
    }
    // MySQL reports a generated ID without a row, and does not name its column.
    const [generated] = this.#generatedIds;
    if (generated !== undefined && this.#rows.length === 0) row.set('id', generated.id);
    const isUnchanged = this.#isUnchanged && this.#summaries.length > 0;
    return { count: this.#rows.length, isUnchanged, row };
  }
}
