// Installs both tarballs, without any flag that relaxes npm's checks, in applications that depend on
// other major versions of the peer dependencies.

// @module-tag search

import { beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../cli/queue/redis.ts';
import { CHECKER, expectMatcherToWork, LINLAB, Project } from '../support/project.ts';
import { SEED } from '../support/seed.ts';
import { tarballs } from '../support/tarballs.ts';

const PEERS = Object.keys({ ...CHECKER.peerDependencies, ...LINLAB.peerDependencies });

const majorsIn = (project: Project): Record<string, number> =>
  Object.fromEntries(
    PEERS.map((name) => [
      name,
      parseInt(JSON.parse(project.read(`node_modules/${name}/package.json`)).version),
    ]),
  );

async function useRedisBackend(project: Project, code: number): Promise<string> {
  const backend = `redis://127.0.0.1:${await freePort()}`;
  return project.run(`linlab run --host sim --cases 1 --backend ${backend}`, code);
}

describe('an application with older major versions', () => {
  const majors = { bullmq: 5, ioredis: 5, vitest: 2, 'fast-check': 3 };
  const project = new Project('module');
  beforeAll(async () => {
    await project.install(...Object.entries(majors).map((entry) => entry.join('@')));
    await project.install(...Object.values(await tarballs()));
    project.copyFixture('counters.ts');
    project.copyFixture('own-fast-check.ts');
    await project.run('esbuild counters.ts own-fast-check.ts --outdir=.');
  });

  it('keeps its versions', () => expect(majorsIn(project)).toEqual(majors));

  it('learns which versions the Redis backend needs', async () => {
    expect(await useRedisBackend(project, 254)).toMatch(
      /requires bullmq 6\.7\.0 or newer \(found 5\..*ioredis 6\.0\.0 or newer \(found 5\./s,
    );
  });

  it('can use the matcher', () => expectMatcherToWork(project));

  it('can pass its arbitraries to linlab', async () => {
    const flags = `--cases 5000 --findings 1 --seed ${SEED} --workers 1`;
    expect(await project.run(`linlab run --system own-fast-check.js ${flags}`, 1)).toMatch(
      /add\W7\b/,
    );
  });

  it('can use porcupine-ts/race with fast-check 3, but not with 2', async () => {
    project.write('race.js', "await (await import('./counters.js')).testBroken();");
    expect(await project.run('node race.js', 1)).toContain('not linearizable: ');
    await project.install('fast-check@2');
    expect(await project.run('node race.js', 1)).toContain('fast-check 3 or newer, but found 2.');
  });
});

describe('an application with future major versions', () => {
  const project = new Project('module');
  beforeAll(async () => {
    // The registry has no such versions yet.
    for (const name of PEERS) {
      project.write(`future/${name}/package.json`, { name, version: '10.0.0' });
      project.write(`future/${name}/index.js`, `throw new Error('loaded the future ${name}');`);
    }
    await project.install(...PEERS.map((name) => `./future/${name}`));
    await project.install(...Object.values(await tarballs()));
  });

  it('keeps its versions', () => {
    expect(Object.values(majorsIn(project))).toEqual(PEERS.map(() => 10));
  });

  it('is not refused by the Redis backend', async () => {
    expect(await useRedisBackend(project, 255)).toContain('loaded the future bullmq');
  });
});
