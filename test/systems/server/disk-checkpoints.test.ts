// Tests the checkpoints with which a crash undoes the calls of a blocked process.

// @module-tag sampled

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { runs } from '../../support/runs.ts';
import { createRandom } from '../../../src/systems/server/disk/content.ts';
import { FILE_TYPE, InodeTree } from '../../../src/systems/server/disk/tree.ts';

const name = fc.constantFrom('a', 'b');
const step = fc.record({
  call: fc.constantFrom('write', 'write', 'write', 'sync', 'fail', 'resize', 'rename', 'unlink'),
  name,
  offset: fc.nat(6000),
  byte: fc.integer({ min: 1, max: 255 }),
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

function apply(tree: InodeTree, { call, name: own, offset, byte }: Step): void {
  const { root } = tree;
  const inode = root.entries.get(own) ?? tree.createInode(FILE_TYPE.file, 0, 0);
  if (!root.entries.has(own)) tree.setEntry(root, own, inode);
  if (call === 'write') inode.content.write(offset, Buffer.alloc(700, byte));
  else if (call === 'sync') tree.sync(inode);
  else if (call === 'fail') inode.content.failSync();
  else if (call === 'resize') tree.resize(inode, offset);
  else if (call === 'rename') tree.move(root, own, root, own === 'a' ? 'b' : 'a');
  else tree.setEntry(root, own, null);
}

const filesOf = ({ root }: InodeTree): string[][] =>
  [...root.entries].map(([own, { content }]) => [own, content.read(0, Infinity).toString('hex')]);

it('restores a disk that also loses the same data in a later power failure', () => {
  const steps = fc.array(step, { maxLength: 8 });
  fc.assert(
    fc.property(steps, steps, fc.nat(), (kept, undone, seed) => {
      const expected = new InodeTree();
      const actual = new InodeTree();
      for (const each of kept) for (const tree of [expected, actual]) apply(tree, each);
      const restore = actual.checkpoint();
      for (const each of undone) {
        apply(actual, each);
        actual.checkpoint();
      }
      restore();
      expect(filesOf(actual)).toEqual(filesOf(expected));
      for (const tree of [expected, actual]) tree.cutPower(createRandom(seed));
      expect(filesOf(actual)).toEqual(filesOf(expected));
    }),
    { numRuns: runs(2000) },
  );
});
