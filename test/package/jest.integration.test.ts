// Tests both packages in a CommonJS project that uses ts-jest with the NestJS configuration and no
// extra Node flags.

// @module-tag search

import { beforeAll, expect, it } from 'vitest';
import { missing } from '../support/prerequisites.ts';
import {
  CHECKER,
  LINLAB,
  COUNTER_TESTS,
  NEWEST_NODE,
  Project,
  specifiersOf,
} from '../support/project.ts';
import { tarballs } from '../support/tarballs.ts';

const project = new Project('commonjs');
const JEST = 'node_modules/jest/bin/jest.js --runInBand --testTimeout 100000';

const LAB_TESTS = `
  import { checkSystem, testSystem } from 'linlab';
  import { raceCounter, system } from './own-fast-check';
  ${[LINLAB, CHECKER]
    .flatMap(specifiersOf)
    .map((name, index) => `export * as module${index} from '${name}';`)
    .join('\n')}
  it('runs a system', async () => {
    await checkSystem(system);
    await expect(testSystem(system, { seed: 1 })).rejects.toThrow(/Report: .*report.html/);
    jest.useFakeTimers();
    await expect(testSystem(system)).rejects.toThrow('fake timers are installed');
    jest.useRealTimers();
  });
  it('finds a race', () => expect(raceCounter()).rejects.toThrow('not linearizable: '));
`;

beforeAll(async () => {
  const { linlab, checker } = await tarballs();
  await project.install(
    linlab,
    checker,
    'fast-check@4',
    'jest@30',
    'ts-jest@29',
    'typescript@5',
    '@types/jest@30',
  );
  project.write('tsconfig.json', {
    compilerOptions: {
      module: 'commonjs',
      moduleResolution: 'node',
      target: 'es2021',
      strict: true,
      skipLibCheck: true,
    },
  });
  project.write('jest.config.json', {
    transform: { '^.+\\.ts$': 'ts-jest' },
    cacheDirectory: project.path('cache'),
  });
  project.copyFixture('counters.ts');
  const counters = project.read('counters.ts');
  for (const [name, specifier] of [
    ['checker', 'porcupine-ts/race'],
    ['linlab', 'linlab/porcupine/race'],
  ] as const) {
    project.write(`${name}-counters.ts`, counters.replaceAll('porcupine-ts/race', specifier));
    project.write(`${name}.spec.ts`, COUNTER_TESTS.replace('counters.js', `${name}-counters`));
  }
  project.copyFixture('own-fast-check.ts');
  project.write('lab.spec.ts', LAB_TESTS);
});

async function expectOnlyBrokenCountersToFail(node: string): Promise<void> {
  const output = await project.run(`'${node}' ${JEST} spec.ts`, 1);
  expect(output).toMatch(/Tests: +2 failed, 4 passed/);
  expect(output.match(/● broken\s+.*not linearizable: /g), output).toHaveLength(2);
}

it('ts-jest loads every module of both packages and finds races', () =>
  expectOnlyBrokenCountersToFail(process.execPath));

it.skipIf(missing('newest-node'))(
  'ts-jest loads every module and finds races on the newest Node',
  () => {
    // The types do not depend on Node.js, so only the first test checks them.
    const { compilerOptions } = JSON.parse(project.read('tsconfig.json'));
    project.write('tsconfig.json', {
      compilerOptions: { ...compilerOptions, isolatedModules: true },
    });
    return expectOnlyBrokenCountersToFail(NEWEST_NODE);
  },
);

it('jest finds the race in its ES module mode', async () => {
  await project.run('esbuild checker-counters.ts --outfile=counters.mjs');
  project.write('counters.spec.mjs', COUNTER_TESTS.replace('counters.js', 'counters.mjs'));
  const output = await project.run(`node --experimental-vm-modules ${JEST} spec.mjs`, 1);
  expect(output).toMatch(/● broken.*not linearizable: .*Tests: +1 failed, 1 passed/s);
});
