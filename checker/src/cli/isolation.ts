/** Implements `porcupine-ts check --isolation`, which checks histories of transactions. */

import type { IsolationLevel } from '../index.ts';
import type { IsolationVerdict } from '../internal/index.ts';
import { ISOLATION_LEVELS } from '../internal/index.ts';
import { formatTransactionAnomaly } from '../index.ts';
import { createMasker, keepTag, mapStrings } from '../internal/text.ts';
import { renderIsolationPage } from '../page/index.ts';
import type { CheckArguments } from './arguments.ts';
import { Refusal, toErrorOutput } from './errors.ts';
import type { ExitCode } from './exit-codes.ts';
import { EXIT } from './exit-codes.ts';
import type { Io } from './io.ts';
import { colorize, formatInteger, print } from './io.ts';
import type { IsolationReport } from './isolation-report.ts';
import type { HistoryInput } from './load.ts';
import { formatNote } from './remarks.ts';
import { printError } from './reporter.ts';
import { runJob } from './run-job.ts';
import { savePage } from './save.ts';
import { MEMORY_HINT } from './subprocess.ts';

const FORMAT = 'porcupine-ts/isolation@1';

const SEARCH_HINT = 'To search without a limit, use --max-ms none.';
const CAUSES = {
  ambiguous: 'ambiguous',
  inconclusive: 'inconclusive',
  reads: 'no committed transaction read anything',
  states: `the search for an order of the writes reached its step limit. ${SEARCH_HINT}`,
  time: `the search for an order of the writes reached its time limit. ${SEARCH_HINT}`,
  memory: `the check ran out of memory. ${MEMORY_HINT}`,
};

const VERDICTS: Readonly<
  Record<IsolationVerdict, readonly [label: string, color: 'red' | 'green' | 'yellow', ExitCode]>
> = {
  valid: ['satisfied', 'green', EXIT.linearizable],
  'no-anomaly-found': ['no anomaly found', 'green', EXIT.linearizable],
  violation: ['violated', 'red', EXIT.violation],
  unknown: ['unknown', 'yellow', EXIT.unknown],
};

/** Returns the exit code of each history. Throws `Refusal` for an invalid initial value. */
export async function checkIsolationOfAll(
  io: Io,
  args: CheckArguments,
  entries: readonly HistoryInput[],
  isolation: IsolationLevel,
): Promise<ExitCode[]> {
  const { readOptions } = args;
  const { initial = null } = readOptions;
  const { maxMemoryBytes: _, ...limits } = args.limits;
  if (typeof initial === 'object' && initial !== null)
    throw new Refusal(
      'arguments',
      `with --isolation, --initial must be one value for all registers, but received ${JSON.stringify(initial)}. For other data, record a first transaction that writes it.`,
      '--initial',
    );
  const codes: ExitCode[] = [];
  for (const entry of entries) {
    try {
      const result = await runJob(io, {
        job: 'isolation',
        history: await entry.open(),
        options: { ...limits, readOptions, isolation, initial, isStrict: args.isStrict },
      });
      if (args.isJson) print(io, JSON.stringify({ format: FORMAT, file: entry.name, ...result }));
      else printResult(io, entries.length > 1 ? `${entry.name}: ` : '', result, args.shouldExplain);
      const { cause: _cause, explanation, ...shown } = result;
      const notes = [...(explanation ? [explanation] : []), ...notesOf(result)];
      if (args.html !== null) {
        const parts = [entry.name, shown, notes] as const;
        const masked = io.host ? mapStrings(parts, createMasker(), keepTag) : parts;
        await savePage(args.html, renderIsolationPage(...masked));
      }
      codes.push(VERDICTS[result.verdict][2]);
    } catch (error) {
      const output = toErrorOutput(error);
      codes.push(
        output.code === 'memory'
          ? printLost(io, entry.name, args)
          : printError(io, output, args.isJson),
      );
    }
  }
  return codes;
}

function printLost(io: Io, file: string, { isolation, isJson }: CheckArguments): ExitCode {
  const output = {
    format: FORMAT,
    file,
    verdict: 'unknown',
    cause: 'memory',
    isolation,
    anomalies: [],
  };
  print(io, isJson ? JSON.stringify(output) : `${file}: ${isolation}: unknown: ${CAUSES.memory}`);
  return EXIT.unknown;
}

/** Returns the notes that the terminal and the page show alike. */
function notesOf({ verdict, workload, anomalies, counts, notes }: IsolationReport): string[] {
  const unchecked = {
    count: counts.uncheckedReads ?? 0,
    text: 'reads of aborted or indeterminate transactions, not checked',
  };
  const lines = [...notes, unchecked].filter(({ count }) => count > 0).map(formatNote);
  if (verdict === 'no-anomaly-found')
    lines.push('This is not a proof, because the checked events do not reveal every dependency.');
  if (anomalies.some(({ name }) => name === 'never-written'))
    lines.push(
      `hint: if the keys had values before the history began, ${workload === 'rw-register' ? 'use --initial VALUE or ' : ''}record a first transaction that writes them`,
    );
  return lines;
}

function printResult(
  io: Io,
  prefix: string,
  result: IsolationReport,
  shouldExplain: boolean,
): void {
  const { verdict, isolation, workload, levels, anomalies, allowedAnomalies, counts } = result;
  const [label, color] = VERDICTS[verdict];
  const names = (list: typeof anomalies): string => list.map(({ name }) => name).join(', ');
  const reason =
    verdict === 'unknown'
      ? `: ${CAUSES[result.cause ?? 'reads']}`
      : verdict === 'violation'
        ? ` by ${names(anomalies)}`
        : '';
  print(io, `${prefix}${colorize(io, color, `${isolation}: ${label}`)}${reason}`);
  const count = (field: keyof typeof counts): string =>
    `${formatInteger(counts[field] ?? 0)} ${field}`;
  print(
    io,
    `  ${workload} transactions: ${count('committed')}, ${count('aborted')}, ${count('indeterminate')}`,
  );
  for (const note of notesOf(result)) print(io, `  ${note}`);
  for (const [each, [heading]] of Object.entries(VERDICTS)) {
    const matching = ISOLATION_LEVELS.filter((level) => levels[level] === each);
    if (matching.length > 0)
      print(
        io,
        `  ${heading}: ${matching.length === ISOLATION_LEVELS.length ? 'every level' : matching.join(', ')}`,
      );
  }
  if (allowedAnomalies.length > 0)
    print(io, `  found, but allowed by ${isolation}: ${names(allowedAnomalies)}`);
  if (result.explanation) print(io, `\n${result.explanation}`);
  if (shouldExplain)
    for (const anomaly of anomalies)
      for (const line of ['', ...formatTransactionAnomaly(anomaly)]) print(io, line);
}
