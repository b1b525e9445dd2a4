// Reads and writes history files, which list the invocations and responses that clients observed. A
// history can come from linlab or from another tool.

import type { History } from 'linlab/porcupine';
import { HistoryError } from 'linlab/porcupine';
import { pairEvents } from 'linlab/porcupine/internal';
import * as z from 'zod';
import { OPERATION_KINDS, OPERATIONS } from '../kv/operations.ts';
import { parseWithSchema, VERBATIM_MESSAGE } from '../../lab/scenario/read.ts';
import { assertSameType } from '../../lab/scenario/schema.ts';
import { kvOperationSchema, STREAM_RESULTS, valuesSchema } from './operation.ts';
import { isStream } from '../kv/stream-operations.ts';
import type { SpecName } from '../../schemas/specs.ts';
import { eventSchema } from '../../schemas/event.ts';
import type { StoreOperation, StoreResult } from '../kv/stream-operations.ts';

/** The contents of a history file: client events in real-time order. */
export interface HistoryFile<I = StoreOperation, O = StoreResult> {
  readonly format: 'linlab/history@1';
  readonly events: History<I, O>;
}

const KV_RESULT = 'a string, true, false or null';
const kvResultSchema = z
  .union([z.string(), z.boolean(), z.null(), valuesSchema, ...Object.values(STREAM_RESULTS)], {
    error: KV_RESULT,
  })
  .describe(
    'get returns the value, or null if the key is absent. cas returns whether it took effect. commit returns true, or the actual values of the compared keys. list-entries returns a list of pairs of key and value. watch-keys returns its events. Other operations return null.',
  ) as unknown as z.ZodType<StoreResult>;

const REGISTER_VALUE = 'a string, a number, true, false or null';
const registerValue = z.union([z.string(), z.number(), z.boolean(), z.null()], {
  error: REGISTER_VALUE,
});
const read = z.strictObject({ kind: z.literal('read') });
const write = z.strictObject({ kind: z.literal('write'), value: registerValue });
const casRegister = z.strictObject({
  kind: z.literal('cas'),
  from: registerValue.describe('Expected current value.'),
  to: registerValue.describe('Value to write if the current value matches.'),
});

export const kvEventSchema = eventSchema(kvOperationSchema, kvResultSchema);
assertSameType<z.output<typeof kvEventSchema>[], History<StoreOperation, StoreResult>>(true);

interface AnyInput {
  readonly kind: string;
}

const RESULT_TYPES = {
  value: { types: ['string', 'null'], expected: 'a string or null' },
  whether: { types: ['boolean'], expected: 'true or false' },
  nothing: null,
} as const;

/** Returns the allowed result types of an operation, or null if its result is not validated. */
function resultTypeOf({ kind }: AnyInput): { types: readonly string[]; expected: string } | null {
  const knownKind = OPERATION_KINDS.find((candidate) => candidate === kind);
  return knownKind === undefined ? null : RESULT_TYPES[OPERATIONS[knownKind].resultType];
}

type AnyEvents = History<AnyInput, unknown>;
type Reject = (path: PropertyKey[], message: string, isVerbatim?: boolean) => void;

function checkPairs(events: AnyEvents, reject: Reject): void {
  for (const { input, completeIndex, outcome } of pairEvents(events)) {
    if (outcome !== 'ok' || completeIndex === null) continue;
    const resultType = resultTypeOf(input);
    const output = events[completeIndex]?.output;
    if (isStream(input) && !STREAM_RESULTS[input.kind].safeParse(output).success)
      reject([completeIndex, 'output'], `the result of a ${input.kind}`);
    const type = output === null ? 'null' : typeof output;
    if (resultType === null || output === undefined || resultType.types.includes(type)) continue;
    reject([completeIndex, 'output'], `${resultType.expected} as the result of a ${input.kind}`);
  }
}

/**
 * Checks that each event has the fields its type requires, and that responses match their
 * invocations.
 */
export function checkHistory(
  events: AnyEvents,
  path: PropertyKey[],
  context: z.RefinementCtx,
): void {
  const reject: Reject = (rest, message, isVerbatim = false) => {
    const params = isVerbatim ? VERBATIM_MESSAGE : {};
    context.addIssue({ code: 'custom', path: [...path, ...rest], message, params });
  };
  const missing = events.flatMap(({ type, input, output }, index) => {
    if (type === 'invoke' && input === undefined) return [[index, 'input']];
    return type === 'ok' && output === undefined ? [[index, 'output']] : [];
  });
  for (const fieldPath of missing) {
    reject(fieldPath, fieldPath[1] === 'input' ? 'an operation' : 'a result (null for a write)');
  }
  if (missing.length > 0) return;
  try {
    checkPairs(events, reject);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    reject([error.where], error.message, true);
  }
}

function fileSchema<Event extends z.ZodType>(event: Event) {
  return z
    .strictObject({
      format: z.literal('linlab/history@1'),
      events: z.array(event).describe('Events in real-time order.'),
    })
    .superRefine(({ events }, context) => {
      checkHistory(events as AnyEvents, ['events'], context);
    })
    .meta({ title: 'linlab history' });
}

const SCHEMAS = {
  kv: fileSchema(kvEventSchema),
  register: fileSchema(eventSchema(z.discriminatedUnion('kind', [read, write]), registerValue)),
  'cas-register': fileSchema(
    eventSchema(z.discriminatedUnion('kind', [read, write, casRegister]), registerValue),
  ),
};

/** The published schema for editors, which accepts the operations of every specification. */
export const historySchema = fileSchema(
  eventSchema(z.union([kvOperationSchema, read, write, casRegister]), registerValue),
);

/** The type of the event list for a given specification. */
type EventsOf<Spec extends SpecName> = Readonly<z.output<(typeof SCHEMAS)[Spec]>['events']>;

/**
 * Parses a JSON or YAML history file and returns its events. `spec` selects the allowed operations.
 * For a large file, `text` can be a function that returns it in chunks.
 * Throws `InputError` if the file is invalid.
 */
export function parseHistory<Spec extends SpecName>(
  text: string | (() => Iterable<string>),
  fileName: string,
  spec: Spec,
): EventsOf<Spec> {
  const schema = SCHEMAS[spec] as z.ZodType<{ events: EventsOf<Spec> }>;
  // Register values can be numeric IDs that are too large for a JavaScript number, so parse them
  // exactly.
  return parseWithSchema(schema, text, fileName, spec !== 'kv').events;
}

/** Serializes events as a JSON history file with one event per line. */
export function formatHistory(events: History<unknown, unknown>): string {
  const lines = events.map((event) => `    ${JSON.stringify(event)}`).join(',\n');
  const list = lines === '' ? '[]' : `[\n${lines}\n  ]`;
  return `{\n  "format": "linlab/history@1",\n  "events": ${list}\n}\n`;
}
