/**
 * Parses the logs of Jepsen's early etcd tests. Each event line gives the process, type, function
 * and value for a single cas-register that is initially absent. Other lines are skipped.
 *
 * Source: Porcupine's test data. As in Porcupine, a failed cas means that its precondition was
 * false.
 */

import { namedEvent, splitProcesses } from '../jepsen/clients.ts';
import type { ProcessEvent } from '../jepsen/clients.ts';
import { isList } from '../syntax/edn.ts';
import { errorAt, previewValue } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import { newTally } from '../history-file.ts';
import type { HistoryFile, ReadOptions } from '../history-file.ts';
import { parseValueAndError } from '../jepsen/lines.ts';
import { buildJepsenHistory } from '../jepsen/operations.ts';
import { nonBlankLines } from '../syntax/lines.ts';
import type { SourceLine } from '../syntax/lines.ts';
import { EVENT_KINDS, pairRawEvents } from '../jepsen/pairing.ts';
import type { RawEvent } from '../jepsen/pairing.ts';

export const ETCD_LOG_MARKER = 'jepsen.util - ';
const LINE = /^(\S+)(\s+:(\w+)\s+:([\w-]+)\s+)(\S.*)$/;

/** Parses an etcd test log. Throws `FormatError` for invalid input. */
export function readEtcdLog(source: Source, options: ReadOptions): HistoryFile {
  const tally = newTally();
  const all: ProcessEvent[] = [];
  for (const line of nonBlankLines(source)) {
    const event = parseLine(line);
    if (event !== null) all.push(event);
    else tally.count('lines without a client operation');
  }
  const { events } = splitProcesses(all, { model: 'cas-register', ...options }, tally);
  if (events.length === 0 && tally.notes().length > 0) {
    throw errorAt(source, 0, 'no line with an operation', `lines with "${ETCD_LOG_MARKER}"`);
  }
  const defaults = { model: 'cas-register', failures: 'observed' } as const;
  const effectiveOptions: ReadOptions = { independent: false, ...defaults, ...options };
  return buildJepsenHistory(
    source,
    'etcd-log',
    pairRawEvents(source, events),
    effectiveOptions,
    tally,
  );
}

function parseLine({ line, at, part: source, from }: SourceLine): ProcessEvent | null {
  const markerIndex = line.indexOf(ETCD_LOG_MARKER);
  if (markerIndex < 0) return null;
  const offset = from + markerIndex + ETCD_LOG_MARKER.length;
  const eventText = source.text.slice(offset, from + line.length);
  const [, process = '', between = '', name, f = '', value = ''] = LINE.exec(eventText) ?? [];
  const type = EVENT_KINDS.find((kind) => kind === name);
  if (!/^\d/.test(eventText) && (type === undefined || process === ':nemesis')) return null;
  if (type === undefined) {
    throw errorAt(source, offset, previewValue(eventText), 'process, type, function and value');
  }
  const begin = offset + process.length + between.length;
  const parse = (): RawEvent => ({
    process: Number(process),
    type,
    f,
    key: undefined,
    ...toValueOrError(type, parseValueAndError(source, begin, begin + value.length)),
    at: at + offset - from,
  });
  return /^\d+$/.test(process) ? parse() : namedEvent(process.replace(/^:|"/g, ''), type, f, parse);
}

/** Treats a keyword such as `:timed-out` in place of an unsuccessful event's value as its error. */
function toValueOrError(
  type: RawEvent['type'],
  { value: form, error }: Pick<RawEvent, 'value' | 'error'>,
): Pick<RawEvent, 'value' | 'error'> {
  const isError =
    (type === 'fail' || type === 'info') &&
    form !== null &&
    typeof form === 'object' &&
    !isList(form) &&
    form.kind === 'keyword';
  return isError ? { value: null, error: form } : { value: form, error };
}
