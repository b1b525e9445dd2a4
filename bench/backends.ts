// Compares campaign throughput with local workers and with the same number of workers on a private
// Redis server. The backends alternate, so background load affects both equally. Exits with code 1
// if their results differ.
// Usage: npm run bench -- backends [cases] [workers] [rounds]

import { tmpdir } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { parseRedisAddress } from '../src/runner/queue/address.ts';
import { fingerprintOf } from '../src/runner/queue/fingerprint.ts';
import { redisBackend } from '../src/runner/queue/redis-backend.ts';
import { VERSION } from '../src/runner/version.ts';
import { workerPool } from '../src/runner/workers/worker-pool.ts';
import type { Backend } from '../src/lab/campaign/execution/backend.ts';
import type { CampaignResult } from '../src/lab/campaign/campaign.ts';
import { runCampaign } from '../src/lab/campaign/campaign.ts';
import { DEFAULT_LIMITS } from '../src/lab/generate/generate.ts';
import { LINEARIZABLE } from '../src/lab/scenario/guarantee.ts';
import { CORRECT_STORE } from '../src/kvpaxos/testing/registry.ts';
import { startRedis } from '../test/cli/queue/redis.ts';
import { spawnLinlab, until } from '../test/cli/child-processes.ts';

const [cases = '2000', workers = '2', rounds = '3'] = process.argv.slice(2);
const settings = { seed: 7, replicas: 3, limits: DEFAULT_LIMITS, guarantees: LINEARIZABLE };
const task = { ...settings, system: 'kvpaxos', statesMax: null };
/** The first warm-up case index, far above any index that the campaign uses. */
const FIRST_WARM_UP_CASE = 1e9;

/** Runs enough cases to warm up every worker. */
async function warmUp(backend: Backend): Promise<void> {
  const starts = Array.from(
    { length: 6 * Number(workers) },
    (_, index) => FIRST_WARM_UP_CASE + index * 16,
  );
  await Promise.all(
    starts.map((start) =>
      backend.run(
        Array.from({ length: 16 }, (_, index) => start + index),
        null,
      ),
    ),
  );
}

async function runOnBackend(backend: Backend): Promise<CampaignResult> {
  await warmUp(backend);
  return runCampaign({
    ...settings,
    system: CORRECT_STORE,
    host: 'sim',
    casesMax: Number(cases),
    secondsMax: null,
    plateauCases: null,
    plateauChance: null,
    shard: { index: 1, of: 1 },
    backend,
    before: null,
    signal: new AbortController().signal,
    onProgress: () => undefined,
    statesMax: null,
    onUnknown: () => undefined,
    findingsMax: null,
    onFinding: () => undefined,
    onState: () => undefined,
  });
}

const redis = await startRedis();
const fingerprint = await fingerprintOf(CORRECT_STORE, task);

async function runOnRedis(round: number): Promise<CampaignResult> {
  const argv = ['worker', '--backend', redis.url, '--workers', '1'];
  const workerProcesses = Array.from({ length: Number(workers) }, () =>
    spawnLinlab(tmpdir(), ...argv),
  );
  await until(() =>
    workerProcesses.every((worker) => worker.stderr().includes('waiting for cases')),
  );
  const job = { ...task, campaign: `round${String(round)}`, version: VERSION, fingerprint };
  const result = await runOnBackend(
    await redisBackend(parseRedisAddress(redis.url), job, () => undefined),
  );
  for (const worker of workerProcesses) worker.kill('SIGTERM');
  for (const worker of workerProcesses) await worker.ended;
  return result;
}

const runLocally = (): Promise<CampaignResult> =>
  runOnBackend(workerPool(Number(workers), { ...task, cwd: tmpdir() }));

function haveSameResults(left: CampaignResult, right: CampaignResult): boolean {
  return isDeepStrictEqual(
    { ...left, casesPerSecond: 0, realSeconds: 0 },
    { ...right, casesPerSecond: 0, realSeconds: 0 },
  );
}

let isEqual = true;
const seconds = { local: 0, redis: 0 };
for (let round = 0; round < Number(rounds); round++) {
  const local = await runLocally();
  const queued = await runOnRedis(round);
  isEqual &&= haveSameResults(local, queued);
  seconds.local += Number(cases) / local.casesPerSecond;
  seconds.redis += Number(cases) / queued.casesPerSecond;
  const rates = [local, queued].map(({ casesPerSecond }) => casesPerSecond.toFixed(0));
  console.log(`round ${String(round + 1)}: local ${rates[0] ?? ''}/s, Redis ${rates[1] ?? ''}/s`);
}
await redis.stop();
const ratio = (seconds.local / seconds.redis).toFixed(2);
console.log(`${workers} workers on Redis: ${ratio} x the throughput of local workers`);
console.log(isEqual ? 'campaign results match' : 'campaign results DIFFER');
process.exitCode = isEqual ? 0 : 1;
