import { expect, test } from 'vitest';
import { formatFiles, openFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import { acceptance, IDENTITY, snapshotOf } from './arbitrary.ts';
import { memoryLayer } from './memory-layer.ts';

const ignore = (): void => undefined;
const lock = (): Promise<() => Promise<void>> => Promise.resolve(() => Promise.resolve());

test('reopening an intact log keeps its segment files instead of rewriting them', async () => {
  const layer = memoryLayer();
  const options = { layer, lock, segmentBytes: 2048 };
  await formatFiles('/disk', { records: [IDENTITY], snapshot: snapshotOf(1) }, options);
  for (let restart = 0; restart < 3; restart++) {
    const before = layer.names().filter((name) => name.startsWith('segment-'));
    const { disk, recovery, close } = await openFiles('/disk', ignore, options);
    expect(recovery.contents.records).toHaveLength(1 + restart * 40);
    expect(layer.names()).toEqual(expect.arrayContaining(before));
    for (let index = 0; index < 40; index++) {
      const record = acceptance(restart * 40 + index, 'x'.repeat(500));
      disk.write({ kind: 'persist', records: [record], upTo: index + 1 });
    }
    await close();
  }
});
