/** Reads Jepsen's list-append and rw-register histories, in EDN or JSON, for `checkTransactions`. */

import type { TransactionEvent } from '../index.ts';
import { streamForms } from './edn-reader.ts';
import type { Edn } from './edn.ts';
import { ednToScalar, formatEdn, isList } from './edn.ts';
import type { Source } from './format-error.ts';
import { errorAt, previewValue } from './format-error.ts';
import type { OrderBy } from './history-file.ts';
import { newTally } from './history-file.ts';
import { jsonToEdn, streamEvents } from './jepsen-json.ts';
import { orderEvents } from './order.ts';
import type { RawEvent } from './pairing.ts';

/** An event with the fields that determine its order. */
export interface RecordedTransactionEvent extends TransactionEvent {
  readonly time: number | undefined;
  readonly index: number | undefined;
  /** The offset of the event in the text. */
  readonly at: number;
}

type Fields = Partial<Record<'process' | 'type' | 'f' | 'value' | 'time' | 'index', Edn>>;

const ACTIONS = new Map(
  Object.entries({ r: 'r', read: 'r', w: 'w', write: 'w', append: 'append' }),
);

/** Returns the name of a keyword, which JSON writes as a string with or without its colon. */
function nameOf(value: Edn | undefined): string | undefined {
  if (typeof value === 'string') return value.startsWith(':') ? value.slice(1) : value;
  return typeof value === 'object' && value !== null && !isList(value) && value.kind === 'keyword'
    ? value.name
    : undefined;
}

const isNumber = (value: Edn | undefined): value is number => typeof value === 'number';

/** Converts what is recognizable. `checkTransactions` reports anything else with its line. */
function toStep(step: Edn): unknown {
  if (!isList(step)) return ednToScalar(step);
  const [action, key = null, value] = step;
  const name = ACTIONS.get(nameOf(action) ?? '') ?? ednToScalar(action ?? null);
  if (value === undefined) return [name, ednToScalar(key)];
  if (step.length > 3) return step.map(ednToScalar);
  if (name !== 'r' || !isList(value)) return [name, ednToScalar(key), ednToScalar(value)];
  return [name, ednToScalar(key), value.every(isNumber) ? value : value.map(ednToScalar)];
}

function* readFields(source: Source): Generator<readonly [offset: number, fields: Fields]> {
  if (/^[\s[]*\{\s*"/.test(source.text.slice(0, 1000))) {
    for (const [offset, event] of streamEvents(source)) {
      if (typeof event !== 'object' || event === null)
        throw errorAt(source, offset, previewValue(event), 'an event with type and value');
      yield [
        offset,
        Object.fromEntries(Object.entries(event).map(([name, value]) => [name, jsonToEdn(value)])),
      ];
    }
    return;
  }
  let offset = 0;
  for (const form of streamForms(source)) {
    if (typeof form !== 'object' || form === null || isList(form) || form.kind !== 'map')
      throw errorAt(
        source,
        offset,
        `${formatEdn(form).slice(0, 40)} after this position`,
        'events in EDN or JSON, such as {"process":0,"type":"ok","value":[["append","x",1]]}. The isolation checker does not read tables or logs.',
      );
    const fields: Fields = {};
    for (let index = 0; index < form.entries.length; index += 2) {
      const [name, value] = [nameOf(form.entries[index]), form.entries[index + 1] ?? null];
      if (name === 'value') fields.value = value;
      else if (name === 'type') fields.type = value;
      else if (name === 'process') fields.process = value;
      else if (name === 'f') fields.f = value;
      else if (name === 'index') fields.index = value;
      else if (name === 'time') fields.time = value;
    }
    yield [(offset = form.at), fields];
  }
}

const toNumber = (value: Edn | undefined): number | undefined =>
  value === undefined || isNumber(value)
    ? value
    : Number(formatEdn(value).replace('#N ', '')) || undefined;

/**
 * Yields the transaction events of consecutive parts of a file, in line order. Each part must end
 * between two events. Faults, and operations that are not transactions, are skipped.
 */
export function* streamTransactions(
  parts: Iterable<string>,
  name: string,
): Generator<RecordedTransactionEvent> {
  const skipped = new Set<unknown>();
  let line = 1;
  for (const text of parts) {
    let lineEnd = text.indexOf('\n');
    const advanceTo = (offset: number): void => {
      for (; lineEnd >= 0 && lineEnd < offset; line++) lineEnd = text.indexOf('\n', lineEnd + 1);
    };
    for (const [
      at,
      { process: client = null, type: kind, f, value = null, time, index },
    ] of readFields({ name, text })) {
      const [process, type] = [
        isNumber(client)
          ? client
          : (nameOf(client) ?? (client === null ? undefined : formatEdn(client))),
        nameOf(kind),
      ];
      const isOther =
        f !== undefined &&
        nameOf(f) !== 'txn' &&
        !(
          isList(value) && value.some((step) => isList(step) && ACTIONS.has(nameOf(step[0]) ?? ''))
        );
      if (process === 'nemesis' || (type !== 'invoke' && skipped.delete(process))) continue;
      if (type === 'invoke' && isOther) {
        skipped.add(process);
        continue;
      }
      advanceTo(at);
      const steps = isList(value) ? value.map(toStep) : null;
      yield {
        process,
        type,
        value: steps,
        line,
        time: toNumber(time),
        index: toNumber(index),
        at,
      } as RecordedTransactionEvent;
    }
    advanceTo(text.length);
  }
}

/**
 * Reads the events of a list-append or rw-register history in real-time order. Throws `FormatError`
 * for invalid syntax, or if the order is ambiguous.
 *
 * @example
 * ```ts
 * const events = readTransactions(readFileSync('history.edn', 'utf8'), 'history.edn');
 * const result = checkTransactions(events, { isolation: 'snapshot-isolation' });
 * ```
 */
export function readTransactions(
  text: string,
  name: string,
  options: { readonly order?: OrderBy } = {},
): readonly TransactionEvent[] {
  const events = [...streamTransactions([text], name)] as unknown as RawEvent[];
  return orderEvents({ name, text }, events, options, newTally()) as unknown as TransactionEvent[];
}
