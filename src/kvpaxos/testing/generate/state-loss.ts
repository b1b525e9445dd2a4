// A compound fault that covers the ways in which a replica can forget its votes. A bare majority
// decides some slots. One member then has a data-directory fault, and is partitioned together with
// the replicas that missed those decisions.

import type { FaultLimits } from '../../../lab/faults/descriptor.ts';
import type { Fault } from '../../../lab/faults/fault.ts';
import type { FaultDraft } from '../../../lab/generate/draft.ts';
import { pick } from '../../../lab/generate/pick.ts';
import { majority } from '../../protocol/configuration.ts';

/** Enough time for an election and a few completed operations. */
const DECIDING_MS = 300;

export function stateLossFaults(draft: FaultDraft, { voters }: FaultLimits): Fault[] {
  const ids = Array.from({ length: voters }, (_, id) => id);
  const quorum = ids.slice(0, majority(voters));
  const others = ids.slice(majority(voters));
  const target = quorum.at(-1) ?? 0;
  const atMs = DECIDING_MS + draft.at * 2;
  const outage = { target, atMs, forMs: 5 + (draft.level % 40) };
  const directoryFaults: readonly Fault[][] = [
    [{ kind: 'damage', unreadable: true, ...outage }],
    [{ kind: 'wrong-folder', of: 'another-cluster', ...outage }],
    [{ kind: 'wrong-folder', of: others[0] ?? 0, ...outage }],
    [
      { kind: 'second-start', target, atMs: (atMs * (draft.level % 10)) >> 4, forMs: 20 },
      { kind: 'crash', ...outage },
    ],
  ];
  const partition = (groups: number[][], fromMs: number, forMs: number): Fault =>
    ({
      kind: 'partition',
      shape: { kind: 'groups', groups },
      atMs: fromMs,
      forMs,
    }) as const;
  return [
    partition([quorum, others], 0, atMs),
    ...pick(directoryFaults, draft.shape, []),
    partition([quorum.slice(0, -1), [target, ...others]], atMs, 400 + draft.length * 8),
  ];
}
