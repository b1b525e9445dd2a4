// The suffix, the directory and the tags of a test file decide its projects. CONTRIBUTING.md describes
// the tiers.

import type { TestProjectInlineConfiguration } from 'vitest/config';
import { defineConfig } from 'vitest/config';
import type { InlineConfig } from 'vitest/node';
import { LAZY_GC_FLAGS, LAZY_JIT_FLAGS } from './test/setup/own-program.ts';
import { SummaryReporter } from './test/setup/reporter.ts';
import { compiledSourcesPlugin, STAND_INS } from './test/setup/sources.ts';
import type { TestFile } from './test/setup/test-files.ts';
import { TAGS, TEST_FILES } from './test/setup/test-files.ts';

/** Few objects outlive a simulated case, so a large young generation saves garbage collections. */
const LARGE_YOUNG_GENERATION = '--max-semi-space-size=64';

const setupFile = (name: string): string => `${import.meta.dirname}/test/setup/${name}.ts`;

const SETUP_FILES = ['cpu-time', 'capture-stderr', 'fixed-seed'].map(setupFile);

const conditions = ['@linlab/source', 'module', 'node', 'development|production'];

const sourceResolution = {
  plugins: [compiledSourcesPlugin],
  resolve: { conditions, alias: STAND_INS },
  ssr: { resolve: { conditions, externalConditions: ['@linlab/source', 'node'] } },
};

/** Simulated servers patch Node.js permanently, so their tests share processes only with each other. */
const SIMULATOR = /^test\/(lab\/(cause|replay)|stored|systems\/(eventual|rules|simulated))\//;

/** Files share processes where they can, because loading the sources takes longer than most tests. */
function poolOf({ path, is }: TestFile): 'shared' | 'simulator' | 'isolated' {
  if (is('own-process')) return 'isolated';
  return SIMULATOR.test(path) ? 'simulator' : 'shared';
}

function project(
  name: string,
  tagsFilter: string,
  files: readonly TestFile[],
  settings: InlineConfig = {},
): TestProjectInlineConfiguration {
  const test = {
    name,
    include: files.map(({ path }) => path),
    tags: [...TAGS],
    tagsFilter: [tagsFilter],
    execArgv: [LARGE_YOUNG_GENERATION, ...LAZY_JIT_FLAGS, ...LAZY_GC_FLAGS],
    setupFiles: SETUP_FILES,
    // The timeouts only detect hangs, so they allow for a heavily loaded machine.
    testTimeout: 240_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 20_000 } },
    ...settings,
  };
  return { ...sourceResolution, test };
}

const isIsolatedUnit = ({ path, is }: TestFile): boolean =>
  is('own-process') || path.startsWith('test/systems/simulated/');

const gate = TEST_FILES.filter(({ suffix, is }) => suffix !== 'long' && !is('search'));
const unit = gate.filter(({ suffix }) => suffix === 'unit');
const fast = unit.filter(({ is }) => !is('slow'));
const integration = gate.filter(({ suffix }) => suffix !== 'unit');

const SHARED: InlineConfig = { isolate: false };
const FULL_SIZE: InlineConfig = {
  testTimeout: 1_800_000,
  execArgv: [LARGE_YOUNG_GENERATION],
  env: { TEST_SCALE: process.env['TEST_SCALE'] ?? '1' },
};

const projects = [
  project(
    'unit',
    '!slow && !search',
    fast.filter((file) => !isIsolatedUnit(file)),
    SHARED,
  ),
  project('unit-isolated', '!slow && !search', fast.filter(isIsolatedUnit)),
  project(
    'integration-slow',
    'slow && !search',
    unit.filter(({ has }) => has('slow')),
    SHARED,
  ),
  ...['shared', 'simulator', 'isolated'].map((pool) =>
    project(
      `integration-${pool}`,
      '!search',
      integration.filter((file) => poolOf(file) === pool),
      {
        isolate: pool === 'isolated',
        setupFiles: [...SETUP_FILES, setupFile('fresh-helpers')],
      },
    ),
  ),
  project(
    'conformance',
    'conformance && !search',
    gate.filter(({ has }) => has('conformance')),
  ),
  project(
    'search',
    'search || sampled',
    TEST_FILES.filter(({ has }) => has('search') || has('sampled')),
    FULL_SIZE,
  ),
  project(
    'long',
    '*',
    TEST_FILES.filter(({ suffix }) => suffix === 'long'),
    FULL_SIZE,
  ),
];

export const config = defineConfig({
  ...sourceResolution,
  test: {
    maxWorkers: '100%',
    globalSetup: setupFile('programs'),
    silent: 'passed-only',
    reporters: [new SummaryReporter()],
    projects,
  },
});

export { config as default };
