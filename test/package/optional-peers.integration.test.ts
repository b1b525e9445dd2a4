// Tests both tarballs with the checkout's Vitest, and with stubs for other versions of their peer
// dependencies. The search tier installs real versions.

import { rmSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { freePort } from '../cli/queue/redis.ts';
import { installOffline } from '../support/offline-install.ts';
import { expectMatcherToWork, Project } from '../support/project.ts';

const project = new Project('module');
beforeAll(() => installOffline(project));

function stub(name: string, version: string, code: string): void {
  // The installed package is a link into the checkout, which must not be written through.
  rmSync(project.path(`node_modules/${name}`), { recursive: true });
  project.write(`node_modules/${name}/package.json`, { name, version, type: 'module' });
  project.write(`node_modules/${name}/index.js`, code);
}

it('vitest can load toBeLinearizable from both linlab and porcupine-ts', () =>
  expectMatcherToWork(project));

it('testSystem refuses fake timers', async () => {
  project.write(
    'timers.js',
    `import { deployedStore, testSystem } from 'linlab';
    // Jest and Sinon mark the functions that they replace in this way.
    process.nextTick.clock = {};
    await testSystem(deployedStore());`,
  );
  expect(await project.run('node timers.js', 1)).toContain('TypeError: testSystem: fake timers');
});

it.each([
  ['5.0.0', 254, /requires bullmq 6\.7\.0 or newer \(found 5\..*ioredis 6\.0\.0 or newer/s],
  ['10.0.0', 255, /loaded the stub of bullmq/],
])('the Redis backend checks libraries of version %s', async (version, code, message) => {
  for (const name of ['bullmq', 'ioredis'])
    stub(name, version, `throw new Error('loaded the stub of ${name}');`);
  const backend = `redis://127.0.0.1:${await freePort()}`;
  const command = `linlab run --host sim --cases 1 --backend ${backend}`;
  expect(await project.run(command, code)).toMatch(message);
});

it('porcupine-ts/race refuses fast-check 2', async () => {
  const real = (await project.run(`node -p "require.resolve('fast-check')"`)).trim();
  const reexport = `export * from '${pathToFileURL(real).href}'; export const __version = '2.25.0';`;
  stub('fast-check', '2.25.0', reexport);
  project.write(
    'race.js',
    `import { race } from 'porcupine-ts/race';
    await race({ object: () => ({ get: async () => 0 }), calls: { get: [] } });`,
  );
  expect(await project.run('node race.js', 1)).toContain('fast-check 3 or newer, but found 2.');
});
