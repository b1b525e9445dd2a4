// Tests a key-value store on the Raft library gaggle.

import { defineSystem } from 'linlab';
import { clusterWithHub, leaderBy, post } from './define.mjs';

export const system = defineSystem({
  ...clusterWithHub('gaggle'),
  // gaggle keeps its log in memory, so its nodes get no crashes.
  faults: ['partition', 'pause', 'drop', 'delay', 'client-link'],
  leader: leaderBy((url, signal) => post(`${url}/leaderTerm`, {}, signal)),
  failoverMs: 600,
  progressWithinMs: 10_000,
});
