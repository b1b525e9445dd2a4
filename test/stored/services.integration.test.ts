// Checks that the race failures that past releases saved for real services still reproduce.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { missing } from '../support/prerequisites.ts';
import { raceCounter } from './programs/services.ts';
import { newFolder, releasesWith, replayStringIn, unpack } from './releases.ts';
import { SERVICES } from './services.ts';

const folders = releasesWith('project')
  .map((release) => join(unpack(release, 'project', newFolder()), 'service-failures'))
  .filter(existsSync);
const failure = { name: 'RaceError', message: expect.stringContaining('not linearizable') };

for (const { name, start } of SERVICES) {
  it.skipIf(name !== 'files' && missing(name))(
    `a saved race failure with ${name} reproduces without a search`,
    async () => {
      expect.hasAssertions();
      const server = await start();
      onTestFinished(() => server.stop());
      for (const keep of folders) {
        const replay = replayStringIn(join(keep, `${name}.json`));
        for (const options of [{ replay, keep: false } as const, { keep, runs: 0 }]) {
          await expect(raceCounter(name, server.url, options)).rejects.toMatchObject(failure);
        }
      }
    },
  );
}
