/** Starts throwaway database servers on loopback ports, each of which requires a password. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { claimPorts } from '../../../../src/platform/ports.ts';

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
  prepare: (directory: string, port: number) => readonly string[],
): Promise<TestServer> {
  const directory = mkdtempSync(join(tmpdir(), 'race-server-'));
  chmodSync(directory, 0o777);
  const claim = await claimPorts(1);
  const [port = 0] = claim.ports;
  const [program = '', ...args] = prepare(directory, port);
  const child = spawn(program, args, OPTIONS);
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

function postgresProgram(name: string): string {
  const root = '/usr/lib/postgresql';
  return existsSync(root) ? join(root, String(readdirSync(root).at(-1)), 'bin', name) : name;
}

export const startPostgres = ({ tls = false } = {}) =>
  start('postgres://postgres', '/postgres', /ready to accept connections/, (directory, port) => {
    const [data, passwordFile] = [join(directory, 'data'), join(directory, 'password')];
    writeFileSync(passwordFile, PASSWORD);
    const flags = ['-U', 'postgres', '-A', 'scram-sha-256', '--no-sync', '--pwfile', passwordFile];
    execFileSync(postgresProgram('initdb'), ['-D', data, ...flags], OPTIONS);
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
  });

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
  start('mysql://admin', '/app', /ready for connections/, (directory, port) => {
    const script = join(directory, 'init.sql');
    const grant = (user: string, scope: string) =>
      `grant all on ${scope}.* to ${user}@'127.0.0.1' identified by '${PASSWORD}';\n`;
    writeFileSync(script, `create database app;\n${grant('admin', '*')}${grant('limited', 'app')}`);
    const flags = ['--no-defaults', `--datadir=${directory}/data`, '--innodb-log-file-size=8M'];
    execFileSync('mariadb-install-db', [...flags, '--skip-test-db'], {
      ...OPTIONS,
      stdio: 'ignore',
    });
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
