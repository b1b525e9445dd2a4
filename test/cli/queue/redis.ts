// Starts a private Redis server for a test, on a free port and without persistence.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { claimPorts } from '../../../src/platform/ports.ts';
import { spawnProgram, until } from '../child-processes.ts';

export interface TestRedis {
  readonly port: number;
  readonly url: string;
  /** Counts the batches that are running (`active`) or queued (`wait`). */
  readonly count: (list: 'active' | 'wait') => Promise<number>;
  /** Returns the lock token of a running batch, or null if no batch is locked. */
  readonly lockToken: () => Promise<string | null>;
  /** Counts the batches completed since the server started. */
  readonly countCompleted: () => Promise<number>;
  /**
   * Returns the highest number of times that any unfinished batch has stalled (lost its worker).
   */
  readonly maxStalls: () => Promise<number>;
  /** Lists the Redis keys of all remaining batches. */
  readonly batches: () => Promise<string[]>;
  /** Pauses the server, so that it stops responding but keeps its connections open. */
  readonly freeze: () => void;
  readonly stop: () => Promise<void>;
}

/**
 * Reserves a port. The OS could hand an ephemeral port to another process before the test uses it.
 */
export async function freePort(): Promise<number> {
  const { ports } = await claimPorts(1);
  return ports[0] as number;
}

/** Starts a Redis server and waits until it accepts connections. */
export async function startRedis(
  options: {
    readonly port?: number;
    readonly password?: string;
    readonly extraArgs?: readonly string[];
  } = {},
): Promise<TestRedis> {
  const { password, extraArgs = [] } = options;
  const port = options.port ?? (await freePort());
  const dir = mkdtempSync(join(tmpdir(), 'linlab-redis-'));
  const server = spawnProgram(
    ...(['redis-server', '--bind', '127.0.0.1', '--port', String(port)] as const),
    ...['--save', '', '--appendonly', 'no', '--dir', dir],
    ...(password === undefined ? [] : ['--requirepass', password]),
    ...extraArgs,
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
    lockToken: async () => {
      const [lock] = await client.keys('{linlab}:batches:*:lock');
      return lock === undefined ? null : client.get(lock);
    },
    countCompleted: async () => (await events()).filter(([, kind]) => kind === 'completed').length,
    maxStalls: async () => {
      const stalls = new Map<string | undefined, number>();
      for (const [, kind, , batch] of await events()) {
        if (kind === 'stalled') stalls.set(batch, (stalls.get(batch) ?? 0) + 1);
        else if (kind === 'completed') stalls.delete(batch);
      }
      return Math.max(0, ...stalls.values());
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
