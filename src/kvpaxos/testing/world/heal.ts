// Permanently heals all replicas, or only one quorum, before the final liveness check. The quorum
// option follows TigerBeetle's liveness mode: a random quorum must make progress even if all other
// replicas stay faulty.

import type { Configuration } from '../../protocol/configuration.ts';
import { randomUnit, randomKey } from './keyed-random.ts';
import { endCrash, resume } from './faults.ts';
import { durableConfigurationNumber, isIntactVoter, newestConfiguration } from './data-loss.ts';
import type { Node } from './node.ts';
import { isDown } from './node.ts';
import type { World } from './world.ts';
import { schedule } from './world.ts';

/**
 * Returns whether `newest` is the last configuration ever proposed and is durable on the given
 * node.
 */
function hasFinalConfiguration(world: World, node: Node, newest: Configuration): boolean {
  const last = Math.max(...world.memberships.map(({ number }) => number));
  return last === newest.number && durableConfigurationNumber(node) === newest.number;
}

/**
 * Picks a random quorum of voters that have intact data and know the newest configuration. Returns
 * null if there is no such quorum, or if a pending membership change may need other voters.
 */
function chooseQuorumToHeal(world: World): ReadonlySet<number> | null {
  const newest = newestConfiguration(world.nodes);
  const { progressBy, operatorProgress } = world.scenario;
  if (progressBy !== 'quorum' || operatorProgress !== undefined || newest === null) return null;
  const eligible = world.nodes.filter((node) => {
    if (node.wasCorrupted) return false;
    const isVoter = newest.voters.some(({ replica }) => replica === node.id);
    return isVoter && isIntactVoter(node, newest) && hasFinalConfiguration(world, node, newest);
  });
  const size = Math.max(newest.phase1, newest.phase2);
  if (eligible.length < size) return null;
  const randomRank = ({ id }: Node): number =>
    randomUnit(randomKey(world.scenario.seed, id, 0), 'core');
  const chosen = [...eligible]
    .sort((left, right) => randomRank(left) - randomRank(right))
    .slice(0, size);
  return new Set(chosen.map(({ id }) => id));
}

function healNode(world: World, node: Node): void {
  node.diskFailures = 0;
  while (node.pauses > 0) resume(world, node);
  while (isDown(node)) endCrash(world, node);
}

/** Ends faults permanently and returns the lowest index among the healed replicas. */
export function endFaults(world: World): number {
  const healedQuorum = chooseQuorumToHeal(world);
  world.partitions = [];
  world.network.isHealed = true;
  world.healedQuorum = healedQuorum;
  world.faultsEndedMs = world.nowMs;
  for (const held of world.heldMessages) schedule(world, world.nowMs, { kind: 'release', held });
  for (const node of world.nodes) if (healedQuorum?.has(node.id) !== false) healNode(world, node);
  return healedQuorum === null ? 0 : Math.min(...healedQuorum);
}
