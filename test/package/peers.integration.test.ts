// Tests the linlab and porcupine-ts tarballs with the oldest and the newest peer dependencies that
// all of their features support.

// @module-tag search

import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { heapFlags } from '../../src/cli/store/heap-flags.ts';
import { startRedis } from '../cli/queue/redis.ts';
import { missing } from '../support/prerequisites.ts';
import {
  expectMatcherToWork,
  expectTypesToCheck,
  COUNTER_TESTS,
  NEWEST_NODE,
  Project,
} from '../support/project.ts';
import { SEED } from '../support/seed.ts';
import { tarballs } from '../support/tarballs.ts';

describe('the oldest supported peer dependencies on the current Node version', () => {
  const peers = ['bullmq@6.7.0', 'ioredis@6.0.0', 'vitest@3.0.0', 'fast-check@4.0.0'];
  const project = projectWith(peers, process.execPath);
  testRunners(project);
  testLab(project, /^4\.0\.0/);
});

describe.skipIf(missing('newest-node'))(
  'the newest peer dependencies on the newest Node version',
  () => {
    const project = projectWith(['bullmq@6', 'ioredis@6', 'vitest@5', 'fast-check@5'], NEWEST_NODE);
    testRunners(project);
    testLab(project, /^5\./);

    it('the Node flags for kvpaxos replicas lower the V8 heap limit', async () => {
      const heapLimit = async (flags: string[]): Promise<number> =>
        Number(
          await project.run(`node ${flags.join(' ')} -p 'v8.getHeapStatistics().heap_size_limit'`),
        );
      expect(await heapLimit(heapFlags({}))).toBeLessThan(await heapLimit([]));
    });
  },
);

function projectWith(peers: string[], node: string): Project {
  const project = new Project('module', node);
  beforeAll(async () => {
    const { linlab, checker } = await tarballs();
    await project.install(linlab, checker, 'mocha@12', ...peers);
    project.copyFixture('own-fast-check.ts');
    project.copyFixture('counters.ts');
    await project.run('esbuild counters.ts own-fast-check.ts --outdir=.');
  });
  return project;
}

function testRunners(project: Project): void {
  it.each([
    ['mocha', '', 'mocha --timeout 0', /1 passing.*1 failing\s+1\) broken/s],
    [
      'node:test',
      "import { it } from 'node:test';",
      'node --test --test-reporter tap',
      /not ok 1 - broken.*\nok 2 - correct/s,
    ],
    [
      'vitest',
      "import { it } from 'vitest';",
      'vitest run --testTimeout 0',
      /× broken.*1 failed \| 1 passed/s,
    ],
  ])(
    'under the %s test runner, the broken counter fails and the correct one passes',
    async (_, header, command, summary) => {
      project.write('counter.spec.js', header + COUNTER_TESTS);
      const output = await project.run(`${command} counter.spec.js`, 1);
      expect(output).toContain('not linearizable: ');
      expect(output).toMatch(summary);
    },
  );

  it('vitest can load toBeLinearizable from both linlab and porcupine-ts', () =>
    expectMatcherToWork(project));
}

function testLab(project: Project, fastCheckVersion: RegExp): void {
  it("linlab's types accept the project's fast-check", async () => {
    expect(await project.run(`node -p "require('fast-check/package.json').version"`)).toMatch(
      fastCheckVersion,
    );
    await expectTypesToCheck(project, 'own-fast-check.ts');
  });

  it("defineSystem generates and shrinks arguments with the project's fast-check", async () => {
    const flags = `--cases 5000 --findings 1 --seed ${SEED} --workers 1`;
    expect(await project.run(`linlab run --system own-fast-check.ts ${flags}`, 1)).toMatch(
      /add\W7\b/,
    );
  });

  it("linlab/porcupine/race generates and shrinks arguments with the project's fast-check", async () => {
    project.write('race.js', "await (await import('./own-fast-check.js')).raceCounter();");
    expect(await project.run('node race.js', 1)).toMatch(/not linearizable: .*add\(7\)/s);
  });

  it.skipIf(missing('redis'))('a campaign runs on a Redis backend', async () => {
    const redis = await startRedis();
    onTestFinished(redis.stop);
    project.start(`linlab worker --backend ${redis.url} --workers 1`);
    const output = await project.run(
      `linlab run --host sim --cases 3 --seed 24 --backend ${redis.url}`,
    );
    expect(output).toContain('3 linearizable');
  });
}
