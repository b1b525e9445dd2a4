// Finds the current and previous leader, which faults and operator requests target.

import type { Ballot } from '../../protocol/ballot.ts';
import { compareBallots } from '../../protocol/ballot.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';
import { nodeAt } from './world.ts';

/** Returns the node for which `ballotOf` is highest, or null if no node has a ballot. */
function nodeWithHighestBallot(world: World, ballotOf: (node: Node) => Ballot | null): Node | null {
  let best: { readonly node: Node; readonly ballot: Ballot } | null = null;
  for (const node of world.nodes) {
    const ballot = ballotOf(node);
    if (ballot === null) continue;
    if (best === null || compareBallots(ballot, best.ballot) > 0) best = { node, ballot };
  }
  return best?.node ?? null;
}

const findLeader = (world: World): Node | null =>
  nodeWithHighestBallot(world, ({ leaderBallot }) => leaderBallot);

/** Returns the leader with the highest ballot, or replica 0 if there is no leader. */
export const leaderOf = (world: World): Node => findLeader(world) ?? nodeAt(world, 0);

/** Returns the most recent leader other than the current leader, or replica 0 if there is none. */
export function oldLeaderOf(world: World): Node {
  const leader = findLeader(world);
  return (
    nodeWithHighestBallot(world, (node) => (node === leader ? null : node.lastLeaderBallot)) ??
    nodeAt(world, 0)
  );
}
