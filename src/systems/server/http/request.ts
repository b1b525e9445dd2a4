// Builds an HTTP request from its templates, and escapes each argument for its position.

import { inspect } from 'node:util';
import type { Operation } from '../../../lab/run/operations.ts';
import type { Encoder } from '../template.ts';
import { fillTemplate, PLACEHOLDER } from '../template.ts';

/**
 * The HTTP request that implements one operation. Placeholders such as `{key}` in `request`, `body`
 * and `headers` are the operation's arguments.
 */
export interface HttpOperation {
  /** The method and the path, such as `PUT /kv/{key}`. */
  readonly request: string;
  /**
   * The template for the request body. Arguments are escaped to suit the content type. Default: no
   * body.
   */
  readonly body?: string;
  /**
   * Templates for extra request headers. For a JSON body, `content-type` defaults to
   * `application/json`.
   */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * The result for each status. `{body}` is the response text, and `{body.value}` is a field of its JSON.
   * `{body.value?}` is null if the field is missing. After any other status the outcome is unknown.
   */
  readonly answers: Readonly<Record<number, unknown>>;
}

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Headers;
  readonly body: string | null;
}

const REQUEST_LINE = /^\s*(\S+)\s+(\S+)(?: HTTP\/1\.1)?\s*$/;

export function placeholdersOf({ request, body, headers = {} }: HttpOperation): string[] {
  const templates = [request, body, ...Object.entries(headers).flat()].join(' ');
  return [...templates.matchAll(PLACEHOLDER)].map(([, name = '']) => name);
}

/** Throws a TypeError if the request cannot be sent as described. */
export function validateOperation(label: string, { request, body }: HttpOperation): void {
  const method = REQUEST_LINE.exec(request)?.[1];
  if (method === undefined) {
    throw new TypeError(
      `${label}.request must be a method and a path, such as 'GET /{key}', but is ${inspect(request)}`,
    );
  }
  if (body === undefined) return;
  if (typeof body !== 'string') {
    throw new TypeError(
      `${label}.body must be a string, but is ${inspect(body)}; use JSON.stringify`,
    );
  }
  if (/^(GET|HEAD)$/i.test(method)) {
    throw new TypeError(`${label}.body cannot be sent with ${method}; remove it, or use POST`);
  }
}

const asText = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);

const encodeForUrl: Encoder = (value) => encodeURIComponent(asText(value));

const encodeForXml: Encoder = (value) =>
  asText(value).replace(/[<>&"']/g, (character) => `&#${String(character.charCodeAt(0))};`);

const encodeForJson: Encoder = (value, before) => {
  const isInString = before.replace(/\\./g, '').split('"').length % 2 === 0;
  return isInString ? JSON.stringify(asText(value)).slice(1, -1) : JSON.stringify(value);
};

/**
 * Accepts only printable ASCII without surrounding spaces, because HTTP headers have no escape
 * syntax and their values are trimmed.
 */
const encodeForHeader: Encoder = (value) => {
  const text = asText(value);
  if (/^[ -~]*$/.test(text) && text === text.trim()) return text;
  throw new TypeError(
    `a header cannot carry ${JSON.stringify(text)}; send it in the path or the body`,
  );
};

/** Returns whether a template is a JSON object or array. */
function isJson(template: string): boolean {
  try {
    return JSON.parse(template.replace(PLACEHOLDER, '1')) instanceof Object;
  } catch {
    return false;
  }
}

function bodyEncoder(template: string, contentType: string): Encoder {
  // If the whole body is one placeholder, its value needs no escaping.
  if (/^\{\w+\}$/.test(template)) return asText;
  if (/json/i.test(contentType) || isJson(template)) return encodeForJson;
  if (/x-www-form-urlencoded/i.test(contentType)) return encodeForUrl;
  return /xml/i.test(contentType) ? encodeForXml : asText;
}

export function buildRequest(
  template: HttpOperation,
  origin: string,
  operation: Operation,
): HttpRequest {
  const [, method = '', path = ''] = REQUEST_LINE.exec(template.request) ?? [];
  const url = new URL(fillTemplate(path, operation, encodeForUrl), origin);
  const fillHeader = (text: unknown): string =>
    fillTemplate(String(text), operation, encodeForHeader);
  const headers = new Headers();
  for (const [name, value] of Object.entries(template.headers ?? {})) {
    headers.append(fillHeader(name), fillHeader(value));
  }
  const request = { method: method.toUpperCase(), url, headers, body: null };
  const { body } = template;
  if (body === undefined) return request;
  if (!headers.has('content-type') && isJson(body)) headers.set('content-type', 'application/json');
  return {
    ...request,
    body: fillTemplate(body, operation, bodyEncoder(body, headers.get('content-type') ?? '')),
  };
}
