// `linlab isolation` prints the table of isolation levels and anomalies for a running database.

import { CliError } from '../../runner/errors.ts';
import { EXIT, exitCodeOf } from '../../runner/exit-codes.ts';
import type { IsolationOutput } from '../../schemas/isolation.ts';
import type { Database } from '../../systems/transactions/database.ts';
import { databaseAt, isLocalHost } from '../../systems/transactions/database.ts';
import { COLUMNS } from '../../systems/transactions/probes.ts';
import type { Cell, SurveyResult } from '../../systems/transactions/survey.ts';
import { SQL_LEVELS, surveyIsolation } from '../../systems/transactions/survey.ts';
import type { Context } from '../io/context.ts';
import type { Io } from '../io/io.ts';
import { print, printJson } from '../io/io.ts';
import { tableLines } from '../output/text-table.ts';

export interface IsolationFlags {
  readonly allowRemote?: true;
  readonly json?: true;
}

const LEGEND: Readonly<Record<Cell['result'], readonly [label: string, meaning: string]>> = {
  occurs: ['yes', 'the anomaly occurred'],
  'occurs-with-writes': ['writes', 'it occurred only if the observing transaction also wrote'],
  prevented: ['no', 'the database prevented it in every interleaving'],
  unknown: ['?', 'no result'],
};

/** A connection error for a host with several addresses has no message of its own. */
const messageOf = (error: unknown): string =>
  (error as Error).message || String((error as { code?: string }).code);

function requireDatabase(io: Io, url: string, { allowRemote }: IsolationFlags): Database {
  try {
    const database = databaseAt(url, io.cwd);
    if (allowRemote || isLocalHost(database.host)) return database;
    throw new Error(
      `${database.host} is not a loopback address. This command creates two tables and causes deadlocks in them. If that is safe on this server, add --allow-remote`,
    );
  } catch (error) {
    throw new CliError('arguments', messageOf(error));
  }
}

function printSurvey(io: Io, { server, cells, assumedLockWaits }: SurveyResult): void {
  for (const { level, anomaly, result, explanation, script } of cells) {
    if (!result.startsWith('occurs')) continue;
    const meaning = COLUMNS.find((column) => column.anomaly === anomaly)?.meaning;
    const lines = [
      `-- ${anomaly} (${meaning}) at ${level}`,
      `-- ${explanation}`,
      ...(script ?? []),
      '',
    ];
    for (const line of lines) print(io, line);
  }
  const rows = SQL_LEVELS.map((level) => [
    level,
    ...cells.filter((cell) => cell.level === level).map(({ result }) => LEGEND[result][0]),
  ]);
  const table = tableLines({
    id: 'isolation',
    title: server,
    columns: ['level', ...COLUMNS.map(({ anomaly }) => anomaly)],
    rows,
  });
  const notes = cells.map(({ result, level, explanation }) =>
    LEGEND[result].join(': ').concat(result === 'unknown' ? ` at ${level}: ${explanation}` : ''),
  );
  for (const line of [`server: ${server}`, '', ...table, '', ...new Set(notes)]) print(io, line);
  if (cells.some(({ script }) => script !== null))
    print(
      io,
      'To reproduce an anomaly, run its script above in order, with one connection for each name.',
    );
  if (assumedLockWaits > 0)
    print(
      io,
      `warning: the server did not confirm ${assumedLockWaits} of the lock waits, so a slow statement may have hidden an anomaly. Connect without a pooler, and on MySQL grant the PROCESS privilege.`,
    );
}

export async function isolationCommand(
  { io, setExitCode }: Context,
  url: string,
  flags: IsolationFlags,
): Promise<void> {
  const database = requireDatabase(io, url, flags);
  const signal = io.listenForInterrupt('interrupted; removing the test tables');
  const survey = await surveyIsolation(database, signal).catch((error: unknown) => {
    throw new CliError(
      'database',
      `cannot test the database on ${database.host}: ${messageOf(error)}`,
      null,
      EXIT.internal,
    );
  });
  if (flags.json)
    printJson(io, { format: 'linlab/isolation@1', ...survey } satisfies IsolationOutput);
  else printSurvey(io, survey);
  const { cells } = survey;
  setExitCode(
    exitCodeOf({
      interrupted: signal.aborted,
      violations: cells.filter(
        ({ level, result }) => level === 'serializable' && result.startsWith('occurs'),
      ).length,
      unknowns: cells.filter(({ result }) => result === 'unknown').length,
    }),
  );
}
