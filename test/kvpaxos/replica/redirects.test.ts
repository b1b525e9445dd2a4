// A removed replica must redirect clients to the leader, or to a voter that knows the leader.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { parseScenario } from '../../../src/builtin/formats.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { clientId, replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import type { SmallCluster } from './small-cluster.ts';
import {
  sendRequest,
  deliverAll,
  fireTimer,
  replicaOf,
  smallCluster,
  isolate,
} from './small-cluster.ts';

const client = clientId(7);

/** Returns the replica to which the given replica redirects clients. */
function redirectTarget(cluster: SmallCluster, replicaIndex: number): number | null {
  sendRequest(cluster, replicaIndex, { kind: 'register', client, request: 0 });
  const reply = cluster.replies.at(-1);
  if (reply?.kind !== 'redirect')
    throw new Error(`replica ${String(replicaIndex)} does not redirect`);
  return reply.leader;
}

/**
 * Starts five replicas with leader 0 and removes all except `voters`. The replicas in `unaware`
 * miss the change.
 */
function clusterReducedTo(
  voters: readonly number[],
  unaware: readonly number[] = [],
): SmallCluster {
  const cluster = smallCluster(5);
  fireTimer(cluster, 0, 'election');
  fireTimer(cluster, 0, 'heartbeat');
  cluster.route = isolate(...unaware);
  const change = { kind: 'set', voters: voters.map(replicaId) } as const;
  sendRequest(cluster, 0, { kind: 'change', client, request: 1, change });
  fireTimer(cluster, 0, 'heartbeat');
  cluster.route = deliverAll;
  return cluster;
}

test('a removed replica redirects to its last known leader if that leader is still a voter', () => {
  const cluster = clusterReducedTo([0, 1]);
  for (const removed of [2, 3, 4]) expect(redirectTarget(cluster, removed)).toBe(0);
});

test('a removed replica redirects to a current voter if its last known leader was also removed', () => {
  const cluster = clusterReducedTo([3, 4]);
  fireTimer(cluster, 3, 'election');
  expect(replicaOf(cluster, 3).role.kind).toBe('leader');
  for (const removed of [0, 1, 2]) expect([3, 4]).toContain(redirectTarget(cluster, removed));
  expect(redirectTarget(cluster, 4)).toBe(3);
});

test('a removed replica rotates its redirects among the voters, in case one is down', () => {
  const cluster = clusterReducedTo([0, 1]);
  const targets = new Set<number | null>();
  for (let round = 0; round < 8; round++) {
    fireTimer(cluster, 4, 'election');
    targets.add(redirectTarget(cluster, 4));
  }
  expect(targets).toEqual(new Set([0, 1]));
});

test('a replica that missed its own removal redirects to current voters after its election timeout', () => {
  const cluster = clusterReducedTo([3, 4], [1]);
  fireTimer(cluster, 3, 'election');
  expect(redirectTarget(cluster, 1)).toBe(0);
  expect([3, 4]).toContain(redirectTarget(cluster, 0));
  fireTimer(cluster, 1, 'election');
  expect([3, 4]).toContain(redirectTarget(cluster, 1));
});

test('a voter redirects without a leader hint between the leader’s removal and the next election', () => {
  const cluster = clusterReducedTo([3, 4]);
  expect(redirectTarget(cluster, 4)).toBeNull();
});

// This scenario removes four of five voters, so outdated redirects would send a client in circles.
test('clients that contact a removed replica eventually reach the leader', () => {
  const file = new URL('fixtures/old-leader-named.json', import.meta.url);
  const scenario = parseScenario(readFileSync(file, 'utf8'), 'old-leader-named.json');
  expect(checkRun(simulate(scenario, CORRECT_CODE)).verdict).toBe('linearizable');
});
