/** Opens a history of transactions as events with line numbers, whether it has events or rows. */

import { errorAt, FormatError } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { FormatName, Reading, Tally } from '../history-file.ts';
import { DETECTION_LENGTH, detectFormat } from '../read.ts';
import { TextWindow } from '../syntax/text-window.ts';
import { looksLikeJsonRows } from '../table/rows.ts';
import { readTableEvents } from '../table/transactions.ts';
import { isEventFormat, readEvents } from './events.ts';
import type { EventFormat } from './events.ts';
import type { Fields } from './fields.ts';

export interface TransactionSource {
  readonly name: string;
  readonly format: EventFormat | 'table';
  /** Returns the text in chunks, for one pass. */
  readonly open: () => Iterable<string>;
}

/** Events of transactions may omit the fields by which `detectFormat` recognizes EDN and JSON. */
function detect(open: () => Iterable<string>, name: string): FormatName {
  let text = '';
  for (const chunk of open()) if ((text += chunk).length >= DETECTION_LENGTH) break;
  const head = text.slice(0, DETECTION_LENGTH);
  if (/^[\s[]*\{\s*"/.test(head) && !head.includes('"lin-hist')) {
    const isTable = looksLikeJsonRows(head) && !/"type"\s*:\s*":?(?:ok|fail|info)"/i.test(head);
    return isTable ? 'table' : 'jepsen-json';
  }
  try {
    return detectFormat(head, name);
  } catch (error) {
    if (error instanceof FormatError) return 'jepsen-edn';
    throw error;
  }
}

/** Throws `FormatError` for a format that cannot hold the steps of transactions. */
export function openTransactions(
  open: () => Iterable<string>,
  name: string,
  format: FormatName = detect(open, name),
): TransactionSource {
  if (format === 'table' || isEventFormat(format)) return { name, format, open };
  const expected =
    'a table, or Jepsen events such as {"process":0,"type":"ok","value":[["append","x",1]]}';
  throw errorAt({ name, text: '' }, 0, `the format ${format}`, expected);
}

/** An event at the offset `at` of `part`, which is the text or a part of it. */
export type PlacedEvent = readonly [fields: Fields, line: number, part: Source, at: number];

/** Returns a function that gives the lines of ascending offsets. */
function newLineCounter({ text, start }: Source): (at: number) => number {
  let line = start?.line ?? 1;
  let end = text.indexOf('\n');
  return (at) => {
    for (; end >= 0 && end < at; line++) end = text.indexOf('\n', end + 1);
    return line;
  };
}

/** Yields events in line order, and those of a table, which is read as a whole, in real-time order. */
export function* placeEvents(
  { name, format, open }: TransactionSource,
  options: Reading,
  tally: Tally,
): Generator<PlacedEvent> {
  if (format === 'table') {
    const source = { name, text: [...open()].join('') };
    const events = readTableEvents(source, options, tally);
    const lineAt = newLineCounter(source);
    const offsets = events.map(([at]) => at).sort((a, b) => a - b);
    const lines = new Map(offsets.map((at) => [at, lineAt(at)]));
    for (const [at, fields] of events) yield [fields, lines.get(at) ?? 1, source, at];
    return;
  }
  const reopen = (): TextWindow => new TextWindow(name, open());
  const window = reopen();
  let { part } = window;
  let lineAt = newLineCounter(part);
  for (const [offset, fields] of readEvents(window, format, tally, reopen)) {
    if (part !== window.part) lineAt = newLineCounter((part = window.part));
    const at = offset - window.offset;
    yield [fields, lineAt(at), part, at];
  }
}
