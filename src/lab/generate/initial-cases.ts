// Scripts the first cases of a real-time system, which runs too few cases per minute to rely on
// random generation. Each fault kind targets the leader and then a follower, while clients write
// and read one key on every node.

import { COMMON_FAULTS } from '../faults/common.ts';
import type { Fault, FaultKind, Target, ConnectionMode } from '../faults/fault.ts';
import { CRASH_KINDS } from '../faults/fault.ts';
import type { ClientPlan, PlannedOperation } from '../scenario/scenario.ts';
import type { FaultDraft } from './draft.ts';
import type { InterpretContext } from './interpreter-types.ts';

/**
 * The fault starts at `FAULT_START_MS`. Some clients write `WRITE_LEAD_MS` before that time, and
 * others send requests `SETTLE_MS` after it.
 */
export const [FAULT_START_MS, WRITE_LEAD_MS, SETTLE_MS] = [100, 20, 50];
/** The fault's duration, in addition to the time allowed for failovers. */
const FAULT_DURATION_MS = 300;
/**
 * The message delay, long enough that clients read back their writes before the delayed messages
 * arrive.
 */
const DELAY_MS = 200;

/**
 * Fixed values that replace the random fault parameters in the scripted first cases. With these
 * values, a clock fault jumps one minute ahead, and a disk fault reports a full disk instead of I/O
 * errors.
 */
export const INITIAL_FAULT_DRAFT: FaultDraft = {
  kind: 0,
  at: 0,
  length: 0,
  target: 0,
  shape: 2,
  level: 1,
  moment: 1,
  nth: 0,
};

export interface InitialFault {
  readonly kind: FaultKind;
  readonly target: Target;
  readonly connections: ConnectionMode;
}

/** Returns the fault of each initial case. */
export function initialFaults(
  { faults: allowed, replicas }: Pick<InterpretContext, 'faults' | 'replicas'>,
  roleNodes: readonly number[] = [],
): InitialFault[] {
  const faults = allowed.filter((kind) => kind in COMMON_FAULTS);
  // Scenarios number nodes starting from the leader, so node 1 is a follower.
  const targets: readonly Target[] =
    replicas === 1 ? [0] : [...new Set(['leader' as const, 1, ...roleNodes])];
  const combine = (kinds: readonly FaultKind[], connections: ConnectionMode): InitialFault[] =>
    targets.flatMap((target) => kinds.map((kind) => ({ kind, target, connections })));
  // A node notices a reset at once. It serves clients for longer if its connections only hang.
  const partitions = faults.filter((kind) => kind === 'partition');
  return [...combine(faults, 'hold'), ...combine(partitions, 'reset')];
}

/** Directs a generated fault at one node, at maximum severity. */
export function aimFault(fault: Fault, target: Target): Fault {
  if (fault.kind === 'partition') return { ...fault, shape: { kind: 'isolate', target } };
  if ('target' in fault) return { ...fault, target };
  if (!('perMille' in fault)) return fault;
  const { links: _links, ...withoutLinks } = fault;
  const only = { target, direction: target === 'leader' ? 'out' : 'in' } as const;
  const targetedFault = { ...withoutLinks, only, perMille: 1000 };
  return targetedFault.kind === 'delay'
    ? { ...targetedFault, maxMs: DELAY_MS, steady: true }
    : targetedFault;
}

export function buildInitialFault(
  baseFault: Fault,
  { target, connections }: InitialFault,
  failoverMs: number,
): Fault {
  const fault = {
    ...aimFault(baseFault, target),
    atMs: FAULT_START_MS,
    forMs: FAULT_DURATION_MS + 2 * failoverMs,
  };
  return fault.kind === 'partition' ? { ...fault, connections } : fault;
}

/** Generates the next operation, to be invoked after a pause of `afterMs`. */
export type NextOperation = (afterMs: number) => PlannedOperation;

/**
 * Returns the clients of a scripted case on a single node. Operations use `span` to enforce their
 * order relative to the fault. Delays alone are unreliable, because a newly started server may
 * respond slowly and a fault may be slow to start or heal.
 */
export function singleNodeClients(
  { write, read }: { readonly write: NextOperation; readonly read: NextOperation },
  { kind, atMs, forMs }: Fault,
): ClientPlan[] {
  const [duringFaultMs, healedMs] = [atMs + SETTLE_MS, atMs + forMs + 1];
  const during = (fromMs: number, toMs: number, next: NextOperation) => ({
    ...next(fromMs),
    span: { fromMs, toMs },
  });
  // For a crash, postpone this write until after the restart. Otherwise it could overwrite the key
  // before a read reveals that the crash lost data.
  const writeMs = CRASH_KINDS.includes(kind) ? healedMs + SETTLE_MS : duringFaultMs;
  return [
    during(0, SETTLE_MS, write),
    read(0),
    write(atMs - WRITE_LEAD_MS),
    during(duringFaultMs, healedMs, read),
    during(writeMs, healedMs + SETTLE_MS, write),
    during(duringFaultMs + SETTLE_MS, healedMs, read),
    during(healedMs, healedMs, read),
  ].map((operation) => ({ operations: [operation] }));
}
