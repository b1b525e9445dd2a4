// Executes a transaction of the list-append workload as SQL.

import type { MicroOperation } from 'linlab/porcupine/internal';
import { setTimeout as sleep } from 'node:timers/promises';
import { assertKnownOptions } from 'linlab/porcupine/internal';
import { Aborted } from '../definition.ts';
import { resolvesWithin, sessionOf } from './schedule.ts';
import type { ListTransaction, RecordedStep, TransactionStep } from './steps.ts';

/** The SQL statements with which one kind of database runs list-append transactions. */
export interface SqlDialect {
  /** The statements that start a transaction at the level under test. */
  readonly begin: readonly string[];
  /** Returns a statement that selects the list as text, with a space before each element. */
  read(key: number): string;
  /** Returns a statement that appends a space and the element to that text. */
  append(key: number, element: number): string;
  /** The statements for the `predicates` of `listAppend`. Default: none. */
  readonly rows?: {
    /** Returns a statement that selects the ID of each row in the group. */
    select(group: number): string;
    /** Returns a statement that adds a row to the group. */
    insert(group: number, id: number): string;
    /** Returns a statement that deletes the group's row 0. `query` must give the deleted rows, or `affectedRows`. */
    delete(group: number): string;
  };
  /** Executes a statement on the client's connection, and resolves to its rows. */
  query(sql: string): Promise<unknown>;
  /** Returns whether an error means that the transaction cannot commit, as a deadlock does. */
  isAbort(error: unknown): boolean;
  /**
   * Sends one statement at a time, in the order of the scenario, unless a statement is blocked.
   * Use `false` to look for races within the server. Default: `true`.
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
export interface SqlResult<Step = MicroOperation> {
  readonly steps: readonly Step[];
  readonly statements: readonly Statement[];
}

interface Plan {
  readonly steps: readonly (readonly ['r' | 'append', number, number | null])[];
  readonly pausesMs: readonly number[];
}

/** A statement that takes longer is assumed to wait for a lock. */
export const BLOCKED_MS = 25;

let eventCount = 0;
let previousStatement: Promise<unknown> = Promise.resolve();

/** Keeps statements apart in a run that follows the clock, as a run with faults does. */
function sendAlone<T>(send: () => Promise<T>): Promise<T> {
  const response = previousStatement.then(send);
  previousStatement = previousStatement.then(() =>
    resolvesWithin(Promise.allSettled([response]), BLOCKED_MS),
  );
  return response;
}

function parseResult(action: string | undefined, rows: unknown): number[] | number | undefined {
  if (action === 'delete')
    return Array.isArray(rows) ? rows.length : (rows as { affectedRows?: number }).affectedRows;
  if (action !== 'r' && action !== 'select') return undefined;
  const values = (Array.isArray(rows) ? (rows as object[]) : []).map((row) =>
    String(Object.values(row)[0] ?? ''),
  );
  if (action === 'select') return values.map(Number).toSorted((a, b) => a - b);
  return (values[0]?.match(/\S+/g) ?? []).map(Number);
}

function toSql([action, key, value]: RecordedStep, dialect: SqlDialect): string {
  if (action === 'rollback') return 'rollback';
  if (action === 'r') return dialect.read(Number(key));
  if (action === 'append') return dialect.append(Number(key), Number(value));
  if (dialect.rows === undefined)
    throw new TypeError(
      `runSqlTransaction: add \`rows\` to the dialect, for the step \`${action}\``,
    );
  return dialect.rows[action as keyof typeof dialect.rows](Number(key), Number(value));
}

/** Executes an operation of `listAppend` through an SQL connection. Return its result from `perform`. */
export function runSqlTransaction(transaction: Plan, dialect: SqlDialect): Promise<SqlResult>;
/** Executes an operation that may have predicates or a rollback. */
export function runSqlTransaction(
  transaction: ListTransaction<TransactionStep>,
  dialect: SqlDialect,
): Promise<SqlResult<RecordedStep>>;
export async function runSqlTransaction(
  { steps, pausesMs }: ListTransaction<RecordedStep>,
  dialect: SqlDialect,
): Promise<SqlResult<RecordedStep>> {
  assertKnownOptions('runSqlTransaction', dialect, [
    'begin',
    'read',
    'append',
    'rows',
    'query',
    'isAbort',
    'isOrdered',
  ]);
  assertKnownOptions('runSqlTransaction: rows', dialect.rows ?? {}, ['select', 'insert', 'delete']);
  const statements: Statement[] = [];
  const session = sessionOf(steps);
  const isOrdered = dialect.isOrdered !== false;
  if (session !== undefined) session.schedule.isWanted ||= isOrdered;
  const send = async (texts: readonly string[], action?: string): Promise<unknown> => {
    try {
      let result;
      for (const sql of texts) {
        const sent = eventCount++;
        result = parseResult(action, await dialect.query(sql));
        statements.push({
          sql,
          sent,
          done: eventCount++,
          ...(Array.isArray(result) && { result }),
        });
      }
      return result;
    } catch (error) {
      if (!dialect.isAbort(error)) throw error;
      await dialect.query('rollback');
      throw new Aborted(String(error));
    }
  };
  const takeTurn = (texts: readonly string[], action?: string): Promise<unknown> => {
    const take = (): Promise<unknown> =>
      session?.schedule.take(session, texts, () => send(texts, action)) ?? send(texts, action);
    return isOrdered && !session?.schedule.isEnforced ? sendAlone(take) : take();
  };
  await takeTurn(dialect.begin);
  const results: RecordedStep[] = [];
  for (const [index, step] of steps.entries()) {
    const [action, key, value] = step;
    results.push([action, key, (await takeTurn([toSql(step, dialect)], action)) ?? value]);
    if (action === 'rollback') throw new Aborted('rolled back as planned');
    if ((pausesMs[index] ?? 0) > 0 && !session?.schedule.isEnforced) await sleep(pausesMs[index]);
  }
  await takeTurn(['commit']);
  return { steps: results, statements };
}
