// Runs every probe at every isolation level of a running database, in tables of its own.

import { randomBytes } from 'node:crypto';
import { isRefusal } from '../definition.ts';
import type { ClientEvent } from '../shared/clients.ts';
import { findAnomalies } from './check.ts';
import type { Connection, Database } from './database.ts';
import type { Column } from './probes.ts';
import { COLUMNS, parseProbe } from './probes.ts';
import type { Session } from './schedule.ts';
import { Schedule, formatStatements, resolvesWithin } from './schedule.ts';
import type { SqlDialect } from './sql.ts';
import { runSqlTransaction } from './sql.ts';
import { isRowStep, resultsOf, stepsOf } from './steps.ts';

export const SQL_LEVELS = ['read uncommitted', 'read committed', 'repeatable read', 'serializable'];

interface ProbeResult {
  readonly result: 'prevented' | 'occurs' | 'occurs-with-writes' | 'unknown';
  /** Describes the anomaly, or the reason why the result is unknown. */
  readonly explanation: string | null;
  /** The statements of the run that showed the anomaly, including those that create its tables. */
  readonly script: readonly string[] | null;
}

export interface Cell extends ProbeResult {
  readonly level: string;
  readonly anomaly: string;
}

export interface SurveyResult {
  readonly server: string;
  readonly cells: readonly Cell[];
  /** The number of statements that counted as blocked although the server did not confirm it. */
  readonly assumedLockWaits: number;
}

const PREVENTED: ProbeResult = { result: 'prevented', explanation: null, script: null };
const unknown = (explanation: string): ProbeResult => ({
  result: 'unknown',
  explanation,
  script: null,
});

/** InnoDB refreshes its list of transactions only if nobody has read it for 100 ms. */
const POLL_MS = 120;
/** After this many polls, a statement is assumed to be blocked. */
const POLLS_MAX = { withMonitor: 25, withoutMonitor: 6 } as const;
/** This exceeds InnoDB's default lock timeout, which ends a deadlock if detection is off. */
const STATEMENT_WITHIN_MS = 60_000;
const CONNECTIONS = 3;

const firstValue = (rows: unknown): unknown => Object.values((rows as object[])[0] ?? {})[0];

async function connect(database: Database): Promise<Connection> {
  const connection = await database.connect();
  const query = async (sql: string): Promise<unknown> => {
    const response = connection.query(sql);
    if (await resolvesWithin(Promise.allSettled([response]), STATEMENT_WITHIN_MS)) return response;
    await connection.close();
    throw new Error(`no response within ${STATEMENT_WITHIN_MS / 1000} s to: ${sql}`);
  };
  return { ...connection, query };
}

class Survey {
  readonly #database: Database;
  readonly #admin: Connection;
  readonly #clients: Connection[] = [];
  readonly #sessionIds: number[] = [];
  readonly #created: string[] = [];
  readonly #prefix = `linlab_${randomBytes(4).toString('hex')}`;
  readonly #tables = [
    {
      name: `${this.#prefix}_lists`,
      columns: 'id int primary key, items text',
      rows: "(0, ''), (1, '')",
    },
    { name: `${this.#prefix}_rows`, columns: 'id int primary key, grp int', rows: '(0, 0)' },
  ] as const;
  #assumedLockWaits = 0;

  constructor(database: Database, admin: Connection) {
    this.#database = database;
    this.#admin = admin;
  }

  async run(signal: AbortSignal): Promise<SurveyResult> {
    const server = String(firstValue(await this.#admin.query('select version()')));
    for (const table of this.#tables) {
      await this.#admin.query(this.#createStatement(table));
      this.#created.push(table.name);
    }
    while (this.#clients.length < CONNECTIONS) {
      const client = await connect(this.#database);
      this.#clients.push(client);
      this.#sessionIds.push(
        Number(await client.query(this.#database.selectSessionId).then(firstValue, () => 0)),
      );
    }
    const cells: Cell[] = [];
    for (const level of SQL_LEVELS) {
      for (const column of COLUMNS) {
        const result = signal.aborted ? unknown('interrupted') : await this.#decide(level, column);
        cells.push({ level, anomaly: column.anomaly, ...result });
      }
    }
    return { server, cells, assumedLockWaits: this.#assumedLockWaits };
  }

  /** Drops the tables through a new connection, because the others may be broken. */
  async close(): Promise<void> {
    await Promise.allSettled([this.#admin, ...this.#clients].map((each) => each.close()));
    if (this.#created.length === 0) return;
    const sql = `drop table ${this.#created.join(', ')}`;
    try {
      const connection = await connect(this.#database);
      await connection.query(sql).finally(() => connection.close());
    } catch (error) {
      throw new Error(`the test tables remain (${String(error)}). Remove them with: ${sql}`, {
        cause: error,
      });
    }
  }

  #createStatement({ name, columns }: Record<'name' | 'columns', string>): string {
    return `create table ${name} (${columns})${this.#database.tableSuffix}`;
  }

  async #decide(level: string, column: Column): Promise<ProbeResult> {
    const { probes, writingProbes = [], checkerName = column.anomaly } = column;
    let fallback = PREVENTED;
    for (const probe of [...probes, ...writingProbes]) {
      const first = await this.#runProbe(level, probe, checkerName);
      if (first.result === 'unknown') fallback = first;
      if (first.result !== 'occurs') continue;
      const second = await this.#runProbe(level, probe, checkerName);
      const needsWrites = fallback === PREVENTED && writingProbes.includes(probe);
      const result = needsWrites ? 'occurs-with-writes' : 'occurs';
      if (second.result === 'occurs') return { ...second, result };
      return {
        result,
        script: null,
        explanation: `${first.explanation} A second run did not repeat this.`,
      };
    }
    return fallback;
  }

  async #runProbe(level: string, probe: string, checkerName: string): Promise<ProbeResult> {
    const schedule = new Schedule(parseProbe(probe));
    const steps = schedule.sessions.flatMap((each) => each.steps).filter((step) => step.length > 1);
    const tables = this.#tables.filter((_, index) =>
      steps.some((step) => Number(isRowStep(step)) === index),
    );
    const inserts = tables.map(({ name, rows }) => `insert into ${name} values ${rows}`);
    for (const sql of [...tables.map(({ name }) => `delete from ${name}`), ...inserts])
      await this.#admin.query(sql);
    const history: ClientEvent[] = [];
    const [, isExact] = await schedule.enforce(
      (response, session) => this.#untilBlocked(response, schedule.sessions.indexOf(session)),
      () =>
        Promise.all(
          schedule.sessions.map((session, index) => this.#transact(level, session, index, history)),
        ),
    );
    const error = history.find(({ type }) => type === 'info')?.note;
    if (error !== undefined || !isExact) return unknown(error ?? 'the statements ran out of order');
    if (!history.some(({ type }) => type === 'ok')) return unknown('no transaction committed');
    const anomalies = findAnomalies(history, {
      isolation: 'serializable',
      requestedSteps: stepsOf,
      completedSteps: resultsOf,
    });
    if (typeof anomalies === 'string') return unknown(anomalies);
    const anomaly = anomalies.find(({ name }) => name === checkerName);
    if (anomaly === undefined) {
      // Weak levels often show the anomaly of another column, which that column reports.
      const other = anomalies.find(
        (each) => level === 'serializable' || each.level === 'read-uncommitted',
      );
      return other ? unknown(`the probe showed another anomaly: ${other.title}`) : PREVENTED;
    }
    const explanation = [...anomaly.dependencies.map(({ sentence }) => sentence), anomaly.summary]
      .join(' ')
      .replaceAll(/\bT(\d)/g, (_, nth) => `T${Number(anomaly.transactions[nth - 1]?.process) + 1}`);
    const onFirst = (sql: string): string => `/* T1 */ ${sql};`;
    const script = [
      ...[...tables.map((table) => this.#createStatement(table)), ...inserts].map(onFirst),
      ...formatStatements(schedule),
      onFirst(`drop table ${tables.map(({ name }) => name).join(', ')}`),
    ];
    return { result: 'occurs', explanation, script };
  }

  async #transact(
    level: string,
    { steps }: Session,
    process: number,
    history: ClientEvent[],
  ): Promise<void> {
    const [{ name: lists }, { name: rows }] = this.#tables;
    const client = this.#clients[process] as Connection;
    const dialect: SqlDialect = {
      begin: this.#database.begin(level),
      read: (key) => `select items from ${lists} where id = ${key}`,
      append: (key, element) =>
        `update ${lists} set items = concat(items, ' ${element}') where id = ${key}`,
      rows: {
        select: (group) => `select id from ${rows} where grp = ${group} order by id`,
        insert: (group, id) => `insert into ${rows} values (${id}, ${group})`,
        delete: (group) =>
          `delete from ${rows} where grp = ${group} and id < 1${this.#database.deleteSuffix}`,
      },
      query: (sql) => client.query(sql),
      isAbort: (error) => this.#database.isAbort(error),
    };
    history.push({ process, type: 'invoke', time: 0, input: { kind: 'txn', steps } });
    try {
      const output = await runSqlTransaction({ steps, pausesMs: [] }, dialect);
      history.push({ process, type: 'ok', time: 0, output });
    } catch (error) {
      history.push({
        process,
        type: isRefusal(error) ? 'fail' : 'info',
        time: 0,
        note: String(error),
      });
      if (!isRefusal(error)) await client.query('rollback');
    }
  }

  /** Asks the server, because mistaking a slow statement for a blocked one could hide an anomaly. */
  async #untilBlocked(response: Promise<void>, index: number): Promise<void> {
    const sql = this.#database.selectLockWait(this.#sessionIds[index] ?? 0);
    let pollsMax: number = POLLS_MAX.withMonitor;
    for (let polls = 0; polls < pollsMax; polls++) {
      if (await resolvesWithin(response, POLL_MS)) return;
      const rows = await this.#admin.query(sql).catch(() => null);
      if (rows === null) pollsMax = POLLS_MAX.withoutMonitor;
      else if (firstValue(rows) !== undefined) return;
    }
    this.#assumedLockWaits++;
  }
}

/** After `signal` aborts, the remaining cells are unknown. */
export async function surveyIsolation(
  database: Database,
  signal: AbortSignal,
): Promise<SurveyResult> {
  const survey = new Survey(database, await connect(database));
  return survey.run(signal).finally(() => survey.close());
}
