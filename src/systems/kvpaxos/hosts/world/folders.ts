// What people and supervisors do to folders by mistake: a replica is started on one that is not its own, or a second
// time on one that is in use. A sound one refuses both, and nothing comes of it.

import { NO_OP } from '../../protocol/command.ts';
import type { Owner } from '../../protocol/folder-rules.ts';
import { replicaId, slotAt } from '../../protocol/ids.ts';
import type { DurableRecord } from '../../protocol/record.ts';
import { firstRecords, firstSnapshot } from '../../replica/bootstrap.ts';
import { copyOf, exchange, formattedDisk } from '../../storage/simulated.ts';
import type { Stored } from '../../storage/stored.ts';
import { folderWords, TWO_HOLDERS } from '../../faults.ts';
import type { Node } from './node.ts';
import { initialConfiguration } from './node.ts';
import type { World } from './world.ts';
import { fail, nodeAt } from './world.ts';

const [THIS_CLUSTER, OTHER_CLUSTER] = ['1'.repeat(16), '2'.repeat(16)];

/** The other cluster has seen more elections than most runs do. */
const OTHER_ROUND = 9;

/** The folder of a replica of this number in a cluster that began as this one did, and has had a leader. */
function ofOtherCluster({ scenario }: World, id: number): Stored {
  const replica = replicaId(id);
  const ballot = { round: OTHER_ROUND, replica };
  const opened: DurableRecord = { kind: 'acceptance', slot: slotAt(0), ballot, command: NO_OP };
  const configuration = initialConfiguration(scenario);
  const records = [...firstRecords(replica), opened];
  return formattedDisk({ records, snapshot: firstSnapshot(configuration) }, configuration.format)
    .stored;
}

/** A forerunner: what comes of it tells more. */
function notOwn(world: World, { id }: Node, detail: string): void {
  if (world.invariants.asked === null) return;
  const { nowMs: atMs, steps: step } = world;
  fail(world, { kind: 'invariant', id: 'own-folder', replica: replicaId(id), detail, atMs, step });
}

/** A replica that is down is started on a wrong folder. One that opens it keeps it. */
export function offerFolder(world: World, node: Node, fault: number): void {
  const cause = world.scenario.faults[fault];
  if (cause?.kind !== 'wrong-folder' || cause.of === node.id) return;
  const { of } = cause;
  const own: Owner = { cluster: THIS_CLUSTER, replica: node.id };
  const isElsewhere = of === 'another-cluster';
  const stored = isElsewhere ? ofOtherCluster(world, node.id) : copyOf(nodeAt(world, of).disk);
  const found = isElsewhere ? { ...own, cluster: OTHER_CLUSTER } : { ...own, replica: of };
  // An empty one is nobody's: that is `wipe`.
  if (stored.segment === null || !world.rules.isOwnFolder(found, own)) return;
  exchange(node.disk, stored);
  notOwn(world, node, `opens ${folderWords(of)}`);
}

/** A second process is started on the folder of a replica that runs, where it cannot see the first one. */
export function startSecond(world: World, node: Node): void {
  if (!node.started || !world.rules.isHolderGone(true, false)) return;
  node.rivals ??= copyOf(node.disk);
  notOwn(world, node, TWO_HOLDERS);
}
