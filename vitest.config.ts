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
function poolOf({ path, suffix, is }: TestFile): 'shared' | 'simulator' | 'isolated' {
  if (is('own-process')) return 'isolated';
  if (suffix === 'unit') return path.startsWith('test/systems/simulated/') ? 'isolated' : 'shared';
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

/** Returns a project for each pool of processes that the files need. */
const pooled = (
  name: string,
  tagsFilter: string,
  files: readonly TestFile[],
  settings: InlineConfig = {},
): TestProjectInlineConfiguration[] =>
  [...new Set(files.map(poolOf))].map((pool) => {
    const own = files.filter((file) => poolOf(file) === pool);
    return project(`${name}-${pool}`, tagsFilter, own, {
      ...settings,
      isolate: pool === 'isolated',
    });
  });

const gate = TEST_FILES.filter(({ suffix, is }) => suffix !== 'long' && !is('search'));
const unit = gate.filter(({ suffix, is }) => suffix === 'unit' && !is('slow'));
const slow = gate.filter(({ suffix, has }) => suffix === 'unit' && has('slow'));
const integration = gate.filter(({ suffix }) => suffix !== 'unit');
const conformance = gate.filter(({ has }) => has('conformance'));
const search = TEST_FILES.filter(({ has }) => has('search') || has('sampled'));
const long = TEST_FILES.filter(({ suffix }) => suffix === 'long');

const FRESH_HELPERS: InlineConfig = { setupFiles: [...SETUP_FILES, setupFile('fresh-helpers')] };
const FULL_SIZE: InlineConfig = {
  testTimeout: 1_800_000,
  execArgv: [LARGE_YOUNG_GENERATION],
  env: { TEST_SCALE: process.env['TEST_SCALE'] ?? '1' },
};

const projects = [
  ...pooled('unit', '!slow && !search', unit),
  ...pooled('integration-slow', 'slow && !search', slow),
  ...pooled('integration', '!search', integration, FRESH_HELPERS),
  ...pooled('conformance', 'conformance && !search', conformance, FRESH_HELPERS),
  project('search', 'search || sampled', search, FULL_SIZE),
  project('long', '*', long, FULL_SIZE),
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
