// Injects the soak test's faults one at a time and measures their effect on client latency.

import { setTimeout as wait } from 'node:timers/promises';
import { hashNumber, mix, newHash } from '../../src/base/hash.ts';
import type { ClusterConnection } from '../../src/kvpaxos/runtime/client/cluster.ts';
import type { Load } from './load.ts';
import type { Machine } from './machine.ts';
import { setPartitioned } from './network.ts';

interface Fault {
  readonly name: string;
  /**
   * The replicas that the fault may target. Replica 2 never exits, so its memory samples cover the
   * whole test.
   */
  readonly targets: readonly number[];
  readonly setActive: (machine: Machine, isOn: boolean) => void;
}

export const FAULTS: readonly Fault[] = [
  { name: 'kill', targets: [0, 1], setActive: (machine, isOn) => isOn && machine.kill() },
  { name: 'pause', targets: [0, 1, 2], setActive: (machine, isOn) => machine.pause(isOn) },
  { name: 'partition', targets: [0, 1, 2], setActive: ({ id }, isOn) => setPartitioned(id, isOn) },
  {
    name: 'silent outage',
    targets: [0, 1, 2],
    setActive: (machine, isOn) => machine.silence(isOn),
  },
  { name: 'full disk', targets: [0], setActive: (machine, isOn) => machine.fill(isOn) },
];

const COLUMN_WIDTHS = [10, 15, 12, 8, 12, 12, 12] as const;
const row = (cells: readonly string[]): string =>
  cells
    .map((cell, column) => cell.padEnd(COLUMN_WIDTHS[column] ?? 0))
    .join('')
    .trimEnd();

export const HEADINGS = row(['at', 'fault', 'replica', 'for', 'p99 before', 'during', 'after']);

const formatMs = (time: number): string => `${time.toFixed(0)} ms`;
const formatSeconds = (time: number): string => `${(time / 1000).toFixed(1)} s`;

const p99 = (latencies: readonly number[]): number =>
  Float64Array.from(latencies).sort()[Math.floor(latencies.length * 0.99)] ?? 0;

/** The latencies before and after one fault, and its formatted table row. */
export interface FaultImpact {
  readonly line: string;
  readonly before: readonly number[];
  readonly after: readonly number[];
}

/**
 * A p99 latency above this counts as slow. Snapshots and disk stalls can exceed it without a fault.
 */
const SLOW_MS = 100;

/** Summarizes latency before faults and after recovery, for comparison. */
export function summarizeImpacts(impacts: readonly FaultImpact[]): string[] {
  return (['before', 'after'] as const).map((when) => {
    const p99PerFault = impacts.map((impact) => p99(impact[when]));
    const slow = p99PerFault.filter((ms) => ms > SLOW_MS).length;
    const pooled = formatMs(p99(impacts.flatMap((impact) => impact[when])));
    const worst = formatMs(Math.max(...p99PerFault));
    return `p99 ${when} faults: ${pooled}; above ${formatMs(SLOW_MS)} for ${String(slow)} of ${String(impacts.length)} faults, worst ${worst}`;
  });
}

export interface FaultContext {
  readonly machines: readonly Machine[];
  readonly load: Load;
  readonly connection: ClusterConnection;
  readonly seed: number;
  /**
   * The duration of one fault cycle, including the fault-free periods before and after the fault.
   */
  readonly forMs: number;
}

async function leaderOf(connection: ClusterConnection): Promise<number | null> {
  const statuses = [...(await connection.statuses(500)).values()];
  return statuses.find((status) => status?.role === 'leader')?.replica ?? null;
}

/** Injects and heals one fault. The `after` latencies start a quarter of a cycle after healing. */
export async function runFaultCycle(index: number, context: FaultContext): Promise<FaultImpact> {
  const { machines, load, connection, seed, forMs } = context;
  const randomBelow = (salt: number, limit: number): number => {
    const hash = newHash();
    for (const value of [seed, index, salt]) mix(hash, value);
    return hashNumber(hash) % limit;
  };
  const fault = FAULTS[index % FAULTS.length];
  if (fault === undefined) throw new Error('FAULTS must not be empty');
  const startMs = performance.now();
  await wait(forMs * 0.3);
  const leader = await leaderOf(connection);
  // If the leader is an allowed target, choose it half of the time. Otherwise, choose at random.
  const isForLeader = leader !== null && fault.targets.includes(leader) && randomBelow(0, 2) === 0;
  const id = isForLeader ? leader : fault.targets[randomBelow(1, fault.targets.length)];
  const victim = machines[id ?? 0];
  if (victim === undefined) throw new Error('The fault targets a replica that does not exist');
  const injectedMs = performance.now();
  fault.setActive(victim, true);
  await wait(forMs * (0.1 + randomBelow(2, 25) / 100));
  fault.setActive(victim, false);
  const healedMs = performance.now();
  const endMs = startMs + forMs;
  await wait(endMs - healedMs);
  const before = load.latencies(startMs, injectedMs);
  const after = load.latencies(healedMs + forMs / 4, endMs);
  const line = row([
    formatSeconds(injectedMs - load.startMs),
    fault.name,
    `r${String(victim.id)}${victim.id === leader ? ' leader' : ''}`,
    formatSeconds(healedMs - injectedMs),
    ...[before, load.latencies(injectedMs, healedMs), after].map((latencies) =>
      formatMs(p99(latencies)),
    ),
  ]);
  return { line, before, after };
}
