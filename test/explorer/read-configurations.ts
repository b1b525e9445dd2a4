// Explorer configurations for read-index reads, lease reads and follower reads.

import type { ReplicaId } from '../../src/kvpaxos/protocol/ids.ts';
import type { Settings } from '../../src/kvpaxos/protocol/settings.ts';
import {
  BASE,
  change,
  elect,
  get,
  HANDOVER,
  EMPTY_BUDGET,
  put,
  r0,
  r1,
  r2,
  ELECT_R0,
  settle,
  SETTINGS,
  tick,
  TICK_MS,
  HEARTBEAT_ROUND,
  request,
  settleWithoutR1,
} from './configuration-parts.ts';
import type { Configuration, PrologueStep } from './types.ts';

export const READ_INDEX_SETTINGS: Settings = { ...SETTINGS, reads: 'index' };
const LEASE_SETTINGS: Settings = {
  ...SETTINGS,
  reads: 'lease',
  leaseMs: 2 * TICK_MS,
  clockDriftPerMille: 0,
};

const settleExceptTransfer = (without: readonly ReplicaId[]): PrologueStep => {
  return { kind: 'settle', without, late: ['transfer'] };
};

export const READ_CONFIGURATIONS: readonly Configuration[] = [
  {
    ...BASE,
    name: 'reads-old-leader',
    description:
      'replica 1 takes over and serves a write while the old leader receives a read-index read',
    settings: READ_INDEX_SETTINGS,
    mute: ['catch-up', 'decided', 'nack'],
    requests: [request(0, put('a'), { at: [r1] }), request(1, get, { at: [r0] })],
    budget: HANDOVER,
  },
  {
    ...BASE,
    name: 'reads-new-leader',
    description:
      'replica 0 receives a write while replica 1 takes over and serves a read-index read',
    settings: READ_INDEX_SETTINGS,
    mute: ['catch-up', 'decided', 'nack'],
    requests: [request(0, put('a'), { at: [r0] }), request(1, get, { at: [r1] })],
    budget: HANDOVER,
  },
  {
    ...BASE,
    name: 'reads-here',
    description: 'a follower serves a read under a stable leader',
    settings: READ_INDEX_SETTINGS,
    mute: ['catch-up', 'decided'],
    requests: [request(0, put('a')), request(1, get, { read: 'here' })],
    budget: { ...EMPTY_BUDGET, heartbeats: 1 },
  },
  {
    ...BASE,
    name: 'lease',
    description: 'a lease read while leadership moves from replica 0 to 1',
    settings: LEASE_SETTINGS,
    clocks: 'together',
    mute: ['catch-up', 'decided', 'nack'],
    requests: [request(0, put('a'), { at: [r1] }), request(1, get, { at: [r0] })],
    budget: { ...HANDOVER, ticks: 2 },
  },
  {
    ...BASE,
    name: 'lease-restart',
    description:
      'a lease read during a leader change; two replicas restart and forget the leases they granted',
    settings: LEASE_SETTINGS,
    clocks: 'together',
    mute: ['catch-up', 'decided', 'nack'],
    requests: [request(0, put('a'), { at: [r1] }), request(1, get, { at: [r0] })],
    prologue: [...ELECT_R0, ...HEARTBEAT_ROUND],
    budget: { ...HANDOVER, crashes: 2 },
  },
  {
    ...BASE,
    name: 'lease-first',
    description:
      'a lease read during a leader change; a follower that did not vote for the leader restarts',
    settings: LEASE_SETTINGS,
    clocks: 'together',
    mute: ['catch-up', 'decided', 'nack'],
    requests: [request(0, put('a'), { at: [r1] }), request(1, get, { at: [r0] })],
    prologue: [
      elect(r0),
      { kind: 'settle', without: [r2] },
      tick,
      tick,
      { kind: 'heartbeat', replica: r0 },
      settleWithoutR1,
    ],
    budget: { ...HANDOVER, ticks: 2, crashes: 1 },
  },
  {
    ...BASE,
    name: 'lease-late-transfer',
    description:
      'a leadership transfer arrives after replica 0 starts a new term that only replica 1 has seen',
    settings: LEASE_SETTINGS,
    clocks: 'together',
    mute: ['nack'],
    requests: [
      request(2, change({ kind: 'quorums', phase1: 2, phase2: 3 }), { at: [r0] }),
      request(2, change({ kind: 'transfer', to: r1 }), { at: [r0] }),
      request(2, change({ kind: 'quorums', phase1: 2, phase2: 2 }), { at: [r0] }),
      request(0, put('a'), { at: [r1] }),
      request(1, get, { at: [r0] }),
    ],
    prologue: [
      ...ELECT_R0,
      { kind: 'ask', request: 0, replica: r0 },
      settle,
      ...HEARTBEAT_ROUND,
      { kind: 'ask', request: 1, replica: r0 },
      settleExceptTransfer([]),
      tick,
      tick,
      { kind: 'heartbeat', replica: r0 },
      settleExceptTransfer([]),
      { kind: 'ask', request: 2, replica: r0 },
      settleExceptTransfer([]),
      { kind: 'heartbeat', replica: r0 },
      settleExceptTransfer([]),
      tick,
      tick,
      { kind: 'heartbeat', replica: r0 },
      settleExceptTransfer([r2]),
    ],
    budget: { ...EMPTY_BUDGET, ticks: 2 },
  },
  {
    ...BASE,
    name: 'lease-transfer',
    description: 'a lease read while replica 0 transfers leadership to replica 1',
    settings: LEASE_SETTINGS,
    clocks: 'together',
    mute: ['catch-up', 'decided', 'nack'],
    requests: [
      request(2, change({ kind: 'transfer', to: r1 }), { at: [r0] }),
      request(0, put('a'), { at: [r1] }),
      request(1, get, { at: [r0] }),
    ],
    prologue: [...ELECT_R0, ...HEARTBEAT_ROUND],
    budget: EMPTY_BUDGET,
  },
];
