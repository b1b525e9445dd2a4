// The client workloads of the shrinker's predefined scenarios. Clients invoke operations at a
// steady pace, for long enough that every fault overlaps some of them.

import type { SingleKeyOperation } from '../../kv/operation.ts';
import { OPERATIONS } from '../../kv/operations.ts';
import type { ClientPlan } from '../../../lab/scenario/scenario.ts';

const PACE_MS = 50;

const NAMES = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';

/** An operation kind, or `here` for a `get` that the contacted replica serves. */
type Action = SingleKeyOperation['kind'] | 'here';

interface ClientSpec {
  readonly pattern: readonly Action[];
  readonly times: number;
  readonly pipeline?: number;
}

function buildOperation(action: Action, value: string): SingleKeyOperation {
  return OPERATIONS[action === 'here' ? 'get' : action].make({ key: 'x', value, expected: null });
}

/** Builds client plans from the specs, giving each write a distinct value. */
function buildClients(specs: readonly ClientSpec[]): ClientPlan[] {
  let valueIndex = 0;
  return specs.map(({ pattern, times, pipeline }) => {
    const actions = Array.from({ length: times }, () => pattern).flat();
    return {
      ...(pipeline === undefined ? {} : { pipeline }),
      operations: actions.map((action, nth) => ({
        afterMs: nth === 0 ? 0 : PACE_MS,
        operation: buildOperation(action, NAMES[valueIndex++ % NAMES.length] ?? 'z'),
        ...(action === 'here' ? { read: 'here' as const } : {}),
      })),
    };
  });
}

/** A write-only workload for failures that clients cannot observe. */
export const WRITES = buildClients([
  { pattern: ['put'], times: 12 },
  { pattern: ['put'], times: 12 },
]);

/**
 * One reader and one writer. They are separate clients, so that the reader keeps using a stale
 * leader after the writer has moved to a new leader.
 */
export const REGISTERS = buildClients([
  { pattern: ['get'], times: 10 },
  { pattern: ['put'], times: 10 },
]);

export const LOCAL_READS = buildClients([
  { pattern: ['put'], times: 10 },
  { pattern: ['here'], times: 10 },
]);

export const LISTS = buildClients([
  { pattern: ['append', 'get'], times: 6 },
  { pattern: ['append'], times: 10 },
]);

export const SWAPS = buildClients([
  { pattern: ['cas'], times: 10 },
  { pattern: ['cas'], times: 10 },
]);

export const SWAPS_AND_READS = buildClients([
  { pattern: ['cas', 'get'], times: 6 },
  { pattern: ['cas', 'delete'], times: 6 },
]);

export const SWAPS_AND_WRITES = buildClients([
  { pattern: ['put', 'get'], times: 6 },
  { pattern: ['cas', 'delete'], times: 6 },
]);

export const PIPELINED_SWAPS = buildClients([
  { pattern: ['cas', 'put', 'delete'], times: 4, pipeline: 2 },
]);
