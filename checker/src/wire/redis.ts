/** The Redis protocol, RESP2 and RESP3. Strings are decoded as Latin-1, which preserves any bytes. */

import type { Cell, Codec, Protocol, Query, Response, Session } from './protocol.ts';
import { HANDSHAKE, UNUSED_NAME, UnsupportedError } from './protocol.ts';
import type { Parser, Reader } from './reader.ts';
import type { RedisRequest } from './redis-commands.ts';
import { encodeCommand, toUtf8 } from './redis-commands.ts';
import { createRedisInspector } from './redis-inspector.ts';
import { Subscriptions } from './redis-subscriptions.ts';

type Value = string | null | readonly Value[];

/** These commands may contain a password. */
const LOGIN = /^(auth|hello|quit)$/;
const SILENT = /^(select|client|info|ping|command|config|script|readonly|multi|discard)$/;
const SCRIPT = /^(eval|evalsha|fcall)(_ro)?$/;
/** The commands that may create their first argument, or that set or read its expiry. */
const USES_EXPIRY =
  /expire|incr|decr|add$|^(p|h|hm)?set|^(p?ttl|getex|getset|restore|persist|append|[lr]push)$/;

const SCRIPT_LENGTH_SHOWN = 60;
const DIGEST_LENGTH_SHOWN = 8;
const SCRIPT_KEYS_SHOWN = 2;

function* readValue(reader: Reader): Parser<Value> {
  const line = yield* reader.line();
  const [type = ''] = line;
  const length = Number(line.slice(1));
  if (type === '_' || (length === -1 && '$*'.includes(type))) return null;
  if ('$=!'.includes(type)) return (yield* reader.take(length + 2)).toString('latin1', 0, length);
  if (!'*~>%|'.includes(type)) return line.slice(1);
  const items: Value[] = [];
  while (items.length < ('%|'.includes(type) ? 2 * length : length))
    items.push(yield* readValue(reader));
  // Attributes precede the value that they describe.
  return type === '|' ? yield* readValue(reader) : items;
}

const flatten = (value: Value): Cell[] =>
  value === null || typeof value === 'string' ? [value] : value.flatMap(flatten);

/** An empty list inside a reply counts as one value. */
const lengthOf = (value: Value): number =>
  value === null || typeof value === 'string'
    ? 1
    : value.reduce((sum: number, item) => sum + Math.max(1, lengthOf(item)), 0);

/** A small number usually counts members or changes. */
const countOf = (value: Value): number =>
  typeof value === 'string' && /^[0-3]$/.test(value) ? Number(value) : lengthOf(value);

function formatValue(value: Value): string {
  if (value === null) return 'nil';
  if (typeof value !== 'string') return `[${value.map(formatValue).join(', ')}]`;
  if (toUtf8(value).includes('\uFFFD')) return `(${value.length} bytes)`;
  return /^[^\s"]+$/.test(value) ? toUtf8(value) : JSON.stringify(toUtf8(value));
}

function formatCommand([name = '', ...args]: readonly string[]): string {
  const script = args[0]?.replaceAll(/\s+/g, ' ').trim() ?? '';
  if (script === '' || !SCRIPT.test(name.toLowerCase()))
    return [name.toUpperCase(), ...args.map(formatValue)].join(' ');
  const length = /sha/i.test(name) ? DIGEST_LENGTH_SHOWN : SCRIPT_LENGTH_SHOWN;
  const words = args
    .with(0, script.length > length ? `${script.slice(0, length)}...` : script)
    .map(formatValue);
  const hiddenKeys = Number(args[1]) - SCRIPT_KEYS_SHOWN;
  if (hiddenKeys > 1) words.splice(2 + SCRIPT_KEYS_SHOWN, hiddenKeys, '…');
  return [name.toUpperCase(), ...words].join(' ');
}

function expiringKeysOf([command = '', ...args]: readonly string[]): readonly string[] {
  const name = command.toLowerCase();
  if (SCRIPT.test(name)) return args.slice(2, 2 + Number(args[1]));
  if (name === 'watch') return args;
  if (/^(rename|renamenx|copy)$/.test(name)) return args.slice(0, 2);
  return USES_EXPIRY.test(name) ? args.slice(0, 1) : [];
}

/** Returns the timeout of a blocking command, which the scheduler applies in virtual time. */
function blockingOf(
  name: string,
  command: readonly string[],
): Pick<RedisRequest, 'blocking' | 'mayBlock'> {
  const options = command.map((word) => word.toLowerCase());
  const isStream = name.startsWith('xread');
  let index = 0;
  if (isStream) index = options.slice(0, options.lastIndexOf('streams')).lastIndexOf('block') + 1;
  else if (/^b[lz]mpop$/.test(name)) index = 1;
  else if (/^b([lr]pop|rpoplpush|lmove|zpopm(in|ax))$/.test(name)) index = command.length - 1;
  const timeoutMs = Math.ceil(Number(command[index]) * (isStream ? 1 : 1000));
  if (index === 0 || !(timeoutMs > 0)) return { mayBlock: index > 0 };
  return {
    mayBlock: true,
    blocking: { timeoutMs, bytes: encodeCommand(...command.with(index, '0')) },
  };
}

class RedisCodec implements Codec<RedisRequest> {
  #database: string;
  /** The commands since MULTI, or null outside a transaction. */
  #queued: (readonly string[])[] | null = null;
  /** Whether the server may send messages on its own. */
  #hasSubscribed = false;
  readonly #subscriptions = new Subscriptions();
  #isMonitoring = false;

  /** Whether the server queues commands. Unlike `#queued`, this follows the responses. */
  #isInMulti = false;

  /** The URL's database is assumed if the server does not tell. */
  constructor({ pathname }: URL) {
    this.#database = pathname.slice(1) || '0';
  }

  get isListening(): boolean {
    return this.#hasSubscribed && !this.#isInMulti;
  }

  *readRequest(reader: Reader, isOwn = false): Parser<RedisRequest> {
    const isInline = (yield* reader.peek(1)).toString() !== '*';
    const command = isInline
      ? (yield* reader.line()).split(/\s+/)
      : ((yield* readValue(reader)) as readonly string[]);
    const name = command[0]?.toLowerCase() ?? '';
    if (
      (name === 'monitor' && !isOwn) ||
      (name === 'client' && command[1]?.toLowerCase() === 'reply')
    )
      throw new UnsupportedError(name === 'monitor' ? 'MONITOR' : 'CLIENT REPLY');
    this.#isMonitoring ||= name === 'monitor';
    this.#hasSubscribed ||=
      name.endsWith('subscribe') || (name === 'client' && command[1]?.toLowerCase() === 'tracking');
    const argumentCount = command.length - 1;
    const base = { name, argumentCount, database: () => this.#database, keys: [], numbers: [] };
    if (isOwn || LOGIN.test(name)) return Object.assign(base, HANDSHAKE);
    if (name === 'multi') this.#queued = [];
    this.#queued?.push(command);
    const commands = this.#queued ?? [command];
    if (name === 'exec' || name === 'discard') this.#queued = null;
    // Queued commands take effect at EXEC, so the whole transaction is one event.
    const isSilent = this.#queued !== null || SILENT.test(name);
    return {
      name,
      argumentCount,
      database: base.database,
      keys: [],
      numbers: [],
      ...(name === 'select' && { database: () => command[1] ?? '0' }),
      holdsSession: name === 'watch',
      kind: isSilent ? 'silent' : 'scheduled',
      // Drivers send a script with EVAL the first time, and with EVALSHA afterwards.
      label: name.replace('evalsha', 'eval').replaceAll(/\W/g, '_'),
      describe: () => commands.map(formatCommand).join('; '),
      content: { commands, database: base.database },
      ...(!isSilent && {
        keys: [...new Set(commands.flatMap(expiringKeysOf))],
        numbers: commands.flat().map(Number).filter(Number.isFinite),
        ...blockingOf(name, command),
      }),
    };
  }

  *readResponse(reader: Reader, request: RedisRequest | null): Parser<Response> {
    const type = (yield* reader.peek(1)).toString();
    const value = yield* readValue(reader);
    const isPush = this.#isMonitoring
      ? type === '+' && /^\d/.test(String(value))
      : this.#subscriptions.isPush(type, value, request);
    const error = '-!'.includes(type) ? toUtf8(String(value)) : undefined;
    const isNotification = request === null || isPush;
    if (isNotification) this.#hasSubscribed = true;
    else if (/^(exec|discard|reset)$/.test(request.name)) this.#isInMulti = false;
    else if (error === undefined && request.name === 'multi') this.#isInMulti = true;
    else if (error === undefined && request.name === 'select') this.#database = request.database();
    return {
      isNotification,
      value,
      rows: [flatten(value)],
      error,
      describe: () => (error === undefined ? formatValue(value) : `error: ${error}`),
      summarize: () => ({ count: countOf(value), isUnchanged: error !== undefined }),
    };
  }

  async reject({ name }: RedisRequest, query: Query): Promise<Buffer> {
    if (name === 'exec') await query(encodeCommand('discard'));
    return Buffer.from('-ERR the instance crashed\r\n');
  }

  releaseSession(): Buffer | null {
    return this.#isInMulti ? null : encodeCommand('unwatch');
  }

  async identify(query: Query, next: RedisRequest | null): Promise<Session | null> {
    const info = (await query(encodeCommand('client', 'info'))).rows?.[0]?.[0] ?? '';
    const [, id, database] = /\bid=(\d+) .* db=(\d+)/.exec(info) ?? [];
    this.#database = database ?? this.#database;
    if (id !== undefined) {
      this.#hasSubscribed ||= / flags=\w*[Pt]/.test(info);
      return { id: Number(id) };
    }
    // The user may lack the permission. Only a RESP2 subscriber gets a list in response to PING.
    const { value } = await query(encodeCommand('ping'));
    // Only subscribers are intercepted without a request.
    this.#hasSubscribed ||= next === null || Array.isArray(value);
    return null;
  }
}

export const redis: Protocol = {
  name: 'redis',
  defaultPort: 6379,
  waitText: 'blocks',
  // An unknown command needs no permission, and is also answered in subscriber mode.
  marker: {
    bytes: encodeCommand(UNUSED_NAME),
    find: (received) => received.toString('latin1').search(new RegExp(`^-.*${UNUSED_NAME}`, 'im')),
  },
  notification: /^[*>][2-4]\r\n\$\d+\r\n([ps]?message|invalidate)\r\n/,
  startsRequest: (bytes) => /^[*a-z]/i.test(bytes.toString('latin1', 0, 1)),
  createCodec: (url) => new RedisCodec(url),
  createInspector: createRedisInspector,
};
