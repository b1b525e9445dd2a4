import { expect, it } from 'vitest';
import {
  describeDiskLoss,
  isTooSmallToTear,
  tornStatesOf,
} from '../../../src/lab/faults/disk-loss.ts';
import type { Inode } from '../../../src/systems/server/disk/tree.ts';
import { FILE_TYPE, InodeTree } from '../../../src/systems/server/disk/tree.ts';

/** Each character of `text` fills half a sector. */
function write(tree: InodeTree, name: string, text: string, at = 0) {
  const inode = tree.root.entries.get(name) ?? tree.createInode(FILE_TYPE.file, 0, 0);
  if (inode.links === 0) tree.setEntry(tree.root, name, inode);
  inode.content.write(256 * at, Buffer.from(text.replaceAll(/./g, (half) => half.repeat(256))));
  return inode;
}

/** Lists the files in each enumerated state. Before `change`, the file `a` is synced. */
function statesAfter(synced: string, change: (tree: InodeTree) => unknown, kind = 'power-loss') {
  const build = () => {
    const tree = new InodeTree();
    tree.sync(write(tree, 'a', synced));
    change(tree);
    return tree;
  };
  // Only `tear` undoes directory changes.
  const states = tornStatesOf([build().unsynced()]).filter(
    ({ lost }) => kind === 'tear' || !lost.changes,
  );
  return states.map(({ lost }) => {
    const tree = build();
    tree.cutPower(() => 0, { lost, ...(lost.zeros && { zeros: true }) });
    expect(tree.unsynced()).toEqual({ changes: 0, files: [] });
    return [...tree.root.entries]
      .map(
        ([name, { content }]) =>
          `${name}=${String(content.read(0, Infinity))
            .replaceAll(/(.)\1{255}/g, '$1')
            .replaceAll('\0', '0')}`,
      )
      .sort()
      .join(' ');
  });
}

it('an append is cut at each sector boundary or leaves zeros, and never loses synced bytes', () => {
  expect(statesAfter('ooo', (tree) => write(tree, 'a', 'NNNN', 3))).toEqual([
    'a=ooo',
    'a=oooN',
    'a=oooNNN',
    'a=ooo0000',
    'a=oooN000',
  ]);
});

it('an overwrite can lose its start, its middle or its end', () => {
  expect(statesAfter('oooooo', (tree) => write(tree, 'a', 'NNNN', 1))).toEqual(
    ['oooooo', 'oNoooo', 'oNNNoo', 'ooNNNo', 'ooooNo', 'oNooNo'].map((text) => `a=${text}`),
  );
});

it('either of two files can reach the disk without the other', () => {
  expect(statesAfter('o', (tree) => [write(tree, 'a', 'N'), write(tree, 'b', 'N')])).toEqual([
    'a=o b=',
    'a=o b=N',
    'a=N b=',
    'a=o b=0',
  ]);
});

it.each([
  ['power-loss', ['a=', 'a=0']],
  ['tear', ['a=', 'a=0', 'a=o b=N', 'a=o b=', 'a=o']],
])('%s after an unsynced rename leaves %j', (kind, expected) => {
  const replace = (tree: InodeTree) => {
    write(tree, 'b', 'N');
    tree.move(tree.root, 'b', tree.root, 'a');
  };
  expect(new Set(statesAfter('o', replace, kind))).toEqual(new Set(expected));
});

const appends = (...sizes: number[]) =>
  sizes.map((sectors) => ({ changes: 0, files: [{ sectors, overwrites: false }] }));

it('small records are torn at the first one that crosses a sector boundary', () => {
  const states = tornStatesOf(appends(1, 1, 2, 1, 2)).filter(({ lost }) => !lost.zeros);
  expect(states.map(({ occurrence, lost }) => [occurrence, describeDiskLoss(lost)])).toEqual([
    [0, 'unsynced sector 1 is lost'],
    [2, 'unsynced sectors 1 to 2 are lost'],
    [2, 'unsynced sector 2 is lost, which leaves a partial write'],
  ]);
});

it('a long write is cut at a few sectors, including the first and the last', () => {
  expect(tornStatesOf(appends(72)).map(({ lost }) => lost.sectors?.[0])).toEqual([
    0, 1, 11, 21, 31, 41, 51, 61, 71, 0, 1,
  ]);
});

it.each([
  [[], false],
  [[1, 1], true],
  [[1, 2], false],
])('writes of %j sectors are too small to tear: %s', (sizes, expected) => {
  expect(isTooSmallToTear([{ unsynced: appends(...sizes) }])).toBe(expected);
});

it.for([
  ['an overwrite', 0, { strict: true }, ['a', 'log']],
  ['an overwrite, without `strict`', 0, {}, ['b', 'log']],
  ['an append', 2, { strict: true }, ['b', 'log']],
] as const)(
  'a rename survives as ext4 would keep it, after the fdatasync of %s',
  ([, at, model, names]) => {
    const tree = new InodeTree();
    write(tree, 'a', 'o');
    tree.sync(write(tree, 'log', 'oo'));
    tree.move(tree.root, 'a', tree.root, 'b');
    tree.sync(write(tree, 'log', 'N', at), true);
    tree.cutPower(() => 0, model);
    expect([...tree.root.entries.keys()].sort()).toEqual(names);
  },
);

it.for<readonly [string, string, (tree: InodeTree, log: Inode, renamed: Inode) => Inode]>([
  ['an unchanged file', 'a', (_, log) => log],
  ['an overwritten file', 'b', (tree) => write(tree, 'log', 'N')],
  [
    'a file after its fdatasync',
    'b',
    (tree, log) => (tree.sync(write(tree, 'log', 'N'), true), log),
  ],
  ['a file with a new mode', 'b', (tree, log) => (tree.touch(log), log)],
  ['the renamed file', 'b', (_, __, renamed) => renamed],
  ['the directory', 'b', (tree) => tree.root],
])('after a rename and the fsync of %s, a power loss leaves the name %s', ([, name, select]) => {
  const tree = new InodeTree();
  const [renamed, log] = [write(tree, 'a', 'o'), write(tree, 'log', 'oo')];
  for (const inode of [renamed, log]) tree.sync(inode);
  tree.move(tree.root, 'a', tree.root, 'b');
  tree.sync(select(tree, log, renamed));
  tree.cutPower(() => 0, { strict: true });
  expect([...tree.root.entries.keys()].sort()).toEqual([name, 'log']);
});

it('a later sync does not store the pages of a failed one', () => {
  const tree = new InodeTree();
  tree.sync(write(tree, 'a', 'o'));
  const inode = write(tree, 'a', 'N');
  inode.content.failSync();
  tree.sync(inode);
  expect(String(inode.content.read(0, 1))).toBe('N');
  tree.cutPower(() => 0);
  expect(String(inode.content.read(0, 1))).toBe('o');
});
