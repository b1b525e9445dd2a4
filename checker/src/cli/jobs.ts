/** The work of the commands that have no partial result. A job's input and output are plain data. */

import type { Note, OutputFormat } from '../internal/formats.ts';
import type { ReadOptions } from '../formats/index.ts';
import { readSources } from '../formats/index.ts';
import { assertUnambiguous, streamHistory } from '../internal/formats.ts';
import { isRaceFile, parseRaceFile, renderRace } from '../internal/page.ts';
import type { Content } from '../text/content.ts';
import { collect } from '../text/content.ts';
import { Refusal } from './errors.ts';
import { checkIsolation } from './isolation-report.ts';
import type { LoadedHistory } from './load.ts';
import { decodeFiles } from './load.ts';

function* encode(pieces: Iterable<string>): Generator<Uint8Array> {
  for (const piece of pieces) yield Buffer.from(piece);
}

/** The output is complete before any of it is written, so that an error leaves no partial history. */
async function convert(
  input: LoadedHistory,
  { to, readOptions }: { readonly to: OutputFormat; readonly readOptions: ReadOptions },
): Promise<{ content: Content; warnings: readonly string[]; notes: readonly Note[] }> {
  const history = readSources(decodeFiles(input), readOptions);
  assertUnambiguous(history);
  return {
    content: await collect(encode(streamHistory(history, to))),
    warnings: history.warnings ?? [],
    notes: history.notes,
  };
}

function page(input: LoadedHistory, name: string): Promise<Content> {
  const text = decodeFiles(input)[0]?.text ?? '';
  if (!isRaceFile(text)) {
    const message = `${name} is not a race failure file. To render a history, use check --html.`;
    throw new Refusal('file', message, name);
  }
  try {
    return collect(encode([renderRace(parseRaceFile(text, name))]));
  } catch (error) {
    throw new Refusal('file', error instanceof Error ? error.message : String(error), name);
  }
}

const JOBS = { convert, page, isolation: checkIsolation };

export type JobName = keyof typeof JOBS;
export type JobResult<Name extends JobName> = Awaited<ReturnType<(typeof JOBS)[Name]>>;

export interface Job<Name extends JobName = JobName> {
  readonly job: Name;
  readonly history: LoadedHistory;
  readonly options: Parameters<(typeof JOBS)[Name]>[1];
}

/** `onProgress` receives the number of characters read. */
export const executeJob = (
  { job, history, options }: Job,
  onProgress?: (length: number) => void,
): unknown => JOBS[job](history, options as never, onProgress);
