/** Logs in to PostgreSQL and asks it which sessions wait for a lock. */

import { createHash } from 'node:crypto';
import { withinTime } from './wait.ts';
import type { Cell, Client, LockInspector, Query, SessionStates } from './protocol.ts';
import { UNUSED_NAME, checked, credentialsOf, decodePart } from './protocol.ts';
import { authenticateWithScram } from './scram.ts';

const PROTOCOL_VERSION = 196_608;
const SSL_CODE = 80_877_103;
const AUTHENTICATION = { ok: 0, cleartext: 3, md5: 5, sasl: 10 } as const;

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

export function encodeMessage(type: string, ...parts: (string | Buffer)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

const encodeQuery = (sql: string): Buffer => encodeMessage('Q', `${sql}\0`);

export const CLOSE_STATEMENT = encodeMessage('C', `S${UNUSED_NAME}\0`);
export const SYNC = encodeMessage('S');

/** Encodes statements for the application's connection. A simple query would discard its unnamed statement. */
export const encodeStatements = (...statements: string[]): Buffer =>
  Buffer.concat([
    ...statements.flatMap((sql) => [
      CLOSE_STATEMENT,
      encodeMessage('P', `${UNUSED_NAME}\0${sql}\0`, Buffer.alloc(2)),
      encodeMessage('B', `\0${UNUSED_NAME}\0`, Buffer.alloc(6)),
      encodeMessage('E', Buffer.alloc(5)),
    ]),
    CLOSE_STATEMENT,
    SYNC,
  ]);

async function sendSasl(query: Query, text: string, isFirst: boolean): Promise<string> {
  const start = isFirst ? ['SCRAM-SHA-256\0', int32(text.length)] : [];
  const { bytes } = await query(encodeMessage('p', ...start, text));
  // The rest of the login follows the last SASL message in the same response.
  return bytes.toString('utf8', 9, 1 + bytes.readInt32BE(1));
}

/**
 * The driver `pg` cannot do this for the URLs of other drivers. It lacks libpq's default mode `prefer`,
 * which uses TLS if the server offers it.
 */
async function logIn(client: Client, url: URL): Promise<void> {
  const query = checked(client.query);
  const { env } = process;
  const credentials = credentialsOf(url);
  // Drivers use the same defaults.
  const user = credentials.user || (env['PGUSER'] ?? env['USER'] ?? 'postgres');
  const password = credentials.password || (env['PGPASSWORD'] ?? '');
  const database = decodePart(url.pathname.slice(1)) || (env['PGDATABASE'] ?? user);
  const mode = url.searchParams.get('sslmode') ?? url.searchParams.get('ssl') ?? 'prefer';
  if (!/^(disable|false|0)$/.test(mode)) {
    const { bytes } = await query(encodeMessage('', int32(SSL_CODE)));
    if (bytes.toString() === 'S') await client.startTls();
    else if (!/^(prefer|allow)$/.test(mode)) throw new Error('the server does not offer TLS');
  }
  const settings = `user\0${user}\0database\0${database}\0application_name\0porcupine-ts\0\0`;
  const { bytes } = await query(encodeMessage('', int32(PROTOCOL_VERSION), settings));
  const method = bytes.readInt32BE(5);
  const md5 = (text: string, salt: Buffer | string = ''): string =>
    createHash('md5').update(text).update(salt).digest('hex');
  if (method === AUTHENTICATION.sasl)
    await authenticateWithScram('', password, (text, isFirst) => sendSasl(query, text, isFirst));
  else if (method === AUTHENTICATION.cleartext) await query(encodeMessage('p', `${password}\0`));
  else if (method === AUTHENTICATION.md5)
    await query(encodeMessage('p', `md5${md5(md5(password + user), bytes.subarray(9))}\0`));
  else if (method !== AUTHENTICATION.ok)
    throw new Error('only trust, password, md5 and scram-sha-256 authentication are supported');
}

const BLOCKERS = 'pg_blocking_pids(pid) || pg_safe_snapshot_blocking_pids(pid)';
const OTHER_SESSIONS = `from pg_stat_activity
  where datname = current_database() and backend_type = 'client backend' and pid <> pg_backend_pid()`;

/** A request that no session has taken up after this time waits for one of the pooler's connections. */
const POOL_WAIT_MS = 50;

const toStates = (rows: readonly (readonly Cell[])[]): SessionStates =>
  new Map(
    rows.map(([id, blockers]) => [
      Number(id),
      blockers ? blockers.split(' ').map(Number) : 'running',
    ]),
  );

export async function createPostgresInspector(client: Client, url: URL): Promise<LockInspector> {
  let welcome: Buffer = Buffer.alloc(0);
  const recorded: Query = async (bytes) => {
    const response = await client.query(bytes);
    welcome = response.bytes;
    return response;
  };
  await logIn({ ...client, query: recorded }, url);
  const select = async (sql: string): ReturnType<LockInspector['read']> =>
    (await checked(client.query)(encodeQuery(sql))).rows ?? [];
  // A pooler invents the process ID in BackendKeyData, because its clients have no fixed session.
  const pid = Number((await select('select pg_backend_pid()'))[0]?.[0]);
  const hasSessions = welcome.includes(Buffer.concat([Buffer.from('K'), int32(12), int32(pid)]));
  return {
    hasSessions,
    limit: hasSessions ? undefined : { code: 'pooler' },
    async inspect(ids) {
      // A chain of lock waits may lead through the sessions of other code.
      const rows =
        await select(`select pid, array_to_string(${BLOCKERS}, ' ') from pg_stat_get_activity(null)
        where pid in (${ids.join()}) or wait_event_type = 'Lock'`);
      return toStates(rows);
    },
    async seemBlocked({ length }, quietMs) {
      const active = select(
        `select pid, array_to_string(${BLOCKERS}, ' ') ${OTHER_SESSIONS} and state = 'active'`,
      );
      const rows = await (hasSessions
        ? active
        : withinTime(active, POOL_WAIT_MS, () => new Error()).catch(() => []));
      const states = toStates(rows);
      // The server resolves a cycle, and a running holder may release its lock.
      const isBlocked = (id: number, depth = 0): boolean => {
        const state = states.get(id) ?? [];
        return (
          state !== 'running' &&
          depth <= states.size &&
          state.every((each) => isBlocked(each, depth + 1))
        );
      };
      const blocked = [...states.keys()].filter((id) => isBlocked(id)).length;
      return (
        blocked >= length || (!hasSessions && blocked === rows.length && quietMs >= POOL_WAIT_MS)
      );
    },
    async listSessions() {
      const rows = await select(
        `select client_port, state, query ~* 'listen|notify' ${OTHER_SESSIONS}`,
      );
      return rows.map(([port, state, listens]) => ({
        port: Number(port),
        isIdle: state === 'idle',
        isSubscriber: listens === 't',
      }));
    },
    read: ([sql]) => select(`set local lock_timeout = '200ms'; ${sql}`),
    unblock: (id) => select(`select pg_cancel_backend(${id})`),
  };
}
