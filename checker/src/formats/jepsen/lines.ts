/**
 * Parses Jepsen's text output, `history.txt` or `jepsen.log`, which has one event per line.
 * Unrelated log lines are skipped.
 *
 * Source: op->str and prn-op in jepsen.print, and the log pattern in jepsen.store.
 */

import { readFirstForm, readForms } from '../syntax/edn-reader.ts';
import type { Edn } from '../syntax/edn.ts';
import { errorAt, FormatError, previewValue } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { Tally } from '../history-file.ts';
import { linesIn } from '../syntax/lines.ts';
import type { Fields, LocatedFields } from './fields.ts';
import { EVENT_KINDS } from './pairing.ts';
import { detach } from '../syntax/text-window.ts';
import type { TextWindow } from '../syntax/text-window.ts';

/**
 * Matches the process, type and function at the start of a line or after the name of a Jepsen
 * logger.
 */
const OPERATION =
  /(?:^|\s(jepsen\.[\w.-]+)(?::| -)\s+)(:?\w[\w.:@/-]*|"[^"\n]+")\s+:(invoke|ok|fail|info)\s+:?([^\s:]\S*)/i;
const ANY_OPERATION = new RegExp(OPERATION, 'im');
const EVENT_START = /^\d+\s+:\w|^\s+\d+\s+:(?:invoke|ok|fail|info)/i;
const LOG_LINE = /^(?:\d{4}-\d\d-\d\d[ T][\d:,.]+\S*\s+)?(?:INFO|WARN|ERROR|DEBUG)\s+\[/;

/** Whether the start of a file looks like `history.txt` or `jepsen.log`. */
export function looksLikeJepsenText(head: string): boolean {
  return LOG_LINE.test(head) || ANY_OPERATION.test(head);
}

export function* readTextEvents(window: TextWindow, tally: Tally): Generator<LocatedFields> {
  let isLog: boolean | undefined;
  let hasError = false;
  for (const { line, at, part, from } of linesIn(window)) {
    isLog ??= LOG_LINE.test(line);
    const match = OPERATION.exec(line);
    if (match === null) {
      // Other lines are allowed anywhere in a log, and after an error because errors can span
      // several lines.
      if (!isLog && (!hasError || EVENT_START.test(line))) throw invalidLineError(part, from, line);
      tally.count('lines without an operation');
      continue;
    }
    const [prefix, , process = '', type = '', f = ''] = match;
    const valueOffset = from + match.index + prefix.length;
    const fields = lineFields(process, type, f, part, valueOffset, from + line.length);
    hasError = typeof fields.process !== 'number' || fields.error !== null;
    yield [at, fields];
  }
}

/** Returns the fields of a line whose value and error lie between the offsets `from` and `to`. */
export function lineFields(
  name: string,
  type: string,
  f: string,
  part: Source,
  from: number,
  to: number,
): Fields {
  const process = /^\d+$/.test(name) ? Number(name) : detach(name.replace(/^:|"/g, ''));
  try {
    const { value, error } = parseValueAndError(part, from, to);
    return { process, type, f: detach(f), value, error };
  } catch (syntaxError) {
    if (!(syntaxError instanceof FormatError)) throw syntaxError;
    return { process, type, f: detach(f), syntaxError };
  }
}

export const EXPECTED_LINE = `lines with process, type (${EVENT_KINDS.map((kind) => `:${kind}`).join(', ')}), function and value`;

function invalidLineError(source: Source, from: number, line: string): FormatError {
  return errorAt(source, from, previewValue(line.trim()), EXPECTED_LINE);
}

/**
 * Parses an event's value and the optional error that follows it. The error may be free text
 * instead of EDN.
 */
function parseValueAndError(source: Source, from: number, to: number): { value: Edn; error: Edn } {
  const { form: value, end } = readFirstForm(source, from, to);
  const rest = source.text.slice(end, to).trim();
  if (rest === '') return { value, error: null };
  try {
    const forms = readForms({ name: source.name, text: rest });
    const isText = forms.length > 1 && !/^[:[]/.test(rest);
    return { value, error: isText ? detach(rest) : (forms[0] ?? null) };
  } catch (error) {
    if (error instanceof FormatError) return { value, error: detach(rest) };
    throw error;
  }
}
