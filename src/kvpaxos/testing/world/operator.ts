// Simulates the cluster operator, which sends membership changes and leadership transfers to the
// current leader. It retries until the request completes or the fault ends. Its requests bypass the
// network and are never lost.

import type { Membership } from '../faults.ts';
import type { Format } from '../../protocol/configuration.ts';
import { majority, NEWEST_FORMAT, CLIENT_FORMAT } from '../../protocol/configuration.ts';
import { clientId } from '../../protocol/ids.ts';
import type { Effect, Input } from '../../replica/io.ts';
import type { OperatorFault } from '../operator-requests.ts';
import { changeOf, isOperatorFault, RETRY_INTERVAL_MS } from '../operator-requests.ts';
import { OPERATOR } from './client.ts';
import { hasIntactQuorum, newestConfiguration } from './data-loss.ts';
import type { Node } from './node.ts';
import { isDown } from './node.ts';
import type { World } from './world.ts';
import { nodeAt, schedule, scheduleFault } from './world.ts';
import { leaderOf } from './leader.ts';

const GENERATION_SETTLE_MS = 1000;

export interface OperatorRequest {
  readonly node: Node;
  readonly input: Input;
}

export function votersAfter(before: readonly number[], change: Membership): readonly number[] {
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
export function isSafeChange(world: World, fault: OperatorFault): boolean {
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
export function nextOperatorRequest(world: World, index: number): OperatorRequest | null {
  const fault = world.scenario.faults[index];
  if (fault === undefined || world.finishedOperatorFaults.has(index) || world.phase !== 'running')
    return null;
  if (!isOperatorFault(fault)) return null;
  if (world.nowMs > fault.atMs + fault.forMs) return null;
  schedule(world, world.nowMs + RETRY_INTERVAL_MS, { kind: 'operate', fault: index });
  return requestFor(world, fault, index);
}

/** Returns the request of fault `index`, or null if it is unsafe or no leader can receive it. */
export function requestFor(
  world: World,
  fault: OperatorFault,
  index: number,
): OperatorRequest | null {
  const node = leaderOf(world);
  if (node.leaderBallot === null || isDown(node) || node.pauses > 0) return null;
  if (!isSafeChange(world, fault)) return null;
  const client = clientId(OPERATOR);
  const request = { kind: 'change', client, request: index, change: changeOf(fault) } as const;
  const message = (world.wire?.copy(request, CLIENT_FORMAT) ?? request) as typeof request;
  return { node, input: { kind: 'client', message } };
}

/** Marks an operator request as finished if the effect is a reply that confirms or rejects it. */
export function recordOperatorReply(world: World, effect: Effect): void {
  if (effect.kind !== 'reply' || effect.message.client !== clientId(OPERATOR)) return;
  const { kind, request } = effect.message;
  if (kind === 'changed' || kind === 'refused') world.finishedOperatorFaults.add(request);
}

/** Records a replica's status. The operator proceeds at once if every status shows the upgrade. */
export function recordStatus(world: World, replica: number, format: Format | null): void {
  const { faultsAfterUpgrade, nodes } = world;
  nodeAt(world, replica).statusFormat = format;
  if (faultsAfterUpgrade.length === 0) return;
  if (nodes.every(({ statusFormat }) => statusFormat === NEWEST_FORMAT))
    for (const index of faultsAfterUpgrade.splice(0)) scheduleFault(world, index);
}
