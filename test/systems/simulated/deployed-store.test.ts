// Runs the server and client that users deploy, in the simulator and as real processes.

import fs from 'node:fs';
import v8 from 'node:v8';
import { expect, it, onTestFinished } from 'vitest';
import { runSmokeTest, SMOKE_TESTS } from '../../../src/builtin/deployed/smoke-tests.ts';
import { FIRST_PROBE_PROCESS } from '../../../src/lab/scenario/size.ts';
import { NODE_LAYER } from '../../../src/kvpaxos/runtime/files/node-layer.ts';
import { Disk } from '../../../src/systems/simulated/fs/disk.ts';
import { Learned } from '../../../src/systems/simulated/learned.ts';
import type { Environment } from '../../../src/systems/simulated/process.ts';
import { simulate } from '../../../src/systems/simulated/simulate.ts';

it.each(SMOKE_TESTS)('the deployed store is linearizable on $host when $title', async (test) => {
  const { judgement, history } = await runSmokeTest(test);
  expect(judgement.verdict, judgement.explanation).toBe('linearizable');
  if (test.host !== 'sim') return;
  // Retries and status queries eventually dislodge a stuck message, so only virtual time reveals it.
  const planned = history.filter((event) => event.process < FIRST_PROBE_PROCESS);
  const prompt = planned.filter(({ type, time = Infinity }) => type === 'ok' && time < 100);
  expect(prompt).toHaveLength(test.scenario.clients.flatMap(({ operations }) => operations).length);
});

async function runSimulated<T>(main: (environment: Environment) => Promise<T>): Promise<T> {
  const options = {
    seed: 1,
    cwd: undefined,
    stepsMax: 1000,
    audits: false,
    findsTemporaryChanges: false,
    journal: null,
  };
  const { result } = await simulate(
    { ...options, learned: new Learned(), onUncaught: String },
    main,
  );
  if (result?.status !== 'fulfilled') throw new Error('the simulation failed', { cause: result });
  return result.value;
}

it("the store's file layer makes new directories, file contents and renames durable", async () => {
  const unsynced = await runSimulated(async ({ sharedDisk }) => {
    const disk = new Disk();
    sharedDisk.mount('/linlab/disk', disk);
    const dir = '/linlab/disk/data';
    await NODE_LAYER.makeDirectory(dir);
    const created = disk.tree.unsynced();
    const file = await NODE_LAYER.create(`${dir}/a`);
    await file.write(Uint8Array.of(1), 0);
    await file.datasync();
    await NODE_LAYER.rename(`${dir}/a`, `${dir}/b`);
    const renamed = disk.tree.unsynced();
    await NODE_LAYER.syncDirectory(dir);
    return { created, renamed, synced: disk.tree.unsynced() };
  });
  expect(unsynced).toEqual({
    created: { changes: 0, files: [] },
    renamed: { changes: 1, files: [] },
    synced: { changes: 0, files: [] },
  });
});

it("a user other than root can write beside a simulated node's directory", async () => {
  const { geteuid } = process;
  onTestFinished(() => void Object.assign(process, { geteuid }));
  process.geteuid = () => 54_321;
  const exists = await runSimulated(async ({ sharedDisk }) => {
    sharedDisk.mount('/linlab/r0', new Disk());
    await fs.promises.writeFile('/linlab/r0.started', '');
    return fs.existsSync('/linlab/r0.started');
  });
  expect(exists).toBe(true);
});

it("heap statistics, which a replica's status includes, are the same in every simulation", async () => {
  const measure = (): Promise<unknown> =>
    Promise.resolve([
      v8.getHeapStatistics(),
      v8.getHeapSpaceStatistics(),
      v8.getHeapCodeStatistics(),
    ]);
  expect(await runSimulated(measure)).toEqual(await runSimulated(measure));
});
