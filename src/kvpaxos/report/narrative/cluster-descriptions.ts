// Describes cluster settings, configurations and recovered disk state for narratives and reports.

import type { Membership } from '../../testing/faults.ts';
import type { Configuration } from '../../protocol/configuration.ts';
import { majority, NEWEST_FORMAT } from '../../protocol/configuration.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { ClusterPlan } from '../../../lab/scenario/scenario.ts';
import { joinWithAnd, replicaName } from './names.ts';
import { pluralize } from '../../../base/numbers.ts';

/**
 * Describes a membership change as a clause that follows "an operator requests", such as
 * `that r3 become a voter`.
 */
export function describeChange(change: Membership): string {
  switch (change.kind) {
    case 'add':
      return `that ${replicaName(change.replica)} become a voter`;
    case 'remove':
      return `that ${replicaName(change.replica)} be removed as a voter`;
    case 'replace':
      return `that ${replicaName(change.add)} replace ${replicaName(change.remove)} as a voter`;
    case 'set':
      return `that the voters be set to ${joinWithAnd(change.voters.map(replicaName))}`;
    case 'quorums':
      return `phase 1/phase 2 quorums of ${String(change.phase1)}/${String(change.phase2)}`;
  }
}

/** Returns a compact label for a membership change, such as `−r0 +r3`. */
export function labelChange(change: Membership): string {
  switch (change.kind) {
    case 'add':
      return `+${replicaName(change.replica)}`;
    case 'remove':
      return `−${replicaName(change.replica)}`;
    case 'replace':
      return `−${replicaName(change.remove)} +${replicaName(change.add)}`;
    case 'set':
      return change.voters.map(replicaName).join(' ');
    case 'quorums':
      return `quorums ${String(change.phase1)}/${String(change.phase2)}`;
  }
}

function showQuorums({ phase1, phase2 }: { readonly phase1: number; readonly phase2: number }) {
  return `quorum sizes are ${String(phase1)} for phase 1 and ${String(phase2)} for phase 2`;
}

/**
 * Describes a configuration, such as `r0, r1 and r3 (generation 2) vote`. Also mentions
 * non-majority quorums and older formats.
 */
export function describeConfiguration(configuration: Configuration): string {
  const { voters, phase1, phase2, format } = configuration;
  const names = voters.map(({ replica, life }) => {
    return life === 0
      ? replicaName(replica)
      : `${replicaName(replica)} (generation ${String(life)})`;
  });
  const size = majority(voters.length);
  const parts = [`${joinWithAnd(names)} ${voters.length === 1 ? 'votes' : 'vote'}`];
  if (phase1 !== size || phase2 !== size) parts.push(showQuorums(configuration));
  if (format !== NEWEST_FORMAT) parts.push(`all replicas write format ${String(format)}`);
  return parts.join('; ');
}

/** The parts of a replica's recovered disk state that descriptions need. */
export interface RecoveredDiskSummary {
  readonly records: readonly { readonly kind: string }[];
  readonly snapshot: { readonly header: { readonly slot: number } } | null;
  readonly compactedTo: number;
  readonly isDoubtful: boolean;
}

/**
 * Describes the disk state at startup, including any damage, as a phrase that follows "starts",
 * such as `from its disk`.
 */
export function describeDisk(disk: RecoveredDiskSummary): string {
  const { records, snapshot, compactedTo, isDoubtful } = disk;
  if (records.length === 0 && snapshot === null) return 'with an empty disk';
  if (isDoubtful) return 'from its disk, which has lost an unknown amount of synced data';
  const lost = records.filter(({ kind }) => kind === 'lost-acceptance').length;
  const damages = [
    ...(lost > 0
      ? [`the ${lost === 1 ? 'command' : 'commands'} of ${pluralize(lost, 'acceptance')}`]
      : []),
    ...(snapshot === null || snapshot.header.slot < compactedTo ? ['its snapshot'] : []),
  ];
  return damages.length === 0
    ? 'from its disk'
    : `from its disk, which has lost ${joinWithAnd(damages)}`;
}

const READS: Readonly<Record<Settings['reads'], string>> = {
  log: 'reads go through the log',
  index: 'reads are confirmed by a quorum',
  lease: 'reads rely on leases',
};

function describeSettings(settings: Partial<Settings>): string[] {
  const { reads, ...others } = settings;
  const pairs = Object.entries(others).map(([name, value]) => `${name} ${String(value)}`);
  return [
    ...(reads === undefined ? [] : [READS[reads]]),
    ...(pairs.length === 0 ? [] : [`settings: ${pairs.join(', ')}`]),
  ];
}

/** Describes clock drift, such as `the clock of r0 is slow by 5 %`. Accurate clocks are omitted. */
function describeClocks(clocksPerMille: readonly number[]): string[] {
  const byRate = new Map<number, string[]>();
  clocksPerMille.forEach((drift, replica) => {
    if (drift !== 0) byRate.set(drift, [...(byRate.get(drift) ?? []), replicaName(replica)]);
  });
  const rates = [...byRate].map(([drift, names], index) => {
    const isSingular = names.length === 1;
    const clocks =
      index > 0 ? (isSingular ? 'that' : 'those') : `the ${isSingular ? 'clock' : 'clocks'}`;
    const verb = index > 0 ? '' : isSingular ? 'is ' : 'are ';
    const rate = `${drift < 0 ? 'slow' : 'fast'} by ${String(Math.abs(drift) / 10)} %`;
    return `${clocks} of ${joinWithAnd(names)} ${verb}${rate}`;
  });
  return rates.length === 0 ? [] : [rates.join(', ')];
}

/**
 * Returns one clause for each customized aspect of a cluster. Spares are omitted because they are
 * listed with the replica count.
 */
export function describeClusterPlan(cluster: ClusterPlan): string[] {
  const { settings, quorums, clocksPerMille, clockOffsetsMs = [], software } = cluster;
  return [
    ...describeSettings(settings ?? {}),
    ...(quorums === undefined ? [] : [showQuorums(quorums)]),
    ...describeClocks(clocksPerMille ?? []),
    ...clockOffsetsMs.flatMap((ms, replica) =>
      ms === 0 ? [] : [`the clock of ${replicaName(replica)} is ${String(ms)} ms ahead`],
    ),
    ...(cluster.fullStack === true ? ['clients use the client library'] : []),
    ...(cluster.disconnects === true ? ['a lost message breaks its connection'] : []),
    ...(software === undefined ? [] : [`the software reads formats up to ${String(software)}`]),
  ];
}
