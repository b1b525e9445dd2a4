// Connects to a running PostgreSQL or MySQL-compatible database through the user's driver.

import { createRequire } from 'node:module';
import { isIPv4 } from 'node:net';
import { join } from 'node:path';
import type * as Mysql from 'mysql2/promise';
import type * as Pg from 'pg';

export interface Connection {
  query(sql: string): Promise<unknown>;
  close(): Promise<void>;
}

export interface Database {
  /** The host name or socket path that the driver will use. */
  readonly host: string;
  connect(): Promise<Connection>;
  begin(level: string): string[];
  /** Returns whether the database refused a statement in order to isolate transactions. */
  isAbort(error: unknown): boolean;
  readonly tableSuffix: string;
  readonly deleteSuffix: string;
  readonly selectSessionId: string;
  /** Returns a query that has a row if the session waits for a lock. */
  selectLockWait(sessionId: number): string;
}

const CONNECT_WITHIN_MS = 10_000;

/** No name is resolved, because the driver's own lookup could have another result. */
export const isLocalHost = (host: string): boolean =>
  /^(localhost$|::1$|\/)/i.test(host) || (isIPv4(host) && host.startsWith('127.'));

const withoutBrackets = (host: string): string => host.replace(/^\[(.*)\]$/, '$1');

function loadDriver(name: string, directory: string): unknown {
  for (const parent of [join(directory, 'index.js'), import.meta.url]) {
    try {
      return createRequire(parent)(name);
    } catch (error) {
      if ((error as { code?: string }).code !== 'MODULE_NOT_FOUND') throw error;
    }
  }
  throw new TypeError(
    `the database driver is missing. Install it with: npm install ${name.split('/')[0]}`,
  );
}

function postgres(url: URL, { Client }: typeof Pg): Database {
  if (url.hostname.startsWith('[') && !url.searchParams.has('host'))
    url.searchParams.set('host', withoutBrackets(url.hostname));
  const options = { connectionString: url.href, connectionTimeoutMillis: CONNECT_WITHIN_MS };
  return {
    // The host may also come from a parameter of the URL or from PGHOST.
    host: new Client(options).host,
    async connect() {
      // The pending query also rejects on a connection error, so the event can be ignored.
      const client = new Client(options).on('error', () => undefined);
      await client.connect().catch(async (error: unknown) => {
        await client.end();
        throw error;
      });
      return { query: async (sql) => (await client.query(sql)).rows, close: () => client.end() };
    },
    begin: (level) => [`begin isolation level ${level}`],
    isAbort: (error) => ['40001', '40P01'].includes(String((error as Pg.DatabaseError).code)),
    tableSuffix: '',
    deleteSuffix: ' returning id',
    selectSessionId: 'select pg_backend_pid()',
    selectLockWait: (id) => `select unnest(pg_blocking_pids(${id}))`,
  };
}

/** A deadlock, MariaDB's "record has changed since last read", and TiDB's write conflict. */
const MYSQL_ABORTS = [1213, 1020, 9007];

function mysql(url: URL, { createConnection }: typeof Mysql): Database {
  const host = url.searchParams.get('host') || withoutBrackets(url.hostname) || 'localhost';
  return {
    host,
    async connect() {
      // An explicit option takes precedence over the URL.
      const client = await createConnection({
        uri: url.href,
        host,
        connectTimeout: CONNECT_WITHIN_MS,
      });
      client.on('error', () => undefined);
      const connection: Connection = {
        query: async (sql) => (await client.query(sql))[0],
        close: () => Promise.resolve(client.destroy()),
      };
      await connection.query('set autocommit = 1').catch(async (error: unknown) => {
        await connection.close();
        throw error;
      });
      return connection;
    },
    begin: (level) => [`set transaction isolation level ${level}`, 'begin'],
    isAbort: (error) => MYSQL_ABORTS.includes(Number((error as Mysql.QueryError).errno)),
    tableSuffix: ' engine = InnoDB',
    deleteSuffix: '',
    selectSessionId: 'select connection_id()',
    selectLockWait: (id) =>
      `select 1 from information_schema.innodb_trx where trx_mysql_thread_id = ${id} and trx_state = 'LOCK WAIT'`,
  };
}

/** Loads the driver from `directory`, without connecting. No error repeats the URL, which may hold a password. */
export function databaseAt(given: string, directory: string): Database {
  // PostgreSQL allows a user without a host, as in me@/test?host=/tmp, but `URL` does not.
  const text = given.replace(/@(?=\/[^@]*[?&]host=)/, '@localhost');
  if (!/^(postgres|postgresql|mysql|mariadb):\/\//.test(text) || !URL.canParse(text))
    throw new TypeError(
      'the URL must have the form postgres://USER:PASSWORD@HOST:PORT/DATABASE, or the same with mysql://. Percent-encode special characters in the password',
    );
  return text.startsWith('postgres')
    ? postgres(new URL(text), loadDriver('pg', directory) as typeof Pg)
    : mysql(new URL(text), loadDriver('mysql2/promise', directory) as typeof Mysql);
}
