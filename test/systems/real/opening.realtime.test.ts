// The first case for a single node must exercise its fault, even if the server starts and responds
// slowly.

import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { requestFor } from '../../lab/campaign/map-system.ts';
import { command, STORE } from '../server/store.ts';

it('the first case finds that a slow server loses its data in a crash', async () => {
  const system = processSystem({
    ...STORE,
    command: `rm -f {dir}/log; ${command()}`,
    timeoutMs: 20_000,
    faults: ['crash'],
    async perform(node, operation) {
      const result = await STORE.perform(node, operation);
      await setTimeout(300);
      // The response is lost if the server has died meanwhile.
      await fetch(node.url).catch(() => Promise.reject(new Error('connection lost')));
      return result;
    },
  });
  // Without this, the campaign would repeat the failure to measure its rate.
  const stop = new AbortController();
  const request = requestFor(system, { host: 'live', casesMax: 1, signal: stop.signal });
  const { verdicts } = await runCampaign({
    ...request,
    onProgress: ({ cases }) => cases > 0 && stop.abort(),
  });
  expect(verdicts.violation).toBe(1);
});

it('a campaign of one case with a crash passes on a durable server and is not inconclusive', async () => {
  const system = processSystem({ ...STORE, timeoutMs: 20_000, faults: ['crash'] });
  const result = await runCampaign(requestFor(system, { host: 'live', casesMax: 1 }));
  expect(result).toMatchObject({ verdicts: { linearizable: 1 }, inconclusive: [] });
});
