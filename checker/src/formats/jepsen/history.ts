/** Parses a history of Jepsen events for a linearizability check. */

import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import { newTally } from '../history-file.ts';
import type { HistoryFile, ReadOptions, Tally } from '../history-file.ts';
import { formatEdn, nameOf } from '../syntax/edn.ts';
import { windowOf } from '../syntax/streamed-source.ts';
import type { TextWindow } from '../syntax/text-window.ts';
import { isSkipped, namedEvent, splitProcesses } from './clients.ts';
import type { ProcessEvent } from './clients.ts';
import { readEvents } from './events.ts';
import type { EventFormat } from './events.ts';
import { withFaults } from './faults.ts';
import { kindOf } from './fields.ts';
import type { Fields } from './fields.ts';
import { EXPECTED_LINE } from './lines.ts';
import { buildJepsenHistory } from './operations.ts';
import { orderEvents, parseTimestamp } from './order.ts';
import { pairRawEvents } from './pairing.ts';
import type { RawEvent, RawOperation } from './pairing.ts';

/** As in Porcupine, a failed cas in an etcd log means that its precondition was false. */
const ETCD_OPTIONS: ReadOptions = {
  model: 'cas-register',
  failures: 'observed',
  independent: false,
};

/** Throws `FormatError` for invalid input. */
export function readJepsen(source: Source, format: EventFormat, given: ReadOptions): HistoryFile {
  const options = format === 'etcd-log' ? { ...ETCD_OPTIONS, ...given } : given;
  const tally = newTally();
  // The operations retain their events anyway, so collecting the events in an array costs little
  // extra memory.
  const all: ProcessEvent[] = [];
  const open = (): TextWindow => windowOf(source);
  for (const [at, fields] of readEvents(open(), format, tally, open)) {
    if (options.skip && isSkipped(nameOf(fields.process), nameOf(fields.f), options))
      tally.count('events left out by --skip');
    else all.push(parseEvent(source, at, fields, tally));
  }
  const { events, nemesisEvents } = splitProcesses(all, options, tally);
  const isLines = format === 'jepsen-text' || format === 'etcd-log';
  if (isLines && events.length === 0 && tally.notes().length > 0)
    throw errorAt(source, 0, 'no client operations', EXPECTED_LINE);
  const ordered = isLines ? events : orderEvents(source, events, options, tally);
  const operations = pairRawEvents(source, ordered, options.rename);
  const defaults: ReadOptions =
    format === 'kv-text' ? { model: 'kv', initial: inferInitialValue(operations) } : {};
  const history = buildJepsenHistory(
    source,
    format,
    operations,
    { ...defaults, ...options },
    tally,
  );
  return withFaults(history, nemesisEvents, events, ordered);
}

/**
 * Infers the initial value of keys in a `kv-text` history. Course labs use "". If some reads return
 * nil and none returns "", keys start absent instead.
 */
function inferInitialValue(operations: readonly RawOperation[]): '' | null {
  const readResults = operations.flatMap(({ completion: response }) =>
    response?.type === 'ok' && (response.f === 'get' || response.f === 'read')
      ? [response.value]
      : [],
  );
  return readResults.includes(null) && !readResults.includes('') ? null : '';
}

function parseEvent(source: Source, offset: number, fields: Fields, tally: Tally): ProcessEvent {
  const { process, type, f } = fields;
  if (typeof process === 'number' && Number.isInteger(process))
    return parseClientEvent(source, offset, process, fields, tally);
  const name = nameOf(process);
  if (name)
    return namedEvent(
      { name, type: kindOf(type) ?? '', f: nameOf(f) ?? '', value: fields.value ?? null },
      () => parseClientEvent(source, offset, 0, fields, tally),
    );
  const found = process === undefined ? 'an event without :process' : formatEdn(process);
  throw errorAt(source, offset, found.slice(0, 60), ':process with an integer client ID or a name');
}

function parseClientEvent(
  source: Source,
  offset: number,
  process: number,
  fields: Fields,
  tally: Tally,
): RawEvent {
  if (fields.syntaxError) throw fields.syntaxError;
  const type = kindOf(fields.type);
  const f = nameOf(fields.f);
  if (type === undefined || f === undefined) {
    const [name, expected] = type
      ? (['f', ':f with the name of an operation'] as const)
      : (['type', ':type :invoke, :ok, :fail or :info'] as const);
    const value = fields[name];
    const found =
      value === undefined ? `an event without :${name}` : `:${name} ${formatEdn(value)}`;
    throw errorAt(source, offset, found.slice(0, 60), expected);
  }
  return {
    process,
    type,
    f,
    key: fields.key,
    value: fields.value ?? null,
    error: fields.error ?? null,
    reports: fields.reports,
    ignored: fields.ignored,
    time: parseTimestamp(fields.time, 'time', tally),
    index: parseTimestamp(fields.index, 'index', tally),
    isFinal: fields['final?'] === true,
    at: offset,
  };
}
