/** Starts throwaway database servers on loopback ports, each of which requires a password. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { claimPorts } from '../../src/platform/ports.ts';
import { sharedFixture } from './shared-fixture.ts';

/** It needs percent-encoding in a URL. */
export const PASSWORD = 'open/sesame@42';

export interface TestServer {
  readonly url: string;
  stop(): Promise<void>;
}

/** PostgreSQL refuses to run as root. */
const USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
const OPTIONS = { ...USER, cwd: tmpdir(), env: { PATH: `${process.env['PATH']}:/usr/sbin` } };

async function start(
  urlStart: string,
  path: string,
  ready: RegExp,
  prepare: (directory: string, port: number) => string[] | Promise<string[]>,
  options: Partial<typeof OPTIONS> = OPTIONS,
): Promise<TestServer> {
  const directory = mkdtempSync(join(tmpdir(), 'race-server-'));
  chmodSync(directory, 0o777);
  const claim = await claimPorts(1);
  const [port = 0] = claim.ports;
  const [program = '', ...args] = await prepare(directory, port);
  const child = spawn(program, args, options);
  let log = '';
  await new Promise((resolve, reject) => {
    child.on('error', reject).on('exit', () => reject(new Error(log)));
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => ready.test((log += text)) && resolve(null));
  });
  return {
    url: `${urlStart}:${encodeURIComponent(PASSWORD)}@127.0.0.1:${port}${path}`,
    async stop() {
      child.kill(urlStart.startsWith('postgres') ? 'SIGQUIT' : 'SIGKILL');
      await once(child, 'exit');
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
      await claim.release();
    },
  };
}

/** Creates `directory/data`. In a test run, only the first server of each kind calls `create`. */
async function initializeData(kind: string, directory: string, create: () => unknown) {
  if (process.env['VITEST'] === undefined) return void create();
  const copy = (from: string, to: string) => execFileSync('cp', ['-Rp', join(from, 'data'), to]);
  const template = await sharedFixture(kind, (target) => {
    create();
    copy(directory, target);
  });
  if (!existsSync(join(directory, 'data'))) copy(template, directory);
}

function postgresProgram(name: string): string {
  const root = '/usr/lib/postgresql';
  return existsSync(root) ? join(root, String(readdirSync(root).at(-1)), 'bin', name) : name;
}

export const startPostgres = ({ tls = false } = {}) =>
  start(
    'postgres://postgres',
    '/postgres',
    /ready to accept connections/,
    async (directory, port) => {
      const [data, passwordFile] = [join(directory, 'data'), join(directory, 'password')];
      writeFileSync(passwordFile, PASSWORD);
      const flags = [
        '-U',
        'postgres',
        '-A',
        'scram-sha-256',
        '--no-sync',
        '--pwfile',
        passwordFile,
      ];
      await initializeData('postgres', directory, () =>
        execFileSync(postgresProgram('initdb'), ['-D', data, ...flags], OPTIONS),
      );
      const certificate =
        'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout server.key -out server.crt';
      if (tls)
        execFileSync('openssl', certificate.split(' '), { ...OPTIONS, cwd: data, stdio: 'ignore' });
      return [
        postgresProgram('postgres'),
        '-D',
        data,
        '-F',
        '-p',
        `${port}`,
        '-k',
        '',
        '-c',
        `ssl=${tls}`,
      ];
    },
  );

export const startRedis = () =>
  start('redis://', '', /Ready to accept/, (directory, port) => [
    'redis-server',
    '--port',
    `${port}`,
    '--bind',
    '127.0.0.1',
    '--dir',
    directory,
    '--save',
    '',
    '--requirepass',
    PASSWORD,
  ]);

/** The user `admin` has every privilege. The user `limited` may only use the database `app`. */
export const startMariadb = () =>
  start('mysql://admin', '/app', /ready for connections/, async (directory, port) => {
    const script = join(directory, 'init.sql');
    const grant = (user: string, scope: string) =>
      `grant all on ${scope}.* to ${user}@'127.0.0.1' identified by '${PASSWORD}' with grant option;\n`;
    writeFileSync(script, `create database app;\n${grant('admin', '*')}${grant('limited', 'app')}`);
    const flags = ['--no-defaults', `--datadir=${directory}/data`, '--innodb-log-file-size=8M'];
    await initializeData('mariadb', directory, () =>
      execFileSync('mariadb-install-db', [...flags, '--skip-test-db'], {
        ...OPTIONS,
        stdio: 'ignore',
      }),
    );
    return [
      'mariadbd',
      ...flags,
      `--port=${port}`,
      '--bind-address=127.0.0.1',
      `--socket=${directory}/socket`,
      `--init-file=${script}`,
      '--innodb-flush-log-at-trx-commit=0',
    ];
  });

/** Starts a replica set of one member, which transactions need. The user is no administrator. */
export async function startMongodb(): Promise<TestServer> {
  const prepare = (directory: string, port: number) => {
    const keyFile = join(directory, 'key');
    writeFileSync(keyFile, 'testkey', { mode: 0o600 });
    const flags = `--port ${port} --bind_ip 127.0.0.1 --nounixsocket --replSet test --quiet --oplogSize 50 --wiredTigerCacheSizeGB 0.25 --setParameter diagnosticDataCollectionEnabled=false`;
    return ['mongod', '--dbpath', directory, '--keyFile', keyFile, ...flags.split(' ')];
  };
  const server = await start(
    'mongodb://app',
    '/app?authSource=admin',
    /Waiting for connections/,
    prepare,
    {},
  );
  const { host } = new URL(server.url);
  const { MongoClient } = await import('mongodb');
  const client = new MongoClient(`mongodb://${host}`, { directConnection: true });
  const admin = client.db('admin');
  try {
    await admin.command({
      replSetInitiate: {
        _id: 'test',
        members: [{ _id: 0, host }],
        writeConcernMajorityJournalDefault: false,
      },
    });
    while (!(await admin.command({ hello: 1 }))['isWritablePrimary']) await sleep(50);
    await admin.command({ createUser: 'app', pwd: PASSWORD, roles: ['readWriteAnyDatabase'] });
  } catch (error) {
    await server.stop();
    throw error;
  } finally {
    await client.close();
  }
  return server;
}

/** Starts PostgreSQL behind PgBouncer, which shares its connections between transactions. */
export async function startPgbouncer(): Promise<TestServer> {
  const database = await startPostgres();
  const pooler = await start(
    'postgres://postgres',
    '/postgres',
    /process up/,
    (directory, port) => {
      const [users, settings] = [join(directory, 'users'), join(directory, 'pgbouncer.ini')];
      writeFileSync(users, `"postgres" "${PASSWORD}"\n`);
      const lines = [
        '[databases]',
        `postgres = host=127.0.0.1 port=${new URL(database.url).port}`,
        '[pgbouncer]',
        'listen_addr = 127.0.0.1',
        `listen_port = ${port}`,
        'unix_socket_dir =',
        `auth_file = ${users}`,
        'pool_mode = transaction',
      ];
      writeFileSync(settings, lines.join('\n'));
      return ['pgbouncer', settings];
    },
  );
  return { ...pooler, stop: () => pooler.stop().then(database.stop) };
}

/** Serves counters at /NAME/set/N and /NAME/add/N. The action `stream` adds, and replies with an event stream. */
export async function startCounters(): Promise<TestServer> {
  const program = `const counters = {};
    http.createServer(({ url }, response) => {
      const [, name, action, n] = url.split('/');
      counters[name] = (action === 'set' ? 0 : counters[name]) + Number(n);
      if (action === 'stream') response.setHeader('content-type', 'text/event-stream');
      response.end(String(counters[name]));
    }).listen(process.argv[1], '127.0.0.1', () => console.log('ready'))`;
  const server = await start(
    'http://',
    '',
    /ready/,
    (_, port) => [process.execPath, '-e', program, `${port}`],
    {},
  );
  return { ...server, url: new URL(server.url).origin };
}
