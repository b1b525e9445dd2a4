/** The client/server protocol of MySQL and MariaDB. */

import {
  COMMAND,
  createMysqlInspector,
  encodePacket,
  encodeQuery,
  quoteName,
} from './mysql-inspector.ts';
import { readBinaryValues, readLength, readText } from './mysql-values.ts';
import type { Cell, Codec, Protocol, Query, Request, Response, Session } from './protocol.ts';
import { HANDSHAKE, UNUSED_NAME, UnsupportedError, decodePart } from './protocol.ts';
import type { Parser, Reader } from './reader.ts';
import { Fields } from './reader.ts';
import type { Column } from './sql.ts';
import { SqlResult, guessIdSource, sqlRequest } from './sql.ts';

interface Statement {
  readonly text: string;
  parameterCount: number;
  /** A client may omit the types after the first execution. */
  types: readonly number[];
  /** MariaDB omits them from a result if the client has cached them. */
  columns: readonly Column[];
}

interface MysqlRequest extends Request {
  readonly command?: number;
  readonly nextDatabase?: string | undefined;
  readonly statement?: Statement;
  /** The prepared statement that the request executes. */
  readonly executed?: Statement | undefined;
}

const PACKET = { ok: 0, moreData: 1, localFile: 0xfb, end: 0xfe, error: 0xff } as const;
const PACKET_LENGTH_MAX = 0xff_ff_ff;
/** MariaDB's ID for the statement that was prepared last, which lets a client send both requests at once. */
const LAST_STATEMENT_ID = 0xff_ff_ff_ff;
const COMPRESSED_HEADER_LENGTH = 7;
const EOF_LENGTH = 5;
const SSL_REQUEST_LENGTH = 32;
const STATUS = { inTransaction: 1, moreResults: 8, cursorExists: 64 } as const;
const AUTO_INCREMENT_FLAG = 512;
/** With MySQL's query attributes, this header for an empty list precedes the SQL text. */
const NO_ATTRIBUTES = '\0\u0001';

const UNSUPPORTED_COMMANDS: Readonly<Record<number, string>> = {
  0: 'compression',
  [COMMAND.changeUser]: 'COM_CHANGE_USER',
  [COMMAND.fetch]: 'cursors',
};

function* readPacket(reader: Reader): Parser<Buffer> {
  const length = (yield* reader.take(4)).readUIntLE(0, 3);
  const payload = yield* reader.take(length);
  return length < PACKET_LENGTH_MAX ? payload : Buffer.concat([payload, yield* readPacket(reader)]);
}

const readError = (packet: Buffer): string =>
  `${packet.toString('utf8', 3).replace(/^#\w{5}/, '')} (${packet.readUInt16LE(1)})`;

function readColumn(packet: Buffer): Column {
  const fields = new Fields(packet);
  const [, schema, , table, name = '', column] = Array.from({ length: 6 }, () =>
    String(readText(fields)),
  );
  // MariaDB may insert a field before the fixed-length part.
  const info = packet.subarray(-6);
  const idSource =
    (info.readUInt16LE(1) & AUTO_INCREMENT_FLAG) === 0
      ? guessIdSource(name)
      : { table: `${quoteName(schema)}.${quoteName(table)}`, column: quoteName(column) };
  return { name, type: info.readUInt8(), idSource };
}

function* readColumns(reader: Reader, count: number): Parser<Column[]> {
  const columns: Column[] = [];
  while (columns.length < count) columns.push(readColumn(yield* readPacket(reader)));
  return columns;
}

class MysqlCodec implements Codec<MysqlRequest> {
  readonly #statements = new Map<number, Statement>();
  #lastPrepared: Statement | undefined;
  #status = 0;
  /** Whether an EOF packet follows column definitions. It depends on the client's capabilities. */
  #hasEofPackets = true;
  #hasAttributes = false;
  #database: string;

  /** The URL's database is assumed until the server has been asked. */
  constructor({ pathname }: URL) {
    this.#database = decodePart(pathname.slice(1));
  }

  *readRequest(reader: Reader): Parser<MysqlRequest> {
    const sequence = (yield* reader.peek(4))[3];
    const packet = yield* readPacket(reader);
    // Only the packets of the handshake continue a sequence that the server began.
    if (sequence !== 0)
      return {
        ...HANDSHAKE,
        hasResponse: () => sequence !== 1 || packet.length !== SSL_REQUEST_LENGTH,
      };
    const [command = 0] = packet;
    const feature = UNSUPPORTED_COMMANDS[command];
    if (feature !== undefined) throw new UnsupportedError(feature);
    if (command === COMMAND.execute || command === COMMAND.bulkExecute)
      return this.#readExecute(command, new Fields(packet.subarray(1)));
    if (command === COMMAND.close) this.#statements.delete(packet.readUInt32LE(1));
    const text = packet.toString('utf8', 1).replace(NO_ATTRIBUTES, '');
    const request = sqlRequest(
      text,
      () => [],
      () => this.#database,
    );
    if (command === COMMAND.query)
      return { ...request, command, nextDatabase: /^\s*use\s+`?([^`;\s]+)/i.exec(text)?.[1] };
    const statement = { text, parameterCount: 0, types: [], columns: [] };
    if (command === COMMAND.prepare) this.#lastPrepared = statement;
    return {
      ...request,
      kind: command === COMMAND.quit ? 'handshake' : 'silent',
      command,
      statement,
      nextDatabase: command === COMMAND.useDatabase ? text : undefined,
      hasResponse: () =>
        command !== COMMAND.quit && command !== COMMAND.close && command !== COMMAND.longData,
    };
  }

  #readExecute(command: number, fields: Fields): MysqlRequest {
    const id = fields.take(9).readUInt32LE();
    const executed = id === LAST_STATEMENT_ID ? this.#lastPrepared : this.#statements.get(id);
    const text = executed?.text ?? `execute statement ${id}, which was prepared before the race`;
    const read = (): Cell[] =>
      executed === undefined || command !== COMMAND.execute
        ? []
        : this.#readParameters(executed, fields);
    // The number of parameters is unknown until the server has prepared the statement.
    let parameters = id === LAST_STATEMENT_ID ? null : read();
    return {
      ...sqlRequest(
        text,
        () => (parameters ??= read()),
        () => this.#database,
      ),
      command: COMMAND.execute,
      executed,
    };
  }

  #readParameters(statement: Statement, fields: Fields): Cell[] {
    if (statement.parameterCount === 0) return [];
    const count = this.#hasAttributes ? readLength(fields) : statement.parameterCount;
    const nulls = fields.take(Math.ceil(count / 8));
    if (fields.take(1)[0] === 1) {
      statement.types = Array.from({ length: count }, () => {
        const type = fields.take(2).readUInt8();
        if (this.#hasAttributes) readText(fields);
        return type;
      });
    }
    return readBinaryValues(fields, statement.types, nulls, 0);
  }

  *readResponse(reader: Reader, request: MysqlRequest | null): Parser<Response> {
    const result = new SqlResult();
    let packet = yield* readPacket(reader);
    if (request === null || request.kind === 'handshake') {
      // After a cached password has matched, the OK packet follows without a request.
      if (packet.equals(Buffer.of(PACKET.moreData, 3))) packet = yield* readPacket(reader);
      if (packet[0] === PACKET.error) result.fail(readError(packet));
      const continuesHandshake = packet[0] !== PACKET.ok && packet[0] !== PACKET.error;
      return { ...result.toResponse(), continuesHandshake, isNotification: request === null };
    }
    if (packet[0] === PACKET.ok) this.#database = request.nextDatabase ?? this.#database;
    for (; ; packet = yield* readPacket(reader)) {
      if (packet[0] === PACKET.error) result.fail(readError(packet));
      else if (request.statement !== undefined) {
        if (request.command === COMMAND.prepare)
          yield* this.#readPrepared(reader, packet, request.statement);
        else if (packet[0] === PACKET.ok) this.#complete(packet, request.label, result, false);
      } else if (packet[0] === PACKET.localFile) throw new UnsupportedError('LOAD DATA LOCAL');
      else if (packet[0] === PACKET.ok) this.#complete(packet, request.label, result, false);
      else yield* this.#readRows(reader, packet, request, result);
      const response = result.toResponse();
      const hasMore = (this.#status & STATUS.moreResults) !== 0;
      if (response.error !== undefined || request.statement !== undefined || !hasMore)
        return response;
    }
  }

  *#readPrepared(reader: Reader, packet: Buffer, statement: Statement): Parser<void> {
    statement.parameterCount = packet.readUInt16LE(7);
    this.#statements.set(packet.readUInt32LE(1), statement);
    for (const count of [statement.parameterCount, packet.readUInt16LE(5)]) {
      // The definitions of the columns follow those of the parameters.
      statement.columns = yield* readColumns(reader, count);
      if (count > 0 && this.#hasEofPackets) yield* readPacket(reader);
    }
  }

  *#readRows(
    reader: Reader,
    header: Buffer,
    { command, executed, label }: MysqlRequest,
    result: SqlResult,
  ): Parser<void> {
    const isBinary = command === COMMAND.execute;
    const fields = new Fields(header);
    const count = readLength(fields);
    const isCached = fields.take(1)[0] === 0;
    const columns = isCached ? (executed?.columns ?? []) : yield* readColumns(reader, count);
    if (executed !== undefined) executed.columns = columns;
    const types = columns.map(({ type }) => type);
    let packet = yield* readPacket(reader);
    if (packet[0] !== PACKET.error)
      this.#hasEofPackets = packet[0] === PACKET.end && packet.length === EOF_LENGTH;
    if (this.#hasEofPackets && packet[0] === PACKET.end) {
      if ((packet.readUInt16LE(3) & STATUS.cursorExists) !== 0)
        throw new UnsupportedError('cursors');
      packet = yield* readPacket(reader);
    }
    for (; packet[0] !== PACKET.error; packet = yield* readPacket(reader)) {
      if (packet[0] === PACKET.end && packet.length < PACKET_LENGTH_MAX)
        return this.#complete(packet, label, result, true);
      const row = new Fields(packet.subarray(isBinary ? 1 : 0));
      const cells = isBinary
        ? readBinaryValues(row, types, row.take(Math.ceil((count + 2) / 8)), 2)
        : columns.map(() => readText(row));
      result.addRow(columns, cells);
    }
    result.fail(readError(packet));
  }

  /** Reads the OK or EOF packet that ends a statement. */
  #complete(packet: Buffer, label: string, result: SqlResult, hasRows: boolean): void {
    const fields = new Fields(packet.subarray(1));
    const isEof = packet.length === EOF_LENGTH;
    const [changed, insertId] = isEof ? [0, 0] : [readLength(fields), readLength(fields)];
    this.#status = isEof ? packet.readUInt16LE(3) : fields.take(2).readUInt16LE();
    if (insertId > 0) result.addGeneratedId({ id: String(insertId), table: '', column: '' });
    const summary = hasRows ? 'no rows' : changed === 0 ? 'OK' : `OK, ${changed} affected`;
    // Other statements, such as CALL, may write without reporting a count.
    const isCounted = /^(insert|update|delete|replace)\b/.test(label);
    result.complete(summary, isCounted && !hasRows && changed === 0);
  }

  async identify(query: Query): Promise<Session | null> {
    // The handshake may have been missed. Without query attributes, the header is a syntax error.
    const sql = 'select connection_id(), database()';
    const attempt = await query(encodeQuery(NO_ATTRIBUTES + sql));
    this.#hasAttributes = attempt.error === undefined;
    const [id, database] =
      (this.#hasAttributes ? attempt : await query(encodeQuery(sql))).rows?.[0] ?? [];
    this.#database = database ?? '';
    return id === undefined ? null : { id: Number(id) };
  }

  rollback(): Buffer | null {
    if ((this.#status & STATUS.inTransaction) === 0) return null;
    return encodeQuery(`${this.#hasAttributes ? NO_ATTRIBUTES : ''}rollback`);
  }
}

export const mysql: Protocol = {
  name: 'mysql',
  defaultPort: 3306,
  greets: true,
  hasClock: true,
  // The error quotes the name of the database, and leaves the session as it was.
  marker: {
    bytes: encodePacket(0, Buffer.of(COMMAND.useDatabase), UNUSED_NAME),
    find(received) {
      const index = received.indexOf(UNUSED_NAME);
      return index < 0 ? -1 : received.lastIndexOf(PACKET.error, index) - 4;
    },
  },
  cancellation: /\(1317\)$/,
  startsRequest(bytes) {
    if (bytes[3] !== 0) return false;
    if (bytes.readUIntLE(0, 3) + COMPRESSED_HEADER_LENGTH === bytes.length)
      throw new UnsupportedError('compression');
    return true;
  },
  createCodec: (url) => new MysqlCodec(url),
  createInspector: createMysqlInspector,
};
