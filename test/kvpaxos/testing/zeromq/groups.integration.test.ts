// Tests the groups in which the `zeromq` host runs a search. Sharing workers and packets must not
// change a run, or let it fail because of another.

// @module-tag own-process

import { expect, it, onTestFinished, vi } from 'vitest';
import type { HostError } from '../../../../src/lab/run/system.ts';
import { CORRECT_STORE } from '../../../../src/kvpaxos/testing/registry.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import type { KvpaxosSystem } from '../../../../src/kvpaxos/testing/system.ts';
import { startLockstep } from '../../../../src/kvpaxos/testing/zeromq/host.ts';
import { ProcessPool } from '../../../../src/kvpaxos/testing/zeromq/pool.ts';
import { client, mixedClients, put, scenario, SCENARIOS } from '../../contract/scenarios.ts';
import { system as audited } from './fixtures/audited.ts';
import { system as poisoned } from './fixtures/poisoned-key.ts';
import { system as slow } from './fixtures/slow-acceptors.ts';

const SEARCH = { hash: false };
const HOUR_MS = 3_600_000;

const writeTo = (key: string) => scenario({ clients: [client([0, put(key, 'a')])] });

/** Starts a host, and uses up the first run of its search, which joins no group. */
async function startSearch({ module, name, code }: KvpaxosSystem, ackTimeoutMs = HOUR_MS) {
  const host = await startLockstep({ module: module ?? '', name }, code, { ackTimeoutMs });
  onTestFinished(() => host.stop());
  // A slow machine must not split a group.
  vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => void vi.restoreAllMocks());
  await host.execute(writeTo('x'), SEARCH);
  return host;
}

const codesOf = (runs: Promise<unknown>[]) =>
  Promise.all(
    runs.map((run) =>
      run.then(
        () => 'ok',
        ({ code }: HostError) => code,
      ),
    ),
  );

it('scenarios that are submitted together share one group and match the simulator', async () => {
  const host = await startSearch(CORRECT_STORE);
  const acquire = vi.spyOn(ProcessPool.prototype, 'acquire');
  const options = { ...SEARCH, trace: true, deviations: true };
  const outcomes = await Promise.all(SCENARIOS.map((each) => host.execute(each, options)));
  const simulated = SCENARIOS.map((each) => simulate(each, CORRECT_STORE.code, options));
  expect(outcomes).toEqual(simulated.map((each) => ({ ...each, zeromq: expect.any(Object) })));
  expect(acquire).toHaveBeenCalledOnce();
});

it.each([
  ['omits a frame', 'ignore', 'divergence'],
  ['exits', 'exit', 'process-died'],
])('a worker that %s in one run fails only that run, without a timeout', async (_, key, code) => {
  const host = await startSearch(poisoned);
  const runs = ['x', key, 'y'].map((each) => host.execute(writeTo(each), SEARCH));
  expect(await codesOf(runs)).toEqual(['ok', code, 'ok']);
});

it.each([
  ['is lost with the rest of its packet', -6, 'timeout'],
  ['is corrupted', 2, 'divergence'],
])('a frame that %s fails only its own run', async (_, byte, code) => {
  const host = await startSearch(CORRECT_STORE, 3000);
  const options = [SEARCH, { ...SEARCH, tamper: { frame: 0, byte } }, SEARCH];
  const runs = options.map((each) => host.execute(writeTo('x'), each));
  expect(await codesOf(runs)).toEqual(['ok', code, 'ok']);
});

it('a worker that hangs once fails exactly one run of its group', async () => {
  const host = await startSearch(CORRECT_STORE, 3000);
  process.kill(host.processes()[0]?.pid ?? NaN, 'SIGSTOP');
  const runs = ['x', 'y', 'z'].map((key) => host.execute(writeTo(key), SEARCH));
  expect(await codesOf(runs)).toEqual(['ok', 'ok', 'timeout']);
});

it('a run does not time out while any worker still takes steps', async () => {
  const host = await startSearch(slow, 2000);
  const writes = scenario({ clients: mixedClients(1, 21) });
  expect((await host.execute(writes)).traceHash).toBe(simulate(writes, slow.code).traceHash);
});

it('stopping the host rejects the pending runs and starts no further process', async () => {
  const host = await startSearch(CORRECT_STORE);
  const codes = codesOf([{}, SEARCH, SEARCH].map((each) => host.execute(writeTo('x'), each)));
  await host.stop();
  expect(await codes).toEqual(['socket', 'socket', 'socket']);
  expect(host.processes()).toEqual([]);
});

it("searches and replays make the simulator's audits", async () => {
  const host = await startSearch(audited);
  const writes = scenario({ clients: mixedClients(3, 30) });
  const { failures } = simulate(writes, audited.code);
  expect(failures[0]?.detail).toContain('decisions for compacted slots');
  for (const options of [SEARCH, {}])
    expect((await host.execute(writes, options)).failures).toEqual(failures);
});
