// Building blocks for the model checker's configurations: replicas, client requests, setup steps
// (prologues) and limits on the number of faults (budgets).

import type { SingleKeyOperation } from '../../src/kvpaxos/kv/operation.ts';
import type { Change } from '../../src/kvpaxos/protocol/configuration.ts';
import type { ReplicaId } from '../../src/kvpaxos/protocol/ids.ts';
import { replicaId } from '../../src/kvpaxos/protocol/ids.ts';
import { DEFAULT_SETTINGS } from '../../src/kvpaxos/protocol/settings.ts';
import type { Settings } from '../../src/kvpaxos/protocol/settings.ts';
import type { Budget, Configuration, PrologueStep, PlannedRequest } from './types.ts';

/** A clock tick small enough not to change command timestamps, which are whole milliseconds. */
export const TICK_MS = 1 / 1024;

export const SETTINGS: Settings = { ...DEFAULT_SETTINGS, electionMs: TICK_MS, reads: 'log' };

export const EMPTY_BUDGET: Budget = {
  elections: [],
  heartbeats: 0,
  crashes: 0,
  wipes: 0,
  corruptions: 0,
  duplicates: 0,
  ticks: 0,
  timeouts: 0,
};

export const [r0, r1, r2, r3] = [replicaId(0), replicaId(1), replicaId(2), replicaId(3)] as const;

export const request = (
  client: number,
  action: PlannedRequest['action'],
  overrides: Partial<PlannedRequest> = {},
): PlannedRequest => ({
  client,
  action,
  read: 'leader',
  copies: 1,
  at: null,
  isPipelined: false,
  ...overrides,
});
export const put = (value: string): SingleKeyOperation => ({ kind: 'put', key: 'x', value });
export const append = (value: string): SingleKeyOperation => ({ kind: 'append', key: 'x', value });
export const cas = (to: string): SingleKeyOperation => ({ kind: 'cas', key: 'x', from: null, to });
export const get: SingleKeyOperation = { kind: 'get', key: 'x' };
export const change = (requestedChange: Change): PlannedRequest['action'] => ({
  kind: 'change',
  change: requestedChange,
});

export const settle: PrologueStep = { kind: 'settle', without: [] };
export const elect = (replica: ReplicaId): PrologueStep => ({ kind: 'election', replica });
/** Setup steps that elect replica 0 and let the other replicas learn of the election. */
export const ELECT_R0: readonly PrologueStep[] = [elect(r0), settle];
export const HEARTBEAT_ROUND: readonly PrologueStep[] = [
  { kind: 'heartbeat', replica: r0 },
  settle,
];
export const tick: PrologueStep = { kind: 'tick' };
export const settleWithoutR1: PrologueStep = { kind: 'settle', without: [r1] };

export const sync = (replica: ReplicaId): PrologueStep => ({ kind: 'sync', replica });
const syncAll: readonly PrologueStep[] = [sync(r0), sync(r1), sync(r2), settle];
/** Like `ELECT_R0`, for disks with delayed syncs. Each write is synced explicitly. */
export const ELECT_R0_SLOW_DISKS: readonly PrologueStep[] = [
  elect(r0),
  settle,
  sync(r0),
  settle,
  sync(r1),
  sync(r2),
  settle,
  ...syncAll,
];

export const BACKGROUND_MESSAGES = ['heartbeat', 'catch-up', 'decided'] as const;

export const BASE: Omit<Configuration, 'name' | 'description'> = {
  voters: 3,
  joiners: 0,
  settings: SETTINGS,
  tickMs: TICK_MS,
  clocks: 'free',
  disks: 'at once',
  mute: BACKGROUND_MESSAGES,
  requests: [],
  prologue: ELECT_R0,
  budget: EMPTY_BUDGET,
};

/** Limits an exploration to one election, started by replica 1, and no faults. */
export const HANDOVER: Budget = { ...EMPTY_BUDGET, elections: [0, 1, 0] };
