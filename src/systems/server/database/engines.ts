// How to find, configure and question the servers of PostgreSQL and Redis.

import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { LockInspector, Protocol } from '#wire';
import { postgres, redis } from '#wire';
import { HostError } from '../../../lab/run/system.ts';
import { HOST } from '../../../platform/ports.ts';
import type { DatabaseKind } from '../definition.ts';
import { withoutReplacedCalls } from './sql-clock.ts';
import { PASSWORD } from './url.ts';

export interface Engine {
  readonly protocol: Protocol;
  /** The server probes a silent client after `idleMs`, and gives up after another `probesMs`. */
  readonly keepAlive: { readonly idleMs: number; readonly probesMs: number };
  /** Returns whether a request may read the server's real clock, on a machine without faketime. */
  usesClock(text: string): boolean;
  /** Matches and names the requests that make the server send data in real time, or write to any path. */
  readonly refused: readonly (readonly [RegExp, string])[];
  /** Returns the command that fills a new data directory. */
  initialize?(data: string): readonly string[];
  /** Prepares the directory for a start, and returns the server's command. */
  command(data: string, port: number): readonly string[];
  /** Returns the server's time in seconds since 1970. */
  readClock(inspector: LockInspector): Promise<number>;
  /** Returns the number of connections, including the inspector's. */
  countClients(inspector: LockInspector): Promise<number>;
  /** Returns whether data or code that `setup` stored may depend on the clock. */
  storesClockUse(inspector: LockInspector): Promise<boolean>;
}

/** Debian keeps PostgreSQL's programs off the PATH. */
const DEBIAN_POSTGRES = '/usr/lib/postgresql';

function findProgram(names: readonly string[], packages: readonly [string, string]): string {
  const versions = existsSync(DEBIAN_POSTGRES) ? readdirSync(DEBIAN_POSTGRES) : [];
  const folders = [
    ...(process.env['PATH'] ?? '').split(delimiter),
    ...versions
      .sort((left, right) => Number(right) - Number(left))
      .map((version) => join(DEBIAN_POSTGRES, version, 'bin')),
  ];
  const found = folders
    .flatMap((folder) => names.map((name) => join(folder, name)))
    .find((path) => existsSync(path) || existsSync(`${path}.exe`));
  if (found !== undefined) return found;
  throw new HostError(
    'unsupported',
    `a \`database\` role needs ${names.join(' or ')} on the PATH. Run \`apt install ${packages[0]}\` or \`brew install ${packages[1]}\``,
  );
}

const postgresProgram = (name: string): string =>
  join(dirname(findProgram(['postgres'], ['postgresql', 'postgresql'])), name);

const POSTGRES_SETTINGS = [
  ...[`listen_addresses=${HOST}`, 'unix_socket_directories=', 'dynamic_shared_memory_type=mmap'],
  // The machine never really loses power, so a committed write needs no sync.
  ...['fsync=off', 'full_page_writes=off', 'shared_buffers=16MB'],
  // Background and parallel work would make runs differ.
  ...['autovacuum=off', 'bgwriter_lru_maxpages=0', 'wal_writer_delay=10s', 'checkpoint_timeout=1d'],
  ...['max_worker_processes=0', 'max_logical_replication_workers=0', 'jit=off'],
  ...['tcp_keepalives_idle=2', 'tcp_keepalives_interval=10', 'tcp_keepalives_count=3'],
];

const SQL_CLOCK =
  /\b(?:(?:real_)?now|today|tomorrow|yesterday|timeofday|uuidv7)\b|\bage\s*\(|current_(?:date|time)|localtime|(?:clock|statement|transaction)_timestamp|pg_sleep|_timeout/i;

/** A statement starts a query, or follows the name of a prepared statement or a semicolon. */
const COPY_TO_FILE =
  /(?:Q.{4}|P.{4}\w*\0|;)\s*copy\s*(?:\([^;\0]*\)|[\w."]+(?:\s*\([^()]*\))?)\s*(?:to\s*e?'|(?:to|from)\s+program\b)/is;

const usesSqlClock = (sql: string): boolean => SQL_CLOCK.test(withoutReplacedCalls(sql));

const STORED_SQL = `select pg_get_expr(adbin, adrelid) from pg_attrdef
  union all select pg_get_functiondef(oid) from pg_proc where oid >= 16384 and prokind in ('f', 'p')
    and pronamespace <> 'pg_catalog'::regnamespace
  union all select pg_get_ruledef(oid) from pg_rewrite where oid >= 16384
  union all select pg_get_constraintdef(oid) from pg_constraint where oid >= 16384
  union all select concat(qual, with_check) from pg_policies
  union all select setconfig::text from pg_db_role_setting`;

const readText = async (inspector: LockInspector, ...words: string[]): Promise<string> =>
  (await inspector.read(words)).flat().join('\n');

/** Returns the functions, rules, defaults and settings that users have stored in one PostgreSQL database. */
export const readStoredSql = (inspector: LockInspector): Promise<string> =>
  readText(inspector, STORED_SQL);

const REDIS_USERS = 'users.conf';

/** Redis keeps its users only in memory, so they are added to the configuration of later starts. */
export async function saveRedisUsers(inspector: LockInspector, data: string): Promise<void> {
  const users = await readText(inspector, 'acl', 'list');
  writeFileSync(join(data, REDIS_USERS), users.replace(/^user default .*/m, ''));
}

export const ENGINES: Readonly<Record<DatabaseKind, Engine>> = {
  postgres: {
    protocol: postgres,
    keepAlive: { idleMs: 2000, probesMs: 30_000 },
    usesClock: usesSqlClock,
    refused: [
      [/^Q.{4}\s*start_replication/is, 'streaming replication'],
      [COPY_TO_FILE, 'COPY to a file or with a program'],
    ],
    initialize(data) {
      const file = join(dirname(data), 'password');
      writeFileSync(file, PASSWORD);
      const flags = '-U postgres -A md5 -E UTF8 --locale=C --no-sync --wal-segsize=1'.split(' ');
      return [postgresProgram('initdb'), '-D', data, '--pwfile', file, ...flags];
    },
    command(data, port) {
      rmSync(join(data, 'postmaster.pid'), { force: true });
      writeFileSync(join(data, 'pg_hba.conf'), `host all all ${HOST}/32 password\n`);
      const settings = POSTGRES_SETTINGS.flatMap((setting) => ['-c', setting]);
      return [postgresProgram('postgres'), '-D', data, '-p', String(port), ...settings];
    },
    readClock: async (inspector) =>
      parseInt(await readText(inspector, 'select extract(epoch from now())')),
    countClients: async (inspector) =>
      (
        await inspector.read([
          "select 1 from pg_stat_activity where backend_type = 'client backend'",
        ])
      ).length,
    storesClockUse: async (inspector) => usesSqlClock(await readStoredSql(inspector)),
  },
  redis: {
    protocol: redis,
    keepAlive: { idleMs: 300_000, probesMs: 300_000 },
    usesClock: (text) =>
      /expire|[sg]etex|[\n'"](?:[ep]x(?:at)?|h?p?ttl|time|restore|idletime|fcall\w*|x(?:add|pending|\w*claim))[\r'"]/i.test(
        text,
      ),
    refused: [
      [
        /subscribe\r.*__key(?:space@|event@\S*(?:expired|\*)\r|\*)/is,
        'notifications of expired keys',
      ],
      [/^\*\d+\r\n\$6\r\nconfig\r\n\$3\r\nset\r\n\$3\r\ndir\r/im, 'CONFIG SET dir'],
    ],
    command(data, port) {
      const file = join(data, 'redis.conf');
      const users = join(data, REDIS_USERS);
      const settings = [
        'save ""',
        'appendonly yes',
        'appendfsync no',
        'auto-aof-rewrite-percentage 0',
        existsSync(users) ? readFileSync(users, 'utf8') : '',
      ];
      writeFileSync(
        file,
        [...settings, 'activerehashing no', `bind ${HOST}`, `requirepass ${PASSWORD}`].join('\n'),
      );
      const program = findProgram(['redis-server', 'valkey-server'], ['redis-server', 'redis']);
      return [program, file, '--dir', data, '--port', String(port)];
    },
    readClock: async (inspector) => parseInt(await readText(inspector, 'time')),
    countClients: async (inspector) =>
      (await readText(inspector, 'client', 'list')).trim().split('\n').length,
    storesClockUse: async (inspector) =>
      /expires=[1-9]/.test(await readText(inspector, 'info', 'keyspace')),
  },
};

/** Derives UUIDs from `random()`, which each simulated session seeds. It must precede the migrations. */
export const SEED_UUIDS = `do $$ begin
  if to_regproc('pg_catalog.gen_random_uuid') is not null then
    alter function pg_catalog.gen_random_uuid rename to unseeded_uuid;
  end if;
  create function pg_catalog.gen_random_uuid() returns uuid language sql as $f$
    select overlay(overlay(md5(concat(random(), random(), clock_timestamp()))
      placing '4' from 13) placing '8' from 17)::uuid $f$;
end $$`;

/** Does the same for the functions of uuid-ossp and pgcrypto, once the migrations have installed them. */
export const SEED_EXTENSION_UUIDS = `do $$ declare found regprocedure; begin
  for found in select oid from pg_proc
    where proname in ('uuid_generate_v4', 'gen_random_uuid') and probin is not null
  loop
    execute format('create or replace function %s returns uuid language sql
      as ''select pg_catalog.gen_random_uuid()''', found);
  end loop;
end $$`;
