// Executes a list-append transaction as SQL, and turns the recorded statements into a script that
// reproduces an anomaly.

import type { MicroOperation, TransactionAnomaly } from 'linlab/porcupine';
import { setTimeout as sleep } from 'node:timers/promises';
import { Aborted } from '../definition.ts';
import type { ClientEvent } from '../shared/clients.ts';

/** The SQL statements with which one kind of database runs list-append transactions. */
export interface SqlDialect {
  /** The statements that start a transaction at the level under test. */
  readonly begin: readonly string[];
  /** Returns a statement that selects the list as text, with a space before each element. */
  read(key: number): string;
  /** Returns a statement that appends a space and the element to that text. */
  append(key: number, element: number): string;
  /** Executes a statement on the client's connection, and resolves to its rows. */
  query(sql: string): Promise<unknown>;
  /** Returns whether an error means that the transaction cannot commit, as a deadlock does. */
  isAbort(error: unknown): boolean;
  /**
   * Sends one statement at a time, unless it is blocked, so that the script of a finding has the true
   * order. Use `false` to look for races within the server. Default: `true`.
   */
  readonly isOrdered?: boolean;
}

interface Statement {
  readonly sql: string;
  /** Numbers the sending and the completion of all statements of this process. */
  readonly sent: number;
  readonly done: number;
  readonly result?: readonly number[];
}

/** The steps of a committed transaction with their results, and the statements that it executed. */
export interface SqlResult {
  readonly steps: readonly MicroOperation[];
  readonly statements: readonly Statement[];
}

interface Plan {
  readonly steps: readonly (readonly ['r' | 'append', number, number | null])[];
  readonly pausesMs: readonly number[];
}

/** A statement that takes longer is assumed to wait for a lock. */
const BLOCKED_MS = 25;

/** With more transactions than this, a script contains only those of the anomaly. */
const SCRIPT_TRANSACTIONS_MAX = 6;

let eventCount = 0;
let previousStatement: Promise<unknown> = Promise.resolve();

function parseList(rows: unknown): number[] {
  const [row = {}] = Array.isArray(rows) ? (rows as object[]) : [];
  return (String(Object.values(row)[0] ?? '').match(/\S+/g) ?? []).map(Number);
}

/** Executes an operation of `listAppend` through an SQL connection. Return its result from `perform`. */
export async function runSqlTransaction(
  { steps, pausesMs }: Plan,
  dialect: SqlDialect,
): Promise<SqlResult> {
  const statements: Statement[] = [];
  const send = async (sql: string, isRead: boolean): Promise<number[]> => {
    const sent = eventCount++;
    const result = parseList(await dialect.query(sql));
    statements.push({ sql, sent, done: eventCount++, ...(isRead && { result }) });
    return result;
  };
  const execute = (sql: string, isRead = false): Promise<number[]> => {
    if (dialect.isOrdered === false) return send(sql, isRead);
    const response = previousStatement.then(() => send(sql, isRead));
    previousStatement = previousStatement.then(() =>
      Promise.race([response.catch(() => undefined), sleep(BLOCKED_MS)]),
    );
    return response;
  };
  try {
    for (const sql of dialect.begin) await execute(sql);
    const results: MicroOperation[] = [];
    for (const [index, [action, key, element]] of steps.entries()) {
      const list = await execute(
        action === 'r' ? dialect.read(key) : dialect.append(key, Number(element)),
        action === 'r',
      );
      results.push([action, key, action === 'r' ? list : element]);
      if ((pausesMs[index] ?? 0) > 0) await sleep(pausesMs[index]);
    }
    await execute('commit');
    return { steps: results, statements };
  } catch (error) {
    if (!dialect.isAbort(error)) throw error;
    await dialect.query('rollback');
    throw new Aborted(String(error));
  }
}

/** Returns the statements of a run in the order in which they were sent, or '' if none were recorded. */
export function formatScript(
  history: readonly ClientEvent[],
  { transactions }: TransactionAnomaly,
): string {
  const involved = transactions.map(({ completeIndex }) => completeIndex ?? -1);
  const others = [...history.keys()].filter(
    (index) => history[index]?.type === 'ok' && !involved.includes(index),
  );
  const statementsOf = (index: number): readonly Statement[] =>
    (history[index]?.output as Partial<SqlResult> | undefined)?.statements ?? [];
  const writers = others.filter((index) =>
    (history[index]?.output as Partial<SqlResult>).steps?.some(([action]) => action !== 'r'),
  );
  const isComplete = involved.length + writers.length <= SCRIPT_TRANSACTIONS_MAX;
  const statements = [...involved, ...(isComplete ? writers : [])]
    .flatMap((index, nth) =>
      statementsOf(index).map((statement) => ({ ...statement, connection: `T${nth + 1}` })),
    )
    .toSorted((a, b) => a.sent - b.sent);
  const lines = statements.map(({ connection, sql, done, result }, index) => {
    const notes = [
      (statements[index + 1]?.sent ?? Infinity) < done && 'may wait for a lock',
      result && `returns [${result.join(' ')}]`,
    ].filter(Boolean);
    return `  /* ${connection} */ ${sql};${notes.length === 0 ? '' : ` -- ${notes.join(', then ')}`}`;
  });
  if (lines.length === 0) return '';
  const heading = isComplete
    ? 'To reproduce it, reset the data and run these statements in order'
    : 'These transactions ran the following statements among others';
  return `\n${heading}, with one connection for each transaction:\n${lines.join('\n')}`;
}
