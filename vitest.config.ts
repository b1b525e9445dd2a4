// A test's Vitest project follows from its file's suffix, such as `.integration.test.ts`, and from the
// tag `slow`. CONTRIBUTING.md describes the three test tiers.

import { readdirSync, readFileSync } from 'node:fs';
import type { TestProjectInlineConfiguration } from 'vitest/config';
import { defineConfig } from 'vitest/config';
import type { InlineConfig } from 'vitest/node';
import { JsonReporter } from 'vitest/node';
import { LongestFirst } from './test/setup/longest-first.ts';
import { MAIN_THREAD_JIT_FLAG, SHORT_LIVED_FLAGS } from './test/setup/own-program.ts';
import { compiledSourcesPlugin } from './test/setup/sources.ts';
import { SummaryReporter } from './test/setup/reporter.ts';

const SETUP = `${import.meta.dirname}/test/setup`;

const sourceResolution = {
  plugins: [compiledSourcesPlugin],
  resolve: {
    conditions: ['@linlab/source', 'module', 'node', 'development|production'],
    // Child processes and user systems load precompiled code, which starts faster.
    alias: [{ find: /^\..*\/own-program\.ts$/, replacement: `${SETUP}/own-program.ts` }],
  },
  ssr: {
    resolve: {
      conditions: ['@linlab/source', 'module', 'node', 'development|production'],
      externalConditions: ['@linlab/source', 'node'],
    },
  },
};

const filesEndingIn = (suffix: string): string[] =>
  ['test', 'checker/test'].map((directory) => `${directory}/**/*${suffix}.test.ts`);

const TEST_FILES = ['test', 'checker/test'].flatMap((directory) =>
  readdirSync(`${import.meta.dirname}/${directory}`, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.test.ts') && !file.includes('node_modules'))
    .map((file) => `${directory}/${file.replaceAll('\\', '/')}`)
    .map((path) => ({ path, text: readFileSync(`${import.meta.dirname}/${path}`, 'utf8') })),
);

const filesContaining = (pattern: RegExp): string[] =>
  TEST_FILES.filter(({ text }) => pattern.test(text)).map(({ path }) => path);

/** The deep tier repeats these files with their full samples and with random seeds. */
const SAMPLED_FILES = filesContaining(/\/runs\.ts'|\bfc\.assert\(/);

const FILES_WITH_SUFFIX = filesEndingIn('.{integration,realtime,long}');

/** Simulated servers patch Node.js permanently, so their tests cannot share a process with others. */
const ISOLATED_FILES = 'test/systems/simulated/*.test.ts';

/**
 * Few objects outlive a simulated case, so a large young generation in V8's heap reduces garbage
 * collection work.
 */
const LARGE_YOUNG_GENERATION = '--max-semi-space-size=64';

/** The projects run one after another, in this order. */
const PROJECTS: readonly InlineConfig[] = [
  {
    name: 'unit',
    include: filesEndingIn(''),
    exclude: [...FILES_WITH_SUFFIX, ISOLATED_FILES, ...filesContaining(/@module-tag\s+slow/)],
    provide: { slowTests: 'none' },
    setupFiles: [`${SETUP}/capture-stderr.ts`, `${SETUP}/fixed-seed.ts`],
    // Loading the sources again for each file would take longer than most of these tests.
    isolate: false,
  },
  { name: 'unit-isolated', include: [ISOLATED_FILES], exclude: FILES_WITH_SUFFIX },
  {
    name: 'integration-slow',
    include: filesContaining(/@module-tag\s+slow|\btags:[^}]*['"]slow['"]/),
    exclude: [...FILES_WITH_SUFFIX, ISOLATED_FILES],
    provide: { slowTests: 'only' },
    setupFiles: [`${SETUP}/capture-stderr.ts`, `${SETUP}/fixed-seed.ts`],
    isolate: false,
  },
  { name: 'integration', include: filesEndingIn('.integration') },
  {
    // These tests mostly wait for real timers, which fire late next to CPU-bound tests.
    name: 'integration-realtime',
    include: filesEndingIn('.realtime'),
    maxWorkers: 4,
    execArgv: [LARGE_YOUNG_GENERATION],
  },
  {
    name: 'long',
    include: [...filesEndingIn('.long'), ...SAMPLED_FILES],
    testTimeout: 1_800_000,
    execArgv: [LARGE_YOUNG_GENERATION],
    env: { RUNS_SHARE: process.env['RUNS_SHARE'] ?? '1' },
  },
];

function project(settings: InlineConfig, groupOrder: number): TestProjectInlineConfiguration {
  return {
    ...sourceResolution,
    test: {
      execArgv: [LARGE_YOUNG_GENERATION, ...SHORT_LIVED_FLAGS, MAIN_THREAD_JIT_FLAG],
      sequence: { groupOrder },
      runner: `${SETUP}/runner.ts`,
      tags: [{ name: 'slow', description: 'Searches, uses large inputs or needs real time.' }],
      setupFiles: `${SETUP}/capture-stderr.ts`,
      // The timeouts only detect hangs, so they allow for a heavily loaded machine.
      testTimeout: 240_000,
      hookTimeout: 300_000,
      expect: { poll: { timeout: 20_000 } },
      ...settings,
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
    projects: PROJECTS.map(project),
  },
});

export { config as default };
