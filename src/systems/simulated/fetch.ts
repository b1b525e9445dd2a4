// Implements `fetch` on `node:http`. The built-in one keeps timers and connections across runs.

import http from 'node:http';
import type { Readable, Transform } from 'node:stream';
import { createBrotliDecompress, createUnzip } from 'node:zlib';
import { refuse } from './process.ts';

const REDIRECTS_MAX = 20;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];

const DECODERS: Readonly<Record<string, () => Transform>> = {
  gzip: createUnzip,
  deflate: createUnzip,
  br: createBrotliDecompress,
};

const DEFAULT_HEADERS = {
  accept: '*/*',
  'accept-encoding': 'gzip, deflate',
  'accept-language': '*',
  'sec-fetch-mode': 'cors',
  'user-agent': 'node',
};

/** The built-in `fetch` has its own error for a connection that the server closed. */
const toCause = (error: NodeJS.ErrnoException): Error =>
  error.code === 'ECONNRESET' && error.syscall === undefined
    ? Object.assign(new Error('other side closed'), { name: 'SocketError', code: 'UND_ERR_SOCKET' })
    : error;

/** The body of a response. It arrives and frees its connection even if the program never reads it. */
class IncomingBody {
  readonly complete: Promise<Buffer>;
  readonly #message: http.IncomingMessage;
  readonly #decoded: Readable;
  readonly #chunks: Buffer[] = [];

  constructor(message: http.IncomingMessage, signal: AbortSignal | null) {
    const decoder = DECODERS[message.headers['content-encoding'] ?? '']?.();
    [this.#message, this.#decoded] = [
      message,
      decoder === undefined ? message : message.pipe(decoder),
    ];
    this.complete = new Promise((resolve, reject) => {
      this.#decoded.on('data', (chunk: Buffer) => this.#chunks.push(chunk));
      this.#decoded.on('end', () => resolve(Buffer.concat(this.#chunks)));
      for (const stream of new Set([message, this.#decoded]))
        stream.on('error', (error) =>
          reject(
            signal?.aborted === true
              ? (signal.reason as Error)
              : new TypeError('terminated', { cause: toCause(error) }),
          ),
        );
    });
    this.complete.catch(() => undefined);
  }

  stream(): ReadableStream<Uint8Array> {
    let isCanceled = false;
    return new ReadableStream({
      start: (controller) => {
        const enqueue = (chunk: Buffer): void =>
          void (isCanceled || controller.enqueue(new Uint8Array(chunk)));
        this.#chunks.forEach(enqueue);
        this.#decoded.on('data', enqueue);
        this.complete.then(
          () => isCanceled || controller.close(),
          (error: unknown) => controller.error(error),
        );
      },
      cancel: () => {
        isCanceled = true;
        this.#message.destroy();
      },
    });
  }
}

/** Web streams are slow, so a response creates one only if the program asks for `body`. */
function createResponse(
  init: ResponseInit,
  body: IncomingBody,
  url: string,
  redirected: boolean,
): Response {
  let [isUsed, stream] = [false, null as ReadableStream<Uint8Array> | null];
  const read = async (): Promise<Buffer> => {
    if (isUsed || stream?.locked === true)
      throw new TypeError('Body is unusable: Body has already been read');
    isUsed = true;
    return body.complete;
  };
  const text = async (): Promise<string> => (await read()).toString().replace(/^\uFEFF/, '');
  const copy = async (): Promise<Response> =>
    new Response(await read(), { headers: init.headers ?? {} });
  const members = {
    url,
    redirected,
    type: 'basic',
    text,
    json: async (): Promise<unknown> => JSON.parse(await text()),
    bytes: async () => new Uint8Array(await read()),
    arrayBuffer: async () => new Uint8Array(await read()).buffer,
    blob: async () => (await copy()).blob(),
    formData: async () => (await copy()).formData(),
    clone: () => createResponse(init, body, url, redirected),
  };
  const response = new Response(null, init);
  for (const [name, value] of Object.entries(members))
    Object.defineProperty(response, name, { value });
  return Object.defineProperties(response, {
    body: {
      get: () => ([204, 205, 304].includes(response.status) ? null : (stream ??= body.stream())),
    },
    bodyUsed: { get: () => isUsed || stream?.locked === true },
  });
}

interface Outgoing {
  readonly url: URL;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Buffer | null;
  readonly signal: AbortSignal | null;
  readonly redirect: string;
}

async function toOutgoing(input: string | URL | Request, init: RequestInit): Promise<Outgoing> {
  const { body = null, method = 'GET', redirect = 'follow' } = init;
  const signal = init.signal ?? (input instanceof Request ? input.signal : null);
  const isText = typeof body === 'string' && !/^(?:GET|HEAD)$/i.test(method);
  if (!(input instanceof Request) && (body === null || isText) && URL.canParse(String(input))) {
    const headers = new Headers(init.headers);
    if (isText && !headers.has('content-type'))
      headers.set('content-type', 'text/plain;charset=UTF-8');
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
  const bytes = request.body === null ? null : Buffer.from(await request.arrayBuffer());
  return {
    url: new URL(request.url),
    method: request.method,
    headers: new Headers(request.headers),
    body: bytes,
    signal,
    redirect: request.redirect,
  };
}

function exchange({
  url,
  method,
  headers,
  body,
  signal,
}: Outgoing): Promise<[http.IncomingMessage, IncomingBody]> {
  if (url.protocol !== 'http:') refuse(`fetch with ${url.protocol}`);
  signal?.throwIfAborted();
  return new Promise((resolve, reject) => {
    const options = { method, headers: { ...DEFAULT_HEADERS, ...Object.fromEntries(headers) } };
    const request = http.request(url, options, (message) =>
      resolve([message, new IncomingBody(message, signal)]),
    );
    const abort = (): void => {
      reject(signal?.reason as Error);
      request.destroy();
    };
    signal?.addEventListener('abort', abort, { once: true });
    request.on('close', () => signal?.removeEventListener('abort', abort));
    request.on('error', (error) =>
      reject(new TypeError('fetch failed', { cause: toCause(error) })),
    );
    request.end(body ?? undefined);
  });
}

export async function simulatedFetch(
  input: string | URL | Request,
  init: RequestInit = {},
): Promise<Response> {
  let outgoing = await toOutgoing(input, init);
  for (let redirects = 0; ; redirects++) {
    const [{ statusCode: status = 0, statusMessage: statusText = '', rawHeaders }, body] =
      await exchange(outgoing);
    const headers = new Headers();
    for (let at = 0; at < rawHeaders.length; at += 2)
      headers.append(rawHeaders[at] ?? '', rawHeaders[at + 1] ?? '');
    const location = REDIRECT_STATUSES.includes(status) ? headers.get('location') : null;
    if (location === null || outgoing.redirect === 'manual')
      return createResponse(
        { status, statusText, headers },
        body,
        outgoing.url.href,
        redirects > 0,
      );
    if (outgoing.redirect === 'error' || redirects === REDIRECTS_MAX)
      throw new TypeError('fetch failed', { cause: new Error('unexpected redirect') });
    const becomesGet = status === 303 || (status < 303 && outgoing.method === 'POST');
    if (becomesGet) outgoing.headers.delete('content-type');
    outgoing = {
      ...outgoing,
      url: new URL(location, outgoing.url),
      ...(becomesGet ? { method: 'GET', body: null } : {}),
    };
  }
}
