/** Implements `porcupine-ts check --isolation`, which checks histories of transactions. */

import { statSync } from 'node:fs';
import { readTransactions, streamTransactions } from '../formats/index.ts';
import type {
  IsolationLevel,
  IsolationOptions,
  IsolationResult,
  IsolationVerdict,
  TransactionEvent,
} from '../index.ts';
import {
  HistoryError,
  ISOLATION_LEVELS,
  checkTransactions,
  formatTransactionAnomaly,
} from '../index.ts';
import { renderIsolationPage } from '../page/index.ts';
import { TEXT_MAX, eventPartsOfFile } from '../text/index.ts';
import type { Arguments } from './arguments.ts';
import { Refusal, toErrorOutput } from './errors.ts';
import type { ExitCode } from './exit-codes.ts';
import { EXIT, mostSevereExitCode } from './exit-codes.ts';
import type { Io } from './io.ts';
import { colorize, createStatusLine, print, warn } from './io.ts';
import type { HistoryInput } from './load.ts';
import { decodeFiles, resolveInputs } from './load.ts';
import { printError } from './reporter.ts';
import { saveFile } from './save.ts';

/** A larger file is read in parts if possible, so that it is never in memory as a whole. */
const STREAMING_BYTES = 16 * 2 ** 20;
const PROGRESS_EVENTS = 100_000;

const VERDICTS: Readonly<
  Record<IsolationVerdict, readonly [label: string, color: 'red' | 'green' | 'yellow', ExitCode]>
> = {
  valid: ['satisfied', 'green', EXIT.linearizable],
  'no-anomaly-found': ['no anomaly found', 'green', EXIT.linearizable],
  violation: ['violated', 'red', EXIT.violation],
  unknown: ['unknown', 'yellow', EXIT.unknown],
};

export async function isolationCommand(
  io: Io,
  args: Arguments,
  isolation: IsolationLevel,
): Promise<ExitCode> {
  const entries = resolveInputs(io, args.files);
  if (entries.length === 0)
    throw new Refusal('arguments', 'check requires a FILE, or - for standard input', '');
  if (args.html !== null && entries.length > 1)
    throw new Refusal(
      'arguments',
      `--html supports only one history, but received ${entries.length}. Check each file separately.`,
      '--html',
    );
  const { initial = null } = args.readOptions;
  if (typeof initial === 'object' && initial !== null)
    throw new Refusal(
      'arguments',
      `with --isolation, --initial must be one value for all registers, but received ${JSON.stringify(initial)}. For other data, record a first transaction that writes it.`,
      '--initial',
    );
  const codes: ExitCode[] = [];
  for (const entry of entries) {
    try {
      const result = await checkEntry(io, entry, args, { isolation, initial });
      if (args.isJson)
        print(
          io,
          JSON.stringify({ format: 'porcupine-ts/isolation@1', file: entry.name, ...result }),
        );
      else printResult(io, entries.length > 1 ? `${entry.name}: ` : '', result, args.shouldExplain);
      if (args.html !== null) await saveFile(args.html, renderIsolationPage(entry.name, result));
      const lacksEvidence = result.verdict !== 'violation' && result.counts.observedWrites === 0;
      if (lacksEvidence)
        warn(io, [
          `${entry.name}: no committed transaction read the write of another one, so the history is no evidence of isolation`,
        ]);
      codes.push(lacksEvidence && args.isStrict ? EXIT.unknown : VERDICTS[result.verdict][2]);
    } catch (error) {
      codes.push(printError(io, toErrorOutput(error), args.isJson));
    }
  }
  return mostSevereExitCode(codes);
}

/** Yields the events of a large file. Throws if their line order may not be their real order. */
function* streamFile(
  name: string,
  onProgress: (count: number) => void,
): Generator<TransactionEvent> {
  let [count, latest] = [0, -Infinity];
  for (const event of streamTransactions(eventPartsOfFile(name), name)) {
    const position = event.index ?? event.time ?? latest;
    if (position < latest) throw new RangeError('the events are not in order');
    latest = position;
    if (++count % PROGRESS_EVENTS === 0) onProgress(count);
    yield event;
  }
}

async function checkEntry(
  io: Io,
  entry: HistoryInput,
  { readOptions }: Arguments,
  options: IsolationOptions,
): Promise<IsolationResult> {
  const { name } = entry;
  const status = createStatusLine(io);
  try {
    const size = statSync(name, { throwIfNoEntry: false })?.size ?? 0;
    if (readOptions.order === undefined && size > STREAMING_BYTES) {
      try {
        return checkTransactions(
          streamFile(name, (count) => status.show(`read ${count.toLocaleString('en')} events`)),
          options,
        );
      } catch (error) {
        if (size > TEXT_MAX && error instanceof HistoryError) throw error;
        // Reading the whole file handles every encoding and order, and locates an error exactly.
      }
    }
    const [{ text = '', name: file = name } = {}] = decodeFiles(await entry.open());
    return checkTransactions(readTransactions(text, file, readOptions), options);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const [, line = '1', problem = error.message] = /^line (\d+): (.*)/s.exec(error.message) ?? [];
    const where = `${name === '-' ? '<stdin>' : name}:${line}`;
    throw new Refusal('file', `${where}: ${problem}`, where);
  } finally {
    status.end();
  }
}

function printResult(
  io: Io,
  prefix: string,
  result: IsolationResult,
  shouldExplain: boolean,
): void {
  const { verdict, isolation, workload, levels, anomalies, allowedAnomalies, counts } = result;
  const [label, color] = VERDICTS[verdict];
  const names = (list: typeof anomalies): string => list.map(({ name }) => name).join(', ');
  const reason =
    verdict === 'unknown'
      ? ': no committed transaction read anything'
      : verdict === 'violation'
        ? ` by ${names(anomalies)}`
        : '';
  print(io, `${prefix}${colorize(io, color, `${isolation}: ${label}`)}${reason}`);
  const count = (field: keyof typeof counts): string =>
    `${counts[field].toLocaleString('en')} ${field}`;
  print(
    io,
    `  ${workload} transactions: ${count('committed')}, ${count('aborted')}, ${count('indeterminate')}`,
  );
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
  if (verdict === 'no-anomaly-found')
    print(io, '  This is not a proof, because the history does not reveal every dependency.');
  if (anomalies.some(({ name }) => name === 'never-written'))
    print(
      io,
      `  hint: if the keys had values before the history began, ${workload === 'rw-register' ? 'use --initial VALUE or ' : ''}record a first transaction that writes them`,
    );
  if (shouldExplain)
    for (const anomaly of anomalies)
      for (const line of ['', ...formatTransactionAnomaly(anomaly)]) print(io, line);
}
