// Tests how the mutation benchmark rates shrunk scenarios: whether any part can still be removed,
// and whether two scenarios are the same apart from details such as timing.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { parseScenario } from '../../../src/builtin/formats.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import {
  normalizedFormOf,
  countRemovableParts,
} from '../../../src/lab/benchmark/shrink-quality.ts';
import { findSystem } from '../../../src/kvpaxos/testing/registry.ts';

const file = new URL('../../../scenarios/mutants/local-reads.json', import.meta.url);
const scenario = parseScenario(readFileSync(file, 'utf8'), 'local-reads.json');

function countRemovable(candidate: Scenario): Promise<number> {
  const system = findSystem('kvpaxos:local-reads');
  if (system === undefined) throw new Error('no system');
  return countRemovableParts(candidate, 'stale-read', (reduced, options) =>
    Promise.resolve(simulate(reduced, system.code, options)),
  );
}

describe('shrink quality metrics', () => {
  it('finds no removable part in a minimal scenario', async () => {
    expect(await countRemovable(scenario)).toBe(0);
  });

  it('counts an irrelevant operation as removable', async () => {
    const [first, ...rest] = scenario.clients;
    if (first === undefined) throw new Error('no client');
    const irrelevantRead = { afterMs: 3000, operation: { kind: 'get', key: 'z' } } as const;
    const extendedClient = { ...first, operations: [...first.operations, irrelevantRead] };
    expect(await countRemovable({ ...scenario, clients: [extendedClient, ...rest] })).toBe(1);
  });

  it('normalizedFormOf ignores fault times and the seed, but includes fault kinds', () => {
    const faults = scenario.faults.map((fault) => ({ ...fault, atMs: fault.atMs + 7 }));
    expect(normalizedFormOf({ ...scenario, faults, seed: 5 })).toBe(normalizedFormOf(scenario));
    expect(normalizedFormOf(scenario)).toBe('get, put; partition isolate; ');
    expect(normalizedFormOf({ ...scenario, faults: [] })).not.toBe(normalizedFormOf(scenario));
  });
});
