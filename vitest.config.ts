// A test's Vitest project follows from its file's suffix, such as `.integration.test.ts`, its directory
// and its tags. CONTRIBUTING.md describes the three test tiers.

import { availableParallelism } from 'node:os';
import type { TestProjectInlineConfiguration } from 'vitest/config';
import { defineConfig } from 'vitest/config';
import type { InlineConfig } from 'vitest/node';
import { JsonReporter } from 'vitest/node';
import { LongestFirst } from './test/setup/longest-first.ts';
import { isInNodeShare } from './test/setup/node-versions.ts';
import {
  LAZY_GC_FLAGS,
  LAZY_JIT_FLAGS,
  MAIN_THREAD_JIT_FLAG,
  SHORT_LIVED_FLAGS,
} from './test/setup/own-program.ts';
import { ROUND } from './test/setup/round.ts';
import { compiledSourcesPlugin, STAND_INS } from './test/setup/sources.ts';
import { SummaryReporter } from './test/setup/reporter.ts';
import { filesTagged, TAGS, TEST_DIRECTORIES, TEST_FILES } from './test/setup/test-files.ts';

const SETUP = `${import.meta.dirname}/test/setup`;

const sourceResolution = {
  plugins: [compiledSourcesPlugin],
  resolve: {
    conditions: ['@linlab/source', 'module', 'node', 'development|production'],
    alias: STAND_INS,
  },
  ssr: {
    resolve: {
      conditions: ['@linlab/source', 'module', 'node', 'development|production'],
      externalConditions: ['@linlab/source', 'node'],
    },
  },
};

const filesEndingIn = (suffix: string): string[] =>
  TEST_DIRECTORIES.map((directory) => `${directory}/**/*${suffix}.test.ts`);

const FILES_WITH_SUFFIX = filesEndingIn('.{integration,realtime,long}');

/** Simulated servers patch Node.js permanently, so their tests cannot share a process with others. */
const ISOLATED_FILES = 'test/systems/simulated/*.test.ts';

const OWN_PROCESS_FILES = new Set(filesTagged('own-process'));

const sharableFilesIn = (directories: RegExp, suffix = '.integration'): string[] =>
  TEST_FILES.filter((path) => !OWN_PROCESS_FILES.has(path)).filter(
    (path) => directories.test(path) && path.endsWith(`${suffix}.test.ts`),
  );

/** The integration tests of simulated servers share processes with each other. */
const SIMULATOR_FILES = sharableFilesIn(
  /^test\/(lab\/(cause|replay)|systems\/(eventual|rules|simulated))\//,
);

/** These integration tests share processes, and so load and optimize the sources only once. */
const SHARED_FILES = [
  /^checker\/test\/(cli|formats|page|transactions)\//,
  /^test\/(cli|kvpaxos|lab\/campaign|report|schemas|systems\/maelstrom)\//,
  /^test\/(tools\/|stored\/(files|settings|store)\.)/,
].flatMap((directories) => sharableFilesIn(directories));

/** The tests of services need real timers, but mostly compute. They also share the same drivers. */
const SERVICE_FILES = sharableFilesIn(/^checker\/test\/race\/services\//, '.realtime');

/** These tests start replicas, servers and workers, whose programs each process bundles once. */
const SERVER_FILES = sharableFilesIn(/^test\/(cli|kvpaxos|stored|systems)\//, '.realtime');

const NODE_SHARE = process.env['LINLAB_NODE_SHARE'];

const filesOutside = (share: string | undefined): string[] =>
  share ? TEST_FILES.filter((path) => !isInNodeShare(path, share, ROUND)) : [];

/**
 * Few objects outlive a simulated case, so a large young generation in V8's heap reduces garbage
 * collection work.
 */
const LARGE_YOUNG_GENERATION = '--max-semi-space-size=64';

/** The other flags pause the main thread, which would delay real timers. */
const REAL_TIME_FLAGS = [LARGE_YOUNG_GENERATION, ...LAZY_JIT_FLAGS, ...LAZY_GC_FLAGS];

/** A test that waits leaves its core to one that computes. */
const INTEGRATION_WORKERS = Math.ceil(availableParallelism() * 1.5);

const SETUP_FILES = [`${SETUP}/capture-stderr.ts`, `${SETUP}/fixed-seed.ts`];

const SHARED_PROCESSES: InlineConfig = {
  isolate: false,
  setupFiles: [...SETUP_FILES, `${SETUP}/fresh-helpers.ts`],
};

const UNIT_PROJECTS: readonly InlineConfig[] = [
  {
    name: 'unit',
    include: filesEndingIn(''),
    exclude: [...FILES_WITH_SUFFIX, ISOLATED_FILES, ...filesTagged('slow')],
    provide: { slowTests: 'none', seed: 1 },
    // Loading the sources again for each file would take longer than most of these tests.
    isolate: false,
  },
  { name: 'unit-isolated', include: [ISOLATED_FILES], exclude: FILES_WITH_SUFFIX },
];

const INTEGRATION_PROJECTS: readonly InlineConfig[] = [
  {
    name: 'integration',
    include: filesEndingIn('.integration'),
    exclude: [...SHARED_FILES, ...SIMULATOR_FILES],
  },
  {
    name: 'integration-realtime',
    include: filesEndingIn('.realtime'),
    exclude: [...SERVICE_FILES, ...SERVER_FILES],
    execArgv: REAL_TIME_FLAGS,
  },
  {
    name: 'integration-servers',
    include: SERVER_FILES,
    execArgv: REAL_TIME_FLAGS,
    ...SHARED_PROCESSES,
  },
  {
    name: 'integration-services',
    include: SERVICE_FILES,
    execArgv: REAL_TIME_FLAGS,
    ...SHARED_PROCESSES,
  },
  { name: 'integration-shared', include: SHARED_FILES, ...SHARED_PROCESSES },
];

/** These tests rarely wait, so a further worker would only load and optimize the sources again. */
const COMPUTING_PROJECTS: readonly InlineConfig[] = [
  { name: 'integration-simulator', include: SIMULATOR_FILES, ...SHARED_PROCESSES },
  {
    name: 'integration-slow',
    include: filesEndingIn(''),
    exclude: [...FILES_WITH_SUFFIX, ISOLATED_FILES],
    provide: { slowTests: 'only', seed: 1 },
    isolate: false,
  },
];

const DEEP_PROJECT: InlineConfig = {
  name: 'long',
  include: [...filesEndingIn('.long'), ...filesTagged('sampled')],
  testTimeout: 1_800_000,
  execArgv: [LARGE_YOUNG_GENERATION],
  env: { RUNS_SHARE: process.env['RUNS_SHARE'] ?? '1' },
};

/** The groups run in turn, and the projects of one group share a pool of workers. */
function project(
  settings: InlineConfig,
  group: number,
  nodeShare?: string,
): TestProjectInlineConfiguration {
  return {
    ...sourceResolution,
    test: {
      execArgv: [LARGE_YOUNG_GENERATION, ...SHORT_LIVED_FLAGS, MAIN_THREAD_JIT_FLAG],
      sequence: { groupOrder: group },
      runner: `${SETUP}/runner.ts`,
      tags: [...TAGS],
      setupFiles: SETUP_FILES,
      provide: { seed: ROUND },
      // The timeouts only detect hangs, so they allow for a heavily loaded machine.
      testTimeout: 240_000,
      hookTimeout: 300_000,
      expect: { poll: { timeout: 20_000 } },
      ...settings,
      exclude: ['**/node_modules/**', ...(settings.exclude ?? []), ...filesOutside(nodeShare)],
    },
  };
}

const outputFile = process.env['LINLAB_TEST_RESULTS'];

export const config = defineConfig({
  ...sourceResolution,
  test: {
    // `--maxWorkers` overrides this setting, but not a project's own.
    maxWorkers: '100%',
    globalSetup: `${SETUP}/programs.ts`,
    sequence: { sequencer: LongestFirst },
    silent: 'passed-only',
    reporters: [new SummaryReporter(), ...(outputFile ? [new JsonReporter({ outputFile })] : [])],
    projects: [
      // Unit tests are cheap, so they are not divided between the versions of Node.js.
      ...UNIT_PROJECTS.map((settings) => project(settings, 1, NODE_SHARE && 'repeated')),
      ...INTEGRATION_PROJECTS.map((settings) =>
        project({ ...settings, maxWorkers: INTEGRATION_WORKERS }, 2, NODE_SHARE),
      ),
      ...COMPUTING_PROJECTS.map((settings) => project(settings, 3, NODE_SHARE)),
      project(DEEP_PROJECT, 4),
    ],
  },
});

export { config as default };
