// A test file's suffix, such as `.integration.test.ts`, selects its Vitest project. CONTRIBUTING.md
// describes the three test tiers.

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

/** The deep tier repeats these files with their full samples. */
const SAMPLED_FILES = ['test', 'checker/test'].flatMap((directory) =>
  readdirSync(`${import.meta.dirname}/${directory}`, { recursive: true, encoding: 'utf8' })
    .map((file) => `${directory}/${file}`)
    .filter(
      (file) =>
        file.endsWith('.test.ts') &&
        readFileSync(`${import.meta.dirname}/${file}`, 'utf8').includes("/runs.ts'"),
    ),
);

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
    exclude: filesEndingIn('.{integration,realtime,long}'),
    // Loading the sources again for each file would take longer than most of these tests.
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
      maxWorkers: '100%',
      execArgv: [LARGE_YOUNG_GENERATION, ...SHORT_LIVED_FLAGS, MAIN_THREAD_JIT_FLAG],
      sequence: { groupOrder },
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
    globalSetup: `${SETUP}/programs.ts`,
    sequence: { sequencer: LongestFirst },
    silent: 'passed-only',
    reporters: [new SummaryReporter(), ...(outputFile ? [new JsonReporter({ outputFile })] : [])],
    projects: PROJECTS.map(project),
  },
});

export { config as default };
