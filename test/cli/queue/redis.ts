// A Redis of a test's own: Debian's server on a free port, with nothing on disk.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { claimPorts } from '../../../src/systems/process/ports.ts';
import { spawnProgram, until } from '../spawned.ts';

export interface TestRedis {
  readonly port: number;
  readonly url: string;
  /** Batches that workers have, or that wait for one. */
  readonly count: (list: 'active' | 'wait') => Promise<number>;
  /** Who holds a batch, one word for each hold; null while nobody does. */
  readonly holder: () => Promise<string | null>;
  /** Batches that were ever done. */
  readonly done: () => Promise<number>;
  /** The most workers that a batch has lost which is not done yet. */
  readonly losses: () => Promise<number>;
  /** Whatever is left of batches. */
  readonly batches: () => Promise<string[]>;
  /** From now on it answers nothing, and its connections stay. */
  readonly freeze: () => void;
  readonly stop: () => Promise<void>;
}

/** One that stays free: what the system calls free it gives to the next who asks, or connects. */
export async function freePort(): Promise<number> {
  const { ports } = await claimPorts(1);
  return ports[0] as number;
}

/** Starts one and waits until it answers. */
export async function startRedis(
  options: {
    readonly port?: number;
    readonly password?: string;
    readonly more?: readonly string[];
  } = {},
): Promise<TestRedis> {
  const { password, more = [] } = options;
  const port = options.port ?? (await freePort());
  const dir = mkdtempSync(join(tmpdir(), 'linlab-redis-'));
  const server = spawnProgram(
    ...(['redis-server', '--bind', '127.0.0.1', '--port', String(port)] as const),
    ...['--save', '', '--appendonly', 'no', '--dir', dir],
    ...(password === undefined ? [] : ['--requirepass', password]),
    ...more,
  );
  await until(() => server.stdout().includes('Ready to accept') || !server.isRunning());
  if (!server.isRunning()) throw new Error(`redis-server: ${server.stdout()}${server.stderr()}`);
  const client = new Redis({ port, ...(password === undefined ? {} : { password }) });
  client.on('error', () => undefined);
  const events = async (): Promise<string[][]> =>
    (await client.xrange('{linlab}:batches:events', '-', '+')).map(([, fields]) => fields);
  return {
    port,
    url: `redis://127.0.0.1:${String(port)}`,
    count: (list) => client.llen(`{linlab}:batches:${list}`),
    holder: async () => {
      const [lock] = await client.keys('{linlab}:batches:*:lock');
      return lock === undefined ? null : client.get(lock);
    },
    done: async () => (await events()).filter(([, kind]) => kind === 'completed').length,
    losses: async () => {
      const losses = new Map<string | undefined, number>();
      for (const [, kind, , batch] of await events()) {
        if (kind === 'stalled') losses.set(batch, (losses.get(batch) ?? 0) + 1);
        else if (kind === 'completed') losses.delete(batch);
      }
      return Math.max(0, ...losses.values());
    },
    batches: () => client.keys('{linlab}:batches:????????????????-*'),
    freeze: () => server.kill('SIGSTOP'),
    stop: async () => {
      client.disconnect();
      server.kill('SIGKILL');
      await server.ended;
      rmSync(dir, { recursive: true, force: true });
    },
  };
}
