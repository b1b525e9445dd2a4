// The configurations that the state-space explorer checks. Each is a small cluster that exercises
// one part of the protocol.

import { CORRECT_SESSION_RULES } from '../../src/kvpaxos/client/outcome.ts';
import { CORRECT_RULES } from '../../src/kvpaxos/paxos/rules.ts';
import type { Settings } from '../../src/kvpaxos/protocol/settings.ts';
import {
  append,
  BASE,
  cas,
  change,
  elect,
  get,
  HANDOVER,
  EMPTY_BUDGET,
  put,
  BACKGROUND_MESSAGES,
  r0,
  r1,
  r2,
  r3,
  ELECT_R0,
  settle,
  SETTINGS,
  ELECT_R0_SLOW_DISKS,
  sync,
  request,
  settleWithoutR1,
} from './configuration-parts.ts';
import { READ_INDEX_SETTINGS, READ_CONFIGURATIONS } from './read-configurations.ts';
import type { Implementation, Configuration } from './types.ts';

export const CORRECT_IMPLEMENTATION: Implementation = {
  rules: CORRECT_RULES,
  sessionRules: CORRECT_SESSION_RULES,
};

const PROPOSAL_CONFIGURATIONS: readonly Configuration[] = [
  {
    ...BASE,
    name: 'duel',
    description: 'two replicas of a new cluster each start one election while a client writes',
    requests: [request(0, put('a'))],
    prologue: [],
    budget: { ...EMPTY_BUDGET, elections: [1, 1, 0] },
  },
  {
    ...BASE,
    name: 'steady',
    description: 'under a stable leader, two clients write and one reads; one request may time out',
    requests: [request(0, put('a')), request(1, put('b')), request(2, get)],
    budget: { ...EMPTY_BUDGET, timeouts: 1 },
  },
  {
    ...BASE,
    name: 'handover',
    description:
      'leadership moves from replica 0 to 1 while a client writes; one message is duplicated',
    requests: [request(0, put('a'))],
    budget: { ...HANDOVER, duplicates: 1 },
  },
  {
    ...BASE,
    name: 'there-and-back',
    description: 'leadership moves from replica 0 to 1 and back while a client writes',
    requests: [request(0, put('a'))],
    budget: { ...EMPTY_BUDGET, elections: [1, 1, 0] },
  },
  {
    ...BASE,
    name: 'retry',
    description:
      'a client retries a write on either leader while leadership moves from replica 0 to 1',
    mute: [...BACKGROUND_MESSAGES, 'nack'],
    requests: [request(0, append('a'), { copies: 2 }), request(1, get, { at: [r1] })],
    budget: HANDOVER,
  },
  {
    ...BASE,
    name: 'overtaken',
    description:
      'leadership moves from replica 0 to 1 while each receives a write from a different client',
    mute: [...BACKGROUND_MESSAGES, 'nack'],
    requests: [request(0, put('a'), { at: [r0] }), request(1, put('b'), { at: [r1] })],
    budget: HANDOVER,
  },
  {
    ...BASE,
    name: 'pipelined',
    description:
      'a client pipelines two writes and retries while leadership moves from replica 0 to 1',
    mute: [...BACKGROUND_MESSAGES, 'nack'],
    requests: [
      request(0, cas('a'), { copies: 2 }),
      request(0, cas('b'), { isPipelined: true }),
      request(1, get, { at: [r1] }),
    ],
    prologue: [
      ...ELECT_R0,
      { kind: 'ask', request: 0, replica: r0 },
      { kind: 'ask', request: 1, replica: r0 },
      { kind: 'settle', without: [r0] },
    ],
    budget: HANDOVER,
  },
  {
    ...BASE,
    name: 'left-waiting',
    description:
      'two unreplicated requests wait at replica 0 while replica 1 takes over and serves clients',
    mute: ['catch-up', 'decided', 'nack'],
    requests: [
      request(0, append('a')),
      request(1, append('b')),
      request(2, append('c'), { at: [r1] }),
      request(1, get, { at: [r1] }),
    ],
    prologue: [
      ...ELECT_R0,
      { kind: 'ask', request: 0, replica: r0 },
      { kind: 'ask', request: 1, replica: r0 },
      { kind: 'settle', without: [r1, r2] },
    ],
    budget: { ...HANDOVER, heartbeats: 1 },
  },
  {
    ...BASE,
    name: 'compare',
    description: 'under a stable leader, two clients compare-and-set the same key',
    requests: [request(0, cas('a')), request(1, cas('b'))],
  },
];

const CRASH_CONFIGURATIONS: readonly Configuration[] = [
  {
    ...BASE,
    name: 'crash',
    description: 'a replica restarts from its disk while leadership moves from replica 0 to 1',
    requests: [request(0, put('a'))],
    budget: { ...HANDOVER, crashes: 1 },
  },
  {
    ...BASE,
    name: 'crash-unsynced',
    description:
      'a replica restarts during a leader change; disk writes sync late or are lost; no clients',
    disks: 'later',
    mute: [...BACKGROUND_MESSAGES, 'nack'],
    budget: { ...HANDOVER, crashes: 1 },
  },
  {
    ...BASE,
    name: 'late-acceptance',
    description:
      "replica 0 loses a proposal in a crash; replica 1's acceptance arrives after new elections",
    disks: 'later',
    mute: [...BACKGROUND_MESSAGES, 'nack'],
    requests: [request(0, put('a'), { at: [r0] })],
    prologue: [
      ...ELECT_R0_SLOW_DISKS,
      { kind: 'ask', request: 0, replica: r0 },
      { kind: 'settle', without: [r2] },
      sync(r1),
      { kind: 'settle', without: [], late: ['accepted'] },
      { kind: 'crash', replica: r0, loss: 'nothing' },
    ],
    budget: { ...EMPTY_BUDGET, elections: [1, 1, 0] },
  },
  {
    ...BASE,
    name: 'wipe',
    description: 'a replica loses its disk while leadership moves from replica 0 to 1',
    requests: [request(0, put('a'), { at: [r0] })],
    budget: { ...HANDOVER, wipes: 1 },
  },
  {
    ...BASE,
    name: 'damage',
    description: 'an acceptance record is corrupted while leadership moves from replica 0 to 1',
    requests: [request(0, put('a'))],
    budget: { ...HANDOVER, corruptions: 1 },
  },
];

const FREQUENT_SNAPSHOTS: Settings = { ...SETTINGS, snapshotEverySlots: 2, keepSlots: 0 };

const STATE_CONFIGURATIONS: readonly Configuration[] = [
  {
    ...BASE,
    name: 'replace',
    description:
      'replica 3 has replaced replica 2; replicas 1 and 2 do not know, and 1 starts an election',
    joiners: 1,
    mute: ['heartbeat', 'catch-up', 'nack'],
    requests: [
      request(1, change({ kind: 'replace', remove: r2, add: r3 }), { at: [r0] }),
      request(0, put('a'), { at: [r0] }),
    ],
    prologue: [
      ...ELECT_R0,
      elect(r3),
      settle,
      { kind: 'ask', request: 0, replica: r0 },
      { kind: 'settle', without: [r1], late: ['accepted'] },
      // Replica 2's acceptance decides the change, but replica 2 never learns of the decision.
      { kind: 'settle', without: [r1, r2] },
    ],
    budget: { ...EMPTY_BUDGET, elections: [0, 1, 0, 0] },
  },
  {
    ...BASE,
    name: 'quorums',
    description: 'an operator requests both non-intersecting and intersecting quorums',
    requests: [
      request(0, change({ kind: 'quorums', phase1: 1, phase2: 2 })),
      request(1, change({ kind: 'quorums', phase1: 2, phase2: 2 })),
      request(2, put('a')),
    ],
  },
  {
    ...BASE,
    name: 'all-to-choose',
    description:
      'with quorum sizes 1 and 3, replica 2 starts an election; one message is duplicated',
    mute: [...BACKGROUND_MESSAGES, 'nack', 'heard'],
    requests: [
      request(1, change({ kind: 'quorums', phase1: 1, phase2: 3 }), { at: [r0] }),
      request(0, put('a'), { at: [r0] }),
    ],
    prologue: [...ELECT_R0, { kind: 'ask', request: 0, replica: r0 }, settle],
    budget: { ...EMPTY_BUDGET, elections: [0, 0, 1], duplicates: 1 },
  },
  {
    ...BASE,
    name: 'remove',
    description:
      'the removed leader, replica 0, receives a read while replica 1 takes over and serves a write',
    settings: READ_INDEX_SETTINGS,
    mute: ['catch-up', 'decided', 'nack'],
    requests: [
      request(2, change({ kind: 'remove', replica: r0 }), { at: [r0] }),
      request(0, put('a'), { at: [r1] }),
      request(1, get, { at: [r0] }),
    ],
    prologue: [...ELECT_R0, { kind: 'ask', request: 0, replica: r0 }, settle],
    budget: HANDOVER,
  },
  {
    ...BASE,
    name: 'snapshot',
    description: 'replica 1 starts an election after missing slots that the others have compacted',
    settings: FREQUENT_SNAPSHOTS,
    mute: ['heartbeat', 'nack'],
    requests: [request(0, put('a')), request(1, put('b'), { copies: 2 })],
    prologue: [
      elect(r0),
      settleWithoutR1,
      { kind: 'ask', request: 0, replica: r0 },
      settleWithoutR1,
      { kind: 'heartbeat', replica: r0 },
      settleWithoutR1,
    ],
    budget: HANDOVER,
  },
  {
    ...BASE,
    name: 'snapshot-changing',
    description:
      'a snapshot is taken while a reconfiguration is accepted but undecided; a replica restarts',
    settings: FREQUENT_SNAPSHOTS,
    mute: [...BACKGROUND_MESSAGES, 'nack'],
    requests: [
      request(0, put('a')),
      request(1, change({ kind: 'quorums', phase1: 3, phase2: 1 }), { at: [r0] }),
    ],
    prologue: [
      ...ELECT_R0,
      { kind: 'ask', request: 0, replica: r0 },
      settle,
      { kind: 'ask', request: 1, replica: r0 },
      { kind: 'settle', without: [r0, r2] },
    ],
    budget: { ...HANDOVER, crashes: 1 },
  },
  {
    ...BASE,
    name: 'snapshot-twice',
    description: 'a replica receives a snapshot that it has already installed',
    settings: FREQUENT_SNAPSHOTS,
    mute: ['nack', 'heard'],
    requests: [request(0, put('a')), request(1, put('b'), { at: [r0] })],
    prologue: [
      elect(r0),
      settleWithoutR1,
      { kind: 'ask', request: 0, replica: r0 },
      settleWithoutR1,
    ],
    budget: { ...EMPTY_BUDGET, heartbeats: 2, duplicates: 1 },
  },
  {
    ...BASE,
    name: 'eviction',
    description: 'a client registers when the session table is full',
    settings: { ...SETTINGS, sessionsMax: 2 },
    requests: [
      request(0, append('a'), { copies: 2 }),
      request(1, append('b')),
      request(2, { kind: 'register' }),
    ],
  },
  {
    ...BASE,
    name: 'expiry',
    description: 'sessions expire by command timestamps while leadership moves from replica 0 to 1',
    settings: { ...SETTINGS, electionMs: 1000, sessionTtlMs: 500 },
    tickMs: 1000,
    mute: [...BACKGROUND_MESSAGES, 'nack'],
    requests: [request(0, append('a'), { copies: 2 }), request(1, get, { at: [r1] })],
    budget: HANDOVER,
  },
];

export const CONFIGURATIONS: readonly Configuration[] = [
  ...PROPOSAL_CONFIGURATIONS,
  ...CRASH_CONFIGURATIONS,
  ...READ_CONFIGURATIONS,
  ...STATE_CONFIGURATIONS,
];

export function findConfiguration(name: string): Configuration | undefined {
  return CONFIGURATIONS.find((configuration) => configuration.name === name);
}
