// Tracks the loss of synced data. The protocol tolerates such loss as long as the intact voters
// form a quorum in every configuration that may govern a slot. Faults may reach this limit but
// never exceed it, so any failure is a bug in the store.

import type { Configuration } from '../../protocol/configuration.ts';
import { sameConfiguration, voterOf } from '../../protocol/configuration.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { DiskContents } from '../../protocol/record.ts';
import type { DiskWrite } from '../../storage/disk.ts';
import type { DataLoss, Node } from './node.ts';

/** Every configuration that was ever proposed. */
export type Memberships = Configuration[];

/** Records a proposed or decided configuration, ignoring duplicates. */
export function recordConfiguration(memberships: Memberships, configuration: Configuration): void {
  const isKnown = memberships.some((known) => sameConfiguration(known, configuration));
  if (!isKnown) memberships.push(configuration);
}

/** Returns the newest configuration that any replica has applied. */
export function newestConfiguration(nodes: readonly Node[]): Configuration | null {
  let newest: Configuration | null = null;
  for (const { configuration } of nodes) {
    if (configuration === null) continue;
    if (newest === null || configuration.number > newest.number) newest = configuration;
  }
  return newest;
}

/**
 * Returns the configuration number in a replica's durable snapshot, or null if it has no snapshot.
 */
export function durableConfigurationNumber({ disk }: Node): number | null {
  return disk.stored.snapshots[0]?.snapshot.header.configuration.number ?? null;
}

/**
 * Returns the configurations whose quorums may still be needed, starting from the oldest that a
 * voter could recover after a crash.
 */
function relevantConfigurations(nodes: readonly Node[], memberships: Memberships): Configuration[] {
  const newest = newestConfiguration(nodes);
  if (newest === null) return [];
  let oldest = newest.number;
  for (const { replica } of newest.voters) {
    const node = nodes[replica];
    const known = node === undefined ? null : durableConfigurationNumber(node);
    if (known !== null) oldest = Math.min(oldest, known);
  }
  return memberships.filter(({ number }) => number >= oldest);
}

function hasLostData(node: Node, configuration: Configuration): boolean {
  const voter = voterOf(configuration, replicaId(node.id));
  if (voter === undefined) return false;
  if (node.dataLoss.kind === 'life') return voter.life <= node.dataLoss.life;
  return node.dataLoss.kind !== 'none' || voter.life < node.life;
}

function survives(nodes: readonly Node[], configuration: Configuration): boolean {
  const { voters, phase1, phase2 } = configuration;
  const damagedCount = nodes.filter((node) => hasLostData(node, configuration)).length;
  return voters.length - damagedCount >= Math.max(phase1, phase2) && damagedCount < phase2;
}

/** Returns whether enough voters are intact to preserve all committed data and make progress. */
export function isSurvivable(nodes: readonly Node[], memberships: Memberships): boolean {
  return relevantConfigurations(nodes, memberships).every((configuration) =>
    survives(nodes, configuration),
  );
}

/**
 * Returns whether the proposed `voters` include at least `quorum` replicas that have lost no data.
 */
export function hasIntactQuorum(
  nodes: readonly Node[],
  current: Configuration,
  voters: readonly number[],
  quorum: number,
): boolean {
  const intactVoters = voters.filter((id) => {
    const node = nodes[id];
    return node?.dataLoss.kind === 'none' && !hasLostData(node, current);
  });
  return intactVoters.length >= quorum;
}

/** Returns whether a voter still has all the data that it has acknowledged. */
export function isIntactVoter(node: Node, configuration: Configuration): boolean {
  return !hasLostData(node, configuration);
}

/** Determines which data a replica has lost, given the disk contents that recovery found. */
export function assessDataLoss(node: Node, contents: DiskContents): DataLoss {
  if (contents.isDoubtful) return { kind: 'life', life: node.life };
  const slots = new Set<number>();
  let base = 0;
  for (const record of contents.records) {
    if (record.kind === 'lost-acceptance') slots.add(record.slot);
    else if (record.kind === 'acceptance') slots.delete(record.slot);
    else if (record.kind === 'identity') base = record.base;
  }
  const snapshotSlot = contents.snapshot?.header.slot ?? -1;
  if (snapshotSlot < base && node.configuration !== null) return { kind: 'state', slots };
  return slots.size > 0 ? { kind: 'acceptances', slots } : { kind: 'none' };
}

/**
 * Updates the record of which data a replica is missing, after a synced write that may have
 * restored some of that data.
 */
export function recordRepair(node: Node, write: DiskWrite): void {
  const { dataLoss } = node;
  if (dataLoss.kind === 'none' || dataLoss.kind === 'life') return;
  switch (write.kind) {
    case 'persist':
      for (const record of write.records) {
        if (record.kind === 'acceptance') dataLoss.slots.delete(record.slot);
      }
      break;
    case 'rewrite':
      dataLoss.slots.clear();
      break;
    case 'save-snapshot':
      if (dataLoss.kind === 'state') node.dataLoss = { kind: 'acceptances', slots: dataLoss.slots };
      break;
  }
  if (node.dataLoss.kind === 'acceptances' && node.dataLoss.slots.size === 0)
    node.dataLoss = { kind: 'none' };
}

/**
 * Stops counting a replica as damaged once no quorum can need its lost votes. That is the case when
 * every configuration still in use has removed the replica or readmitted it as a new acceptor.
 */
export function clearRetiredGenerations(nodes: readonly Node[], memberships: Memberships): void {
  for (const node of nodes) {
    const { dataLoss } = node;
    if (dataLoss.kind !== 'life') continue;
    const isStillVoter = relevantConfigurations(nodes, memberships).some((configuration) => {
      const voter = voterOf(configuration, replicaId(node.id));
      return voter !== undefined && voter.life <= dataLoss.life;
    });
    if (!isStillVoter) node.dataLoss = { kind: 'none' };
  }
}
