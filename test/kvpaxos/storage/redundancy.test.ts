// Each redundant copy must restore all that it stands for.

import { expect, test } from 'vitest';
import { newWriter } from '../../../src/base/bytes.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { readIdentifier, writeIdentifier } from '../../../src/kvpaxos/storage/identifier.ts';
import type { Manifest } from '../../../src/kvpaxos/storage/manifest.ts';
import {
  encodeManifest,
  MANIFEST_SECTORS,
  readManifest,
} from '../../../src/kvpaxos/storage/manifest.ts';
import { SECTOR } from '../../../src/kvpaxos/storage/sectors.ts';
import { acceptance, IDENTITY, promise } from './arbitrary.ts';

const MANIFEST: Manifest = {
  owner: { cluster: '0123456789abcdef', replica: 2 },
  peerRevisions: new Map([
    [0, 5],
    [1, 9],
  ]),
  chosen: { from: slotAt(20), upTo: slotAt(30) },
  contestedSlot: slotAt(25),
  agreedUpTo: slotAt(22),
  generation: 7,
  first: 3,
  last: 4,
  snapshots: [{ id: 2, slot: slotAt(20) }],
  compactedTo: slotAt(10),
  isDoubtful: true,
};

test.each([0, 1])('a manifest without its copy %i keeps every field', (copy) => {
  const at = (MANIFEST_SECTORS[copy] ?? 0) * SECTOR;
  const bytes = encodeManifest(MANIFEST).fill(0, at, at + SECTOR);
  expect(readManifest({ bytes, unreadable: new Set() })).toEqual({
    manifest: MANIFEST,
    findings: [{ kind: 'manifest-copy', copy }],
  });
});

const LOST = {
  kind: 'lost-acceptance',
  slot: slotAt(3),
  ballot: { round: 2, replica: replicaId(1) },
} as const;

test.each([
  ['an identity', IDENTITY, IDENTITY],
  ['a promise', promise(7), promise(7)],
  ['an acceptance', acceptance(3), LOST],
  ['an acceptance that an earlier recovery found damaged', LOST, LOST],
])('the identifier of %s restores all but a command', (_, written, record) => {
  const writer = newWriter();
  writeIdentifier(writer, written, 40);
  expect(readIdentifier(writer.bytes, 0)).toEqual({ offset: 40, record });
});
