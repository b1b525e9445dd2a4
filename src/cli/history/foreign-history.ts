// Reads histories written by other tools and converts them to linlab's format.

import {
  checkable,
  detectFormat,
  FormatError,
  InitialValueError,
  readSources,
  streamHistory,
} from 'linlab/porcupine/formats';
import type {
  Checkable,
  HistoryFile,
  PlainValue,
  ReadOptions,
  Source,
} from 'linlab/porcupine/formats';
import { parseExactly } from 'linlab/porcupine/text';
import { InputError } from '../../base/input-error.ts';
import { CliError } from '../../runner/errors.ts';

/** Yields the history in linlab's format. Throws CliError if that format cannot hold it. */
export function* toLinlabHistory(history: HistoryFile, name: string): Generator<string> {
  try {
    yield* streamHistory(history, 'linlab');
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    const message = `${name} has keys or an initial state that linlab's history format cannot represent. Use "porcupine-ts check" to check this file.`;
    throw new CliError('input', message, name);
  }
}

/** Returns the model that starts at the history's initial value. Throws CliError if that is invalid. */
export function modelOf(history: HistoryFile): Checkable['model'] {
  try {
    return checkable(history).model;
  } catch (error) {
    if (!(error instanceof InitialValueError)) throw error;
    throw new CliError('arguments', error.message, '--initial');
  }
}

export function parseInitial(text: string): PlainValue {
  try {
    return parseExactly(text) as PlainValue;
  } catch {
    throw new CliError(
      'arguments',
      `--initial must be JSON, such as 0 or '""', but received "${text}"`,
      '--initial',
    );
  }
}

/** Parses the value of `--rename` or `--outcomes`. Throws CliError if it is invalid. */
export function parseMappingFlag<T>(flag: string, parse: (text: string) => T, text: string): T {
  try {
    return parse(text);
  } catch (error) {
    throw new CliError('arguments', `${flag} ${(error as RangeError).message}`, flag);
  }
}

export function isForeignHistory(source: Source): boolean {
  try {
    // Without a name, the extension of a blank file does not make it a history.
    return detectFormat(source, '') !== 'linlab';
  } catch (error) {
    if (error instanceof FormatError) return false;
    throw error;
  }
}

/** Parses a history in another tool's format. Throws InputError if the text is malformed. */
export function readForeignHistory(source: Source, options: ReadOptions): HistoryFile {
  const { name } = source;
  try {
    return readSources([source], options);
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    const { line, column, expected, message } = error;
    const detail = message.slice(`${name}:${String(line)}:${String(column)}: `.length);
    throw new InputError(name, [{ line, column, field: '', expected, text: detail }]);
  }
}
