/**
 * Parses Jepsen's text output, `history.txt` or `jepsen.log`, which has one event per line.
 * Unrelated log lines are skipped.
 *
 * Source: op->str and prn-op in jepsen.print, and the log pattern in jepsen.store.
 */

import { namedEvent, splitProcesses } from './clients.ts';
import type { ProcessEvent } from './clients.ts';
import { readFirstForm, readForms } from '../syntax/edn-reader.ts';
import type { Edn } from '../syntax/edn.ts';
import { withFaults } from './faults.ts';
import { errorAt, FormatError, previewValue } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import { newTally } from '../history-file.ts';
import type { HistoryFile, ReadOptions } from '../history-file.ts';
import { buildJepsenHistory } from './operations.ts';
import { nonBlankLines } from '../syntax/lines.ts';
import { EVENT_KINDS, pairRawEvents } from './pairing.ts';
import type { EventKind, RawEvent } from './pairing.ts';
import { headOf } from '../syntax/streamed-source.ts';
import { detach } from '../syntax/text-window.ts';

/**
 * Matches the process, type and function at the start of a line or after the name of a Jepsen
 * logger.
 */
const OPERATION =
  /(?:^|\s(jepsen\.[\w.-]+)(?::| -)\s+)(:?\w[\w.:@/-]*|"[^"\n]+")\s+:(invoke|ok|fail|info)\s+:?([^\s:]\S*)/;
const ANY_OPERATION = new RegExp(OPERATION, 'm');
const EVENT_START = /^\d+\s+:\w|^\s+\d+\s+:(?:invoke|ok|fail|info)/;
const LOG_LINE = /^(?:\d{4}-\d\d-\d\d[ T][\d:,.]+\S*\s+)?(?:INFO|WARN|ERROR|DEBUG)\s+\[/;

/** Whether the start of a file looks like `history.txt` or `jepsen.log`. */
export function looksLikeJepsenText(head: string): boolean {
  return LOG_LINE.test(head) || ANY_OPERATION.test(head);
}

/** Parses `history.txt` or `jepsen.log`. Throws `FormatError` for invalid input. */
export function readJepsenLines(source: Source, options: ReadOptions): HistoryFile {
  const tally = newTally();
  const all: ProcessEvent[] = [];
  const isLog = LOG_LINE.test(headOf(source));
  let hasError = false;
  for (const { line, at, part, from } of nonBlankLines(source)) {
    const match = OPERATION.exec(line);
    if (match === null) {
      // Other lines are allowed anywhere in a log, and after an error because errors can span
      // several lines.
      if (!isLog && (!hasError || EVENT_START.test(line))) throw invalidLineError(part, from, line);
      tally.count('lines without an operation');
      continue;
    }
    const [prefix, , process = '', type = '', name = ''] = match;
    const f = detach(name);
    const valueOffset = from + match.index + prefix.length;
    const parse = (): RawEvent => {
      const { value, error } = parseValueAndError(part, valueOffset, from + line.length);
      return {
        process: Number(process),
        type: type as EventKind,
        f,
        key: undefined,
        value,
        error,
        at,
      };
    };
    const event = /^\d+$/.test(process)
      ? parse()
      : namedEvent(detach(process.replace(/^:|"/g, '')), type, f, parse);
    hasError = 'name' in event || event.error !== null;
    all.push(event);
  }
  const { events, nemesisEvents } = splitProcesses(all, options, tally);
  if (events.length === 0 && tally.notes().length > 0) {
    throw errorAt(source, 0, 'no client operations', EXPECTED_LINE);
  }
  const operations = pairRawEvents(source, events, options.rename);
  return withFaults(
    buildJepsenHistory(source, 'jepsen-text', operations, options, tally),
    nemesisEvents,
    events,
  );
}

const EXPECTED_LINE = `lines with process, type (${EVENT_KINDS.map((kind) => `:${kind}`).join(', ')}), function and value`;

function invalidLineError(source: Source, from: number, line: string): FormatError {
  return errorAt(source, from, previewValue(line.trim()), EXPECTED_LINE);
}

/**
 * Parses an event's value and the optional error that follows it. The error may be free text
 * instead of EDN.
 */
export function parseValueAndError(
  source: Source,
  from: number,
  to: number,
): { value: Edn; error: Edn } {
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
