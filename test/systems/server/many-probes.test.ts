import { expect, it } from 'vitest';
import { ClientDriver } from '../../../src/systems/shared/clients.ts';
import { runProbes } from '../../../src/systems/shared/probes.ts';

/** Reads 100 keys with a deadline of 30 ms. Each attempt takes 1 ms. */
async function read(fails: (ms: number) => boolean) {
  let [ms, untilMs] = [0, 30];
  const driver = new ClientDriver({
    nowMs: () => ms,
    schedule: (_, start) => start(),
    perform: (_, complete) =>
      complete(fails(++ms) ? { type: 'fail', note: 'down' } : { type: 'ok', output: null }),
  });
  const probes = Array.from({ length: 100 }, (_, key) => () => ({ kind: 'get', key }));
  const failure = await runProbes(driver, probes, {
    nodes: 1,
    shouldRetry: () => ms < untilMs,
    onBatch: () => void (untilMs = ms + 30),
  });
  return { failure, ms };
}

it('reading many keys does not use up the deadline', async () => {
  expect(await read((ms) => ms === 90)).toEqual({ failure: null, ms: 101 });
});

it('a server that is down is not asked for every key', async () => {
  expect(await read(() => true)).toMatchObject({ failure: { note: 'down' }, ms: 30 });
});
