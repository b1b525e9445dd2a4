// Measures worker pool overhead by running the same campaign with a pool and as independent shards.
// Timings include process startup. Exits with code 1 if the case counts differ.
// Usage: npm run bench -- workers [cases] [workers] [rounds]

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseCampaign } from '../src/schemas/output.ts';
import { spawnLinlab } from '../test/cli/child-processes.ts';

const [cases = '40000', workers = '2', rounds = '3'] = process.argv.slice(2);
const directory = mkdtempSync(join(tmpdir(), 'linlab-workers-'));

/** Runs a campaign and returns its case count. */
async function campaign(...argv: string[]): Promise<number> {
  const args = ['--host', 'sim', '--seed', '7', '--cases', cases, '--json', ...argv];
  const run = spawnLinlab(directory, 'run', ...args);
  await run.ended;
  return parseCampaign(run.stdout(), 'linlab run').cases;
}

const runWithPool = (): Promise<number> => campaign('--workers', workers, '--out', 'shared');

/** Runs all shards concurrently, each in an independent process. */
async function runAsShards(): Promise<number> {
  const shards = Array.from({ length: Number(workers) }, (_, index) => {
    const name = `${String(index + 1)}/${workers}`;
    return campaign('--workers', '1', '--shard', name, '--out', `part-${String(index)}`);
  });
  const counts = await Promise.all(shards);
  return counts.reduce((sum, count) => sum + count, 0);
}

async function measure(run: () => Promise<number>): Promise<{ done: number; seconds: number }> {
  const startedAt = performance.now();
  const done = await run();
  return { done, seconds: (performance.now() - startedAt) / 1000 };
}

const seconds = { shared: 0, apart: 0 };
let isEqual = true;
for (let round = 0; round < Number(rounds); round++) {
  const [poolResult, shardResult] = [await measure(runWithPool), await measure(runAsShards)];
  isEqual &&= poolResult.done === shardResult.done;
  seconds.shared += poolResult.seconds;
  seconds.apart += shardResult.seconds;
  const times = [poolResult, shardResult].map((result) => `${result.seconds.toFixed(1)} s`);
  console.log(`round ${String(round + 1)}: pool ${times[0] ?? ''}, shards ${times[1] ?? ''}`);
}
rmSync(directory, { recursive: true, force: true });
const ratio = (seconds.apart / seconds.shared).toFixed(2);
console.log(`${workers} workers: ${ratio} x as fast as ${workers} independent shards`);
console.log(isEqual ? 'equal numbers of cases' : 'DIFFERENT numbers of cases');
process.exitCode = isEqual ? 0 : 1;
