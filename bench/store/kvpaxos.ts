// Starts a `kvpaxos dev` cluster, with or without encryption, and its load generator.

import type { ChildProcess } from 'node:child_process';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { findCluster } from '../../src/kvpaxos/runtime/client/cluster.ts';
import { ownProgram } from '../../test/setup/own-program.ts';
import type { LoadStatistics, Load } from './loads.ts';
import type { BenchmarkTarget } from './target.ts';
import { nextMessage, startProgram } from './target.ts';

interface DevCluster {
  readonly dev: ChildProcess;
  readonly replicas: readonly { readonly pid: number; readonly client: string }[];
}

interface Keys {
  readonly secret: string;
  readonly endpoints: readonly string[];
}

const { flags, file } = ownProgram('kvpaxos');

async function start(dir: string, ...extraArgs: readonly string[]): Promise<DevCluster> {
  const argv = [...flags, file, 'dev', '--dir', dir, '--json', ...extraArgs];
  const dev = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
  const [line] = (await once(createInterface(dev.stdout), 'line')) as [string];
  const { replicas } = JSON.parse(line) as Pick<DevCluster, 'replicas'>;
  return { dev, replicas };
}

async function stopProcess(process: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  process.kill(signal);
  await once(process, 'close');
}

/** Generates encryption keys for a stopped cluster. */
function generateKeys(dir: string): Keys {
  const configs = [0, 1, 2].map((id) => join(dir, `r${String(id)}.yaml`));
  const argv = [...flags, file, 'keygen', '--json', ...configs];
  return JSON.parse(execFileSync(process.execPath, argv, { encoding: 'utf8' })) as Keys;
}

export async function startKvpaxos(dir: string, isEncrypted: boolean): Promise<BenchmarkTarget> {
  let { dev, replicas } = await start(dir, '--port', '0');
  let keys: Keys | null = null;
  if (isEncrypted) {
    await stopProcess(dev, 'SIGINT');
    keys = generateKeys(dir);
    ({ dev, replicas } = await start(dir));
  }
  const endpoints = keys?.endpoints ?? replicas.map(({ client }) => client);
  const secret = keys === null ? [] : [keys.secret];
  const clients = await startProgram('load-kvpaxos', [endpoints.join(','), ...secret]);
  const load = async (request: Load): Promise<unknown> => {
    clients.send(request);
    return nextMessage(clients);
  };
  const pidsByRole = async (matches: (role: string) => boolean): Promise<number[]> => {
    const cluster = await findCluster(endpoints, 10_000, keys?.secret);
    const statuses = [...(await cluster.statuses(10_000)).values()];
    cluster.close();
    return statuses.flatMap((status) =>
      status !== null && matches(status.role) ? [status.pid] : [],
    );
  };
  return {
    name: isEncrypted ? 'kvpaxos encrypted' : 'kvpaxos',
    measure: async (kind, count, seconds) =>
      (await load({ kind, clients: count, seconds })) as LoadStatistics,
    followers: () => pidsByRole((role) => role === 'follower'),
    outage: async () => {
      const [pid = 0] = await pidsByRole((role) => role === 'leader');
      return (await load({ kind: 'outage', pid })) as number;
    },
    stop: async () => {
      await stopProcess(clients, 'SIGTERM');
      await stopProcess(dev, 'SIGINT');
    },
  };
}
