// Tests a key-value store on the Raft library @coaty/consensus.raft.

import { defineSystem } from 'linlab';
import { clusterWithHub } from './define.mjs';

export const system = defineSystem({
  ...clusterWithHub('coaty'),
  failoverMs: 2500,
  progressWithinMs: 30_000,
});
