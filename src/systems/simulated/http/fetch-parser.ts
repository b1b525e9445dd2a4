// Parses the HTTP/1.1 responses that a simulated `fetch` receives.

import { maxHeaderSize } from 'node:http';
import { socketFailure, undiciError } from './fetch-errors.ts';

export interface ResponseHead {
  readonly status: number;
  readonly statusText: string;
  /** Alternating lowercase names and values. */
  readonly fields: readonly string[];
  /** Whether the connection may carry another request. */
  readonly keepsAlive: boolean;
}

export interface ResponseListener {
  onHead(head: ResponseHead): void;
  onData(bytes: Buffer): void;
}

const STATUS_LINE = /^HTTP\/(1\.[01]|0\.9|2\.0) (\d{3})(?: (.*))?$/;
const FIELD = /^([\w!#$%&'*+.^`|~-]+):[ \t]*([\t -~\x80-\xFF]*)$/;
const CHUNK_SIZE = /^[\da-f]+(?:;|$)/i;

const invalid = (code: string, reason: string): Error =>
  undiciError(
    'HTTPParserError',
    `HPE_${code}`,
    `Response does not match the HTTP/1.1 protocol (${reason})`,
  );

/** Returns the values of a lowercase header name, separated by commas. */
export function headerOf({ fields }: Pick<ResponseHead, 'fields'>, name: string): string | null {
  let found: string | null = null;
  for (let at = 0; at < fields.length; at += 2) {
    const value = fields[at + 1] ?? '';
    if (fields[at] === name) found = found === null ? value : `${found}, ${value}`;
  }
  return found;
}

type State = 'status' | 'field' | 'body' | 'size' | 'chunk' | 'chunk-end' | 'trailer' | 'done';

/** Parses one response, and skips the informational ones before it. */
export class ResponseParser {
  readonly #listener: ResponseListener;
  readonly #isHeadRequest: boolean;
  #state: State = 'status';
  /** The start of a line whose end has not arrived. */
  #line = '';
  #status: RegExpExecArray | null = null;
  #fields: string[] = [];
  #fieldBytes = 0;
  /** The missing bytes of the body or the chunk. Infinite if the body ends with the connection. */
  #left = 0;

  constructor(listener: ResponseListener, method: string) {
    this.#listener = listener;
    this.#isHeadRequest = method === 'HEAD';
  }

  get isDone(): boolean {
    return this.#state === 'done';
  }

  /** Returns the number of bytes after the end of the response. Throws if the response is invalid. */
  parse(bytes: Buffer): number {
    let text: string | undefined;
    let at = 0;
    while (at < bytes.length && this.#state !== 'done') {
      if (this.#state === 'body' || this.#state === 'chunk') {
        const count = Math.min(this.#left, bytes.length - at);
        this.#listener.onData(bytes.subarray(at, (at += count)));
        if ((this.#left -= count) === 0)
          this.#state = this.#state === 'body' ? 'done' : 'chunk-end';
        continue;
      }
      text ??= bytes.toString('latin1');
      const end = text.indexOf('\n', at);
      const line = this.#line + text.slice(at, end < 0 ? text.length : end);
      at = end < 0 ? text.length : end + 1;
      this.#line = end < 0 ? line : '';
      if (end < 0) this.#checkPartialLine(line);
      else this.#onLine(line.endsWith('\r') ? line.slice(0, -1) : line);
    }
    return bytes.length - at;
  }

  /** A server that speaks another protocol may never end its line. */
  #checkPartialLine(line: string): void {
    if (this.#state === 'status' && !'HTTP/'.startsWith(line.trim().slice(0, 5)))
      throw invalid('INVALID_CONSTANT', 'Expected HTTP/');
    if (this.#state === 'field') this.#checkSize(line.length);
  }

  #checkSize(pendingBytes: number): void {
    if (this.#fieldBytes + pendingBytes >= maxHeaderSize)
      throw undiciError(
        'HeadersOverflowError',
        'UND_ERR_HEADERS_OVERFLOW',
        'Headers Overflow Error',
      );
  }

  #onLine(line: string): void {
    if (this.#state === 'field') {
      if (line === '') this.#endHead();
      else this.#addField(line);
    } else if (this.#state === 'status') {
      if (line === '') return;
      this.#status = STATUS_LINE.exec(line);
      if (this.#status === null)
        throw line.startsWith('HTTP/')
          ? invalid('INVALID_STATUS', 'Invalid status code')
          : invalid('INVALID_CONSTANT', 'Expected HTTP/');
      this.#fields = [];
      this.#fieldBytes = 0;
      this.#state = 'field';
    } else if (this.#state === 'size') {
      if (!CHUNK_SIZE.test(line))
        throw invalid('INVALID_CHUNK_SIZE', 'Invalid character in chunk size');
      this.#left = parseInt(line, 16);
      this.#state = this.#left === 0 ? 'trailer' : 'chunk';
    } else if (this.#state === 'chunk-end') {
      if (line !== '') throw invalid('STRICT', 'Expected LF after chunk data');
      this.#state = 'size';
    } else if (line === '') this.#state = 'done';
  }

  #addField(line: string): void {
    const match = FIELD.exec(line);
    if (match === null) throw invalid('INVALID_HEADER_TOKEN', 'Invalid header token');
    const name = match[1] ?? '';
    const value = match[2] ?? '';
    this.#fields.push(name.toLowerCase(), value);
    this.#fieldBytes += name.length + value.length;
    this.#checkSize(0);
  }

  #endHead(): void {
    const status = Number(this.#status?.[2]);
    if (status === 100) throw socketFailure('bad response');
    if (status === 101) throw socketFailure('bad upgrade');
    if (status < 200) return void (this.#state = 'status');
    const head = {
      status,
      statusText: this.#status?.[3] ?? '',
      fields: this.#fields,
      keepsAlive: false,
    };
    const length = headerOf(head, 'content-length');
    const coding = headerOf(head, 'transfer-encoding');
    if (length !== null && (coding !== null || length.includes(', ')))
      throw invalid('UNEXPECTED_CONTENT_LENGTH', 'Duplicate Content-Length');
    if (length !== null && !/^\d+ *$/.test(length))
      throw invalid('INVALID_CONTENT_LENGTH', 'Invalid character in Content-Length');
    this.#left = length === null ? Infinity : Number(length);
    if (this.#isHeadRequest || status === 204 || status === 304 || this.#left === 0)
      this.#state = 'done';
    else this.#state = coding !== null && /(?:^|,) *chunked *$/i.test(coding) ? 'size' : 'body';
    const connection = headerOf(head, 'connection') ?? '';
    head.keepsAlive =
      !this.endsWithConnection &&
      (this.#status?.[1] === '1.1'
        ? !/\bclose\b/i.test(connection)
        : /keep-alive/i.test(connection));
    this.#listener.onHead(head);
  }

  /** Whether the response has no length, so that the end of the connection completes it. */
  get endsWithConnection(): boolean {
    return this.#state === 'body' && this.#left === Infinity;
  }
}
