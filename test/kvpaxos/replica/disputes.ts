// Runs and inspects a small cluster whose states may differ.

import { clientId } from '../../../src/kvpaxos/protocol/ids.ts';
import type { Settings } from '../../../src/kvpaxos/protocol/settings.ts';
import { addStrayKey, strayDigest } from '../../../src/kvpaxos/testing/stray-key.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';
import type { SmallCluster } from './small-cluster.ts';
import {
  feed,
  fireTimer,
  settle,
  newWriter,
  isolate,
  replicaOf,
  sendRequest,
  smallCluster,
} from './small-cluster.ts';

export const COMPACTING = { snapshotEverySlots: 4, keepSlots: 2 };

export function startCluster(voters = 3, settings: Partial<Settings> = {}) {
  const cluster = smallCluster(voters, { settings });
  cluster.invariants.injectedDigest = strayDigest();
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  const runForASecond = () => {
    for (let count = 0; count < 21; count++) {
      write({ kind: 'append', key: 'log', value: '.' });
      fireTimer(cluster, 0, 'heartbeat');
    }
  };
  return { cluster, runForASecond };
}

/** Damages a state like a bug that recurs in every execution, so that recomputing does not help. */
export function damageForGood(replica: Replica) {
  addStrayKey(replica.store);
  Object.defineProperty(replica.recomputation, 'atMs', {
    get: () => Infinity,
    set: () => undefined,
  });
}

export const outOfService = ({ replicas }: SmallCluster) =>
  replicas.filter(({ isDiverged }) => isDiverged).map(({ id }) => id);

export function readStray(cluster: SmallCluster, id: number, mode: 'here' | 'stale') {
  sendRequest(cluster, id, { kind: 'read', client: clientId(7), request: 1, key: 'stray', mode });
  return cluster.replies.at(-1);
}

const idsWhere = ({ replicas }: SmallCluster, test: (replica: Replica) => boolean) =>
  replicas.filter(test).map(({ id }) => id);
export const leaders = (cluster: SmallCluster) =>
  idsWhere(cluster, ({ role }) => role.kind === 'leader');
export const disputed = (cluster: SmallCluster) =>
  idsWhere(cluster, ({ disputedSlot }) => disputedSlot !== null);
export const wrong = (cluster: SmallCluster) =>
  idsWhere(cluster, ({ store }) => store.values.has('stray'));

/** Connects only the given replicas, and fires their timers in that order for six seconds. */
export function runOnly(cluster: SmallCluster, ...ids: number[]) {
  const others = idsWhere(cluster, ({ id }) => !ids.includes(id));
  cluster.route = isolate(...others);
  for (let count = 0; count < 60; count++) {
    cluster.nowMs += 100;
    for (const id of [...ids, ...others]) {
      const timer = replicaOf(cluster, id).role.kind === 'leader' ? 'heartbeat' : 'election';
      feed(cluster, id, { kind: 'timer', timer });
      settle(cluster);
    }
  }
}
