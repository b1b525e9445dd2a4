/**
 * Opens histories from files, standard input, and the output directories of
 * Jepsen, Maelstrom and etcd robustness tests.
 */

import { statSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import type { Source } from '../formats/index.ts';
import { openSource } from '../formats/syntax/streamed-source.ts';
import type { Content } from '../text/content.ts';
import { openContent, textChunks } from '../text/content.ts';
import { TextError } from '../internal/text.ts';
import type { Io } from './io.ts';
import { printMessage } from './io.ts';
import { Refusal } from './errors.ts';
import { CLIENT_FILE, findHistoryFiles } from './find-history.ts';

/** The files of one history. Only an etcd report has more than one file. */
export interface LoadedHistory {
  /** The display name, usually the path given on the command line. */
  readonly name: string;
  readonly files: readonly LoadedFile[];
}

export interface LoadedFile {
  readonly name: string;
  readonly content: Content;
}

/** A history that has not been loaded yet. */
export interface HistoryInput {
  readonly name: string;
  /** Throws `Refusal` if a file cannot be read. */
  open(): Promise<LoadedHistory>;
}

/**
 * Returns one history per path, except that all client files of an etcd report form a single
 * history.
 */
export function resolveInputs(io: Io, names: readonly string[]): HistoryInput[] {
  const clients = names.filter((name) => CLIENT_FILE.test(name));
  const others = names
    .filter((name) => !clients.includes(name))
    .map((name): HistoryInput => ({ name, open: () => loadPath(io, name) }));
  if (clients.length === 0) return others;
  return [...others, { name: clients.join(' '), open: () => loadClients(clients) }];
}

async function loadClients(clients: readonly string[]): Promise<LoadedHistory> {
  if (clients.length === 1) {
    const message =
      'a single client file of an etcd report is an incomplete history; pass the report directory instead';
    throw new Refusal('file', message, clients[0] ?? '');
  }
  return { name: clients.join(' '), files: await loadFiles(clients) };
}

function isDirectory(name: string): boolean {
  try {
    return statSync(name).isDirectory();
  } catch (error) {
    throw toReadError(name, error);
  }
}

/** Opens a file, a directory, or standard input for `-`. Throws `Refusal` if it cannot be read. */
export async function loadPath(io: Io, name: string): Promise<LoadedHistory> {
  if (name === '-')
    return { name: 'standard input', files: await loadFiles(['<stdin>'], io.readStdin()) };
  if (!isDirectory(name)) return { name, files: await loadFiles([name]) };
  const files = await findHistoryFiles(name);
  const [first = name] = files;
  if (files.length === 1 && relative(name, dirname(first)) !== '') {
    printMessage(io, `${name}: reading the test in ${dirname(first)}`);
  }
  return { name, files: await loadFiles(files) };
}

function loadFiles(
  names: readonly string[],
  stream?: ReturnType<Io['readStdin']>,
): Promise<LoadedFile[]> {
  return Promise.all(
    names.map(async (name) => {
      try {
        return { name, content: await openContent(stream ?? name) };
      } catch (error) {
        throw toReadError(name, error);
      }
    }),
  );
}

function toReadError(name: string, error: unknown): Refusal {
  if (error instanceof TextError) {
    const { line, column, message } = error;
    const where = line === null ? name : `${name}:${line}:${column}`;
    return new Refusal('file', `${where}: ${message}`, where);
  }
  const { code, message } = error as NodeJS.ErrnoException;
  return new Refusal('file', code === 'ENOENT' ? `file not found: ${name}` : message, name);
}

/** Yields the text of a file in chunks. Throws `Refusal` if it cannot be decoded. */
export function* streamFile({ name, content }: LoadedFile): Generator<string> {
  try {
    yield* textChunks(content);
  } catch (error) {
    throw toReadError(name, error);
  }
}

/** Returns a source for each file. Opening or reading one throws `Refusal` if it cannot be decoded. */
export function decodeFiles({ files }: LoadedHistory): Source[] {
  return files.map((file) => openSource(file.name, () => streamFile(file)));
}
