// Checks that the promises and acceptances that a replica has sent are still on its disk after a
// restart.

import type { Ballot } from '../../protocol/ballot.ts';
import { compareBallots, NO_BALLOT, formatBallot } from '../../protocol/ballot.ts';
import type { ReplicaId } from '../../protocol/ids.ts';
import type { DiskContents } from '../../protocol/record.ts';
import type { InvariantResult, Invariants } from './tracking.ts';

const maxBallot = (left: Ballot, right: Ballot): Ballot =>
  compareBallots(left, right) < 0 ? right : left;

interface DiskState {
  readonly life: number | null;
  /** Acceptances below this slot may have been compacted. */
  readonly base: number;
  readonly promised: Ballot;
  /** The highest accepted ballot of each slot, including acceptances whose command is corrupted. */
  readonly accepted: ReadonlyMap<number, Ballot>;
}

function readDiskState({ records }: DiskContents): DiskState {
  let life: number | null = null;
  let base = 0;
  let promised = NO_BALLOT;
  const accepted = new Map<number, Ballot>();
  for (const record of records) {
    if (record.kind === 'identity') {
      ({ life, base } = record);
      continue;
    }
    promised = maxBallot(promised, record.ballot);
    if (record.kind === 'promise') continue;
    accepted.set(record.slot, maxBallot(accepted.get(record.slot) ?? NO_BALLOT, record.ballot));
  }
  return { life, base, promised, accepted };
}

/**
 * Checks the disk that a replica starts from. A lost or untrusted disk is exempt, because the
 * replica then becomes a new acceptor generation.
 */
export function onDisk(
  { watched, proposals, earlyWarning }: Invariants,
  replica: ReplicaId,
  disk: DiskContents,
): InvariantResult {
  const before = watched[replica];
  if (earlyWarning === null || before === undefined || disk.isDoubtful) return null;
  const { life, base, promised, accepted } = readDiskState(disk);
  if (life !== before.life) return null;
  if (compareBallots(promised, before.promised) < 0) {
    const detail = `restarts from a disk that is missing its promise for ballot ${formatBallot(before.promised)}`;
    return { id: 'told-is-durable', detail, subject: { ballots: [formatBallot(before.promised)] } };
  }
  for (let slot = base; slot < proposals.length; slot++) {
    const storedBallot = accepted.get(slot) ?? NO_BALLOT;
    const missing = proposals[slot]?.find(
      ({ ballot, acceptors }) =>
        acceptors[replica] === life && compareBallots(storedBallot, ballot) < 0,
    );
    if (missing === undefined) continue;
    const detail = `restarts from a disk that is missing the proposal it accepted for slot ${String(slot)} in ballot ${formatBallot(missing.ballot)}`;
    return {
      id: 'told-is-durable',
      detail,
      subject: { slot, ballots: [formatBallot(missing.ballot)] },
    };
  }
  return null;
}
