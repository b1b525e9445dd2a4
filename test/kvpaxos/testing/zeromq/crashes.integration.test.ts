// Tests which runs of the lockstep host kill a process for a crash.

// @module-tag own-process

import { expect, it, onTestFinished, vi } from 'vitest';
import type { RunOptions } from '../../../../src/lab/run/outcome.ts';
import { CORRECT_STORE } from '../../../../src/kvpaxos/testing/registry.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import type { LockstepHost } from '../../../../src/kvpaxos/testing/zeromq/host.ts';
import { Worker } from '../../../../src/kvpaxos/testing/zeromq/worker.ts';
import { scenarioOf } from '../../../systems/object/scenarios.ts';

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
  const kill = vi.spyOn(Worker.prototype, 'kill');
  onTestFinished(() => kill.mockRestore());
  const killsIn = async (options: RunOptions): Promise<number> => {
    kill.mockClear();
    const { history, steps } = simulate(scenario, CORRECT_STORE.code, options);
    expect(await host.execute(scenario, options)).toMatchObject({ history, steps });
    await Promise.all(kill.mock.contexts.map((worker) => (worker as Worker).ended));
    return kill.mock.calls.length;
  };
  expect(await killsIn({ hash: false })).toBe(1);
  const lasting = host.processes();
  expect(lasting).toHaveLength(2);
  expect(await killsIn({ hash: false })).toBe(0);
  expect(await killsIn({ stepsMax: 5 })).toBe(0);
  expect(await killsIn({})).toBe(1);
  expect(host.processes()).toEqual(lasting);
});
