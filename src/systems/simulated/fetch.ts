// Implements the ordinary uses of `fetch` on `node:http`. The built-in one keeps timers and connections
// across runs, and a copy of it for each process is slow.

import http from 'node:http';
import { tryOr } from './disk.ts';
import { codedError } from './errors.ts';
import { IncomingBody, createResponse, toCause } from './fetch-response.ts';
import { currentProcess, refuse } from './process.ts';
import type { Event } from './world.ts';

const REDIRECTS_MAX = 20;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const BODY_HEADERS = [
  'content-type',
  'content-length',
  'content-encoding',
  'content-language',
  'content-location',
];
const CREDENTIAL_HEADERS = ['authorization', 'proxy-authorization', 'cookie'];
const TIMEOUTS_MS = { Connect: 10_000, Headers: 300_000, Body: 300_000 } as const;

const DEFAULT_HEADERS = {
  accept: '*/*',
  'accept-encoding': 'gzip, deflate',
  'accept-language': '*',
  'sec-fetch-mode': 'cors',
  'user-agent': 'node',
};

/** The values of each option that this module implements. */
const ORDINARY_OPTIONS = Object.entries({
  method: /^(?:GET|HEAD|POST|PUT|DELETE|OPTIONS|PATCH|get|head|post|put|delete|options)$/,
  redirect: /^(?:follow|manual|error)$/,
  credentials: /^(?:omit|same-origin|include)$/,
  priority: /^(?:high|low|auto)$/,
  cache: /^default$/,
  mode: /^cors$/,
  duplex: /^half$/,
  referrer: /^about:client$/,
  referrerPolicy: /^$/,
  integrity: /^$/,
  window: /^null$/,
});

/** The built-in `fetch` rejects or replaces these request headers, or adds others to them. */
const SPECIAL_HEADER =
  /^(?:host|content-length|transfer-encoding|keep-alive|upgrade|expect|range|if-.*|sec-fetch-mode)$/i;

/** A `Request` does not say whether its body is a stream, but such a body forbids this mode. */
export const hasStream = (request: Request): boolean =>
  request.body !== null &&
  tryOr(true, () => !new Request(request.clone(), { method: 'POST', mode: 'no-cors' }));

/** Whether `simulatedFetch` implements this call. */
export function isOrdinaryFetch(input: string | URL | Request, init?: RequestInit | null): boolean {
  const request = input instanceof Request ? input : null;
  const headers = init?.headers ?? request?.headers ?? {};
  const names =
    Symbol.iterator in Object(headers)
      ? tryOr([], () => [...new Headers(headers).keys()])
      : Object.keys(headers);
  return (
    /^https?:\/\/[^/@]*(?:\/|$)/.test(request?.url ?? String(input)) &&
    ORDINARY_OPTIONS.every(([name, pattern]) => {
      const value: unknown = Object(init)[name] ?? Object(request)[name];
      return value === undefined || pattern.test(String(value));
    }) &&
    !names.some((name) => SPECIAL_HEADER.test(name)) &&
    !(Symbol.asyncIterator in Object(init?.body)) &&
    (request === null || !hasStream(request))
  );
}

interface Outgoing {
  url: URL;
  method: string;
  readonly headers: Record<string, string>;
  body: Buffer | null;
  readonly signal: AbortSignal | null;
  readonly redirect: string;
}

async function toOutgoing(input: string | URL | Request, init: RequestInit): Promise<Outgoing> {
  const {
    body = null,
    method = 'GET',
    redirect = 'follow',
    signal = input instanceof Request ? input.signal : null,
  } = init;
  const isText = typeof body === 'string' && !/^(?:GET|HEAD)$/i.test(method);
  if (!(input instanceof Request) && (body === null || isText) && URL.canParse(String(input))) {
    const given = init.headers === undefined ? null : new Headers(init.headers);
    const type = 'text/plain;charset=UTF-8';
    if (isText && given?.has('content-type') === false) given.set('content-type', type);
    const headers = Object.fromEntries(given ?? (isText ? [['content-type', type] as const] : []));
    return {
      url: new URL(input),
      method: method.toUpperCase(),
      headers,
      body: isText ? Buffer.from(body) : null,
      signal,
      redirect,
    };
  }
  const request = new Request(input, { ...init, signal: null });
  return {
    url: new URL(request.url),
    method: request.method,
    headers: Object.fromEntries(request.headers),
    body: request.body === null ? null : Buffer.from(await request.arrayBuffer()),
    signal,
    redirect: request.redirect,
  };
}

const failure = (cause: unknown): Error => new TypeError('fetch failed', { cause });

/** Applies the timeouts of the built-in `fetch` to each phase of a request. */
function enforceTimeouts(request: http.ClientRequest): void {
  const caller = currentProcess();
  let expiry: Event | undefined;
  const enter = (phase?: keyof typeof TIMEOUTS_MS): void => {
    if (expiry !== undefined) expiry.run = null;
    if (phase === undefined) return;
    expiry = caller?.world.schedule(caller.world.nowMs + TIMEOUTS_MS[phase], caller, () => {
      const error = codedError(`UND_ERR_${phase.toUpperCase()}_TIMEOUT`, `${phase} Timeout Error`);
      request.destroy(Object.assign(error, { name: `${phase}TimeoutError` }));
    });
  };
  request.on('socket', (socket) => {
    enter(socket.connecting ? 'Connect' : 'Headers');
    if (socket.connecting) socket.once('connect', () => enter('Headers'));
  });
  request.on('response', (message) => {
    enter('Body');
    message.on('data', () => enter(message.complete ? undefined : 'Body'));
  });
  request.on('close', () => enter());
}

function exchange({ url, method, headers, body, signal }: Outgoing): Promise<IncomingBody> {
  if (url.protocol === 'https:') refuse('fetch with https:');
  if (url.protocol !== 'http:') throw failure(new Error('URL scheme must be a HTTP(S) scheme'));
  signal?.throwIfAborted();
  return new Promise((resolve, reject) => {
    const options = {
      host: url.hostname.replace(/^\[|\]$/g, ''),
      port: url.port,
      path: url.pathname + url.search,
      method,
      headers: { ...DEFAULT_HEADERS, ...headers },
    };
    const request = new http.ClientRequest(options, (message) =>
      resolve(new IncomingBody(message, method, signal)),
    );
    // Otherwise, the body of a DELETE has no Content-Length.
    request.useChunkedEncodingByDefault ||= Boolean(body?.length);
    const abort = (): void => {
      reject(signal?.reason as Error);
      request.destroy();
    };
    signal?.addEventListener('abort', abort, { once: true });
    request.on('close', () => signal?.removeEventListener('abort', abort));
    request.on('error', (error) => reject(failure(toCause(error))));
    enforceTimeouts(request);
    request.end(body ?? undefined);
  });
}

export async function simulatedFetch(
  input: string | URL | Request,
  init?: RequestInit | null,
): Promise<Response> {
  const outgoing = await toOutgoing(input, init ?? {});
  for (const urls = [outgoing.url]; ; urls.push(outgoing.url)) {
    const [{ url, method, headers, redirect }, body] = [outgoing, await exchange(outgoing)];
    const [status, { location }] = [body.message.statusCode ?? 0, body.message.headers];
    const isRedirect = REDIRECT_STATUSES.includes(status);
    if (isRedirect && redirect === 'error') throw failure(new Error('unexpected redirect'));
    if (!isRedirect || location === undefined || redirect === 'manual')
      return createResponse(body, urls);
    if (urls.length > REDIRECTS_MAX) throw failure(new Error('redirect count exceeded'));
    if (!URL.canParse(location, url.href))
      throw failure(codedError('ERR_INVALID_URL', 'Invalid URL', TypeError));
    outgoing.url = new URL(location, url);
    const becomesGet =
      status === 303 ? !/GET|HEAD/.test(method) : status < 303 && method === 'POST';
    if (becomesGet) [outgoing.method, outgoing.body] = ['GET', null];
    const removed = [
      ...(becomesGet ? BODY_HEADERS : []),
      ...(outgoing.url.origin === url.origin ? [] : CREDENTIAL_HEADERS),
    ];
    for (const name of removed) Reflect.deleteProperty(headers, name);
  }
}
