/** Tests that other users of a server get the same replies and keep the same data as without a race. */

// @module-tag sampled

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { race } from '../../../src/race/index.ts';
import { deepOnly, runs, sampleOf } from '../../../../test/support/runs.ts';
import { messageOf } from '../message-of.ts';
import { LOCK_MS, WORKLOADS, counterRace, perform } from './bystanders.ts';
import { useFewSamples } from './few-samples.ts';
import { compileFixture } from './programs.ts';
import { PASSED, sleep } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import {
  startCounters,
  startMariadb,
  startMongodb,
  startPgbouncer,
  startPostgres,
  startRedis,
} from '../../../../test/support/database-servers.ts';

const ENDINGS = ['passes', 'fails', 'is killed'] as const;

/** The gate tests the listed endings, and the search tier tests all of them. */
const SERVERS = [
  ['postgres', startPostgres, ['fails']],
  ['pgbouncer', startPgbouncer, ['passes', 'is killed']],
  ['mariadb', startMariadb, ['passes']],
  ['mongodb', startMongodb, ['passes']],
  ['redis', startRedis, ['fails', 'is killed']],
  ['http', startCounters, ['passes']],
] as const;

/** Each sample is a whole race. `BYSTANDER_SAMPLES` raises their number. */
const SAMPLES = {
  numRuns: Number(process.env['BYSTANDER_SAMPLES'] ?? 1),
  endOnFailure: true,
  unbiased: true,
};

/** Without a rest between its rounds, a bystander uses more CPU time than the race. */
const [REST_MS = 50] = deepOnly<number>(0);

useFewSamples();

for (const [name, start, endingsInGate] of SERVERS) {
  describe.skipIf(name !== 'http' && missing(name))(`a bystander on ${name}`, () => {
    const workload = WORKLOADS[name];
    let server: TestServer;
    beforeAll(async () => {
      server = await start();
      const admin = workload.connect(server.url);
      await perform(admin, workload.schema);
      await admin.close();
    });
    afterAll(() => server.stop());

    const cases = fc.record({
      tasks: fc.shuffledSubarray([...workload.tasks], { minLength: workload.tasks.length - 1 }),
      pauseMs: fc.constantFrom(0, 1, 5),
      sharesPool: fc.boolean(),
      seed: fc.integer({ min: 1, max: 30 }),
    });

    const [endings = endingsInGate] = deepOnly(ENDINGS);
    it.each<string>(sampleOf(endings))('is unaffected by a race that %s', (ending) =>
      fc.assert(
        fc.asyncProperty(cases, async ({ tasks, pauseMs, sharesPool, seed }) => {
          const [client, separate] = [workload.connect(server.url), workload.connect(server.url)];
          const commands = [workload.frame[0], ...tasks.flat(), workload.frame[1]];
          const work = () => perform(sharesPool ? client : separate, commands, pauseMs);
          const expected = await work().then(work);
          const rounds: unknown[] = [];
          const progress = { isRacing: true };
          const bystander = (async () => {
            while (progress.isRacing) {
              rounds.push(await work());
              await sleep(REST_MS);
            }
            rounds.push(await work());
          })();
          try {
            if (ending === 'is killed') {
              const args = [await compileFixture('killed-race'), name, server.url, `${seed}`];
              expect(await once(spawn(process.execPath, args), 'exit')).toEqual([null, 'SIGKILL']);
            } else {
              const passes = ending === 'passes';
              const options = {
                ...counterRace(workload, server.url, client, passes),
                seed,
                runs: passes ? 20 : runs(200, 20),
              };
              expect(await messageOf(race(options))).toMatch(passes ? PASSED : /^not linearizable/);
            }
          } finally {
            progress.isRacing = false;
            await bystander;
          }
          for (const replies of rounds) expect(replies).toEqual(expected);
          if (name === 'redis')
            expect(await client.session((send) => send('pttl lock'))).toBeLessThanOrEqual(LOCK_MS);
          await Promise.all([client.close(), separate.close()]);
        }),
        SAMPLES,
      ),
    );
  });
}
