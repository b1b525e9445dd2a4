// Simulates the cluster operator, which sends membership changes and leadership transfers to the
// current leader. It retries until the request completes or the fault ends. Its requests bypass the
// network and are never lost.

import type { Fault } from '../../../../lab/faults/fault.ts';
import type { Membership } from '../faults.ts';
import type { Change } from '../../protocol/configuration.ts';
import { majority } from '../../protocol/configuration.ts';
import { clientId, replicaId } from '../../protocol/ids.ts';
import type { Effect, Input } from '../../replica/io.ts';
import { OPERATOR } from './client.ts';
import { hasIntactQuorum, newestConfiguration } from './data-loss.ts';
import type { Node } from './node.ts';
import { isDown } from './node.ts';
import type { World } from './world.ts';
import { schedule } from './world.ts';
import { leaderOf } from './leader.ts';

const RETRY_INTERVAL_MS = 60;

const GENERATION_SETTLE_MS = 1000;

type OperatorFault = Extract<Fault, { readonly kind: 'reconfigure' | 'transfer' }>;

function changeOf(fault: OperatorFault): Change {
  if (fault.kind === 'transfer') return { kind: 'transfer', to: replicaId(fault.to) };
  const { change } = fault;
  switch (change.kind) {
    case 'add':
    case 'remove':
      return { kind: change.kind, replica: replicaId(change.replica) };
    case 'replace':
      return { kind: 'replace', remove: replicaId(change.remove), add: replicaId(change.add) };
    case 'set':
      return { kind: 'set', voters: change.voters.map(replicaId) };
    case 'quorums':
      return change;
  }
}

function votersAfter(before: readonly number[], change: Membership): readonly number[] {
  switch (change.kind) {
    case 'add':
      return [...new Set([...before, change.replica])];
    case 'remove':
      return before.filter((id) => id !== change.replica);
    case 'replace':
      return [...new Set([...before.filter((id) => id !== change.remove), change.add])];
    case 'set':
      return change.voters;
    case 'quorums':
      return before;
  }
}

/**
 * Returns whether the change leaves a quorum of intact voters. The operator knows which replicas
 * have lost data and does not rely on them.
 */
function isSafeChange(world: World, fault: OperatorFault): boolean {
  if (fault.kind === 'transfer') return true;
  const current = newestConfiguration(world.nodes);
  if (current === null) return false;
  const { change } = fault;
  const voters = votersAfter(
    current.voters.map(({ replica }) => replica),
    change,
  );
  const quorum =
    change.kind === 'quorums' ? Math.max(change.phase1, change.phase2) : majority(voters.length);
  const added = voters.filter((id) => current.voters.every(({ replica }) => replica !== id));
  return (
    added.every((id) => hasStableGeneration(world, id)) &&
    hasIntactQuorum(world.nodes, current, voters, quorum)
  );
}

/**
 * Returns false if the replica recently lost its acceptor state. For a while afterward, peers may
 * still rely on messages that the replica sent before the loss.
 */
function hasStableGeneration({ nodes, nowMs }: World, id: number): boolean {
  const sinceMs = nodes[id]?.generationChangedAtMs ?? 0;
  return sinceMs === 0 || nowMs - sinceMs > GENERATION_SETTLE_MS;
}

/**
 * Schedules the operator's next retry and returns its request and the leader to send it to. Returns
 * null if no request should be sent now.
 */
export function nextOperatorRequest(
  world: World,
  index: number,
): { node: Node; input: Input } | null {
  const fault = world.scenario.faults[index];
  if (fault === undefined || world.finishedOperatorFaults.has(index) || world.phase !== 'running')
    return null;
  if (fault.kind !== 'reconfigure' && fault.kind !== 'transfer') return null;
  if (world.nowMs > fault.atMs + fault.forMs) return null;
  schedule(world, world.nowMs + RETRY_INTERVAL_MS, { kind: 'operate', fault: index });
  const node = leaderOf(world);
  if (node.leaderBallot === null || isDown(node) || node.pauses > 0) return null;
  if (!isSafeChange(world, fault)) return null;
  const client = clientId(OPERATOR);
  const request = { kind: 'change', client, request: index, change: changeOf(fault) } as const;
  const message = (world.wire?.copy(request, world.clientFormat) ?? request) as typeof request;
  return { node, input: { kind: 'client', message } };
}

/** Marks an operator request as finished if the effect is a reply that confirms or rejects it. */
export function recordOperatorReply(world: World, effect: Effect): void {
  if (effect.kind !== 'reply' || effect.message.client !== clientId(OPERATOR)) return;
  const { kind, request } = effect.message;
  if (kind === 'changed' || kind === 'refused') world.finishedOperatorFaults.add(request);
}
