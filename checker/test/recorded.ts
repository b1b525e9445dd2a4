/**
 * Loads third-party histories from $HISTORIES, or from ../shared/data next to the repository.
 * `recordedDir` is null if the directory does not exist.
 */

import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { readHistory } from '../src/formats/index.ts';
import type { HistoryFile, ReadOptions } from '../src/formats/index.ts';
import type { HistoryOf, ModelName } from '../src/formats/history-file.ts';

type Operations<M extends ModelName> = HistoryOf<M>['operations'];

const defaultDir = fileURLToPath(new URL('../../../shared/data', import.meta.url));
const configuredDir = process.env['HISTORIES'] ?? defaultDir;

export const recordedDir: string | null = existsSync(configuredDir) ? configuredDir : null;

/** Reads a text file, decompressing it if necessary. */
export function recordedText(dir: string, file: string): string {
  const bytes = readFileSync(join(dir, file));
  return (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('utf8');
}

export function recordedHistory(dir: string, file: string, options?: ReadOptions): HistoryFile {
  return readHistory(recordedText(dir, file), basename(file), options);
}

/** Reads a history and throws if it does not use `model`. */
function historyOf<M extends ModelName>(dir: string, file: string, model: M): HistoryOf<M> {
  const history = recordedHistory(dir, file);
  if (history.model !== model) throw new Error(`${file} is a ${history.model}, not a ${model}`);
  return history as HistoryOf<M>;
}

/** Lists the history files in a subdirectory, excluding verdict tables. */
export function filesIn(dir: string, subdirectory: string): string[] {
  return readdirSync(join(dir, subdirectory))
    .filter((name) => !name.endsWith('.tsv'))
    .map((name) => `${subdirectory}/${name}`)
    .toSorted((a, b) => a.localeCompare(b));
}

/** Reads a TSV table into a map from file name to expected verdict. */
export function expectedVerdicts(dir: string, table: string, column: string): Map<string, string> {
  const [header = '', ...rows] = readFileSync(join(dir, table), 'utf8').split('\n');
  const columnIndex = header.split('\t').indexOf(column);
  return new Map(rows.map((row) => [row.split('\t')[0] ?? '', row.split('\t')[columnIndex] ?? '']));
}

interface EtcdLog {
  readonly name: string;
  readonly expect: string;
  readonly operations: Operations<'cas-register'>;
}

/** Reads the non-empty etcd logs with their expected verdicts. */
export function etcdLogs(dir: string): EtcdLog[] {
  const expected = expectedVerdicts(dir, 'porcupine/expected.tsv', 'verdict');
  return filesIn(dir, 'porcupine/etcd')
    .map((file) => {
      const { operations } = historyOf(dir, file, 'cas-register');
      const name = basename(file);
      return { name, expect: expected.get(name) ?? '?', operations };
    })
    .filter(({ operations }) => operations.length > 0);
}

/** Reads one of Porcupine's key-value histories, in which every key starts as "". */
export function kvText(dir: string, name: string): Operations<'kv'> {
  return historyOf(dir, `porcupine/kv/${name}`, 'kv').operations;
}

interface LinHist {
  readonly model: string;
  readonly expect: string;
  readonly text: string;
}

export function linHistNames(dir: string): string[] {
  return filesIn(dir, 'synthetic').map((file) => basename(file, '.jsonl.gz'));
}

/** Reads a lin-hist file and takes the model and expected verdict from its header. */
export function linHist(dir: string, name: string): LinHist {
  const text = recordedText(dir, `synthetic/${name}.jsonl.gz`);
  const header = JSON.parse(text.slice(0, text.indexOf('\n'))) as LinHist;
  return { model: header.model, expect: header.expect, text };
}

/** Parses a lin-hist register or cas-register history. */
export function linHistRegister({ text }: LinHist): Operations<'cas-register'> {
  const options = { model: 'cas-register' } as const;
  return (readHistory(text, 'lin-hist', options) as HistoryOf<'cas-register'>).operations;
}

/** Parses a lin-hist key-value history, in which every key starts as "". */
export function linHistKv({ text }: LinHist): Operations<'kv'> {
  return (readHistory(text, 'lin-hist') as HistoryOf<'kv'>).operations;
}
