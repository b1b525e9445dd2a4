// Compares the simulated LevelDB with the real addons on a disk that fails and recovers.

// @module-tag sampled

import { writeFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deepOnly, runs, sampleOf } from '../../support/runs.ts';
import { SEED } from '../../support/seed.ts';
import { defineSystem } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { CONTROL_FILE } from '../../../src/systems/real/fuse/file-system.ts';
import { currentProcess } from '../../../src/systems/simulated/process.ts';
import { missing } from '../../support/prerequisites.ts';
import { scenarioWith } from './systems.ts';

const PACKAGES = [
  'level',
  'leveldown',
  ...deepOnly('leveldown-5', 'classic-level-1', 'classic-level-2'),
];

/** The fields of a simulated disk, by the command that has the same effect on a real one. */
const DISK_STATES = {
  free: { isFull: false, failing: null },
  fill: { isFull: true },
  'fail write': { failing: 'write' },
  'fail fsync': { failing: 'fsync' },
} as const;
type DiskState = keyof typeof DISK_STATES;
type Step = readonly [disk: DiskState, call: readonly unknown[]];

/** The directory of the node that started last. */
let nodeDir: string | undefined;

/** Real nodes get a disk that can fail only if the scenario has a disk fault. This one comes too late. */
const UNUSED_FAULT = { kind: 'io-error', call: 'write', target: 0, atMs: 1e7, forMs: 1 } as const;

/** A fault in a scenario lasts for a time, and this state must last for exactly one step. */
function setDisk(state: DiskState): void {
  const simulated = currentProcess()?.environment.machines[0]?.disk;
  if (simulated) Object.assign(simulated, DISK_STATES[state]);
  else writeFileSync(`${nodeDir}/../${CONTROL_FILE}`, state, { flag: 'r+' });
}

const system = defineSystem({
  name: 'leveldb-faults',
  model: { name: 'anything', init: () => null, step: () => null },
  operations: { run: { disk: fc.constant<DiskState>('free'), body: fc.constant('') } },
  faults: ['io-error'],
  node: {
    entry: new URL('fixtures/sequences/node.mjs', import.meta.url),
    args({ port, dir }) {
      nodeDir = dir;
      return [port, dir];
    },
  },
  timeoutMs: 60_000,
  async perform({ url, signal }, { disk, body }) {
    setDisk(disk);
    const response = await fetch(url, { method: 'POST', body, signal });
    setDisk('free');
    return response.json();
  },
});

const sizes = fc.oneof(
  fc.array(fc.constantFrom(0, 100, 1000, 1100, 5000, 20_000), { minLength: 1, maxLength: 3 }),
  fc.array(fc.constantFrom(0, 3, 100), { minLength: 100, maxLength: 300 }),
  fc.array(fc.nat(70_000), { minLength: 1, maxLength: 1 }),
);
const write = fc.oneof(
  { weight: 4, arbitrary: fc.tuple(fc.constant('write'), sizes, fc.boolean()) },
  fc.tuple(fc.constant('fillBlock'), fc.nat(9)),
);

/**
 * The real addon's background work must not race with a fault. Only a full disk therefore meets a small
 * write buffer, and there are too few reopenings to start a compaction.
 */
function stepsFor(name: string, bufferBytes: number, faults: DiskState[]): fc.Arbitrary<Step[]> {
  const free = fc.constant<DiskState>('free');
  const disk = fc.oneof({ weight: 4, arbitrary: free }, fc.constantFrom(...faults));
  const writes = fc.array(fc.tuple(disk, write), { minLength: 4, maxLength: 16 });
  return fc
    .tuple(writes, writes)
    .map(([first, second]): Step[] => [
      ['free', ['create', name, bufferBytes]],
      ...first,
      ['free', ['reopen']],
      ...second,
      ['free', ['reopen']],
      ['free', ['finish']],
    ]);
}

async function outcomesOn(host: 'sim' | 'live', steps: readonly Step[]): Promise<unknown[]> {
  const operations = steps.map(([disk, input]) => ({
    kind: 'run',
    disk,
    body: JSON.stringify({ api: 'leveldb-faults', input }),
  }));
  const { history, failures } = await withSystem(system, host, (running) =>
    running.execute(scenarioWith(operations, { faults: [UNUSED_FAULT] })),
  );
  expect(failures).toEqual([]);
  const outputs = history.filter(({ type }) => type !== 'invoke').map(({ output }) => output);
  expect(outputs).toEqual(steps.map(() => expect.any(Array)));
  return outputs;
}

describe.skipIf(missing('fuse'))('on a failing disk, the real addon and the simulated one', () => {
  it.each(sampleOf(PACKAGES))(
    'give the same errors, log bytes and lost keys for generated writes of %s',
    async (name) => {
      const sequences = fc.oneof(
        stepsFor(name, 64 << 10, ['fill']),
        stepsFor(name, 4 << 20, ['fill', 'fail write', 'fail write', 'fail fsync']),
      );
      const steps = fc.sample(sequences, { seed: SEED, numRuns: runs(60, 12) }).flat();
      const simulated = await outcomesOn('sim', steps);
      const real = await outcomesOn('live', steps);
      for (const [at, step] of steps.entries())
        expect(simulated[at], `step ${at}: ${JSON.stringify(step)}`).toEqual(real[at]);
    },
    600_000,
  );
});
