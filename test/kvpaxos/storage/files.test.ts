// Crash consistency tests for the file-backed disk. Data that was reported durable must survive a
// crash or an I/O error at any file operation.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { mixInt, hashToUnitInterval } from '../../../src/base/hash.ts';
import type { FilesOptions } from '../../../src/kvpaxos/runtime/files/files.ts';
import { formatFiles, openFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import type { RecoveredRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type {
  DiskEvent,
  DiskWrite,
  InitialDiskContents,
  Recovery,
} from '../../../src/kvpaxos/storage/disk.ts';
import { acceptance, IDENTITY, promise, snapshotOf } from './arbitrary.ts';
import type { Fault, FaultyLayer } from './faulty-layer.ts';
import { withFaultInjection } from './faulty-layer.ts';
import type { RandomInt, MemoryLayer } from './memory-layer.ts';
import { memoryLayer } from './memory-layer.ts';
import { runs } from '../../support/runs.ts';

const INITIAL_CONTENTS: InitialDiskContents = { records: [IDENTITY], snapshot: snapshotOf(1, 1) };
const noLock = (): Promise<() => Promise<void>> => Promise.resolve(() => Promise.resolve());

function optionsFor(layer: MemoryLayer | FaultyLayer): FilesOptions {
  return { layer, lock: noLock, segmentBytes: 2048 };
}

/** The test workload. All writes of a step complete before the next step starts. */
const STEPS: readonly (readonly DiskWrite[])[] = [
  [
    { kind: 'persist', records: [promise(1)], upTo: 1 },
    { kind: 'persist', records: [acceptance(0), acceptance(1)], upTo: 3 },
  ],
  [{ kind: 'persist', records: [acceptance(2, 'x'.repeat(1500))], upTo: 4 }],
  [
    { kind: 'save-snapshot', snapshot: snapshotOf(2, 1) },
    { kind: 'persist', records: [acceptance(3)], upTo: 5 },
  ],
  [
    { kind: 'rewrite', records: [IDENTITY, promise(1), acceptance(2), acceptance(3)] },
    { kind: 'persist', records: [promise(2)], upTo: 6 },
  ],
  [
    { kind: 'save-snapshot', snapshot: snapshotOf(4, 1) },
    { kind: 'persist', records: [acceptance(4)], upTo: 7 },
  ],
];

/** The expected log contents after `upTo` records have been submitted. */
interface State {
  readonly upTo: number;
  readonly records: readonly RecoveredRecord[];
}

interface WorkloadResult {
  /** The states that recovery may return: the last durable state and every later one. */
  readonly possibleStates: readonly State[];
  /** The slot of the last snapshot that was reported durable. */
  readonly slot: number;
  readonly hasFailed: boolean;
}

function applyWrite({ records, upTo }: State, write: DiskWrite): State {
  switch (write.kind) {
    case 'persist':
      return { records: [...records, ...write.records], upTo: write.upTo };
    case 'rewrite':
      return { records: write.records, upTo };
    case 'save-snapshot':
      return { records, upTo };
  }
}

/** Runs the workload until it finishes or the disk fails. */
async function runWorkload(
  layer: FaultyLayer,
  records: readonly RecoveredRecord[],
): Promise<WorkloadResult> {
  const events: DiskEvent[] = [];
  const states: State[] = [{ records, upTo: 0 }];
  const failed = (): boolean => events.some(({ kind }) => kind === 'disk-failed');
  let hasFailed = false;
  try {
    const report = (event: DiskEvent): void => void events.push(event);
    const { disk, settled, close } = await openFiles('/disk', report, optionsFor(layer));
    for (const step of STEPS) {
      if (failed()) break;
      for (const write of step) {
        disk.write(write);
        states.push(applyWrite(states.at(-1) ?? { records, upTo: 0 }, write));
      }
      await settled();
    }
    await close();
  } catch {
    hasFailed = true;
  }
  let durable = 0;
  let slot = 1;
  for (const event of events) {
    if (event.kind === 'durable') durable = event.upTo;
    if (event.kind === 'snapshot-durable') ({ slot } = event);
  }
  const possibleStates = states.filter(({ upTo }) => upTo >= durable);
  return { possibleStates, slot, hasFailed: hasFailed || failed() };
}

/**
 * Returns whether the recovered records match a state. Acceptances after the first `durableCount`
 * records may be marked as lost.
 */
function matchesState(
  recovered: readonly RecoveredRecord[],
  { records }: State,
  durableCount: number,
): boolean {
  const matchesRecord = (record: RecoveredRecord, index: number): boolean => {
    const original = records[index];
    if (record.kind !== 'lost-acceptance' || index < durableCount) {
      return JSON.stringify(record) === JSON.stringify(original);
    }
    return original !== undefined && 'slot' in original && original.slot === record.slot;
  };
  return recovered.length === records.length && recovered.every(matchesRecord);
}

function expectDurableData({ contents }: Recovery, { possibleStates, slot }: WorkloadResult): void {
  const durableCount = possibleStates[0]?.records.length ?? 0;
  expect(contents.isDoubtful).toBe(false);
  expect(contents.snapshot?.header.slot).toBeGreaterThanOrEqual(slot);
  const hasMatch = possibleStates.some((state) =>
    matchesState(contents.records, state, durableCount),
  );
  if (!hasMatch)
    expect(possibleStates.map(({ records }) => records)).toContainEqual(contents.records);
}

async function reopen(memory: MemoryLayer): Promise<Recovery> {
  const { recovery, close } = await openFiles('/disk', () => undefined, optionsFor(memory));
  await close();
  return recovery;
}

async function newFormattedDisk(): Promise<MemoryLayer> {
  const memory = memoryLayer();
  await formatFiles('/disk', INITIAL_CONTENTS, optionsFor(memory));
  return memory;
}

/** Counts the file operations of a fault-free run. */
async function countOperations(run: (layer: FaultyLayer) => Promise<unknown>): Promise<number> {
  const layer = withFaultInjection(await newFormattedDisk());
  await run(layer);
  return layer.operations.length;
}

/** Returns a seeded random source that selects the unsynced data that survives a power failure. */
function seededRandom(seed: number): RandomInt {
  let count = 0;
  return (below) => Math.floor(hashToUnitInterval(mixInt(seed, count++), seed) * below);
}

/** A killed process keeps all unsynced data. A power failure keeps some or none of it. */
const CRASH_MODES: Readonly<Record<string, (memory: MemoryLayer) => void>> = {
  'killed process': () => undefined,
  'power failure': (memory) => {
    memory.cutPower(null);
  },
  'power failure with partial writes (seed 7)': (memory) => {
    memory.cutPower(seededRandom(7));
  },
  'power failure with partial writes (seed 11)': (memory) => {
    memory.cutPower(seededRandom(11));
  },
};

describe('crashes', () => {
  const run = (layer: FaultyLayer): Promise<WorkloadResult> => runWorkload(layer, [IDENTITY]);

  for (const [name, crash] of Object.entries(CRASH_MODES)) {
    test(
      `durable data survives a crash at any file operation: ${name}`,
      { tags: 'slow' },
      async () => {
        const count = await countOperations(run);
        expect(count).toBeGreaterThan(60);
        for (let at = 1; at <= count; at++) {
          const memory = await newFormattedDisk();
          const result = await run(withFaultInjection(memory, { kind: 'kill', at }));
          crash(memory);
          expectDurableData(await reopen(memory), result);
        }
      },
    );
  }

  test(
    'durable data survives repeated crashes, including crashes during recovery',
    { tags: 'slow' },
    async () => {
      const killPoint = fc.record({ at: fc.integer({ min: 1, max: 90 }), seed: fc.nat() });
      await fc.assert(
        fc.asyncProperty(fc.array(killPoint, { minLength: 2, maxLength: 4 }), async (kills) => {
          const memory = await newFormattedDisk();
          let records: readonly RecoveredRecord[] = [IDENTITY];
          for (const { at, seed } of kills) {
            const result = await runWorkload(
              withFaultInjection(memory, { kind: 'kill', at }),
              records,
            );
            memory.cutPower(seededRandom(seed));
            const recovery = await reopen(memory);
            expectDurableData(recovery, result);
            ({ records } = recovery.contents);
          }
        }),
        { numRuns: runs(300) },
      );
    },
  );

  test('a crash during formatting leaves a disk that is complete or can be formatted again', async () => {
    const faultFreeLayer = withFaultInjection(memoryLayer());
    await formatFiles('/disk', INITIAL_CONTENTS, optionsFor(faultFreeLayer));
    for (let at = 1; at <= faultFreeLayer.operations.length; at++) {
      for (const crash of Object.values(CRASH_MODES)) {
        const memory = memoryLayer();
        const layer = withFaultInjection(memory, { kind: 'kill', at });
        await expect(formatFiles('/disk', INITIAL_CONTENTS, optionsFor(layer))).rejects.toThrow();
        crash(memory);
        const retry = formatFiles('/disk', INITIAL_CONTENTS, optionsFor(memory));
        await retry.catch((error: unknown) => {
          expect(error).toMatchObject({ code: 'formatted' });
        });
        expect((await reopen(memory)).contents).toMatchObject({
          ...INITIAL_CONTENTS,
          isDoubtful: false,
        });
      }
    }
  });

  test(
    'reopening the disk removes the files that a crash left behind',
    { tags: 'slow' },
    async () => {
      const memory = await newFormattedDisk();
      await run(withFaultInjection(memory));
      const clean = memory.names().length;
      const count = await countOperations(run);
      for (let at = 1; at <= count; at++) {
        const killed = await newFormattedDisk();
        await run(withFaultInjection(killed, { kind: 'kill', at }));
        await reopen(killed);
        expect(killed.names().length).toBeLessThanOrEqual(clean);
      }
    },
  );
});

describe('I/O errors', () => {
  for (const code of ['ENOSPC', 'EIO']) {
    test(`durable data survives ${code} at any file operation`, { tags: 'slow' }, async () => {
      const run = (layer: FaultyLayer): Promise<WorkloadResult> => runWorkload(layer, [IDENTITY]);
      const count = await countOperations(run);
      let failures = 0;
      for (let at = 1; at <= count; at++) {
        const memory = await newFormattedDisk();
        const fault: Fault = { kind: 'error', at, code };
        const result = await run(withFaultInjection(memory, fault));
        if (result.hasFailed) failures++;
        memory.cutPower(seededRandom(at));
        expectDurableData(await reopen(memory), result);
      }
      // An error may go unreported only if it hits a preallocated segment that is never used.
      expect(failures).toBeGreaterThan(count / 2);
    });
  }

  test('the disk reports a failure once and ignores later writes', async () => {
    const memory = await newFormattedDisk();
    const layer = withFaultInjection(memory);
    const events: DiskEvent[] = [];
    const report = (event: DiskEvent): void => void events.push(event);
    const { disk, close } = await openFiles('/disk', report, optionsFor(layer));
    layer.kill();
    disk.write({ kind: 'persist', records: [promise(1)], upTo: 1 });
    disk.write({ kind: 'save-snapshot', snapshot: snapshotOf(2) });
    await close();
    disk.write({ kind: 'persist', records: [promise(1)], upTo: 1 });
    expect(events).toHaveLength(1);
    expect(events[0]).toMatchObject({ kind: 'disk-failed' });
  });
});

describe('group commit', () => {
  test('writes that are submitted during a sync share the next sync', async () => {
    const layer = withFaultInjection(memoryLayer());
    const options = { ...optionsFor(layer), segmentBytes: 1 << 16 };
    await formatFiles('/disk', INITIAL_CONTENTS, options);
    const { disk, settled, close } = await openFiles('/disk', () => undefined, options);
    const before = layer.operations.length;
    for (let upTo = 1; upTo <= 100; upTo++) {
      disk.write({ kind: 'persist', records: [promise(upTo)], upTo });
    }
    await settled();
    const syncs = layer.operations.slice(before).filter((name) => name === 'datasync');
    expect(syncs.length).toBeLessThanOrEqual(2);
    await close();
  });
});
