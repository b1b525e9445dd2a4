// The one list of the forms that each kind of fault takes on a server.

import type { Fault, FaultKind, FaultTiming, Target } from '../faults/fault.ts';
import { customNameOf } from '../faults/fault.ts';

/** Clients read their writes back before messages with this delay arrive. */
const DELAY_MS = 200;

type Forms = (target: Target, timing: FaultTiming) => Fault[];

/** The leader's messages matter most when they leave, and those of other nodes when they arrive. */
const linksOf = (target: Target) =>
  ({ only: { target, direction: target === 'leader' ? 'out' : 'in' }, perMille: 1000 }) as const;

/** The other kinds need nothing but a target. */
const FORMS: Partial<Record<FaultKind, Forms>> = {
  // A node notices a reset at once. It serves clients for longer if its connections only hang.
  partition: (target, timing) =>
    (['hold', 'reset'] as const).map((connections) => ({
      kind: 'partition',
      shape: { kind: 'isolate', target },
      connections,
      ...timing,
    })),
  drop: (target, timing) => [{ kind: 'drop', ...linksOf(target), ...timing }],
  delay: (target, timing) => [
    { kind: 'delay', maxMs: DELAY_MS, steady: true, ...linksOf(target), ...timing },
  ],
  duplicate: (target, timing) => [
    { kind: 'duplicate', maxMs: DELAY_MS, ...linksOf(target), ...timing },
  ],
  reorder: (target, timing) => [
    { kind: 'reorder', maxMs: DELAY_MS, ...linksOf(target), ...timing },
  ],
  'power-loss': (target, timing) => [
    { kind: 'power-loss', target, ...timing },
    { kind: 'power-loss', target, zeros: true, ...timing },
  ],
  damage: (target, timing) => [
    { kind: 'damage', target, ...timing },
    { kind: 'damage', target, recent: true, ...timing },
  ],
  clock: (target, timing) => [{ kind: 'clock', target, byMs: 60_000, ...timing }],
  'io-error': (target, timing) =>
    (['write', 'fsync'] as const).map((call) => ({ kind: 'io-error', target, call, ...timing })),
  'client-link': (target, timing) =>
    (
      [
        { direction: 'out', connections: 'reset' },
        { direction: 'in', connections: 'hold' },
        { direction: 'out', connections: 'hold' },
        { direction: 'in', connections: 'reset' },
      ] as const
    ).map((form) => ({ kind: 'client-link', target, ...form, most: 1, ...timing })),
  idle: (_, timing) => [{ kind: 'idle', ...timing }],
};

/** Returns the forms of a fault on one node at full severity, with the most promising one first. */
export function formsOf(kind: FaultKind, target: Target, timing: FaultTiming): Fault[] {
  const name = customNameOf(kind);
  if (name !== null) return [{ kind: 'custom', name, target, ...timing }];
  return FORMS[kind]?.(target, timing) ?? [{ kind, target, ...timing } as Fault];
}

/** Directs a generated fault at one node, at full severity. */
export function aimFault(fault: Fault, target: Target): Fault {
  if (fault.kind === 'partition') return { ...fault, shape: { kind: 'isolate', target } };
  if ('target' in fault) return { ...fault, target };
  return formsOf(fault.kind, target, { atMs: fault.atMs, forMs: fault.forMs })[0] ?? fault;
}
