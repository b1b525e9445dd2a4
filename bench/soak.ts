// Soak test for kvpaxos. Replicas run in separate network namespaces under a fixed request rate,
// with one fault at a time: kills, pauses, partitions, silent outages and full disks. Finally, all
// replicas are killed at once and every acknowledged write is read back.
//
// Exits with code 1 on a lost write, a linearizability violation, an unexpected replica exit or
// memory growth, and with code 2 if a verdict is unknown.
//
// Usage: npm run bench -- soak [--minutes 10] [--seed 1] [--rate 300] [--dead] [--pages N]
// --dead: keep one replica down throughout instead of injecting faults.
// --pages: retain at most N completed keys, so that data growth does not look like a memory leak.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { findCluster } from '../src/kvpaxos/runtime/client/cluster.ts';
import type { KvClient } from '../src/kvpaxos/runtime/client/connect.ts';
import { connect } from '../src/kvpaxos/runtime/client/connect.ts';
import { setup } from '../test/setup/programs.ts';
import { Load } from './soak/load.ts';
import { endpointsOf, Machine } from './soak/machine.ts';
import { memoryTrend, growthOf, watchMemory } from './soak/memory.ts';
import { makeNetwork } from './soak/network.ts';
import type { FaultImpact } from './soak/faults.ts';
import { runFaultCycle, FAULTS, HEADINGS, summarizeImpacts } from './soak/faults.ts';

const REPLICAS = 3;
const CLIENTS = 8;

/** The timeout is longer than any fault, so every request should get a response. */
const TIMEOUT_MS = 120_000;

/** The target duration of one fault cycle. Short soak tests use shorter cycles. */
const FAULT_CYCLE_MS = 20_000;

const { values: flags } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    dead: { type: 'boolean', default: false },
    pages: { type: 'string', default: 'Infinity' },
    // A replica's memory grows until its first snapshot. At this request rate, that snapshot occurs
    // during warm-up, so the growth is not mistaken for a leak.
    rate: { type: 'string', default: '300' },
  },
});
const print = (line: string): void => console.log(line);
const log = (line: string): void => console.error(line);

async function soak(machines: readonly Machine[], clients: readonly KvClient[]): Promise<number> {
  const connection = await findCluster(endpointsOf(REPLICAS), TIMEOUT_MS);
  const load = new Load(clients, log, Number(flags.pages));
  const memory = watchMemory(machines);
  const running = load.run(Number(flags.rate));
  const totalMs = Number(flags.minutes) * 60_000;
  const faults = Math.max(FAULTS.length, Math.round(totalMs / FAULT_CYCLE_MS));
  const faultContext = {
    machines,
    load,
    connection,
    seed: Number(flags.seed),
    forMs: totalMs / faults,
  };
  const impacts: FaultImpact[] = [];
  if (flags.dead) {
    await machines[1]?.stop();
    await wait(totalMs);
  } else {
    print(HEADINGS);
    for (let index = 0; index < faults; index++) {
      const impact = await runFaultCycle(index, faultContext);
      impacts.push(impact);
      print(impact.line);
    }
  }
  await load.finish();
  await running;
  memory.stop();
  connection.close();
  for (const machine of machines) machine.kill();
  await load.readBack();

  if (impacts.length > 0) summarizeImpacts(impacts).forEach(print);
  const { tally } = load;
  print(`${String(tally.requests)} requests, ${String(tally.failedRequests)} without a response`);
  print(`${String(tally.acknowledged)} acknowledged writes, ${String(tally.lost)} lost`);
  print(`${String(await load.countKeys())} keys at the end`);
  const { linearizable, violations, undecided } = tally;
  print(
    `${String(linearizable + violations + undecided)} histories, ${String(violations)} not linearizable, ${String(undecided)} not known`,
  );
  const failures = machines.reduce((sum, machine) => sum + machine.failures, 0);
  print(`${String(failures)} unexpected replica exits`);
  let isFlat = true;
  for (const [id, samples] of memory.samples.entries()) {
    const peak = Math.max(0, ...samples.map(({ mib }) => mib));
    const growth = growthOf(samples);
    const trend = memoryTrend(samples).map((mib) => mib.toFixed(0));
    print(`r${String(id)}: ${peak.toFixed(0)} MiB peak; over time: ${trend.join(' ')}`);
    if (growth === null || (id < REPLICAS - 1 && !flags.dead)) continue;
    isFlat &&= growth.isFlat;
    print(
      `    ${growth.firstMib.toFixed(0)} MiB after warm-up, ${growth.lastMib.toFixed(0)} MiB at the end: ${growth.isFlat ? 'flat' : 'growing'}`,
    );
  }
  if (tally.lost + violations + failures > 0 || !isFlat) return 1;
  return undecided > 0 ? 2 : 0;
}

const removePrograms = await setup();
const directory = mkdtempSync(join(tmpdir(), 'kvpaxos-soak-'));
makeNetwork(REPLICAS);
const machines = Array.from(
  { length: REPLICAS },
  (_, id) => new Machine(id, { count: REPLICAS, directory, hasSmallDisk: id === 0, log }),
);
try {
  await Promise.all(machines.map((machine) => machine.start()));
  const endpoints = endpointsOf(REPLICAS);
  const clients = await Promise.all(
    Array.from({ length: CLIENTS }, () => connect({ endpoints, timeoutMs: TIMEOUT_MS })),
  );
  process.exitCode = await soak(machines, clients);
  for (const client of clients) await client.close();
} finally {
  for (const machine of machines) await machine.stop();
  rmSync(directory, { recursive: true, force: true });
  removePrograms();
}
