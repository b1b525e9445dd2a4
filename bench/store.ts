// Compares kvpaxos with etcd and with a baseline that replicates without a consensus protocol. Each
// runs three local processes and syncs a write on two of them before responding. The load uses
// 100-byte values and eight connections. The stores alternate so that background load affects them
// equally, and only their ratios are meaningful. Writes a table and a chart.
// Usage: npm run bench -- store [--rounds 3] [--turns 3] [--seconds 3] [--out reports/store]

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { setup } from '../test/setup/programs.ts';
import type { BenchmarkTarget } from './store/target.ts';
import { watchStealTime } from './store/steal-time.ts';

const { values: flags } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    turns: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '3' },
    out: { type: 'string', default: 'reports/store' },
  },
});
const seconds = Number(flags.seconds);
const rounds = Number(flags.rounds);
const turns = Number(flags.turns);

/**
 * JIT warm-up takes this long with four busy processes on two cores. Every store gets the same
 * time.
 */
const WARM_UP_SECONDS = 8;

const LOADS = [
  { kind: 'put', clients: 64 },
  { kind: 'put', clients: 256 },
  { kind: 'get', clients: 64 },
  { kind: 'get', clients: 256 },
  // Single-client latency is measured last, when the JIT compiler has finished.
  { kind: 'put', clients: 1 },
] as const;

/** Samples indexed by table row, then by store name. */
type Measurements = Map<string, Map<string, number[]>>;

function addSample(measurements: Measurements, row: string, store: string, value: number): void {
  const stores = measurements.get(row) ?? new Map<string, number[]>();
  measurements.set(row, stores);
  stores.set(store, [...(stores.get(store) ?? []), value]);
}

async function measurePass(
  targets: readonly BenchmarkTarget[],
  measurements: Measurements,
): Promise<void> {
  for (const { kind, clients } of LOADS) {
    for (const target of targets) {
      const { rate, p50, p99 } = await target.measure(kind, clients, seconds);
      const load = `${kind}s, ${String(clients)} client${clients === 1 ? '' : 's'}`;
      if (clients > 1) addSample(measurements, `${load}: ops/s`, target.name, rate);
      if (clients === 1) addSample(measurements, `${load}: p50 ms`, target.name, p50);
      if (kind === 'put' && clients === 64)
        addSample(measurements, `${load}: p99 ms`, target.name, p99);
      const figures = `${rate.toFixed(0)}/s, p50 ${p50.toFixed(2)} ms, p99 ${p99.toFixed(2)} ms`;
      console.log(`${load}: ${target.name} ${figures}`);
    }
  }
}

/**
 * Records the mean of several passes over the stores, because a shared machine's speed varies by
 * more than the cost of encryption. Every other pass runs in reverse order, so that one store's
 * leftover background work does not always slow the same successor.
 */
async function measureRound(
  targets: readonly BenchmarkTarget[],
  measurements: Measurements,
): Promise<void> {
  const round: Measurements = new Map();
  for (let turn = 0; turn < turns; turn++) {
    await measurePass(turn % 2 === 0 ? targets : targets.toReversed(), round);
  }
  for (const [row, stores] of round) {
    for (const [store, values] of stores) {
      addSample(
        measurements,
        row,
        store,
        values.reduce((sum, value) => sum + value) / values.length,
      );
    }
  }
}

/** Measures put throughput with one follower paused, relative to a healthy cluster. */
async function measurePausedFollower(
  targets: readonly BenchmarkTarget[],
  measurements: Measurements,
): Promise<void> {
  for (const { name, measure, followers } of targets) {
    const [followerPid] = (await followers?.()) ?? [];
    if (followerPid === undefined) continue;
    const healthy = await measure('put', 64, seconds);
    process.kill(followerPid, 'SIGSTOP');
    const { rate } = await measure('put', 64, seconds);
    process.kill(followerPid, 'SIGCONT');
    addSample(
      measurements,
      'puts, 64 clients: a follower stopped / healthy',
      name,
      rate / healthy.rate,
    );
  }
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const [low, high] = [Math.ceil(sorted.length / 2) - 1, Math.floor(sorted.length / 2)];
  return ((sorted[low] ?? NaN) + (sorted[high] ?? NaN)) / 2;
}

const formatValue = (value: number): string => value.toFixed(value < 10 ? 2 : 0);

/** Formats the median and range of the per-round ratios between two stores. */
function formatRatio(numerator: readonly number[], others: readonly number[]): string {
  const ratios = numerator.flatMap((value, round) => {
    const other = others[round];
    return other === undefined ? [] : [value / other];
  });
  if (ratios.length === 0) return '';
  const range = [Math.min(...ratios), Math.max(...ratios)].map((end) => end.toFixed(2)).join('–');
  return `${median(ratios).toFixed(2)} (${range})`;
}

function renderTable(measurements: Measurements, names: readonly string[]): string {
  const headers = ['', ...names, 'kvpaxos / etcd', 'encrypted / unencrypted'];
  const rows = [...measurements].map(([row, stores]) => {
    const cells = names.map((name) => {
      const values = stores.get(name);
      return values === undefined ? '' : formatValue(median(values));
    });
    const ratio = (numerator: string, other: string): string =>
      formatRatio(stores.get(numerator) ?? [], stores.get(other) ?? []);
    return [row, ...cells, ratio('kvpaxos', 'etcd'), ratio('kvpaxos encrypted', 'kvpaxos')];
  });
  const lines = [headers, headers.map(() => '---'), ...rows];
  return lines.map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

const COLORS = ['#2563eb', '#60a5fa', '#a3a3a3', '#ea580c'];

/** Renders an SVG bar chart in which each table row has its own scale. */
function renderChart(measurements: Measurements, names: readonly string[]): string {
  const rowHeight = 24 + names.length * 16;
  const bars = [...measurements].flatMap(([row, stores], rowIndex) => {
    const medians = names.map((name) => median(stores.get(name) ?? []));
    const maxValue = Math.max(...medians.filter((value) => !Number.isNaN(value)));
    const top = 12 + rowIndex * rowHeight;
    const title = `<text x="8" y="${String(top + 8)}" font-weight="bold">${row}</text>`;
    const elements = medians.flatMap((value, index) => {
      if (Number.isNaN(value)) return [];
      const y = top + 14 + index * 16;
      const width = ((value / maxValue) * 420).toFixed(1);
      const color = COLORS[index] ?? 'black';
      return [
        `<rect x="150" y="${String(y)}" width="${width}" height="12" fill="${color}"/>`,
        `<text x="8" y="${String(y + 10)}">${names[index] ?? ''}</text>`,
        `<text x="${String(155 + Number(width))}" y="${String(y + 10)}">${formatValue(value)}</text>`,
      ];
    });
    return [title, ...elements];
  });
  const height = 12 + measurements.size * rowHeight;
  const head = `<svg xmlns="http://www.w3.org/2000/svg" width="640" height="${String(height)}" font-family="sans-serif" font-size="11">`;
  return [head, '<rect width="100%" height="100%" fill="white"/>', ...bars, '</svg>', ''].join(
    '\n',
  );
}

const removePrograms = await setup();
// These modules resolve program paths on import, so they must load after `setup()`.
const { startKvpaxos } = await import('./store/kvpaxos.ts');
const { startCeiling } = await import('./store/ceiling.ts');
const { startEtcd } = await import('./store/etcd.ts');

async function startAll(dir: string, etcdLoadProgram: string | null): Promise<BenchmarkTarget[]> {
  return [
    await startKvpaxos(join(dir, 'plain'), false),
    await startKvpaxos(join(dir, 'keyed'), true),
    await startCeiling(dir),
    ...(etcdLoadProgram === null ? [] : [await startEtcd(dir, etcdLoadProgram)]),
  ];
}

const etcdLoadProgram = process.env['ETCD_LOAD'] ?? null;
if (etcdLoadProgram === null) {
  console.log(
    'Skipping etcd. To measure it, set ETCD_LOAD to an executable of store/load-etcd.go.',
  );
}
const describeStealTime = watchStealTime();
const measurements: Measurements = new Map();
let names: readonly string[] = [];
for (let round = 0; round < rounds; round++) {
  const dir = mkdtempSync(join(tmpdir(), 'bench-store-'));
  const targets = await startAll(dir, etcdLoadProgram);
  names = targets.map(({ name }) => name);
  try {
    // Warm up the JIT compiler and discard the results.
    for (const target of targets) await target.measure('put', 64, WARM_UP_SECONDS);
    await measureRound(targets, measurements);
    await measurePausedFollower(targets, measurements);
    for (const { name, outage } of targets) {
      if (outage === undefined) continue;
      addSample(measurements, 'ms without puts after SIGKILL of the leader', name, await outage());
    }
  } finally {
    for (const target of targets) await target.stop();
    rmSync(dir, { recursive: true });
  }
}
removePrograms();
const table = renderTable(measurements, names) + describeStealTime();
mkdirSync(dirname(flags.out), { recursive: true });
writeFileSync(`${flags.out}.md`, table);
writeFileSync(`${flags.out}.svg`, renderChart(measurements, names));
console.log(`\n${table}\nwritten to ${flags.out}.md and ${flags.out}.svg`);
