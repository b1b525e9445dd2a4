/** HTTP/1.1. Headers are never shown, because they may contain credentials. */

import type { Codec, Protocol, Request, Response } from './protocol.ts';
import { UnsupportedError } from './protocol.ts';
import type { Parser, Reader } from './reader.ts';

interface Head {
  /** The words of the request line or status line. */
  readonly words: readonly string[];
  readonly headers: ReadonlyMap<string, string>;
}

function* readHead(reader: Reader): Parser<Head> {
  const words = (yield* reader.line()).split(' ');
  const headers = new Map<string, string>();
  for (let line = yield* reader.line(); line !== ''; line = yield* reader.line()) {
    const [name = '', ...parts] = line.toLowerCase().split(':');
    headers.set(name, parts.join(':').trim());
  }
  return { words, headers };
}

function* readBody(reader: Reader, { headers }: Head, endsWithStream: boolean): Parser<string> {
  const chunks: Buffer[] = [];
  if (headers.get('transfer-encoding')?.includes('chunked') === true) {
    for (let size; (size = parseInt(yield* reader.line(), 16)) > 0; yield* reader.line())
      chunks.push(yield* reader.take(size));
    while ((yield* reader.line()) !== '');
  } else if (headers.has('content-length'))
    chunks.push(yield* reader.take(Number(headers.get('content-length'))));
  else if (endsWithStream) chunks.push(yield* reader.rest());
  const body = Buffer.concat(chunks);
  return headers.has('content-encoding') ? `(${body.length} bytes)` : body.toString();
}

const codec: Codec = {
  *readRequest(reader): Parser<Request> {
    const head = yield* readHead(reader);
    const [method = '', path = ''] = head.words;
    if (method === 'PRI') throw new UnsupportedError('HTTP/2');
    if (head.headers.has('upgrade')) throw new UnsupportedError('WebSockets or another upgrade');
    if (head.headers.has('expect')) throw new UnsupportedError('the Expect header');
    const body = yield* readBody(reader, head, false);
    const describe = (): string => `${method} ${path} ${body}`;
    const idempotencyKey = head.headers.get('idempotency-key');
    const http = { method, path: path.replace(/\?.*/, ''), idempotencyKey, body };
    return { kind: 'scheduled', label: method.toLowerCase(), describe, http };
  },

  *readResponse(reader, request): Parser<Response> {
    let head = yield* readHead(reader);
    while (Number(head.words[1]) < 200) head = yield* readHead(reader);
    if (head.headers.get('content-type')?.startsWith('text/event-stream') === true)
      throw new UnsupportedError('server-sent events');
    const [, status] = head.words;
    const hasBody = request?.label !== 'head' && status !== '204' && status !== '304';
    const body = hasBody ? yield* readBody(reader, head, true) : '';
    // A server error may follow the effect, and status 303 points to its result.
    const isRejection = /^(30[78]|4)/.test(status ?? '');
    const describe = (): string => `${status} ${body}`;
    return { isNotification: request === null, isRejection, describe };
  },
};

export const http: Protocol = {
  name: 'http',
  defaultPort: 80,
  startsRequest: (bytes) => /^[A-Z]+ \S+ HTTP\//.test(bytes.toString('latin1')),
  createCodec: () => codec,
};
export const https: Protocol = { ...http, defaultPort: 443 };
