// Checks that memory and disk use stay bounded over 100,000 puts while one of three replicas is
// permanently down. It counts slots, records and bytes on simulated disks, so results do not depend
// on the machine. Exits with code 1 if a count keeps growing.
// Usage: npm run bench -- bounded

import { assert } from '../src/base/assert.ts';
import { CORRECT_RULES } from '../src/kvpaxos/paxos/rules.ts';
import { firstConfiguration } from '../src/kvpaxos/protocol/configuration.ts';
import { clientId, replicaId, sessionAt } from '../src/kvpaxos/protocol/ids.ts';
import type { PeerMessage } from '../src/kvpaxos/protocol/message.ts';
import { DEFAULT_SETTINGS } from '../src/kvpaxos/protocol/settings.ts';
import { initialRecords, initialSnapshot } from '../src/kvpaxos/replica/bootstrap.ts';
import type { Effect, Input } from '../src/kvpaxos/replica/io.ts';
import type { Replica } from '../src/kvpaxos/replica/replica.ts';
import { newReplica } from '../src/kvpaxos/replica/replica.ts';
import { step } from '../src/kvpaxos/replica/step.ts';
import { SECTOR } from '../src/kvpaxos/storage/sectors.ts';
import { listDiskFiles } from '../src/kvpaxos/storage/simulated-image.ts';
import type { SimulatedDisk } from '../src/kvpaxos/storage/simulated.ts';
import { complete, formattedDisk, recover, submitWrite } from '../src/kvpaxos/storage/simulated.ts';

const OPERATIONS = 100_000;
const SAMPLE_EVERY = 5000;
const KEYS = 1000;
const VALUE = 'v'.repeat(100);
const PUTS_PER_HEARTBEAT = 100;

interface RunningReplica {
  readonly replica: Replica;
  readonly disk: SimulatedDisk;
  isSnapshotTimerSet: boolean;
}

interface MessageInFlight {
  readonly from: RunningReplica;
  readonly to: number;
  readonly message: PeerMessage;
}

interface Cluster {
  readonly live: readonly RunningReplica[];
  readonly frames: MessageInFlight[];
  nowMs: number;
}

function createReplica(id: number): RunningReplica {
  const peers = [0, 1, 2].map(replicaId);
  const configuration = firstConfiguration(peers);
  const first = {
    records: initialRecords(replicaId(id)),
    snapshot: initialSnapshot(configuration),
  };
  const disk = formattedDisk(first);
  return {
    replica: newReplica(replicaId(id), peers, CORRECT_RULES, DEFAULT_SETTINGS),
    disk,
    isSnapshotTimerSet: false,
  };
}

function perform(cluster: Cluster, node: RunningReplica, effect: Effect): void {
  switch (effect.kind) {
    case 'persist':
    case 'rewrite':
    case 'save-snapshot':
      for (const report of complete(node.disk, submitWrite(node.disk, effect)))
        handleInput(cluster, node, report);
      return;
    case 'send':
      cluster.frames.push({ from: node, to: effect.to, message: effect.message });
      return;
    case 'timer':
      if (effect.timer === 'snapshot') node.isSnapshotTimerSet = true;
      return;
    case 'reply':
    case 'halt':
    case 'self':
    case 'live':
    case 'lead':
    case 'follow':
    case 'decide':
    case 'apply':
    case 'install':
    case 'configure':
    case 'mark':
      return;
  }
}

function handleInput(cluster: Cluster, node: RunningReplica, input: Input): void {
  for (const effect of step(node.replica, input, cluster.nowMs)) perform(cluster, node, effect);
}

/** Delivers all messages in flight, dropping those addressed to the replica that is down. */
function deliver(cluster: Cluster): void {
  const { live, frames } = cluster;
  for (let frame = frames.shift(); frame !== undefined; frame = frames.shift()) {
    const to = live[frame.to];
    const { message, from } = frame;
    if (to !== undefined)
      handleInput(cluster, to, { kind: 'message', from: from.replica.id, message });
  }
}

function tick(cluster: Cluster, leader: RunningReplica): void {
  cluster.nowMs += DEFAULT_SETTINGS.heartbeatMs;
  handleInput(cluster, leader, { kind: 'timer', timer: 'heartbeat' });
  deliver(cluster);
}

function fireSnapshotTimers(cluster: Cluster): void {
  for (const node of cluster.live) {
    if (!node.isSnapshotTimerSet) continue;
    node.isSnapshotTimerSet = false;
    handleInput(cluster, node, { kind: 'timer', timer: 'snapshot' });
  }
}

interface ResourceUsage {
  readonly decided: number;
  readonly accepted: number;
  readonly sessions: number;
  readonly records: number;
  readonly diskBytes: number;
}

function measureUsage({ replica, disk }: RunningReplica): ResourceUsage {
  const writes = disk.stored.segment?.writes ?? [];
  return {
    decided: replica.log.decided.size,
    accepted: replica.acceptor.accepted.size,
    sessions: replica.sessions.sessions.size,
    records: writes.reduce((sum, write) => sum + write.records.length, 0),
    diskBytes: listDiskFiles(disk.stored).reduce((sum, { sectors }) => sum + sectors * SECTOR, 0),
  };
}

function put(cluster: Cluster, leader: RunningReplica, index: number): void {
  const requestIds = {
    client: clientId(1),
    session: sessionAt(1),
    request: index,
    sequence: index,
  };
  const operation = { kind: 'put', key: `k${String(index % KEYS)}`, value: VALUE } as const;
  const message = { kind: 'request', ...requestIds, acknowledged: index - 1, operation } as const;
  handleInput(cluster, leader, { kind: 'client', message });
  deliver(cluster);
  fireSnapshotTimers(cluster);
  if (index % PUTS_PER_HEARTBEAT === 0) tick(cluster, leader);
}

function startCluster(): { cluster: Cluster; leader: RunningReplica } {
  const cluster: Cluster = { live: [createReplica(0), createReplica(1)], frames: [], nowMs: 0 };
  const [leader] = cluster.live;
  assert(leader !== undefined, 'the cluster must have a running replica');
  for (const node of cluster.live) {
    handleInput(cluster, node, { kind: 'start', disk: recover(node.disk).contents, freshLife: 1 });
  }
  handleInput(cluster, leader, { kind: 'timer', timer: 'election' });
  deliver(cluster);
  const message = { kind: 'register', client: clientId(1), request: 0 } as const;
  handleInput(cluster, leader, { kind: 'client', message });
  deliver(cluster);
  return { cluster, leader };
}

function run(): ResourceUsage[] {
  const { cluster, leader } = startCluster();
  const samples: ResourceUsage[] = [];
  for (let index = 1; index <= OPERATIONS; index++) {
    put(cluster, leader, index);
    if (index % SAMPLE_EVERY !== 0) continue;
    const [first, second] = cluster.live.map(measureUsage);
    assert(first !== undefined && second !== undefined, 'two replicas must be running');
    samples.push(first, second);
    console.log(
      `${String(index).padStart(7)}  leader ${formatUsage(first)}   follower ${formatUsage(second)}`,
    );
  }
  assert(leader.replica.log.nextToApply >= OPERATIONS, 'the leader must have applied every put');
  return samples;
}

function formatUsage({ decided, accepted, records, diskBytes }: ResourceUsage): string {
  const bytes = `${(diskBytes / 1e6).toFixed(1)} MB`;
  return `decided ${String(decided)}, accepted ${String(accepted)}, records ${String(records)}, disk ${bytes}`;
}

function peak(samples: readonly ResourceUsage[], name: keyof ResourceUsage): number {
  return Math.max(...samples.map((sample) => sample[name]));
}

const samples = run();
// The early samples span three snapshots. After that, allow 1% growth because numbers get more
// digits.
const MAX_GROWTH = 1.01;
const early = samples.slice(0, (2 * 30_000) / SAMPLE_EVERY);
const late = samples.slice((2 * 70_000) / SAMPLE_EVERY);
for (const name of ['decided', 'accepted', 'sessions', 'records', 'diskBytes'] as const) {
  const [before, after] = [peak(early, name), peak(late, name)];
  console.log(
    `${name}: peak ${String(before)} in the first 30,000 puts, ${String(after)} after 70,000`,
  );
  if (after > before * MAX_GROWTH) process.exitCode = 1;
}
