/**
 * Opens histories from files, standard input, and the output directories of
 * Jepsen, Maelstrom and etcd robustness tests.
 */

import { statSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import type { Source } from '../formats/index.ts';
import type { Content } from '../text/content.ts';
import { openContent, textChunks, wholeText } from '../text/content.ts';
import { TextError } from '../text/index.ts';
import type { Io } from './io.ts';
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
  /** Throws `Refusal` if a file cannot be read. With `isStreamed`, it may be too large for `decodeFiles`. */
  open(isStreamed?: boolean): Promise<LoadedHistory>;
}

/**
 * Returns one history per path, except that all client files of an etcd report form a single
 * history.
 */
export function resolveInputs(io: Io, names: readonly string[]): HistoryInput[] {
  const clients = names.filter((name) => CLIENT_FILE.test(name));
  const others = names
    .filter((name) => !clients.includes(name))
    .map((name): HistoryInput => ({
      name,
      open: (isStreamed = false) => loadPath(io, name, isStreamed),
    }));
  if (clients.length === 0) return others;
  return [...others, { name: clients.join(' '), open: () => loadClients(clients) }];
}

async function loadClients(clients: readonly string[]): Promise<LoadedHistory> {
  if (clients.length === 1) {
    const message =
      'a single client file of an etcd report is an incomplete history; pass the report directory instead';
    throw new Refusal('file', message, clients[0] ?? '');
  }
  return { name: clients.join(' '), files: await loadFiles(clients, false) };
}

function isDirectory(name: string): boolean {
  try {
    return statSync(name).isDirectory();
  } catch (error) {
    throw toReadError(name, error);
  }
}

async function loadPath(io: Io, name: string, isStreamed: boolean): Promise<LoadedHistory> {
  if (name === '-')
    return {
      name: 'standard input',
      files: await loadFiles(['<stdin>'], isStreamed, io.readStdin()),
    };
  if (!isDirectory(name)) return { name, files: await loadFiles([name], isStreamed) };
  const files = await findHistoryFiles(name);
  const [first = name] = files;
  if (files.length === 1 && relative(name, dirname(first)) !== '') {
    io.stderr.write(`porcupine-ts: ${name}: reading the test in ${dirname(first)}\n`);
  }
  return { name, files: await loadFiles(files, isStreamed) };
}

function loadFiles(
  names: readonly string[],
  isStreamed: boolean,
  stream?: ReturnType<Io['readStdin']>,
): Promise<LoadedFile[]> {
  return Promise.all(
    names.map(async (name) => {
      try {
        return { name, content: await openContent(stream ?? name, isStreamed) };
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

/** Returns the text of each file. Throws `Refusal` if one cannot be decoded. */
export function decodeFiles({ files }: LoadedHistory): Source[] {
  return files.map(({ name, content }) => {
    try {
      return { name, text: wholeText(content) };
    } catch (error) {
      throw toReadError(name, error);
    }
  });
}
