/** The contract between the scheduler and the wire protocol of one kind of service. */

import { randomBytes } from 'node:crypto';
import type { Sender } from './sender.ts';
import type { Parser, Reader } from './reader.ts';

/** Values of columns or fields, as text. */
export type Row = ReadonlyMap<string, string>;

/** A MongoDB command. Collections have the form "database.collection". */
export interface Collections {
  readonly command: string;
  /** The command's own collection, followed by those that its pipeline reads. */
  readonly collections: readonly string[];
  /** The collections that receive its output. */
  readonly outputs: readonly string[];
  readonly usesClock: boolean;
  readonly startsTransaction?: boolean;
  /** Returns the fields that its only document has, or that its filter fixes and its update keeps. */
  readonly row?: () => Row;
}

/** The full text of a request's statements. */
export interface Sql {
  readonly sql: string;
  readonly parameters?: () => readonly Cell[];
  /** Returns the default database of a MySQL session. */
  readonly database?: () => string;
}

/** Redis commands as Latin-1 words. */
export interface Commands {
  readonly commands: readonly (readonly string[])[];
  readonly database: () => string;
}

/** The parts of an HTTP request that identify its effect. The path has no query. */
export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly idempotencyKey: string | undefined;
  readonly body: string;
}

export type Content = Collections | Sql | Commands;

/** Both names are quoted for SQL. `table` is empty if the server does not name an auto-increment column. */
export interface IdSource {
  readonly table: string;
  readonly column: string;
}

export type GeneratedId = IdSource & { readonly id: string };

export interface Request {
  /**
   * Only `scheduled` requests are events of a run. The others, such as logging in or preparing a
   * statement, depend on the age of the connection, so they are sent immediately.
   */
  readonly kind: 'handshake' | 'silent' | 'scheduled';
  /** Names the event in replay strings. It contains neither whitespace nor parameters. */
  readonly label: string;
  describe(): string;
  readonly content?: Content;
  readonly http?: HttpRequest;
  /** Default: true. It is called when the request is sent. */
  hasResponse?(): boolean;
  /** Whether its effect, such as a lock, lasts until the connection closes. */
  readonly holdsSession?: boolean;
  /** Whether the driver uses the connection only to watch the server from now on. */
  readonly isHeartbeat?: boolean;
  /** Names a feature that other code may use, but that cannot be scheduled. */
  readonly unsupported?: string | undefined;
  /** The session whose running request this one cancels. */
  readonly cancels?: number;
  /** For a blocking command: its timeout, and the same command without a timeout. */
  readonly blocking?: { readonly timeoutMs: number; readonly bytes: Buffer };
}

export type Cell = string | null;

/** The facts in a response that guide the search. No verdict may depend on them. */
export interface Summary {
  /** The number of rows, documents or values that the response contains or counts. */
  readonly count: number;
  /** Whether the response shows that a write has failed or has matched nothing. */
  readonly isUnchanged: boolean;
  /** The values that it reports for an inserted row. */
  readonly row?: Row;
}

export interface Response {
  describe(): string;
  readonly summarize?: () => Summary;
  /** Whether the server sent the message on its own, and not in response to the current request. */
  readonly isNotification?: boolean;
  /** Whether the client must send another handshake message. */
  readonly continuesHandshake?: boolean;
  readonly rows?: readonly (readonly Cell[])[];
  /** A Redis reply with its nesting. */
  readonly value?: unknown;
  readonly error?: string | undefined;
  /** Whether an HTTP server has not carried out the request, or a request never reached its server. */
  readonly isRejection?: boolean;
  /** The notifications inside the response to a query of our own, which belong to the application. */
  readonly notifications?: readonly Received<Response>[];
  /** The values of auto-increment columns. */
  readonly generatedIds?: readonly GeneratedId[];
}

export type Received<T> = T & { readonly bytes: Buffer };

/** Sends one request of our own, and resolves to its response. */
export type Query = (bytes: Buffer) => Promise<Received<Response>>;

export interface Pipeline {
  readonly query: Query;
  /** Calls `send`, and passes all the requests that it makes to the server in one write. */
  together<T>(send: () => T): T;
}

/** A request without any effect, whose response can be told from those to all earlier requests. */
export interface Marker {
  readonly bytes: Buffer;
  /** Returns the offset at which the response starts, or -1. */
  find(received: Buffer): number;
}

/** The server's side of a connection. */
export interface Session {
  readonly id: number;
  /** The port as the server sees it, which a proxy or a container changes. */
  readonly clientPort?: number;
}

/** Parses the messages of one connection. It throws UnsupportedError for a feature it cannot follow. */
export interface Codec<R extends Request = Request> {
  /** Whether the connection has subscribed to notifications, and can take a request of our own now. */
  readonly isListening?: boolean;
  /** `isOwn` marks a query of our own. */
  readRequest(reader: Reader, isOwn?: boolean): Parser<R>;
  /** `request` is null if no response is expected. */
  readResponse(reader: Reader, request: R | null): Parser<Response>;
  /**
   * Asks the server for the state that a connection gained before it was intercepted. Resolves to
   * undefined if a query before `next` could change the outcome of that request.
   */
  identify?(query: Query, next: R | null): Promise<Session | null | undefined>;
  /** Returns null unless a query of our own can run now, directly before or after `request`. */
  stateAround?(request: R): 'idle' | 'transaction' | null;
  /** Sends `request` and commits it after `pause`. Returns null, without sending it, if it is unsuitable. */
  deferCommit?(
    request: R,
    query: Query,
    send: () => Promise<Received<Response>>,
    pause: () => Promise<void>,
  ): Promise<Received<Response>> | null;
  /** Returns a response in which the first row of each result comes last. */
  rotateRows?(response: Buffer): Buffer;
  /** Returns a request that makes the server detect deadlocks sooner, until the open transaction ends. */
  hastenDeadlocks?(): Buffer | null;
  /** Returns a request that rolls back the open transaction, or null if there is none. */
  rollback?(): Buffer | null;
  /**
   * Returns an error response to `request`, which is not sent. Drivers would repeat the request if they
   * lost the connection instead, and other instances may be using it.
   */
  reject?(request: R, query: Query): Promise<Buffer>;
  /** Returns a request that ends the effect of those with `holdsSession`. It accompanies `reject`. */
  releaseSession?(): Buffer | null;
}

/**
 * For each session that still exists: `running`, or the sessions that block it. The list is empty if
 * the server does not name them.
 */
export type SessionStates = Map<number, 'running' | readonly number[]>;

export interface ListedSession {
  /** The client's port as the server sees it. */
  readonly port: number;
  readonly isIdle: boolean;
  readonly isSubscriber: boolean;
}

export interface RunClock {
  readonly nowMs: number;
  /** It is set once the run depends on the time. */
  looked: boolean;
}

/** Lets the keys that a run creates expire in its virtual time. */
export interface Expiry<R extends Request = Request> {
  /** Expires the keys that are due before `request` is sent, and returns their names. */
  catchUp(request: R, nowMs: number): Promise<string[]>;
  /** Sends a call's request and records the keys that it creates. Returns null, without sending it, if it has none. */
  observe<T>(
    request: R,
    clock: RunClock,
    pipeline: Pipeline,
    send: () => Promise<T>,
  ): Promise<T> | null;
  finishRun(): void;
}

/** Tracks transactions that are not tied to one connection. */
export interface Transactions<R extends Request = Request> {
  record(request: R, response: Response, sender: Sender): void;
  /** Returns whether `request` continues a transaction that is not only the work of calls. */
  isProtected(request: R): boolean;
  abort(isSelected: (owner: Sender) => boolean): Promise<void>;
}

/** The reason why an inspector cannot see every wait. */
export interface InspectorLimit {
  readonly code: 'pooler' | 'hidden-lock-waits' | 'real-blocking-timeouts';
  /** The missing privilege. */
  readonly detail?: string;
}

/** Observes the application's sessions through a connection of its own. */
export interface LockInspector<R extends Request = Request> {
  /** False if a connection pooler or missing permissions hide which session serves a connection. */
  readonly hasSessions: boolean;
  readonly limit?: InspectorLimit | undefined;
  readonly expiry?: Expiry<R>;
  readonly transactions?: Transactions<R>;
  listSessions?(): Promise<readonly ListedSession[]>;
  /** Estimates whether all of `requests` are blocked, when their sessions are unknown. */
  seemBlocked?(requests: readonly R[], quietMs: number): Promise<boolean>;
  /** `quietMs` is the time since the server last received or answered a request. */
  inspect(ids: readonly number[], quietMs: number): Promise<SessionStates>;
  /** Makes a blocked request fail, or makes its own timeout expire. */
  unblock(id: number, reason: 'error' | 'timeout'): Promise<unknown>;
  /**
   * Runs one read-only SQL statement or Redis command. A Redis reply is flattened into one row. For
   * MongoDB, the words are a collection and a limit, and each row holds a document as JSON.
   */
  read(words: readonly string[], database?: string): Promise<readonly (readonly Cell[])[]>;
  /** Returns whether a key expires in the virtual time of the current run. */
  ownsExpiry?(database: string, key: string): boolean;
}

/** A connection of our own. */
export interface Client {
  readonly query: Query;
  /** Resolves to the first message of a server that speaks first. */
  readonly greeting: Promise<Received<Response>>;
  /** The messages that the server has sent on its own. Their reader removes them. */
  readonly notifications: Received<Response>[];
  startTls(): Promise<void>;
  /** Opens another connection, which is destroyed together with this one. */
  openSibling(): Client;
}

export interface Protocol {
  /** The default name of the service in reports. */
  readonly name: string;
  readonly defaultPort: number;
  /** Whether the server sends the first message. */
  readonly greets?: boolean;
  /** Whether requests commonly use the server's clock. */
  readonly hasClock?: boolean;
  /** Describes a blocked request. */
  readonly waitText?: string;
  /** It is needed if clients send requests without waiting for earlier responses. */
  readonly marker?: Marker;
  /** Matches the first bytes of a notification, as Latin-1. */
  readonly notification?: RegExp;
  /** A client that has received fewer bytes has not logged in yet. Default: 1. */
  readonly loginBytesMin?: number;
  /** Matches the error of a request that a client has canceled. */
  readonly cancellation?: RegExp;
  /** Returns whether a connection that is already in use can be intercepted before this write. */
  startsRequest(bytes: Buffer): boolean;
  createCodec(url: URL): Codec;
  /** Logs in with the credentials of `url`. */
  createInspector?(client: Client, url: URL): Promise<LockInspector>;
}

/** Its message names a protocol feature that the scheduler cannot follow. */
export class UnsupportedError extends Error {}

/** Returns a query function that throws if the server responds with an error. */
export const checked =
  (query: Query): Query =>
  async (bytes) => {
    const response = await query(bytes);
    if (response.error !== undefined) throw new Error(response.error);
    return response;
  };

/** Decodes a part of a URL. A percent sign that does not start an escape is kept. */
export const decodePart = (part: string): string =>
  part.replaceAll(/(%[\da-f]{2})+/gi, (escapes) =>
    Buffer.from(escapes.replaceAll('%', ''), 'hex').toString(),
  );

export const credentialsOf = (url: URL): { readonly user: string; readonly password: string } => ({
  user: url.searchParams.get('user') ?? decodePart(url.username),
  password: url.searchParams.get('password') ?? decodePart(url.password),
});

/** Names a command, database or statement that does not exist. */
export const UNUSED_NAME = `porcupine_ts_${randomBytes(6).toString('hex')}`;

export const HANDSHAKE: Omit<Request, 'content'> = {
  kind: 'handshake',
  label: '',
  describe: () => 'the handshake',
};
