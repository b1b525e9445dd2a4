import { expect, test } from 'vitest';
import { ProcessClients } from '../../../src/systems/server/clients.ts';
import { waitsOf } from '../../../src/systems/server/waits.ts';
import { ClientDriver } from '../../../src/systems/shared/clients.ts';

/** Returns how many of 100 operations reach a server on which each times out after 3 s. */
async function countSent({ isSimulated = false, faultEndsMs = 0 }) {
  let [nowMs, sent] = [0, 0];
  const clients = new ProcessClients({
    definition: { operations: { isReadOnly: () => false } },
    cluster: {
      waits: waitsOf({}, isSimulated ? 'sim' : 'live'),
      mainCount: 1,
      nodeAt: () => ({ program: { group: null } }),
    },
    connections: {
      use() {
        sent++;
        nowMs += 3000;
        return Promise.reject(new Error('timeout'));
      },
    },
    clock: { nowMs: () => nowMs },
    stalls: { onOperation: () => () => undefined },
    onResponse: () => undefined,
    isUnderFault: () => nowMs < faultEndsMs,
    idlePeriods: new Set(),
    events: { countBusy: () => undefined },
  } as never);
  const operations = Array.from({ length: 100 }, () => ({
    operation: { kind: 'put' },
    afterMs: 0,
  }));
  const driver = new ClientDriver(clients);
  await driver.run({ clients: [{ operations }], replicas: 1 } as never);
  expect(driver.history.filter(({ type }) => type === 'fail')).toHaveLength(100 - sent);
  return sent;
}

test.each([
  [{}, 10],
  [{ faultEndsMs: 60_000 }, 30],
  [{ isSimulated: true }, 100],
])('a client of a stalled server with %o sends %i operations', async (settings, count) => {
  expect(await countSent(settings)).toBe(count);
});
