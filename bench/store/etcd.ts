// Runs a three-member etcd cluster on this machine, and loads it with the executable in ETCD_LOAD.

import type { ChildProcess } from 'node:child_process';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { claimPorts } from '../../src/platform/ports.ts';
import { LIVE_SETTINGS } from '../../src/kvpaxos/runtime/config.ts';
import type { LoadStatistics } from './loads.ts';
import { CONNECTIONS, KEYS, VALUE, WARM_UP_MS } from './loads.ts';
import type { BenchmarkTarget } from './target.ts';

const run = promisify(execFile);

interface Member {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
}

/** Selects etcd's default heartbeat and election timeouts (`own`) or those of kvpaxos (`equal`). */
type Timers = 'own' | 'equal';

const KVPAXOS_TIMER_FLAGS = [
  `--heartbeat-interval=${String(LIVE_SETTINGS.heartbeatMs)}`,
  `--election-timeout=${String(LIVE_SETTINGS.electionMs)}`,
];

function serve(
  dir: string,
  { name, client, peer }: Member,
  cluster: string,
  timers: Timers,
): ChildProcess {
  const flags = {
    name,
    'data-dir': join(dir, `${name}-${timers}`),
    'listen-client-urls': client,
    'advertise-client-urls': client,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
    'initial-cluster': cluster,
    'log-level': 'error',
  };
  const argv = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
  return spawn('etcd', [...argv, ...(timers === 'own' ? [] : KVPAXOS_TIMER_FLAGS)], {
    stdio: 'ignore',
  });
}

/** Returns the leader's index in `members`, or null if there is no leader. */
async function leaderOf(members: readonly Member[]): Promise<number | null> {
  const leaderChecks = members.map(async ({ client }) => {
    const url = `${client}/v3/maintenance/status`;
    // A paused member accepts the connection but never responds.
    const signal = AbortSignal.timeout(1000);
    const response = await fetch(url, { method: 'POST', body: '{}', signal }).catch(() => null);
    const status = (await response?.json()) as
      | { readonly leader?: string; readonly header: { readonly member_id: string } }
      | undefined;
    return status?.leader !== undefined && status.leader === status.header.member_id;
  });
  const index = (await Promise.all(leaderChecks)).indexOf(true);
  return index === -1 ? null : index;
}

interface Cluster {
  readonly members: readonly Member[];
  readonly processes: readonly ChildProcess[];
}

async function start(dir: string, timers: Timers): Promise<Cluster> {
  const { ports } = await claimPorts(6);
  const members = [0, 1, 2].map((id): Member => {
    const urlAt = (index: number): string => `http://127.0.0.1:${String(ports[index])}`;
    return { name: `n${String(id)}`, client: urlAt(id), peer: urlAt(3 + id) };
  });
  const initialCluster = members.map(({ name, peer }) => `${name}=${peer}`).join(',');
  const processes = members.map((member) => serve(dir, member, initialCluster, timers));
  while ((await leaderOf(members)) === null) await wait(50);
  return { members, processes };
}

async function stopCluster({ processes }: Cluster): Promise<void> {
  const alive = processes.filter(({ exitCode, signalCode }) => (exitCode ?? signalCode) === null);
  const exits = alive.map((child) => once(child, 'close'));
  for (const child of alive) child.kill('SIGKILL');
  await Promise.all(exits);
}

export async function startEtcd(dir: string, program: string): Promise<BenchmarkTarget> {
  let cluster = await start(dir, 'own');
  const load = async (request: object): Promise<unknown> => {
    const { members } = cluster;
    const leader = members[(await leaderOf(members)) ?? 0]?.client ?? '';
    const endpoints = 'pid' in request ? members.map(({ client }) => client).join(',') : leader;
    const loadSettings = {
      connections: CONNECTIONS,
      keys: KEYS,
      valueBytes: VALUE.length,
      warmMs: WARM_UP_MS,
    };
    const { stdout } = await run(program, [
      JSON.stringify({ endpoints, ...loadSettings, ...request }),
    ]);
    return JSON.parse(stdout);
  };
  const pidOf = (index: number): number => cluster.processes[index]?.pid ?? 0;
  return {
    name: 'etcd',
    measure: async (kind, clients, seconds) =>
      (await load({ kind, clients, seconds })) as LoadStatistics,
    followers: async () => {
      const leader = await leaderOf(cluster.members);
      return [0, 1, 2].filter((index) => index !== leader).map(pidOf);
    },
    outage: async () => {
      await stopCluster(cluster);
      cluster = await start(dir, 'equal');
      const pid = pidOf((await leaderOf(cluster.members)) ?? 0);
      return (await load({ kind: 'outage', clients: CONNECTIONS, pid })) as number;
    },
    stop: () => stopCluster(cluster),
  };
}
