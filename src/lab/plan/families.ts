// The table that defines the plan. To add a kind of case, write its generator and add a row.

import {
  actionCases,
  blackoutCases,
  catchUpCases,
  lastingCases,
  lifeCases,
  rotationCases,
  stormCases,
  triggerCases,
} from './dense-cases.ts';
import type { Context, Family } from './family.ts';
import { HeldWrites } from './held-writes.ts';
import { hasLongCases } from './long-cases.ts';
import { PointCases } from './point-cases.ts';
import { manyWriteCases, rowCases } from './row-cases.ts';

const always = (): boolean => true;

const withoutPeers = ({ hasPeers }: Context): boolean => !hasPeers;

const withPeers = ({ hasPeers }: Context): boolean => hasPeers;

/** On a real server without peers, storms still give the long cases their middle. */
const withPeersOrAge = ({ hasPeers, settings }: Context): boolean =>
  hasPeers || hasLongCases(settings);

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
  // A planned point keeps only the operations that lead to it.
  return { name, isPlanned, open, shares, hasEndings: open !== pointCases };
}

/**
 * Rotations find the most bugs of replicas for their cost. The faults of rows and random cases often end
 * before a job has begun, so jobs get mostly points. Real processes run few cases, and their points are
 * only guesses. Among families that are equally far below their share, the first one runs. The
 * families below `points` learn from a probe after it has.
 */
// prettier-ignore
export const FAMILIES: readonly Family[] = [
  //                                                      simulated             real          after the plan
  //                                                 replicas service jobs  replicas service  replicas service
  family('single faults',  always,         rowCases,       [ 8,   30,     6,     30,     25,       5,     10]),
  family('points',         always,         pointCases,     [ 4,   55,    42,      5,     25,      10,     20]),
  family('held writes',    withoutPeers,   heldWrites,     [ 0,    0,    20,      0,      0,       2,      5]),
  family('ordinary life',  withoutPeers,   lifeCases,      [ 0,    0,    30,      0,      0,       2,     60]),
  family('rotations',      withPeersOrAge, rotationCases,  [56,    0,     0,     60,     20,      40,      7]),
  family('storms',         withPeersOrAge, stormCases,     [10,    0,     0,     30,     30,      20,      8]),
  family('catch-ups',      withPeers,      catchUpCases,   [14,    0,     0,     12,      0,       5,      0]),
  family('blackouts',      withPeers,      blackoutCases,  [ 5,    0,     0,      5,      0,       3,      0]),
  family('actions',        always,         actionCases,    [80,   20,    10,     20,     10,      30,     10]),
  family('lasting faults', always,         lastingCases,   [12,   10,    10,     10,     10,      10,      5]),
  family('triggers',       always,         triggerCases,   [ 8,   10,     5,      5,      5,       5,      5]),
  family('many writes',    always,         manyWriteCases, [ 0,    0,     0,     20,     15,       2,      2]),
  family('random',         always,         null,           [ 4,   15,     3,     10,     20,      20,     55]),
];
