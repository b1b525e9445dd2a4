/** Describes what the calls of a run did to the data of its services. */

export type Row = Readonly<Record<string, unknown>>;

/** The change to one table, key or file. An updated row is both removed and added. */
export interface Change {
  readonly service: string;
  readonly name: string;
  readonly isTable: boolean;
  readonly idColumns: readonly string[];
  /** For each column with a foreign key, the table that it refers to. */
  readonly references?: Readonly<Record<string, string>>;
  /** The columns that a default or a routine may fill with the writer's session ID or port. */
  readonly connectionColumns?: readonly string[];
  /** Is set if the rows stand for HTTP requests. Only the test can tell that those are writes. */
  readonly requests?: 'writes' | 'unknown';
  /** The number of rows after the calls. */
  readonly rowCount?: number;
  readonly added: readonly Row[];
  readonly removed: readonly Row[];
}

const texts = new WeakMap<Row, string>();

function textOf(row: Row): string {
  let text = texts.get(row);
  if (text === undefined) {
    text = JSON.stringify(row, (_, value: unknown) =>
      typeof value === 'bigint' ? String(value) : value,
    );
    texts.set(row, text);
  }
  return text;
}

/** Returns the rows of `rows` that `others` lacks, counting duplicates. */
export function subtract(rows: readonly Row[], others: readonly Row[]): Row[] {
  const counts = new Map<string, number>();
  for (const text of others.map(textOf)) counts.set(text, (counts.get(text) ?? 0) + 1);
  return rows.filter((row) => {
    const text = textOf(row);
    const count = counts.get(text) ?? 0;
    counts.set(text, count - 1);
    return count <= 0;
  });
}
