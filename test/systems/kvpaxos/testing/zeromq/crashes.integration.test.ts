// Tests which runs of the lockstep host kill a process for a crash.

import { expect, it, onTestFinished } from 'vitest';
import type { RunOptions } from '../../../../../src/lab/run/outcome.ts';
import { CORRECT_STORE } from '../../../../../src/systems/kvpaxos/testing/registry.ts';
import { simulate } from '../../../../../src/systems/kvpaxos/testing/sim/simulate.ts';
import type { LockstepHost } from '../../../../../src/systems/kvpaxos/testing/zeromq/host.ts';
import { scenarioOf } from '../../../object/scenarios.ts';

const put = { kind: 'put', key: 'x', value: 'a' };
const scenario = scenarioOf(
  [
    [
      [0, put],
      [500, put],
    ],
  ],
  {
    faults: [{ kind: 'crash', target: 0, atMs: 200, forMs: 100 }],
  },
);

it('the first run of a search and every replay kill processes, and all runs match the simulator', async () => {
  const host = (await CORRECT_STORE.start('zeromq')) as LockstepHost;
  onTestFinished(() => host.stop());
  const servingAfter = async (options: RunOptions): Promise<string[]> => {
    const expected = simulate(scenario, CORRECT_STORE.code, { ...options, hash: true });
    expect((await host.execute(scenario, options)).traceHash).toBe(expected.traceHash);
    return host.processes().flatMap(({ id, serving }) => (serving ? [id] : []));
  };
  expect(await servingAfter({ hash: false })).toEqual(['p1', 'p2']);
  expect(await servingAfter({ hash: false })).toEqual(['p1', 'p2']);
  expect(await servingAfter({ stepsMax: 5 })).toEqual(['p1', 'p2']);
  expect(await servingAfter({})).not.toContain('p1');
});
