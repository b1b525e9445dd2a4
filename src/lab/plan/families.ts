// The table that defines the plan. To add a kind of case, write its generator and add a row.

import { catchUpCases } from './catch-up-cases.ts';
import type { Cases, Context, Family } from './family.ts';
import { HeldWrites } from './held-writes.ts';
import { PointCases } from './point-cases.ts';
import { manyWriteCases, rowCases } from './row-cases.ts';
import { hasSwarm, SwarmCases } from './swarm-cases.ts';

const always = (): boolean => true;

const withoutPeers = ({ hasPeers }: Context): boolean => !hasPeers;

const withPeers = ({ hasPeers }: Context): boolean => hasPeers;

/** Only these cases follow the user's strategies, and fit into any limits. */
const whenNarrowed = (context: Context): boolean =>
  context.settings.hasStrategies || !hasSwarm(context);

const swarmCases = (context: Context): Cases =>
  hasSwarm(context) ? new SwarmCases(context) : { queue: [] };

const pointCases = (context: Context): PointCases => new PointCases(context);

const heldWrites = (context: Context): HeldWrites => new HeldWrites(context);

type Shares = readonly [number, number, number, number, number, number, number];

function family(
  name: string,
  isPlanned: Family['isPlanned'],
  open: Family['open'],
  [replicas, service, jobs, realReplicas, realService, laterReplicas, laterService]: Shares,
): Family {
  const shares = {
    replicas,
    service,
    jobs,
    realReplicas,
    realService,
    laterReplicas,
    laterService,
  };
  // A planned point keeps only the operations that lead to it, and the swarm draws its own endings.
  return { name, isPlanned, open, shares, hasEndings: open !== pointCases && open !== swarmCases };
}

/**
 * The faults of rows often end before a job has begun, so jobs get few of them. Real processes run few cases,
 * and their points are only guesses. Among families that are equally far below their share, the first one
 * runs. The families below `points` learn from a probe after it has.
 */
// prettier-ignore
export const FAMILIES: readonly Family[] = [
  //                                                      simulated             real          after the plan
  //                                                 replicas service jobs  replicas service  replicas service
  family('single faults',  always,         rowCases,       [ 6,   25,     4,     30,     25,       3,      8]),
  family('points',         always,         pointCases,     [ 4,   50,    42,      5,     25,       5,     17]),
  family('held writes',    withoutPeers,   heldWrites,     [ 0,    0,    14,      0,      0,       1,      5]),
  family('swarm',          hasSwarm,       swarmCases,     [78,   25,    40,     95,     60,      87,     70]),
  family('catch-ups',      withPeers,      catchUpCases,   [12,    0,     0,     12,      0,       4,      0]),
  family('many writes',    always,         manyWriteCases, [ 0,    0,     0,     20,     15,       2,      2]),
  family('random',         whenNarrowed,   null,           [10,   25,    10,     20,     30,      87,     70]),
];
