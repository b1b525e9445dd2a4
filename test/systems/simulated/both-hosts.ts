// Runs the programs in fixtures/sequences on a real process and in the simulator.

import { afterAll, beforeAll, expect } from 'vitest';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { interpreter } from './sequences.ts';
import { scenarioWith } from './systems.ts';

/** Starts both hosts for the current suite. The result returns the simulated and the real outcomes. */
export function bothHosts(api: string): (inputs: readonly unknown[]) => Promise<unknown[][]> {
  const hosts: RunningSystem[] = [];
  beforeAll(async () => {
    for (const host of ['sim', 'live'] as const) hosts.push(await interpreter.start(host));
  }, 60_000);
  afterAll(() => Promise.all(hosts.map((host) => host.stop())));
  return async (inputs) => {
    const bodies = inputs.map((input) => JSON.stringify({ api, input }));
    const results: unknown[][] = [];
    for (const host of hosts) {
      const { history, failures, undecided } = await host.execute(
        scenarioWith(bodies.map((body) => ({ kind: 'run', body }))),
      );
      expect([failures, undecided]).toEqual([[], undefined]);
      const outputs = history.filter(({ type }) => type !== 'invoke').map(({ output }) => output);
      expect(outputs).toEqual(inputs.map(() => expect.any(Array)));
      results.push(outputs);
    }
    return results;
  };
}
