// Reads histories written by other tools and converts them to linlab's format.

import { detectFormat, FormatError, readSources, streamHistory } from 'linlab/porcupine/formats';
import type { HistoryFile, ReadOptions, Source } from 'linlab/porcupine/formats';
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
