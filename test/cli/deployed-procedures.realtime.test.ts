// Runs the custom faults of `kvpaxos:deployed` on real processes, which serve one case after another.

import { expect, it } from 'vitest';
import { deployedStore } from '../../src/builtin/deployed/system.ts';
import type { Fault } from '../../src/lab/faults/fault.ts';
import { buildCheckedRecord, withSystem } from '../../src/lab/replay/execute.ts';
import type { RunningSystem } from '../../src/lab/run/system.ts';
import { scenarioWith } from '../systems/simulated/systems.ts';

const OPERATIONS = [
  { kind: 'put', key: 'x', value: 'a' },
  { kind: 'get', key: 'x', read: 'leader', afterMs: 300 },
];

it(
  'real replicas replace a voter, and use leases only in the case that enables them',
  { tags: 'search' },
  async () => {
    const system = deployedStore();
    const outputOf = async (running: RunningSystem, ...names: string[]): Promise<string> => {
      const faults = names.map((name): Fault => ({
        kind: 'custom',
        name,
        target: 1,
        atMs: 0,
        forMs: 100,
      }));
      const scenario = scenarioWith(OPERATIONS, { replicas: 3, progressWithinMs: 30_000, faults });
      const outcome = await running.execute(scenario);
      const { judgement, log = [] } = buildCheckedRecord(system, 'live', scenario, outcome);
      expect(judgement.verdict, judgement.explanation).toBe('linearizable');
      return log.map(({ text }) => text).join('\n');
    };
    await withSystem(system, 'live', async (running) => {
      const replacement = await outputOf(running, 'replace');
      expect(replacement).toMatch(/voters: \d, \d \(configuration 1\)/);
      expect(replacement).toContain('voters: 0, 1, 2 (configuration 2)');
      expect(await outputOf(running, 'leases')).toContain('settings.reads is lease');
      // A slow cluster may be replaced between two cases, and a new one has no leases either.
      expect(await outputOf(running)).toMatch(/settings.reads is now index|\(configuration 0\)/);
    });
  },
);
