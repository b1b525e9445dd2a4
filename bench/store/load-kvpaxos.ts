// The kvpaxos load generator for `npm run bench -- store`. It runs as a child process controlled
// over IPC.

import { setTimeout as wait } from 'node:timers/promises';
import type { KvClient } from '../../src/kvpaxos/runtime/client/connect.ts';
import { connect, KvError } from '../../src/kvpaxos/runtime/client/connect.ts';
import type { LoadStatistics, Load } from './loads.ts';
import { CONNECTIONS, computeStatistics, keyOf, KEYS, VALUE, WARM_UP_MS } from './loads.ts';

const [, , endpointList = '', secretKey] = process.argv;
const options = {
  endpoints: endpointList.split(','),
  timeoutMs: 60_000,
  ...(secretKey === undefined ? {} : { secretKey }),
};

const connections = await Promise.all(
  Array.from({ length: CONNECTIONS }, async () => connect(options)),
);
const [first] = connections;
for (let index = 0; index < KEYS; index++) await first?.put(keyOf(index), VALUE);

/**
 * Returns whether the operation succeeded. Errors are expected, because sessions can expire while
 * idle or during failover.
 */
async function succeeds(operation: Promise<unknown>): Promise<boolean> {
  try {
    await operation;
    return true;
  } catch (error) {
    if (error instanceof KvError) return false;
    throw error;
  }
}

async function runLoad({
  kind,
  clients,
  seconds,
}: Load & { kind: 'put' | 'get' }): Promise<LoadStatistics> {
  const latencies: number[] = [];
  let isMeasuring = false;
  let isStopped = false;
  const client = async (connection: KvClient, index: number): Promise<void> => {
    for (let keyIndex = index; !isStopped; keyIndex += 7) {
      const startMs = performance.now();
      const key = keyOf(keyIndex);
      const isAcknowledged = await succeeds(
        kind === 'put' ? connection.put(key, VALUE) : connection.get(key),
      );
      if (isMeasuring && isAcknowledged) latencies.push(performance.now() - startMs);
    }
  };
  const running = Array.from({ length: clients }, (_, index) => index).map(async (index) => {
    const connection = connections[index % CONNECTIONS];
    if (connection !== undefined) await client(connection, index);
  });
  await wait(WARM_UP_MS);
  isMeasuring = true;
  const startMs = performance.now();
  await wait(seconds * 1000);
  isMeasuring = false;
  const ms = performance.now() - startMs;
  isStopped = true;
  await Promise.all(running);
  return computeStatistics(latencies, ms);
}

/** Kills the leader and returns the longest gap between acknowledged puts, in milliseconds. */
async function measureOutage(pid: number): Promise<number> {
  let last = performance.now();
  let longest = 0;
  let isStopped = false;
  const running = connections.map(async (connection, index) => {
    while (!isStopped) {
      if (!(await succeeds(connection.put(keyOf(index), VALUE)))) continue;
      longest = Math.max(longest, performance.now() - last);
      last = performance.now();
    }
  });
  await wait(WARM_UP_MS);
  longest = 0;
  process.kill(pid, 'SIGKILL');
  await wait(5000);
  isStopped = true;
  await Promise.all(running);
  return longest;
}

process.on('message', (load: Load) => {
  const measurement = load.kind === 'outage' ? measureOutage(load.pid) : runLoad(load);
  void measurement.then((result) => process.send?.(result));
});
process.on('disconnect', () => process.exit());
process.send?.('ready');
