/** Names and describes MongoDB's commands and their results. */

import type { Document } from './bson.ts';
import { stringify, toNumber, toScalar } from './bson.ts';
import type { MongoRequest } from './mongodb-messages.ts';
import {
  BATCHES,
  HEADER_LENGTH,
  batchOf,
  decodeMessage,
  encodeMessage,
  hasHeader,
  hasMoreToCome,
} from './mongodb-messages.ts';
import { createMongoInspector } from './mongodb-inspector.ts';
import type { Codec, Collections, Protocol, Response, Row, Summary } from './protocol.ts';
import { HANDSHAKE } from './protocol.ts';
import type { Parser, Reader } from './reader.ts';

/** These commands may contain credentials. */
const LOGIN = /^(hello|ismaster|saslStart|saslContinue|authenticate)$/i;
const SILENT = /^(ping|buildInfo|endSessions|killCursors)$/i;
/** The fields that a driver or server adds to every message. */
const ENVELOPE =
  /^(\$.*|lsid|txnNumber|autocommit|startTransaction|ordered|singleBatch|batchSize|cursor|api[A-Z].*|ok|operationTime|opTime|electionId|recoveryToken|lastErrorObject)$/;
const DOCUMENTS_SHOWN = 3;
/** Drivers do not retry after the error InternalError. */
const INTERNAL_ERROR = 1;

function* readMessage(reader: Reader): Parser<Buffer> {
  const header = yield* reader.peek(HEADER_LENGTH);
  if (!hasHeader(header)) throw new RangeError('a message has an unknown opcode');
  return yield* reader.take(header.readInt32LE());
}

const isDocument = (value: unknown): value is Document =>
  Object.getPrototypeOf(value ?? 0) === Object.prototype;

function format(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(format).join(', ')}]`;
  if (!isDocument(value)) return stringify(value);
  return `{${Object.entries(value)
    .map(([name, field]) => `${name}: ${format(field)}`)
    .join(', ')}}`;
}

function formatPayload(entries: readonly (readonly [string, unknown])[]): string {
  return entries
    .filter(([name, value]) => !ENVELOPE.test(name) && value !== false)
    .map(([name, value]) => `${name}: ${format(value)}`)
    .join(', ');
}

/** Returns the collection that a stage or an output option names. */
function namespaceOf(target: unknown, database: unknown): string[] {
  if (!isDocument(target))
    return typeof target === 'string' ? [`${String(database)}.${target}`] : [];
  const { from, into, coll, replace, merge, reduce, db = database } = target;
  return namespaceOf(from ?? into ?? coll ?? replace ?? merge ?? reduce, db);
}

/** Returns the arguments of the matching stages of a pipeline, at any depth. */
function findStages(value: unknown, stages: RegExp): unknown[] {
  if (!Array.isArray(value) && !isDocument(value)) return [];
  return Object.entries(value).flatMap(([name, field]) => [
    ...(stages.test(name) ? [field] : []),
    ...findStages(field, stages),
  ]);
}

const keysIn = (value: unknown): string[] =>
  Array.isArray(value) || isDocument(value)
    ? Object.entries(value).flatMap(([name, field]) => [name, ...keysIn(field)])
    : [];

function rowOf(command: Document): Row {
  const { documents, updates, deletes, pipeline } = command;
  const [statement = command, other] = [documents ?? updates ?? deletes ?? []].flat() as Document[];
  const { q, filter = q, query = filter, u, update = u } = statement;
  const fields = documents ? statement : (query ?? findStages(pipeline, /^\$match$/)[0]);
  const row = new Map<string, string>();
  if (other !== undefined || !isDocument(fields)) return row;
  const assigned = documents ? [] : keysIn(update);
  for (const [name, field] of Object.entries(fields)) {
    const value = toScalar(field) ?? (field instanceof Date ? field.toJSON() : field);
    const isScalar = typeof value === 'string' || typeof value === 'number';
    if (isScalar && !assigned.includes(name)) row.set(name, String(value));
  }
  return row;
}

function collectionsOf(name: string, command: Document, bytes: Buffer): Collections {
  const { [name]: target, collection = target, pipeline, out, to, $db } = command;
  const resolve = (own: unknown, stages: RegExp): string[] =>
    [own, ...findStages(pipeline, stages)].flatMap((each) => namespaceOf(each, $db));
  return {
    command: name,
    collections: resolve(collection, /^\$(lookup|graphLookup|unionWith)$/),
    outputs:
      name === 'renameCollection' ? [target, to].map(String) : resolve(out, /^\$(out|merge)$/),
    usesClock: bytes.includes('$$NOW'),
    startsTransaction: command['startTransaction'] === true,
    row: () => rowOf(command),
  };
}

function findUnsupported(name: string, command: Document, bytes: Buffer): string | undefined {
  if (SILENT.test(name)) return undefined;
  if (hasMoreToCome(bytes)) return 'unacknowledged writes';
  if (name === 'bulkWrite') return "the client's `bulkWrite`";
  if (command['tailable'] === true) return 'a tailable cursor';
  return name === 'aggregate' && bytes.includes('\u0003$changeStream\0')
    ? 'a change stream'
    : undefined;
}

const documentsOf = (reply: Document): readonly unknown[] | undefined =>
  'value' in reply ? [reply['value'] ?? []].flat() : batchOf(reply);

function summarize(reply: Document, hasFailed: boolean): Summary {
  // The response to findAndModify has its count in a nested document.
  const { n } = (reply['lastErrorObject'] ?? reply) as Document;
  return { count: documentsOf(reply)?.length ?? 0, isUnchanged: hasFailed || n === 0 };
}

function describeResult(reply: Document): string {
  const batch = documentsOf(reply);
  if (batch === undefined) return formatPayload(Object.entries(reply)) || 'OK';
  const more = batch.length > DOCUMENTS_SHOWN ? [`and ${batch.length - DOCUMENTS_SHOWN} more`] : [];
  return [...batch.slice(0, DOCUMENTS_SHOWN).map(format), ...more].join(', ') || 'no documents';
}

const codec: Codec<MongoRequest> = {
  *readRequest(reader): Parser<MongoRequest> {
    const bytes = yield* readMessage(reader);
    const id = bytes.readInt32LE(4);
    const command = decodeMessage(bytes);
    const [[name] = [''], ...options] = Object.entries(command);
    if (LOGIN.test(name))
      return { ...HANDSHAKE, id, command, isHeartbeat: 'maxAwaitTimeMS' in command };
    const content = collectionsOf(name, command, bytes);
    const words = [
      name,
      ...content.collections.slice(0, 1).map((each) => each.replace(/.*?\./, '')),
    ];
    const start = content.startsTransaction ? 'startTransaction; ' : '';
    return {
      id,
      command,
      content,
      kind: SILENT.test(name) ? 'silent' : 'scheduled',
      label: words.map((word) => word.replaceAll(/\W/g, '_')).join('.'),
      describe: () => `${start}${words.join(' ')} ${formatPayload(options)}`,
      hasResponse: () => !hasMoreToCome(bytes),
      unsupported: findUnsupported(name, command, bytes),
    };
  },

  *readResponse(reader): Parser<Response> {
    const bytes = yield* readMessage(reader);
    const reply = decodeMessage(bytes, BATCHES);
    const [{ errmsg, code, codeName = code } = reply] = (reply['writeErrors'] ?? []) as Document[];
    const error = typeof errmsg === 'string' ? `${errmsg} (${String(codeName)})` : undefined;
    return {
      error,
      describe: () =>
        error === undefined ? describeResult(decodeMessage(bytes)) : `error: ${error}`,
      summarize: () => summarize(decodeMessage(bytes), error !== undefined),
    };
  },

  async identify(query) {
    const { bytes, error } = await query(encodeMessage({ hello: 1, $db: 'admin' }));
    return error === undefined ? { id: toNumber(decodeMessage(bytes)['connectionId']) } : null;
  },

  reject: async ({ id }) =>
    encodeMessage({ ok: 0, code: INTERNAL_ERROR, errmsg: 'the instance crashed' }, id),
};

export const mongodb: Protocol = {
  name: 'mongo',
  defaultPort: 27_017,
  hasClock: true,
  startsRequest: hasHeader,
  createCodec: () => codec,
  createInspector: createMongoInspector,
};
