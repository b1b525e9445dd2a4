// Determines when it is safe to stop the voters that a reconfiguration removed. It is not enough
// for the change to be in effect: if the leader also failed, none of the new voters might know that
// they are voters.

import type { Change, Configuration } from '../../protocol/configuration.ts';
import { readQuorum } from '../../protocol/configuration.ts';

type Reconfiguration = Exclude<Change, { readonly kind: 'transfer' }>;

/**
 * The configuration reported by each replica. Null if the replica did not respond or has no
 * configuration.
 */
export type ReportedConfigurations = ReadonlyMap<number, Configuration | null>;

/** Whether a configuration reflects the requested change. */
function reflectsChange(
  { voters, phase1, phase2 }: Configuration,
  change: Reconfiguration,
): boolean {
  const isVoter = (id: number): boolean => voters.some(({ replica }) => replica === id);
  switch (change.kind) {
    case 'add':
      return isVoter(change.replica);
    case 'remove':
      return !isVoter(change.replica);
    case 'replace':
      return isVoter(change.add) && (change.add === change.remove || !isVoter(change.remove));
    case 'set':
      return new Set(change.voters).size === voters.length && change.voters.every(isVoter);
    case 'quorums':
      return phase1 === change.phase1 && phase2 === change.phase2;
  }
}

/**
 * Whether every election quorum includes a voter that knows the new configuration. If so, any
 * surviving quorum has a member that will start an election.
 */
export function isReconfigurationSettled(
  configurations: ReportedConfigurations,
  change: Reconfiguration,
): boolean {
  const newest = [...configurations.values()].reduce<Configuration | null>(
    (best, candidate) =>
      candidate !== null && candidate.number > (best?.number ?? -1) ? candidate : best,
    null,
  );
  if (newest === null || !reflectsChange(newest, change)) return false;
  const informedVoters = [...configurations].filter(([id, configuration]) => {
    const isVoter = newest.voters.some(({ replica }) => replica === id);
    return isVoter && configuration?.number === newest.number;
  });
  return informedVoters.length >= readQuorum(newest);
}
