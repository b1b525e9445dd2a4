// Measures the median write latency in each second before and after the leader is killed. The
// client writes at a fixed rate without waiting for responses. `kvpaxos dev` restarts the killed
// replica.
// Usage: npm run bench -- failover [puts per second,…]

import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connect } from '../src/kvpaxos/runtime/client/connect.ts';

const SECONDS = 20;
const KILL_AFTER_SECONDS = 5;

interface DevClusterInfo {
  readonly leader: number;
  readonly replicas: readonly { readonly pid: number; readonly client: string }[];
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? NaN;
}

async function measure(rate: number): Promise<readonly number[]> {
  const dir = mkdtempSync(join(tmpdir(), 'kvpaxos-failover-'));
  const program = fileURLToPath(new URL('../src/cli/kvpaxos.ts', import.meta.url));
  const argv = [...process.execArgv, program, 'dev', '--dir', dir, '--port', '0', '--json'];
  const dev = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
  const [line] = (await new Promise<readonly unknown[]>((resolve) => {
    createInterface(dev.stdout).once('line', (...args: unknown[]) => resolve(args));
  })) as [string];
  const { leader, replicas } = JSON.parse(line) as DevClusterInfo;
  const client = await connect({
    endpoints: replicas.map((replica) => replica.client),
    timeoutMs: 60_000,
  });
  const latencies = Array.from({ length: SECONDS }, (): number[] => []);
  const pending: Promise<void>[] = [];
  const startMs = performance.now();
  for (let index = 0; index < SECONDS * rate; index++) {
    const dueMs = (index * 1000) / rate;
    await wait(Math.max(0, startMs + dueMs - performance.now()));
    if (index === KILL_AFTER_SECONDS * rate) process.kill(replicas[leader]?.pid ?? 0, 'SIGKILL');
    const put = client.put(`k${String(index % 100)}`, String(index)).then(() => {
      latencies[Math.floor(dueMs / 1000)]?.push(performance.now() - startMs - dueMs);
    });
    pending.push(put);
  }
  await Promise.all(pending);
  await client.close();
  const exit = new Promise((resolve) => dev.once('close', resolve));
  dev.kill('SIGINT');
  await exit;
  rmSync(dir, { recursive: true });
  return latencies.map(median);
}

const rates = (process.argv[2] ?? '20,50').split(',').map(Number);
console.log(
  `median latency in ms for each second; the leader is killed after ${String(KILL_AFTER_SECONDS)} s`,
);
for (const rate of rates) {
  const medians = await measure(rate);
  console.log(`${String(rate)} puts/s: ${medians.map((ms) => ms.toFixed(0)).join(' ')}`);
}
