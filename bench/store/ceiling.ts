// Starts the baseline that replicates without a consensus protocol, and its load generator.

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { claimPorts } from '../../src/platform/ports.ts';
import type { LoadStatistics } from './loads.ts';
import type { BenchmarkTarget } from './target.ts';
import { nextMessage, startProgram } from './target.ts';

export async function startCeiling(dir: string): Promise<BenchmarkTarget> {
  const endpoints = (await claimPorts(3)).ports.map((port) => `tcp://127.0.0.1:${String(port)}`);
  const [leader = '', ...followers] = endpoints;
  const processes: ChildProcess[] = [];
  const start = async (role: string, endpointList: string): Promise<ChildProcess> => {
    const file = join(dir, `ceiling-${String(processes.length)}`);
    const process = await startProgram('ceiling-process', [role, endpointList, file]);
    processes.push(process);
    return process;
  };
  for (const follower of followers) await start('follower', follower);
  await start('leader', [leader, ...followers].join(','));
  const clients = await start('clients', leader);
  return {
    name: 'without protocol',
    measure: async (kind, count, seconds) => {
      clients.send({ kind, clients: count, seconds });
      return (await nextMessage(clients)) as LoadStatistics;
    },
    stop: async () => {
      const exits = processes.map((child) => once(child, 'close'));
      for (const child of processes) child.kill('SIGKILL');
      await Promise.all(exits);
    },
  };
}
