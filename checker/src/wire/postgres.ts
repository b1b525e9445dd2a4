/** PostgreSQL's frontend/backend protocol, version 3. */

import type { Routines } from './postgres-commit.ts';
import { benefitsFromOverlap, commit, hasType, splitMessages } from './postgres-commit.ts';
import {
  CLOSE_STATEMENT,
  SYNC,
  createPostgresInspector,
  encodeMessage,
  encodeStatements,
} from './postgres-inspector.ts';
import type {
  Cell,
  Codec,
  IdSource,
  Protocol,
  Query,
  Received,
  Request,
  Response,
  Session,
  Sql,
} from './protocol.ts';
import { HANDSHAKE, UNUSED_NAME } from './protocol.ts';
import type { Parser, Reader } from './reader.ts';
import { Fields } from './reader.ts';
import type { Column } from './sql.ts';
import { SqlResult, classifySql, formatStatement, guessIdSource } from './sql.ts';

interface Statement {
  readonly text: string;
  columns: readonly Column[];
}

interface Portal {
  readonly statement: Statement;
  readonly parameters: readonly Cell[];
  /** The format codes of the result's columns. */
  readonly formats: readonly number[];
}

interface PostgresRequest extends Request {
  /** The message that ends the request: `S` for Sync, `H` for Flush, or `ssl` for SSLRequest. */
  readonly ending: string;
  readonly content?: Sql;
  readonly isOwn?: boolean;
  /** One entry for each message that the server acknowledges. */
  readonly steps: readonly Portal[];
}

const CANCEL_CODE = 80_877_102;
const ENCRYPTION_CODES = [80_877_103, 80_877_104];
/** The authentication messages that need no reply: AuthenticationOk and AuthenticationSASLFinal. */
const FINAL_AUTHENTICATION_CODES = [0, 12];
const INTEGER_TYPES = [20, 21, 23];

/** A deadlock then does not cost a second, and the statement that closes the cycle fails. */
const HASTEN_DEADLOCKS = "set local deadlock_timeout = '1ms'";

/** No client closes this many statements in a row. */
const MARKER_LENGTH = 13;
const repeatForMarker = (message: Buffer): Buffer =>
  Buffer.alloc(MARKER_LENGTH * message.length, message);

const IDENTIFY = `select pg_backend_pid(), current_setting('is_superuser'),
  exists (select from pg_listening_channels()),
  exists (select from pg_trigger where not tgisinternal),
  (select string_agg(lower(proname), ' ') from pg_proc where oid >= 16384 and provolatile = 'v'),
  (select json_object_agg(attrelid || '.' || attnum,
      json_build_object('table', attrelid::regclass::text, 'column', quote_ident(attname))) from pg_attribute
    left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
    where attrelid >= 16384 and (attidentity <> '' or adbin::text like '%:funcid 1574 %')),
  inet_client_port()`;

const portalOf = (statement: Statement): Portal => ({ statement, parameters: [], formats: [] });

function* readMessage(reader: Reader): Parser<readonly [type: string, fields: Fields]> {
  const header = yield* reader.take(5);
  const body = yield* reader.take(header.readInt32BE(1) - 4);
  return [String.fromCharCode(header.readUInt8()), new Fields(body)];
}

function readList<T>(fields: Fields, read: (index: number) => T): T[] {
  const items: T[] = [];
  for (const length = fields.uintBE(2); items.length < length;) items.push(read(items.length));
  return items;
}

function readCell(fields: Fields, isBinary: boolean, type = 0): Cell {
  const length = fields.intBE(4);
  if (length < 0) return null;
  if (!isBinary) return fields.text(length);
  const bytes = fields.take(length);
  if (INTEGER_TYPES.includes(type))
    return String(length === 8 ? bytes.readBigInt64BE() : bytes.readIntBE(0, length));
  return bytes.every((byte) => byte >= 32 && byte < 127)
    ? bytes.toString()
    : `\\x${bytes.toString('hex')}`;
}

/** A single format code applies to all values. */
const isBinaryAt = (formats: readonly number[], index: number): boolean =>
  formats[formats.length === 1 ? 0 : index] === 1;

function readError(fields: Fields): string {
  const parts = new Map<string, string>();
  while (fields.remaining > 1) parts.set(fields.text(1), fields.string());
  return `${parts.get('M')} (${parts.get('C')})`;
}

class PostgresCodec implements Codec<PostgresRequest> {
  readonly #statements = new Map<string, Statement>();
  readonly #portals = new Map<string, Portal>();
  /** The serial and identity columns, as "table.column" numbers. */
  #generatedColumns: Readonly<Record<string, IdSource>> = {};
  #routines: Routines = { hasTriggers: false, volatileFunctions: new Set() };
  /** `I` when idle, `T` in a transaction and `E` in a failed one. */
  #status = 'I';
  /** False in the middle of a cursor's or COPY's exchange, which a query of our own would end. */
  #isReady = true;
  #isSuperuser = false;
  #hasListened = false;
  /** After an error in an extended query, the server ignores all messages until Sync. */
  #isSkipping = false;

  get #isIdle(): boolean {
    return this.#isReady && !this.#isSkipping && this.#status === 'I';
  }

  get isListening(): boolean {
    return this.#hasListened && this.#isIdle;
  }

  *readRequest(reader: Reader, isOwn = false): Parser<PostgresRequest> {
    // Only the first messages of a connection have no type byte.
    if ((yield* reader.peek(1))[0] === 0) {
      const bytes = yield* reader.take((yield* reader.peek(4)).readInt32BE());
      const code = bytes.readInt32BE(4);
      const ending = ENCRYPTION_CODES.includes(code) ? 'ssl' : 'S';
      // The server answers a cancellation by closing the connection.
      return {
        ...HANDSHAKE,
        ending,
        steps: [],
        ...(code === CANCEL_CODE && { cancels: bytes.readInt32BE(8) }),
      };
    }
    const steps: Portal[] = [];
    const executed: Portal[] = [];
    for (;;) {
      const [type, fields] = yield* readMessage(reader);
      if (type === 'p') return { ...HANDSHAKE, ending: 'S', steps };
      if (type === 'X') return { ...HANDSHAKE, ending: 'S', steps, hasResponse: () => false };
      const portal = this.#track(type, fields);
      if (portal !== null) steps.push(portal);
      if (portal !== null && 'QE'.includes(type)) executed.push(portal);
      // CopyDone and CopyFail end the data of COPY FROM STDIN.
      if ('cf'.includes(type)) executed.push(portalOf({ text: 'copy data', columns: [] }));
      if (!'QSHFcf'.includes(type)) continue;
      const describe = (): string =>
        executed.map((each) => formatStatement(each.statement.text, each.parameters)).join('; ');
      const parameters = (): readonly Cell[] => executed[0]?.parameters ?? [];
      const { kind, label, holdsSession } = classifySql(executed[0]?.statement.text ?? '');
      return {
        kind: executed.length === 0 ? 'silent' : kind,
        label,
        holdsSession,
        describe,
        content: { sql: executed.map(({ statement }) => statement.text).join('\n;'), parameters },
        isOwn,
        ending: type,
        steps,
        hasResponse: () => type !== 'H' || (steps.length > 0 && !this.#isSkipping),
      };
    }
  }

  /** Follows statements and portals. Returns null if the server does not acknowledge the message. */
  #track(type: string, fields: Fields): Portal | null {
    const statementOf = (name: string): Statement =>
      this.#statements.get(name) ?? { text: `execute ${name}`, columns: [] };
    const findPortal = (name: string): Portal =>
      this.#portals.get(name) ?? portalOf(statementOf(name));
    if (type === 'Q') return portalOf({ text: fields.string(), columns: [] });
    if (type === 'E') return findPortal(fields.string());
    if (type === 'D' || type === 'C') {
      const kind = fields.text(1);
      const name = fields.string();
      const portal = kind === 'S' ? portalOf(statementOf(name)) : findPortal(name);
      if (type === 'C') (kind === 'S' ? this.#statements : this.#portals).delete(name);
      return portal;
    }
    if (type !== 'P' && type !== 'B') return null;
    const name = fields.string();
    if (type === 'P') {
      this.#statements.set(name, { text: fields.string(), columns: [] });
      return portalOf(statementOf(name));
    }
    const statement = statementOf(fields.string());
    const readFormats = (): number[] => readList(fields, () => fields.intBE(2));
    const formats = readFormats();
    const parameters = readList(fields, (index) => readCell(fields, isBinaryAt(formats, index)));
    this.#portals.set(name, { statement, parameters, formats: readFormats() });
    return findPortal(name);
  }

  *readResponse(reader: Reader, request: PostgresRequest | null): Parser<Response> {
    if (request === null || (yield* reader.peek(1)).toString() === 'A')
      return yield* this.#readNotification(reader);
    if (request.ending === 'ssl') {
      yield* reader.take(1);
      return { describe: () => '', continuesHandshake: true };
    }
    const result = new SqlResult();
    const notifications: Received<Response>[] = [];
    this.#hasListened ||= /\blisten\s/i.test(request.content?.sql ?? '');
    // postgres.js describes a statement, without Sync, before it executes it.
    if (request.kind === 'scheduled') this.#isReady = false;
    for (let step = 0; request.ending !== 'H' || step < request.steps.length;) {
      const header = request.isOwn === true ? yield* reader.peek(5) : null;
      if (header?.toString('latin1', 0, 1) === 'A') {
        const bytes = yield* reader.peek(1 + header.readInt32BE(1));
        notifications.push({ ...(yield* this.#readNotification(reader)), bytes });
        continue;
      }
      const [type, fields] = yield* readMessage(reader);
      if (type === 'S' && fields.string() === 'is_superuser')
        this.#isSuperuser = fields.string() === 'on';
      const portal = request.steps[request.ending === 'Q' ? 0 : step];
      if (portal !== undefined) this.#collect(type, fields, portal, result);
      if ('123nTCIs'.includes(type)) step++;
      if (type === 'R' && !FINAL_AUTHENTICATION_CODES.includes(fields.intBE(4)))
        return { ...result.toResponse(), continuesHandshake: true };
      if (type === 'E') {
        result.fail(readError(fields));
        this.#isSkipping = request.ending === 'H';
        if (this.#isSkipping || request.kind === 'handshake') break;
      }
      if (type === 'Z') {
        this.#status = fields.text(1);
        this.#isReady = true;
        this.#isSkipping = false;
      }
      if ('ZGW'.includes(type)) break;
    }
    return Object.assign(result.toResponse(), { notifications });
  }

  *#readNotification(reader: Reader): Parser<Response> {
    const [type, fields] = yield* readMessage(reader);
    if (type !== 'A') return { isNotification: true, describe: () => 'notice' };
    this.#hasListened = true;
    fields.skip(4);
    const text = formatStatement(`notify ${fields.string()}`, [fields.string()]);
    return { isNotification: true, describe: () => text };
  }

  #collect(type: string, fields: Fields, { statement, formats }: Portal, result: SqlResult): void {
    if (type === 'C' || type === 's') {
      const tag = fields.string();
      result.complete(
        tag === 'SELECT 0' ? 'no rows' : tag,
        /^(UPDATE|DELETE|INSERT 0) 0$/.test(tag),
      );
    }
    if (type === 'D') {
      const { columns } = statement;
      const read = (index: number): Cell =>
        readCell(fields, isBinaryAt(formats, index), columns[index]?.type);
      result.addRow(columns, readList(fields, read));
    }
    if (type !== 'T') return;
    statement.columns = readList(fields, () => {
      const name = fields.string();
      const source = `${fields.uintBE(4)}.${fields.intBE(2)}`;
      const columnType = fields.uintBE(4);
      // The type's size and modifier, and the format.
      fields.skip(8);
      const idSource = this.#generatedColumns[source] ?? guessIdSource(name);
      return { name, type: columnType, idSource };
    });
  }

  async identify(query: Query, next: PostgresRequest | null): Promise<Session | null | undefined> {
    // A query takes the transaction's snapshot, after which SET TRANSACTION fails.
    const takesSnapshot = /^(select|insert|update|delete|with)\b/.test(next?.label ?? '');
    if (!this.#isIdle && !(this.#isReady && this.#status === 'T' && takesSnapshot))
      return undefined;
    const { rows = [] } = await query(
      encodeStatements(
        IDENTIFY,
        `select name, statement from pg_prepared_statements where name <> '${UNUSED_NAME}'`,
      ),
    );
    const [[pid, superuser, listens, triggers, functions, columns, port] = [], ...prepared] = rows;
    if (pid === undefined) return null;
    this.#isSuperuser = superuser === 'on';
    this.#hasListened ||= listens === 't';
    this.#routines = {
      hasTriggers: triggers === 't',
      volatileFunctions: new Set(functions?.split(' ')),
    };
    this.#generatedColumns = JSON.parse(columns ?? '{}') as Record<string, IdSource>;
    for (const [name, text] of prepared) {
      this.#statements.set(String(name), {
        text: String(text),
        columns: this.#statements.get(String(name))?.columns ?? [],
      });
      // Describing an outdated statement fails, which would abort a transaction.
      if (this.#isIdle) await query(Buffer.concat([encodeMessage('D', `S${name}\0`), SYNC]));
    }
    return { id: Number(pid), clientPort: Number(port) };
  }

  stateAround({ ending }: PostgresRequest): 'idle' | 'transaction' | null {
    if (!'QS'.includes(ending) || !this.#isReady || this.#isSkipping || this.#status === 'E')
      return null;
    return this.#status === 'I' ? 'idle' : 'transaction';
  }

  rotateRows(response: Buffer): Buffer {
    const messages: Buffer[] = [];
    for (const message of splitMessages(response)) {
      const previous = messages.at(-1);
      if (previous && hasType(previous, 'D') && hasType(message, 'D'))
        messages.splice(-1, 0, message);
      else messages.push(message);
    }
    return Buffer.concat(messages);
  }

  deferCommit(
    { ending, content }: PostgresRequest,
    query: Query,
    send: () => Promise<Received<Response>>,
    pause: () => Promise<void>,
  ): Promise<Received<Response>> | null {
    if (
      !this.#isIdle ||
      !'QS'.includes(ending) ||
      !benefitsFromOverlap(content?.sql ?? '', this.#routines)
    )
      return null;
    return query(encodeStatements('begin', ...(this.#isSuperuser ? [HASTEN_DEADLOCKS] : []))).then(
      async () => {
        const response = await send();
        if (response.error === undefined) await pause();
        return commit(query, response, ending === 'Q');
      },
    );
  }

  hastenDeadlocks(): Buffer | null {
    return this.#isSuperuser && this.#isReady && this.#status === 'T'
      ? encodeStatements(HASTEN_DEADLOCKS)
      : null;
  }

  rollback(): Buffer | null {
    return this.#status === 'I' ? null : encodeStatements('rollback');
  }
}

export const postgres: Protocol = {
  name: 'pg',
  defaultPort: 5432,
  hasClock: true,
  marker: {
    bytes: Buffer.concat([repeatForMarker(CLOSE_STATEMENT), SYNC]),
    find: (received) => received.indexOf(repeatForMarker(encodeMessage('3'))),
  },
  notification: /^A\0\0/,
  loginBytesMin: 250,
  cancellation: /\(57014\)$/,
  startsRequest: (bytes) =>
    'QPB'.includes(bytes.toString('latin1', 0, 1)) &&
    bytes.length >= 5 &&
    bytes.readUInt32BE(1) < bytes.length,
  createCodec: () => new PostgresCodec(),
  createInspector: createPostgresInspector,
};
