// Compares kvpaxos throughput for large values with two baselines: three processes that sync the
// same bytes to disk, and three that receive them over loopback. The measurements alternate so that
// background load affects them equally.
// Usage: npm run bench -- values [--rounds 5] [--values 200] [--writers 16]

import type { ChildProcess } from 'node:child_process';
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import type { ClusterConnection } from '../src/kvpaxos/runtime/client/cluster.ts';
import { findCluster } from '../src/kvpaxos/runtime/client/cluster.ts';
import type { KvClient } from '../src/kvpaxos/runtime/client/connect.ts';
import { connect } from '../src/kvpaxos/runtime/client/connect.ts';
import { ownProgram } from '../test/setup/own-program.ts';
import { setup } from '../test/setup/programs.ts';
import type { TransferRequest } from './carrier.ts';

const REPLICAS = 3;
const VALUE_BYTES = 1 << 20;
/** Writes cycle through this many keys. */
const KEYS = 64;

const { values: flags } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    values: { type: 'string', default: '200' },
    writers: { type: 'string', default: '16' },
  },
});
const count = Number(flags.values);

/** Writes `count` values in total, with one put in flight per writer. */
async function put(writers: readonly KvClient[]): Promise<void> {
  let last = 0;
  const write = async (writer: KvClient, index: number): Promise<void> => {
    const value = String(index).padEnd(VALUE_BYTES, 'x');
    while (last < count) await writer.put(`key-${String(last++ % KEYS)}`, value);
  };
  await Promise.all(writers.map(write));
}

async function runBaseline(
  baselineProcesses: readonly ChildProcess[],
  by: TransferRequest['by'],
): Promise<void> {
  const request: TransferRequest = { by, bytes: count * VALUE_BYTES };
  await Promise.all(
    baselineProcesses.map((child) => {
      child.send(request);
      return once(child, 'message');
    }),
  );
}

/** Runs a transfer of all values and returns its throughput in MB/s. */
async function measureThroughput(transfer: () => Promise<void>): Promise<number> {
  const startMs = performance.now();
  await transfer();
  return (count * VALUE_BYTES) / 1000 / (performance.now() - startMs);
}

/** Returns the replicas' promised ballots, which change whenever the leader does. */
async function ballots(cluster: ClusterConnection): Promise<string> {
  const statuses = [...(await cluster.statuses(10_000)).values()];
  return statuses.map((status) => status?.promised).join(' ');
}

async function measure(
  endpoints: readonly string[],
  baselineProcesses: readonly ChildProcess[],
): Promise<void> {
  const cluster = await findCluster(endpoints, 10_000);
  const connections = Array.from({ length: Number(flags.writers) }, () =>
    connect({ endpoints, timeoutMs: 60_000 }),
  );
  const writers = await Promise.all(connections);
  const before = await ballots(cluster);
  const ratios: number[] = [];
  console.log('MB/s:    store     disk loopback    store / slower baseline');
  for (let round = 0; round < Number(flags.rounds); round++) {
    const store = await measureThroughput(() => put(writers));
    const disk = await measureThroughput(() => runBaseline(baselineProcesses, 'disk'));
    const loopback = await measureThroughput(() => runBaseline(baselineProcesses, 'loopback'));
    const ratio = store / Math.min(disk, loopback);
    ratios.push(ratio);
    const rates = [store, disk, loopback].map((rate) => rate.toFixed(0).padStart(9)).join('');
    console.log(`     ${rates}    ${ratio.toFixed(2)}`);
  }
  const median = ratios.toSorted((a, b) => a - b)[Math.floor(ratios.length / 2)] ?? NaN;
  const isSameLeader = before === (await ballots(cluster));
  console.log(
    `median ${median.toFixed(2)}; the leader ${isSameLeader ? 'did not change' : 'changed'}`,
  );
  for (const writer of writers) await writer.close();
  cluster.close();
}

const removePrograms = await setup();
const directory = mkdtempSync(join(tmpdir(), 'kvpaxos-values-'));
const { flags: nodeFlags, file } = ownProgram('kvpaxos');
const argv = [...nodeFlags, file, 'dev', '--dir', directory, '--port', '0', '--json'];
const dev = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
const [line] = (await once(createInterface(dev.stdout), 'line')) as [string];
const { replicas } = JSON.parse(line) as {
  readonly replicas: readonly { readonly client: string }[];
};
const baselineProcesses = Array.from({ length: REPLICAS }, (_, index) =>
  fork(new URL('carrier.ts', import.meta.url), [join(directory, `carrier-${String(index)}`)]),
);
try {
  await measure(
    replicas.map(({ client }) => client),
    baselineProcesses,
  );
} finally {
  for (const child of baselineProcesses) child.kill();
  dev.kill('SIGINT');
  await once(dev, 'close');
  rmSync(directory, { recursive: true });
  removePrograms();
}
