// Small scenarios with held messages and operator actions.

import type { Fault, Trigger } from '../../../../src/lab/faults/fault.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';

/** Returns a scenario whose workload is one write at `endMs`. */
export const scenarioUntil = (endMs: number, fields: Partial<Scenario>): Scenario => ({
  format: 'linlab/scenario@1',
  replicas: 3,
  clients: [{ operations: [{ afterMs: endMs, operation: { kind: 'put', key: 'x', value: 'a' } }] }],
  faults: [],
  noise: null,
  seed: 0,
  overrides: [],
  progressWithinMs: 1000,
  ...fields,
});

/** Holds the first heartbeat to r1, which r0 sends at 24 ms. */
export const holdHeartbeat = (
  until: Trigger | 'end',
  kind: 'delay' | 'duplicate' = 'delay',
): Fault => ({
  kind,
  maxMs: 400,
  links: [{ from: 0, to: 1 }],
  message: 'heartbeat',
  most: 1,
  perMille: 1000,
  atMs: 0,
  forMs: 200,
  until,
});

export const RESTART: Fault = { kind: 'crash', target: 1, atMs: 100, forMs: 10 };

/** The timing of an action that has not begun when the workload ends. */
export const LATE = { atMs: 60_000, forMs: 100 };

export const ADD_SPARE: Fault = {
  kind: 'reconfigure',
  change: { kind: 'add', replica: 3 },
  ...LATE,
};
