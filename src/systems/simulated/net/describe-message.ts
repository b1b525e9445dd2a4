// Summarizes the bytes of a message for the report.

import type { Decoder } from '../decoder.ts';
import type { WebSocketMessage } from '../http/websocket-frames.ts';
import { OPCODE, WebSocketDecoder } from '../http/websocket-frames.ts';

type Description = readonly [type: string, excerpt: string];

/** An envelope may take several hundred bytes before the fields that matter. */
const EXCERPT_BYTES = 1200;
const TYPE_MAX = 60;
const HEADER_BYTES_MAX = 2 ** 14;
const BACKLOG_BYTES_MAX = 2 ** 20;

const HTTP_REQUEST = /^([A-Z]+ \S+) HTTP\/1\.\d\r\n/;
const HTTP_RESPONSE = /^HTTP\/1\.\d (\d+)/;
const HANDSHAKE_START = /^(?:GET \/|HTTP\/1\.1 101)/;
const UPGRADE = /^upgrade:\s*websocket/im;
/** Socket.IO puts the name of an event after the packet type, the namespace and an ID. */
const SOCKET_IO_EVENT = /^42(?:\/[^,]*,)?\d*\["([\w .:/-]{1,40})"/;
const TYPE_FIELD = /"(?:type|kind|method|op|cmd)"\s*:\s*"([\w .:/-]{1,40})"/;

function bodyOf(message: Buffer): Buffer {
  const end = message.subarray(0, HEADER_BYTES_MAX).indexOf('\r\n\r\n');
  return end < 0 ? message : message.subarray(end + 4);
}

/** Returns a short name, such as `POST /append` or the `type` of a JSON message, and an excerpt. */
export function describeMessage(
  parts: readonly Buffer[],
  protocol: string,
  decoder: Decoder,
): Description {
  const start = parts[0]?.toString('utf8', 0, 2 * EXCERPT_BYTES) ?? '';
  const httpType = HTTP_REQUEST.exec(start)?.[1] ?? HTTP_RESPONSE.exec(start)?.[0];
  const body = httpType === undefined ? parts : [bodyOf(Buffer.concat(parts))];
  const own = body
    .flatMap((part) => (part.length > 0 && decoder.describeMessage(part)) || [])
    .join(' ');
  const text = (own || decoder.textOf(body)).replace(/\p{Cc}+/gu, ' ').trim();
  if (httpType !== undefined)
    return [httpType.replace(/\/1\.\d/, '').slice(0, TYPE_MAX), text.slice(0, EXCERPT_BYTES)];
  if (own !== '') {
    const [name = ''] = text.split(' ', 1);
    return [name.slice(0, TYPE_MAX), text.slice(name.length + 1, EXCERPT_BYTES) || name];
  }
  const type = (SOCKET_IO_EVENT.exec(text) ?? TYPE_FIELD.exec(text))?.[1];
  return [type ?? protocol, text.slice(0, EXCERPT_BYTES)];
}

function describeWebSocketMessage(
  { opcode, payload }: WebSocketMessage,
  decoder: Decoder,
): Description {
  if (payload === null) return ['WebSocket', 'a message that linlab could not decompress'];
  if (opcode === OPCODE.close) {
    const code = payload.length < 2 ? '' : String(payload.readUInt16BE());
    return ['WebSocket close', `${code} ${payload.toString('utf8', 2)}`.trim()];
  }
  const kind = opcode === OPCODE.ping ? ' ping' : opcode === OPCODE.pong ? ' pong' : '';
  return describeMessage([payload], `WebSocket${kind}`, decoder);
}

/** Describes the writes of one end of a TCP connection, which may switch from HTTP to WebSocket. */
export class StreamDescriber {
  /** The start of an HTTP header that may turn out to be a handshake. */
  #header = '';
  #followsHandshake = false;
  #frames: WebSocketDecoder | null = null;
  /** Most runs record no messages, so writes are decoded only when a later one is described. */
  readonly #backlog: Buffer[] = [];
  #backlogBytes = 0;

  /** Must receive every write. The returned function is valid until the next one. */
  add(bytes: Buffer): (decoder: Decoder) => Description {
    // A client whose handshake was rejected may continue with HTTP.
    if (this.#followsHandshake && HTTP_REQUEST.test(bytes.toString('latin1', 0, HEADER_BYTES_MAX)))
      this.#frames = null;
    this.#followsHandshake = false;
    const frames = this.#frames;
    if (frames === null) {
      this.#findHandshake(bytes);
      return (decoder) => describeMessage([bytes], 'TCP', decoder);
    }
    if (this.#backlogBytes > BACKLOG_BYTES_MAX) this.#decodeBacklog(frames);
    // The receiver may unmask the same buffer in place.
    this.#backlog.push(Buffer.from(bytes));
    this.#backlogBytes += bytes.length;
    return (decoder) => {
      const messages = this.#decodeBacklog(frames).map((each) =>
        describeWebSocketMessage(each, decoder),
      );
      if (messages.length === 0) return ['WebSocket fragment', `${String(bytes.length)} bytes`];
      const types = [...new Set(messages.map(([type]) => type))].join(', ');
      const excerpts = messages.map(([, excerpt]) => excerpt).join(' ');
      return [types.slice(0, TYPE_MAX), excerpts.trim().slice(0, EXCERPT_BYTES)];
    };
  }

  /** Returns the messages that the last write completes. */
  #decodeBacklog(frames: WebSocketDecoder): WebSocketMessage[] {
    this.#backlogBytes = 0;
    return (
      this.#backlog
        .splice(0)
        .map((bytes) => frames.decode(bytes))
        .at(-1) ?? []
    );
  }

  #findHandshake(bytes: Buffer): void {
    const before = this.#header;
    if (before === '' && !HANDSHAKE_START.test(bytes.toString('latin1', 0, 12))) return;
    const text = before + bytes.toString('latin1', 0, HEADER_BYTES_MAX);
    const end = text.indexOf('\r\n\r\n');
    this.#header = end < 0 && text.length < HEADER_BYTES_MAX ? text : '';
    if (end < 0 || !UPGRADE.test(text.slice(0, end))) return;
    this.#frames = new WebSocketDecoder();
    this.#followsHandshake = true;
    this.#backlog.push(Buffer.from(bytes.subarray(end + 4 - before.length)));
  }
}

/** Returns a label such as `POST /orders/?`, if the data starts an HTTP request. */
export function requestLabelOf(data: Buffer | readonly Buffer[]): string | undefined {
  const start = Buffer.isBuffer(data) ? data.toString('latin1', 0, 80) : '';
  return /^[A-Z]+ \/[^\s?]*/.exec(start)?.[0].replaceAll(/\/(?!v\d\/)[^/]*\d[^/]*/g, '/?');
}
