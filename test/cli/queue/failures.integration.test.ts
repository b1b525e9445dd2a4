// Tests the error messages of the Redis backend, which must never reveal a password.

import { readdirSync, readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { Queue } from 'bullmq';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseRedisAddress } from '../../../src/runner/queue/address.ts';
import type { BatchJob } from '../../../src/runner/queue/batch-job.ts';
import { redisBackend } from '../../../src/runner/queue/redis-backend.ts';
import { DEFAULT_LIMITS } from '../../../src/lab/generate/generate.ts';
import { LINEARIZABLE } from '../../../src/lab/scenario/guarantee.ts';
import { parseJsonOutput, createCliHarness } from '../cli-harness.ts';
import { ROOT, until } from '../child-processes.ts';
import type { TestRedis } from './redis.ts';
import { freePort, startRedis } from './redis.ts';
import { missing } from '../../support/prerequisites.ts';

const cli = createCliHarness();
const remoteCli = createCliHarness();
const RUN = ['run', '--host', 'sim', '--seed', '4', '--cases', '40'];
/** Modules in temporary directories import this path because they cannot resolve `linlab`. */
const SOURCES = join(ROOT, 'src/index.ts');
const CRASHING_SYSTEM = resolve(import.meta.dirname, '../fixtures/crashes-worker.ts');

let redis: TestRedis;
beforeAll(async () => {
  redis = await startRedis();
});
afterAll(async () => {
  await redis.stop();
  cli.clear();
  remoteCli.clear();
});

const workerArgs = (...flags: string[]): string[] => [
  ...['worker', '--backend', redis.url, '--workers', '1'],
  ...flags,
];

function readAllFiles(folder: string): string {
  const names = readdirSync(folder, { recursive: true, withFileTypes: true });
  const files = names.filter((entry) => entry.isFile());
  return files.map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8')).join('\n');
}

describe.skipIf(missing('redis'))('the --backend URL', () => {
  it.each([
    ['redis://h', 'redis://h'],
    ['redis://h:1/2', 'redis://h:1/2'],
    ['rediss://:secret@h:1', 'rediss://:***@h:1'],
    ['redis://me:secret@h:1/0', 'redis://me:***@h:1/0'],
  ])('displays %s as %s', (url, redactedUrl) => {
    expect(parseRedisAddress(url)).toMatchObject({ url, redactedUrl });
  });

  it.each([
    'http://secret@h',
    'redis://:secret@h/name',
    'redis://:secret@h?db=1',
    'secret',
    'redis://',
    'redis://:secret@h:port',
  ])('rejects the invalid URL %s without printing it', async (url) => {
    for (const argv of [RUN, ['worker']]) {
      const result = await cli.run(...argv, '--backend', url);
      expect(result.code).toBe(254);
      expect(result.stderr).toContain('--backend must be a URL of the form redis://');
      expect(result.stderr).not.toContain('secret');
    }
  });

  it('--backend conflicts with --workers and the ZeroMQ host, and linlab worker requires it', async () => {
    const withWorkers = await cli.run(...RUN, '--backend', redis.url, '--workers', '2');
    expect(withWorkers.code).toBe(254);
    expect(withWorkers.stderr).toContain('--workers');
    const withZeromq = await cli.run('run', '--host', 'zeromq', '--backend', redis.url);
    expect(withZeromq.code).toBe(254);
    expect(withZeromq.stderr).toContain('--backend distributes only simulated cases');
    const withoutBackend = await cli.run('worker');
    expect(withoutBackend.code).toBe(254);
    expect(withoutBackend.stderr).toContain('--backend');
  });
});

describe.skipIf(missing('redis'))('Redis connection errors', () => {
  it('reports an unreachable server before creating the output directory', async () => {
    const url = `redis://:secret@127.0.0.1:${String(await freePort())}`;
    for (const argv of [[...RUN, '--out', 'never'], ['worker']]) {
      const result = await cli.run(...argv, '--backend', url);
      expect(result.code).toBe(255);
      expect(result.stderr).toContain('cannot connect to Redis at redis://:***@127.0.0.1');
      expect(result.stderr).toContain('ECONNREFUSED');
      expect(result.stderr).toContain('check that redis-server is running');
    }
    expect(readdirSync(cli.folder)).not.toContain('never');
    const json = await cli.run(...RUN, '--backend', url, '--json');
    expect(parseJsonOutput(json)).toMatchObject({ code: 'backend', where: '--backend' });
  });

  it('rejects a server that is not Redis', async () => {
    const server = createServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    const { port } = server.address() as AddressInfo;
    const result = await cli.run(...RUN, '--backend', `redis://127.0.0.1:${String(port)}`);
    server.close();
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('is not a Redis server');
  });

  it('requires the correct password and never prints or saves it', async () => {
    const protectedRedis = await startRedis({ password: 'open-sesame' });
    try {
      for (const user of ['', ':wrong-word@']) {
        const url = `redis://${user}127.0.0.1:${String(protectedRedis.port)}`;
        const result = await cli.run(...RUN, '--backend', url);
        expect(result.code).toBe(254);
        expect(result.stderr).toContain('check the user, password and database');
        expect(result.stderr).not.toContain('wrong-word');
      }
      const url = `redis://:open-sesame@127.0.0.1:${String(protectedRedis.port)}`;
      const stop = new AbortController();
      const pendingWorker = cli.runWith(
        { listenForInterrupt: () => stop.signal },
        ...['worker', '--backend', url, '--workers', '1'],
      );
      const result = await cli.run(...RUN, '--cases', '4', '--backend', url, '--out', 'locked');
      stop.abort();
      const workerResult = await pendingWorker;
      expect(result.code).not.toBe(255);
      expect(result.stdout).toContain('4 cases');
      const output = [result.stdout, result.stderr, workerResult.stdout, workerResult.stderr].join(
        '\n',
      );
      expect(output).toContain('redis://:***@127.0.0.1');
      expect(output + readAllFiles(join(cli.folder, 'locked'))).not.toContain('open-sesame');
    } finally {
      await protectedRedis.stop();
    }
  });
});

describe.skipIf(missing('redis'))('losing the Redis connection', () => {
  const job: Omit<BatchJob, 'cases' | 'plans'> = {
    system: 'kvpaxos',
    seed: 1,
    replicas: 3,
    limits: DEFAULT_LIMITS,
    campaign: '0123456789abcdef',
    version: '0',
    fingerprint: 'f',
    guarantees: LINEARIZABLE,
    statesMax: null,
  };

  it('reconnects to a restarted Redis and resubmits lost batches', async () => {
    const first = await startRedis();
    const messages: string[] = [];
    const backend = await redisBackend(parseRedisAddress(first.url), job, (text) =>
      messages.push(text),
    );
    const batch = backend.run([0, 1], null);
    await until(async () => (await first.count('wait')) === 1);
    await first.stop();
    const second = await startRedis({ port: first.port });
    await until(async () => (await second.count('wait')) === 1);
    expect(messages.join('\n')).toMatch(
      /lost the connection to \S+; retrying for up to 30 s\n(.*\n)*reconnected to/,
    );
    backend.withdraw();
    expect(await batch).toBeNull();
    await backend.stop();
    await second.stop();
  });

  it('fails pending and new batches after the retry timeout', async () => {
    const server = await startRedis();
    const address = { ...parseRedisAddress(server.url), retryTimeoutMs: 300 };
    const backend = await redisBackend(address, job, () => undefined);
    const batch = backend.run([0, 1], null);
    await server.stop();
    await expect(batch).rejects.toThrow('could not reconnect');
    await expect(backend.run([2, 3], null)).rejects.toThrow('could not reconnect');
    await backend.stop();
  });
});

describe.skipIf(missing('redis'))('incompatible workers', () => {
  it(
    'a worker with a missing or different system module exits and leaves its batches to other workers',
    { tags: 'search' },
    async () => {
      const module = (rule: string): string =>
        `import { kvpaxos } from '${SOURCES}';
       export const system = kvpaxos({ name: 'own', description: 'own', expected: 'linearizable',
         rules: { ${rule} } });`;
      cli.write('own.ts', module(''));
      remoteCli.write('other.ts', module(''));
      const argv = [...RUN, '--system', 'own.ts', '--backend', redis.url, '--out', 'refused'];
      const running = cli.run(...argv);
      const missingModuleResult = await remoteCli.run(...workerArgs('--idle', '20'));
      expect(missingModuleResult.code).toBe(254);
      expect(missingModuleResult.stderr).toContain(
        'cannot join the campaign: the system module own.ts does not exist',
      );
      remoteCli.write('own.ts', module('mayAccept: () => true'));
      const differentModuleResult = await remoteCli.run(...workerArgs('--idle', '20'));
      expect(differentModuleResult.code).toBe(254);
      expect(differentModuleResult.stderr).toContain('own.ts behaves differently on the worker');
      const [result] = await Promise.all([running, cli.run(...workerArgs('--idle', '2'))]);
      expect(result.stdout).toContain('40 cases');
      expect(result.stderr).toContain(
        'a worker rejected the campaign and exited: the system module own.ts does not exist',
      );
    },
  );

  it('the campaign fails when three workers in a row cannot load the system', async () => {
    cli.write(
      'mine.ts',
      `import { kvpaxos } from '${SOURCES}'; export const system = kvpaxos({ name: 'mine' });`,
    );
    const argv = [...RUN, '--system', 'mine.ts', '--backend', redis.url, '--out', 'alone'];
    const running = cli.run(...argv);
    for (let index = 0; index < 3; index++) await remoteCli.run(...workerArgs('--idle', '20'));
    const result = await running;
    expect(result.code).toBe(255);
    expect(result.stderr).toContain('failed on a worker: the system module mine.ts does not exist');
    expect(result.stderr).toContain('resume with: npx linlab run --resume alone');
    expect(await redis.batches()).toEqual([]);
  });

  it('a worker rejects a campaign from a different linlab version', async () => {
    const connection = new Redis(redis.url, { maxRetriesPerRequest: null });
    const queue = new Queue('batches', { connection, prefix: '{linlab}' });
    await queue.add('batch', { version: '0.0.1', system: 'kvpaxos', cases: [0] });
    const result = await cli.run(...workerArgs('--idle', '20'));
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('the campaign uses 0.0.1; install the same version on both');
    await queue.obliterate({ force: true });
    connection.disconnect();
  });
});

describe.skipIf(missing('redis'))('cases that crash their process', () => {
  it('the campaign fails but linlab worker keeps running', async () => {
    const argv = [...RUN, '--system', CRASHING_SYSTEM, '--backend', redis.url, '--out', 'lethal'];
    const stop = new AbortController();
    const pendingWorker = cli.runWith({ listenForInterrupt: () => stop.signal }, ...workerArgs());
    const result = await cli.run(...argv);
    stop.abort();
    expect(result.code).toBe(255);
    expect(result.stderr).toMatch(/cases 0 to 31 .* 3 worker processes died.*SIGKILL/);
    expect((await pendingWorker).code).toBe(130);
  });
});
