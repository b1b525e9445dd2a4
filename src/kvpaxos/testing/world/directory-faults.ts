// Simulates two operational mistakes: starting a replica on the wrong data directory, and starting
// a second process on a directory that is in use. A correct replica rejects both, so they do no
// damage.

import { NO_OP } from '../../protocol/command.ts';
import type { Owner } from '../../protocol/directory-rules.ts';
import { replicaId, slotAt } from '../../protocol/ids.ts';
import type { DurableRecord } from '../../protocol/record.ts';
import { initialRecords, initialSnapshot } from '../../replica/bootstrap.ts';
import { copySyncedData, replaceDiskContents, formattedDisk } from '../../storage/simulated.ts';
import type { StoredData } from '../../storage/simulated-contents.ts';
import { describeWrongDirectory, LOCK_STOLEN_DETAIL } from '../faults.ts';
import type { Node } from './node.ts';
import { initialConfiguration } from './node.ts';
import type { World } from './world.ts';
import { recordFailure, nodeAt } from './world.ts';

const THIS_CLUSTER = '1'.repeat(16);
const OTHER_CLUSTER = '2'.repeat(16);

/**
 * The ballot round stored in a simulated data directory from another cluster. It is higher than the
 * round that most runs reach.
 */
const OTHER_ROUND = 9;

/**
 * Builds the disk contents of replica `id` in another cluster that has the same initial
 * configuration and has elected a leader.
 */
function foreignClusterDisk({ scenario }: World, id: number): StoredData {
  const replica = replicaId(id);
  const ballot = { round: OTHER_ROUND, replica };
  const acceptance: DurableRecord = { kind: 'acceptance', slot: slotAt(0), ballot, command: NO_OP };
  const configuration = initialConfiguration(scenario);
  const records = [...initialRecords(replica), acceptance];
  return formattedDisk({ records, snapshot: initialSnapshot(configuration) }, configuration.format)
    .stored;
}

/**
 * Reports that a process opened a data directory that it should have rejected, if this optional
 * invariant is enabled. A later safety violation is more informative and replaces this failure.
 */
function reportOwnershipViolation(world: World, { id }: Node, detail: string): void {
  if (world.invariants.earlyWarning === null) return;
  const { nowMs: atMs, steps: step } = world;
  recordFailure(world, {
    kind: 'invariant',
    id: 'own-folder',
    replica: replicaId(id),
    detail,
    atMs,
    step,
  });
}

/**
 * Tries to start a crashed replica on the wrong data directory. If the replica accepts the
 * directory, it keeps using it.
 */
export function startOnWrongDirectory(world: World, node: Node, fault: number): void {
  const cause = world.scenario.faults[fault];
  if (cause?.kind !== 'wrong-folder' || cause.of === node.id) return;
  const { of } = cause;
  const expectedOwner: Owner = { cluster: THIS_CLUSTER, replica: node.id };
  const isOtherCluster = of === 'another-cluster';
  const stored = isOtherCluster
    ? foreignClusterDisk(world, node.id)
    : copySyncedData(nodeAt(world, of).disk);
  const actualOwner = isOtherCluster
    ? { ...expectedOwner, cluster: OTHER_CLUSTER }
    : { ...expectedOwner, replica: of };
  // An empty directory has no owner. The `wipe` fault covers that case.
  if (stored.segment === null || !world.rules.isOwnFolder(actualOwner, expectedOwner)) return;
  replaceDiskContents(node.disk, stored);
  reportOwnershipViolation(world, node, `opens ${describeWrongDirectory(of)}`);
}

/**
 * Starts a second process on a running replica's data directory. The second process cannot see the
 * first process's PID.
 */
export function startSecondProcess(world: World, node: Node): void {
  if (!node.started || !world.rules.isHolderGone(true, false)) return;
  node.secondProcessDisk ??= copySyncedData(node.disk);
  reportOwnershipViolation(world, node, LOCK_STOLEN_DETAIL);
}
