// Runs the linlab CLI against real systems. Requires etcd and Redis.
// Usage: npm run bench -- systems [broken | healthy | sound | part of a name] [--seed 1] [--cases
// 2000]
//
// `broken` measures detection time, shrunk size and reproduction rate for known bugs. `healthy`
// measures throughput without faults. `sound` checks correct systems for false positives.

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Rate } from '../src/lab/run/rate.ts';
import type { CampaignOutput } from '../src/schemas/output.ts';
import { ownProgram } from '../test/setup/own-program.ts';
import { setup } from '../test/setup/programs.ts';

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { seed: { type: 'string', default: '1' }, cases: { type: 'string', default: '2000' } },
});

interface Target {
  readonly name: string;
  /** The value for `--system`. */
  readonly system: string;
  readonly env?: NodeJS.ProcessEnv;
  /**
   * The number of parallel workers. It can exceed the number of cores, because servers are idle for
   * most of a case.
   */
  readonly workers?: number;
}

function maelstromTarget(file: string, nemesis: string, bug?: string): Target {
  const bugArguments = bug === undefined ? '' : ` -- --bug ${bug}`;
  const bin = `./test/systems/maelstrom/nodes/${file}`;
  const system = `maelstrom -w lin-kv --bin ${bin} --node-count 3 --nemesis ${nemesis}${bugArguments}`;
  return { name: `Maelstrom ${file} ${bug ?? ''}`.trim(), system };
}

const BUGGY_SYSTEMS: readonly Target[] = [
  { name: 'etcd, serializable', system: './examples/etcd.ts', env: { SERIALIZABLE: '1' } },
  { name: 'Redis, manual failover', system: './examples/redis-failover.ts' },
  { name: 'Redis, failover by Sentinel', system: './examples/redis.ts' },
  { name: 'HTTP server', system: './examples/hasty-store.ts' },
  ...['local-reads', 'forgets', 'miscounts', 'truncates', 'half'].map((bug) =>
    maelstromTarget('raft.cjs', 'partition', bug),
  ),
  maelstromTarget('primary.py', 'duplicate', 'repeats'),
];

const CORRECT_SYSTEMS: readonly Target[] = [
  { name: 'etcd', system: './examples/etcd.ts', workers: 6 },
  { name: 'HTTP server', system: './examples/http-store.ts', workers: 6 },
  {
    name: 'Maelstrom maelstrom-node.mjs',
    system:
      'maelstrom -w lin-kv --bin ./examples/maelstrom-node.mjs --node-count 3 --nemesis partition',
  },
  maelstromTarget('raft.cjs', 'partition,pause'),
  maelstromTarget('primary.py', 'partition,duplicate'),
];

const removePrograms = await setup();
const out = mkdtempSync(join(tmpdir(), 'bench-systems-'));

function linlab<Output>(
  { system, env }: Target,
  ...args: readonly (string | number)[]
): Promise<Output> {
  const { flags: nodeFlags, file } = ownProgram('linlab');
  const argv = [...nodeFlags, file, ...args.map(String), '--system', system, '--json'];
  return new Promise((resolve, reject) => {
    execFile(process.execPath, argv, { env: { ...process.env, ...env } }, (error, stdout) => {
      // Exit codes 0 to 2 report a verdict. Any other code is an error.
      if (error === null || error.code === 1 || error.code === 2)
        resolve(JSON.parse(stdout) as Output);
      else reject(new Error(stdout, { cause: error }));
    });
  });
}

const campaign = (target: Target, ...args: readonly (string | number)[]): Promise<CampaignOutput> =>
  linlab(
    target,
    'run',
    '--seed',
    flags.seed,
    '--workers',
    target.workers ?? 1,
    '--out',
    out,
    ...args,
  );

async function broken(target: Target): Promise<string> {
  const { findings, cases, casesPerSecond, host } = await campaign(
    target,
    '--until',
    '1findings,10m',
  );
  const [finding] = findings;
  if (finding === undefined) return `nothing found in ${String(cases)} cases`;
  const { scenario, shrunk, shrinkRuns, shrinkMs } = finding;
  const { rate } = await linlab<{ rate: Rate }>(
    target,
    'replay',
    scenario,
    '--times',
    host === 'live' ? 20 : 50,
  );
  return [
    `found after ${(cases / casesPerSecond).toFixed(1)} s`,
    `${String(shrunk.operations)} operations, ${String(shrunk.faults)} faults, ${String(shrunk.overrides)} message overrides`,
    `shrunk in ${String(shrinkRuns)} runs, ${(shrinkMs / 1000).toFixed(0)} s`,
    `reproduced in ${String(rate.reproduced)} of ${String(rate.runs)} replays`,
  ].join('; ');
}

async function sound(target: Target): Promise<string> {
  const { verdicts, casesPerSecond } = await campaign(target, '--cases', flags.cases);
  return `${JSON.stringify(verdicts)}; ${casesPerSecond.toFixed(1)} cases per second`;
}

async function healthy(target: Target): Promise<string> {
  const args = ['--cases', 50, '--faults', 'none'];
  const { operations, cases, casesPerSecond } = await campaign({ ...target, workers: 1 }, ...args);
  return `${((operations / cases) * casesPerSecond).toFixed(0)} operations per second`;
}

try {
  for (const [measure, systems] of [
    [broken, BUGGY_SYSTEMS],
    [healthy, CORRECT_SYSTEMS.slice(0, 1)],
    [sound, CORRECT_SYSTEMS],
  ] as const) {
    for (const target of systems) {
      const title = `${measure.name} ${target.name}`;
      if (positionals.every((part) => title.includes(part)))
        console.log(`${title}: ${await measure(target)}`);
    }
  }
} finally {
  rmSync(out, { recursive: true });
  removePrograms();
}
