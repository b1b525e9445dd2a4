import { expect, it, onTestFinished, vi } from 'vitest';
import { DiskWatchdog } from '../../../src/kvpaxos/runtime/disk-watchdog.ts';
import type { FileLayer } from '../../../src/kvpaxos/runtime/files/layer.ts';
import { NODE_LAYER } from '../../../src/kvpaxos/runtime/files/node-layer.ts';

/** Watches a disk on which every change takes `seconds`. */
function watchSlowDisk(seconds: number) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const wait = () => new Promise<void>((resolve) => setTimeout(resolve, seconds * 1000));
  const open = () => Promise.resolve({ write: wait, datasync: wait, close: wait });
  const levels: unknown[] = [];
  const probe = vi.fn<() => void>();
  const watchdog = new DiskWatchdog((_, level) => void levels.push(level), probe);
  const layer = watchdog.watch({
    ...NODE_LAYER,
    create: open,
    openSynced: open,
    rename: wait,
    syncDirectory: wait,
  });
  return { watchdog, layer, levels, probe };
}

it.each<[string, (layer: FileLayer) => Promise<void>]>([
  ['log write', async (layer) => (await layer.openSynced('a')).write(new Uint8Array(), 0)],
  ['snapshot sync', async (layer) => (await layer.create('a')).datasync()],
  ['rename', (layer) => layer.rename('a', 'b')],
  ['directory sync', (layer) => layer.syncDirectory('a')],
])('a hung %s is reported every minute until it finishes', async (_, operate) => {
  const { watchdog, layer, levels } = watchSlowDisk(70);
  void operate(layer);
  await vi.advanceTimersByTimeAsync(5000);
  expect([watchdog.stalledSeconds, levels]).toEqual([5, ['error']]);
  await vi.advanceTimersByTimeAsync(67_000);
  expect([watchdog.stalledSeconds, levels]).toEqual([0, ['error', 'error', 'info']]);
});

it('a disk that is always busy has not stalled, and is probed only when it becomes idle', async () => {
  const { layer, levels, probe } = watchSlowDisk(3);
  for (let count = 0; count < 10; count++) {
    void layer.syncDirectory('a');
    await vi.advanceTimersByTimeAsync(1000);
  }
  expect(probe).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(4000);
  expect(probe).toHaveBeenCalledOnce();
  expect(levels).toEqual([]);
});
