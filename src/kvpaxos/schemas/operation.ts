// The schema for key-value operations in files, derived from the field definitions of each
// operation kind.

import * as z from 'zod';
import { assert } from '../../base/assert.ts';
import { ms } from '../../lab/scenario/schema-parts.ts';
import type { OperationField, KvKind } from '../kv/operation-descriptor.ts';
import { fieldsOf } from '../kv/operation-arguments.ts';
import { KINDS_BY_CODE } from '../kv/operations.ts';
import type { StoreOperation } from '../kv/stream-operations.ts';

const key = z.string().describe('Any string.');

function fieldSchema({ role, description }: OperationField): z.ZodType {
  if (role === 'written') return z.string().describe(description);
  return z.string({ error: 'a string or null' }).nullable().describe(description);
}

function schemaOf(kind: KvKind): z.ZodObject {
  const fields = fieldsOf(kind).map(([name, field]) => [name, fieldSchema(field)] as const);
  return z.strictObject({ kind: z.literal(kind), key, ...Object.fromEntries(fields) });
}

const [first, ...others] = KINDS_BY_CODE.map(schemaOf);
assert(first !== undefined, 'expected at least one operation kind');

/** Renames the keys of an object that match `pattern`, and leaves any other value unchanged. */
function renameKeys<Value>(value: Value, pattern: RegExp, replacement: string): Value {
  if (Object.prototype.toString.call(value) !== '[object Object]') return value;
  const entries = Object.entries(value as object);
  return Object.fromEntries(
    entries.map(([name, field]) => [name.replace(pattern, replacement), field]),
  ) as Value;
}

// Zod drops the key `__proto__`, which is valid in the store, so it is escaped during validation.
export const valuesSchema = z
  .preprocess(
    (values) => renameKeys(values, /^_*__proto__$/, '_$&'),
    z.record(z.string(), z.string({ error: 'a string or null' }).nullable()),
  )
  .overwrite((values) => renameKeys(values, /^_(_*__proto__)$/, '$1'))
  .describe('Values by key. Null means that the key is absent.');

const commitSchema = z.strictObject({
  kind: z.literal('commit'),
  if: valuesSchema.describe(
    'The values that these keys must have for the commit to succeed. Null requires the key to be absent.',
  ),
  set: valuesSchema.describe('The values to write. Null deletes the key.'),
  ttlMs: z.exactOptional(
    z
      .int()
      .min(0)
      .describe('Time to live of the written keys, in milliseconds. The client rejects 0.'),
  ),
});

const listSchema = z.strictObject({
  kind: z.literal('list-entries'),
  prefix: z.exactOptional(z.string().describe('Lists only keys with this prefix.')),
  from: z.exactOptional(z.string().describe('Inclusive lower bound of the keys.')),
  to: z.exactOptional(z.string().describe('Exclusive upper bound of the keys.')),
  pauseMs: z.exactOptional(ms('Time that the reader takes for each entry, in milliseconds.')),
});

const watchSchema = z.strictObject({
  kind: z.literal('watch-keys'),
  prefix: z.string().describe('Watches the keys with this prefix.'),
  forMs: ms('Time for which events are collected, in milliseconds.'),
  resume: z.exactOptional(
    z.literal(true).describe("Resumes after the client's latest event for this prefix."),
  ),
});

const entriesSchema = z.array(z.tuple([z.string(), z.string().nullable()]));

/** The result of each kind of operation that reads a stream. */
export const STREAM_RESULTS = {
  'list-entries': entriesSchema,
  'watch-keys': z.strictObject({
    after: z.int().nullable(),
    events: z.array(
      z.strictObject({
        kind: z.enum(['state', 'change']),
        revision: z.int(),
        entries: entriesSchema,
      }),
    ),
  }),
};

export const kvOperationSchema = z
  .discriminatedUnion('kind', [first, ...others, commitSchema, listSchema, watchSchema])
  .meta({
    id: 'operation',
    description: 'An operation that a client invokes on the store.',
  }) as unknown as z.ZodType<StoreOperation>;
