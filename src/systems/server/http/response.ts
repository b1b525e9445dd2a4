// Sends the request of an operation, and turns the response into the operation's result.

import { inspect } from 'node:util';
import type { Operation } from '../../../lab/run/operations.ts';
import type { TargetNode } from '../definition.ts';
import type { HttpOperation, HttpRequest } from './request.ts';
import { buildRequest } from './request.ts';

const BODY_REFERENCE = /^\{body((?:\.[\w$@-]+)*)(\?)?\}$/;

/** Every node listens on a loopback address. */
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;

const REDIRECTS_MAX = 20;
const EXCERPT_LENGTH = 200;

/** Applies a function to every string in a value, at any depth. */
function mapStrings(value: unknown, map: (text: string) => unknown): unknown {
  if (typeof value === 'string') return map(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, map));
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, mapStrings(item, map)]),
  );
}

/**
 * Throws a TypeError unless `answers` maps HTTP status codes to values and uses only supported
 * placeholders, such as `{body}`.
 */
export function validateAnswers(label: string, { answers }: HttpOperation): void {
  const entries = Object.entries(answers ?? {});
  const isInvalid = ([status, result]: [string, unknown]): boolean =>
    !/^\d{3}$/.test(status) || typeof result === 'function';
  if (entries.length === 0 || entries.some(isInvalid)) {
    throw new TypeError(
      `${label}.answers must map status codes to values, such as { 200: '{body}' }, but is ${inspect(answers)}`,
    );
  }
  mapStrings(answers, (text) => {
    if (!/\{\w[^{}\s:]*\}/.test(text) || BODY_REFERENCE.test(text)) return;
    throw new TypeError(
      `${label}.answers cannot fill in ${inspect(text)}; use '{body}' or a path such as '{body.items.0.value}' as the whole string`,
    );
  });
}

function resolveReference(reference: string, body: string): unknown {
  const [, path, optional] = BODY_REFERENCE.exec(reference) ?? [];
  if (path === undefined) return reference;
  if (path === '') return body;
  let value: unknown = JSON.parse(body);
  for (const field of path.slice(1).split('.')) {
    // An explicit null, as in {"item": null}, states that the value is absent.
    if (value === null) return null;
    if (!Object.hasOwn(Object(value) as object, field)) {
      if (optional !== undefined) return null;
      throw new Error(
        `the response ${body.slice(0, EXCERPT_LENGTH)} has no ${reference}; correct the path, or write {body${path}?} if a missing field means null`,
      );
    }
    value = (value as Record<string, unknown>)[field];
  }
  return value;
}

/**
 * Returns the request that follows a redirect, or null if following is unsafe. After 307 and 308 the server has not
 * applied the request, and after 303 it has. Servers use 301 and 302 for both, so only reads follow those.
 */
function redirectOf(
  request: HttpRequest,
  { status, headers }: Response,
  isReadOnly: boolean,
): HttpRequest | null {
  const location = headers.get('location');
  if (location === null) return null;
  const url = new URL(location, request.url);
  if (!LOOPBACK.test(url.hostname)) return null;
  if (status === 303) return { ...request, url, method: 'GET', body: null };
  const repeatable = isReadOnly ? [301, 302, 307, 308] : [307, 308];
  return repeatable.includes(status) ? { ...request, url } : null;
}

export async function performHttpOperation(
  template: HttpOperation,
  node: TargetNode,
  operation: Operation,
  isReadOnly: boolean,
): Promise<unknown> {
  const { answers } = template;
  let request = buildRequest(template, node.url, operation);
  const label = `${request.method} ${request.url.pathname}${request.url.search}`;
  for (let redirects = 0; ; redirects++) {
    const { url, ...options } = request;
    const response = await fetch(url, {
      ...options,
      signal: node.signal,
      redirect: 'manual',
    }).catch((error: Error) => {
      if (redirects === 0 || isReadOnly) throw error;
      // Do not set `cause`. If the client saw ECONNREFUSED there, it would resend a write that the
      // first server may already have applied.
      throw new Error(
        `${label}: the redirect to ${url.href} failed: ${String(error.cause ?? error)}`,
      );
    });
    const { status } = response;
    const body = await response.text();
    if (Object.hasOwn(answers, status))
      return mapStrings(answers[status], (text) => resolveReference(text, body));
    const next = redirects < REDIRECTS_MAX ? redirectOf(request, response, isReadOnly) : null;
    if (next === null) {
      const detail = response.headers.has('location')
        ? 'the redirect was not followed'
        : body.slice(0, EXCERPT_LENGTH);
      const expected = Object.keys(answers).join(' or ');
      const received = detail === '' ? String(status) : `${String(status)} (${detail})`;
      // A server error leaves the outcome unknown, so it is never a result.
      const remedy =
        status < 500 ? `; add ${String(status)} to \`answers\` if it is a valid result` : '';
      throw new Error(`${label}: expected status ${expected}, received ${received}${remedy}`);
    }
    request = next;
  }
}
