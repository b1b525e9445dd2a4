// Compares `linlab run` of this checkout with that of an earlier one. The two take turns, and each
// turn is a whole command, including its startup. Run `npm run build` in both checkouts first.
// Usage: npm run bench -- campaign EARLIER [rounds] [flags of linlab run]

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { hasProc } from '../src/platform/host.ts';
import type { Cost } from './process-cost.ts';
import { measureNode } from './process-cost.ts';

interface Turn extends Cost {
  readonly cases: number;
  readonly operations: number;
}

interface Build {
  readonly name: string;
  readonly program: string;
  readonly turns: Turn[];
}

const [earlierRoot, rounds = '4', ...flags] = process.argv.slice(2);
if (earlierRoot === undefined || !(Number(rounds) >= 1))
  throw new Error('Usage: npm run bench -- campaign EARLIER [rounds] [flags of linlab run]');
if (!hasProc) throw new Error('This benchmark needs Linux, because it reads /proc.');

function buildIn(name: string, root: string): Build {
  const program = resolve(root, 'dist/cli/linlab.js');
  if (!existsSync(program)) throw new Error(`${program} is missing. Run npm run build in ${root}.`);
  return { name, program, turns: [] };
}

async function takeTurn({ program }: Build, seed: number): Promise<Turn> {
  const directory = mkdtempSync(join(tmpdir(), 'linlab-bench-'));
  try {
    const argv = [program, 'run', '--seed', String(seed), '--json', ...flags];
    const { stdout, ...cost } = await measureNode(argv, directory);
    const { cases, operations, verdicts } = JSON.parse(stdout) as Turn & {
      verdicts?: { unknown: number };
    };
    if (verdicts?.unknown !== 0)
      throw new Error(`${program} did not decide every case: ${stdout.slice(0, 1000)}`);
    return { ...cost, cases, operations };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

const total = (turns: readonly Turn[], field: keyof Turn): number =>
  turns.reduce((sum, turn) => sum + turn[field], 0);

const msPerOperation = (turns: readonly Turn[], field: keyof Cost): number =>
  (1000 * total(turns, field)) / total(turns, 'operations');

function describe(turns: readonly Turn[]): string {
  return [
    `${String(total(turns, 'cases'))} cases`,
    `${String(total(turns, 'operations'))} operations`,
    `${total(turns, 'cpuSeconds').toFixed(1)} CPU s`,
    `${total(turns, 'wallSeconds').toFixed(1)} s elapsed`,
    `${msPerOperation(turns, 'cpuSeconds').toFixed(3)} CPU ms per operation`,
    `peak ${Math.max(...turns.map(({ peakMiB }) => peakMiB)).toFixed(0)} MiB`,
  ].join(', ');
}

const earlier = buildIn('earlier', earlierRoot);
const current = buildIn('current', resolve(import.meta.dirname, '..'));
for (let seed = 1; seed <= Number(rounds); seed++) {
  for (const build of seed % 2 === 1 ? [earlier, current] : [current, earlier]) {
    const turn = await takeTurn(build, seed);
    build.turns.push(turn);
    console.log(`seed ${String(seed)}, ${build.name}: ${describe([turn])}`);
  }
}
for (const { name, turns } of [earlier, current]) console.log(`${name}: ${describe(turns)}`);
const speedup = (field: keyof Cost): string =>
  (msPerOperation(earlier.turns, field) / msPerOperation(current.turns, field)).toFixed(2);
console.log(`speedup: ${speedup('cpuSeconds')} in CPU time, ${speedup('wallSeconds')} elapsed`);
