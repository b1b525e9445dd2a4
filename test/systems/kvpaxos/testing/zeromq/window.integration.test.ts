// Tests pipelining on the `zeromq` host. Sending steps to the workers before earlier steps are
// acknowledged must not change the run.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { simulate } from '../../../../../src/systems/kvpaxos/testing/sim/simulate.ts';
import type { LockstepHost } from '../../../../../src/systems/kvpaxos/testing/zeromq/host.ts';
import { startLockstep } from '../../../../../src/systems/kvpaxos/testing/zeromq/host.ts';
import { CORRECT_CODE } from '../../../../../src/systems/kvpaxos/testing/protocol-rules.ts';
import { CORRECT_STORE } from '../../../../../src/systems/kvpaxos/testing/registry.ts';
import { mixedClients, scenario as scenarioWith, SCENARIOS } from '../../contract/scenarios.ts';
import { system as slow } from './fixtures/slow-acceptors.ts';

let host: LockstepHost;
beforeAll(async () => {
  const source = { module: CORRECT_STORE.module ?? '', name: CORRECT_STORE.name };
  host = await startLockstep(source, CORRECT_CODE, { window: 32 });
});
afterAll(() => host.stop());

it.each(SCENARIOS)(
  'the scenario "$name" matches the simulator when its steps are pipelined over ZeroMQ',
  async (scenario) => {
    const options = { trace: true, deviations: true };
    expect(await host.execute(scenario, options)).toEqual(
      simulate(scenario, CORRECT_CODE, options),
    );
  },
);

it('a pipelined step does not time out while it waits for earlier steps', async () => {
  // The host may send all steps to the workers at once. Together, the steps take longer than the
  // timeout for one step.
  const source = { module: slow.module ?? '', name: slow.name };
  const pipelinedHost = await startLockstep(source, slow.code, {
    window: 10_000,
    ackTimeoutMs: 2000,
  });
  try {
    const writes = scenarioWith({ clients: mixedClients(1, 21) });
    expect((await pipelinedHost.execute(writes)).traceHash).toBe(
      simulate(writes, slow.code).traceHash,
    );
  } finally {
    await pipelinedHost.stop();
  }
});
