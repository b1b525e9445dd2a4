// Harmless changes that resemble the deliberate bugs involving data directories, disk reads, large
// values and pipelining. They are used to check for false positives.

import { splitIntoBatches } from '../../../protocol/limits.ts';
import type { CorrectVariant } from './correct-variant.ts';

export const OPERATIONAL_VARIANTS: readonly CorrectVariant[] = [
  {
    name: 'short-read-halved',
    twinOf: 'short-read-is-whole',
    description: 'only half of the bytes from a short disk read are used: the rest is read again',
    rules: { bytesRead: (count) => Math.ceil(count / 2) },
  },
  {
    name: 'folder-by-name',
    twinOf: 'any-folder',
    description:
      'a data directory is identified by a string that combines the cluster and replica IDs: the string is unique',
    rules: {
      isOwnFolder: (...owners) =>
        new Set(owners.map(({ cluster, replica }) => `${cluster}/${String(replica)}`)).size === 1,
    },
  },
  {
    name: 'lock-asks-twice',
    twinOf: 'lock-trusts-pid',
    description:
      'a lock is taken over only if its holder has no visible PID and does not respond: a live holder always responds',
    rules: { isHolderGone: (responds, isPidVisible) => !isPidVisible && !responds },
  },
  {
    name: 'promise-in-batches',
    twinOf: 'promise-cut-short',
    description:
      'a promise lists its batches of accepted proposals in reverse order: each proposal carries its slot',
    rules: {
      reports: (accepted, unitsMax) => splitIntoBatches(accepted, unitsMax).reverse().flat(),
    },
  },
  {
    name: 'very-early-in-vain',
    twinOf: 'early-in-vain',
    description:
      'a request more than 16 sequence numbers ahead is skipped instead of buffered: the gap is smaller by the time the client retries',
    rules: { holdsEarly: (last, sequence) => sequence <= last + 16 },
  },
];
