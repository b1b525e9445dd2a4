/** Reduces the result objects of HTTP and database clients to the data that a test can compare. */

import { inspect } from 'node:util';
import { deepCopy } from '../engine/copy.ts';
import { formatValue } from '../engine/format-value.ts';
import type { Method } from '../engine/values.ts';
import { isContainer, isReference } from '../engine/values.ts';

export function parseBody(body: unknown): unknown {
  try {
    return JSON.parse(String(body));
  } catch {
    return body;
  }
}

/** Replaces each instance that has `toJSON`, such as an ORM's entity, with its data. */
const toData = (result: unknown, isInEntity = false): unknown =>
  deepCopy(result, (value) => {
    const { toJSON } = value as { toJSON?: Method };
    if (isContainer(value)) return undefined;
    // The data of a Mongoose document still contains ObjectIds.
    if (typeof toJSON !== 'function' || (isInEntity && !('_bsontype' in value))) return value;
    return toData(toJSON.call(value), true);
  });

export async function toPlainResult(result: unknown): Promise<unknown> {
  if (!isReference(result)) return result;
  const fields = result as Record<string, unknown>;
  const { status, statusCode, text, rows, rowCount } = fields;
  // The branches recognize fetch, supertest, axios, Fastify's `inject` and pg.
  if (typeof status === 'number' && typeof text === 'function')
    return { status, body: parseBody(await (text as Method).call(result)) };
  if (typeof status === 'number' && 'req' in result)
    return { status, body: text === undefined ? fields['body'] : parseBody(text) };
  if (typeof status === 'number' && 'config' in result && 'request' in result)
    return { status, body: fields['data'] };
  if (typeof statusCode === 'number' && 'rawPayload' in result)
    return { status: statusCode, body: parseBody(fields['payload']) };
  return Array.isArray(rows) && '_parsers' in result ? { rowCount, rows } : toData(result);
}

/** Returns a description of an HTTP response with a 5xx status, or undefined for any other result. */
export function describeServerError(output: unknown): string | undefined {
  const { status, body } = Object(output) as { status?: unknown; body?: unknown };
  if (typeof status !== 'number' || status < 500 || status > 599) return undefined;
  return `HTTP status ${status}${body === undefined ? '' : ` with ${formatValue(body)}`}`;
}

/** Returns the 4xx status of an HTTP response in the form that `toPlainResult` gives it, or else null. */
export function rejectionOf(output: unknown): number | null {
  if (!isReference(output) || !('status' in output && 'body' in output)) return null;
  const { status } = output;
  return typeof status === 'number' && status >= 400 && status < 500 ? status : null;
}

/** Describes a thrown error or an HTTP error. Returns null for any other output. */
export function errorOf(
  output: unknown,
): { readonly prefix: string; readonly text: string } | null {
  const { throws, status, body } = Object(output) as Record<string, unknown>;
  if (typeof throws === 'string') return { prefix: '', text: throws };
  if (rejectionOf(output) === null && describeServerError(output) === undefined) return null;
  return { prefix: `HTTP status ${String(status)} `, text: inspect(body) };
}
