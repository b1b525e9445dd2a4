// Summarizes the cluster as a short string: replica roles, lag, data loss and active fault classes.
// The set of summaries is bounded and independent of replica numbering, so a campaign can count
// distinct states as coverage. The state is sampled only when it is likely to have changed, about
// twenty times per run.

import type { Ballot } from '../../protocol/ballot.ts';
import { compareBallots } from '../../protocol/ballot.ts';
import { faultClassLetter } from './faults.ts';
import { leaderOf } from './leader.ts';
import type { Node } from './node.ts';
import { isDown } from './node.ts';
import type { World } from './world.ts';

/** The letter that represents each replica role. */
const ROLES = { leads: 'L', outdated: 'O', follows: 'F', paused: 'P', down: 'D' } as const;
const ROLE_LETTERS = Object.values(ROLES);

/**
 * The cluster summary shows at most this many replicas per role, to keep the number of distinct
 * summaries small.
 */
const ROLE_COUNT_MAX = 2;

/**
 * A replica counts as far behind if it trails the most advanced replica by more than this many
 * applied slots.
 */
const SMALL_LAG_SLOTS = 8;

function roleOf(node: Node, leader: Node): string {
  // A replica that is waiting for its first start does not count as down.
  if (isDown(node) || (!node.started && node.incarnation > 0)) return ROLES.down;
  if (node.pauses > 0) return ROLES.paused;
  if (node.leaderBallot === null) return ROLES.follows;
  return node === leader ? ROLES.leads : ROLES.outdated;
}

/**
 * Returns one role letter per replica, in a fixed order, with at most `ROLE_COUNT_MAX` of each
 * letter.
 */
function encodeRoles({ nodes }: World, leader: Node): string {
  let text = '';
  for (const role of ROLE_LETTERS) {
    let count = 0;
    for (let at = 0; at < nodes.length; at++)
      if (roleOf(nodes[at] as Node, leader) === role && count++ < ROLE_COUNT_MAX) text += role;
  }
  return text;
}

/**
 * Encodes how much the running replicas differ: `-` or `=` for a small or large lag in applied
 * slots, and `'` for different promised ballots.
 */
function encodeLag({ nodes, invariants }: World): string {
  let min = Infinity;
  let max = 0;
  let first: Ballot | null = null;
  let isSplit = false;
  for (const node of nodes) {
    const progress = invariants.watched[node.id];
    if (progress === undefined || isDown(node) || !node.started) continue;
    min = Math.min(min, progress.nextToApply);
    max = Math.max(max, progress.nextToApply);
    first ??= progress.promised;
    isSplit ||= compareBallots(first, progress.promised) !== 0;
  }
  const lag = min >= max ? '' : max - min <= SMALL_LAG_SLOTS ? '-' : '=';
  return `${lag}${isSplit ? "'" : ''}`;
}

/**
 * Encodes the membership: empty for the initial configuration, `+` after a change, and `~` if
 * replicas are on different configurations.
 */
function encodeConfiguration({ nodes }: World): string {
  let min = Infinity;
  let max = 0;
  for (const { configuration, started } of nodes) {
    if (configuration === null || !started) continue;
    min = Math.min(min, configuration.number);
    max = Math.max(max, configuration.number);
  }
  if (min < max) return '~';
  return max > 0 ? '+' : '';
}

function encodeFaults({ scenario, activeFaults }: World): string {
  if (activeFaults.size === 0) return '';
  const classes = new Set<string>();
  for (const index of activeFaults) {
    const fault = scenario.faults[index];
    if (fault !== undefined) classes.add(faultClassLetter(fault));
  }
  return [...classes].sort().join('');
}

/**
 * Returns a summary of the cluster, such as `LFF` or `LFFDD=? cn`. It encodes the roles, lag, data
 * loss (`?`), membership and active fault classes, in that order.
 */
export function abstractState(world: World): string {
  const roles = encodeRoles(world, leaderOf(world));
  const lossMarker = world.nodes.some(({ dataLoss }) => dataLoss.kind !== 'none') ? '?' : '';
  const faults = encodeFaults(world);
  const cluster = `${roles}${encodeLag(world)}${lossMarker}${encodeConfiguration(world)}`;
  return faults === '' ? cluster : `${cluster} ${faults}`;
}
