import { expect, it } from 'vitest';
import type { Step } from './systems.ts';
import { sharedAgents } from './systems.ts';

const runAgents = sharedAgents();

it.each([
  ['connect/1000', 12_000, 'ETIMEDOUT'],
  ['connect/1000', 9000, expect.any(Number)],
  ['connect', 12_000, expect.any(Number)],
])(
  'after %s, a partition of %i ms breaks the connection only if the probes gave up',
  async (connect, forMs, expected) => {
    const steps: Step[] = [
      [0, connect],
      [15_000, 'roundTrip'],
    ];
    const faults = [
      {
        kind: 'partition',
        atMs: 100,
        forMs,
        shape: { kind: 'isolate', target: 0 },
        connections: 'hold',
      },
    ];
    expect((await runAgents(steps, { faults })).results[1]).toEqual(expected);
  },
);
