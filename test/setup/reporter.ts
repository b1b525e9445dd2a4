import { appendFileSync } from 'node:fs';
import { createTagsFilter } from '@vitest/runner/utils';
import type { TestCase, TestModule } from 'vitest/node';
import { DefaultReporter } from 'vitest/node';
import { missingInThisRun } from '../support/prerequisites.ts';

const PROGRESS_INTERVAL_MS = 30_000;

/** `programs.ts` removes this variable later, so that a nested Vitest adds no results. */
const RESULTS_FILE = process.env['LINLAB_TEST_RESULTS'];

/** Vitest reports a test as skipped if the tags of its project leave it to another tier. */
function isOfThisTier({ project, tags }: TestCase): boolean {
  const { tagsFilter = [], tags: known = [] } = project.config;
  return createTagsFilter(tagsFilter, known)(tags);
}

/** Prints progress, failures, totals and missing prerequisites, but no line for a file that passed. */
export class SummaryReporter extends DefaultReporter {
  #finishedFiles = 0;
  #lastProgressMs = performance.now();

  protected override printTestModule(module: TestModule): void {
    if (module.state() === 'failed') this.log(` Failed: ${module.relativeModuleId}`);
    // The full errors follow only when the run ends, which can be many minutes later.
    for (const test of module.children.allTests('failed')) {
      this.log(`   ${test.name}: ${test.result().errors?.[0]?.message.slice(0, 500) ?? ''}`);
    }
    this.#finishedFiles++;
    // On a terminal, the base class draws the progress in place.
    if (this.isTTY || performance.now() - this.#lastProgressMs < PROGRESS_INTERVAL_MS) return;
    this.#lastProgressMs = performance.now();
    this.log(` ${this.#finishedFiles} test files finished`);
  }

  override onTestRunEnd(...args: Parameters<DefaultReporter['onTestRunEnd']>): void {
    super.onTestRunEnd(...args);
    if (this.#finishedFiles === 0) return;
    const [modules] = args;
    const all = modules.flatMap((module) => [...module.children.allTests()]);
    const tests = all.filter(isOfThisTier);
    if (process.env['LINLAB_TEST_CPU']) this.#printCpuTimes(modules);
    if (tests.length < all.length)
      this.log(` ${all.length - tests.length} skipped tests belong to other tiers.`);
    for (const name of missingInThisRun()) this.log(` Skipped the tests that need ${name}.`);
    if (RESULTS_FILE) appendFileSync(RESULTS_FILE, tests.map(resultLine).join(''));
  }

  #printCpuTimes(modules: readonly TestModule[]): void {
    const { user, system } = process.cpuUsage();
    const rows = modules
      .map((module) => ({
        name: `${module.relativeModuleId} (${module.project.name})`,
        ms: module.meta().cpuMs ?? 0,
      }))
      .sort((left, right) => left.ms - right.ms);
    rows.push(
      { name: 'all test files', ms: rows.reduce((sum, { ms }) => sum + ms, 0) },
      { name: "Vitest's main process", ms: (user + system) / 1000 },
    );
    for (const { name, ms } of rows)
      this.log(`${(ms / 1000).toFixed(2).padStart(8)} CPU s  ${name}`);
  }
}

function resultLine(test: TestCase): string {
  const name = test.fullName.replaceAll(/\s+/g, ' ');
  const cost = `${Math.round(test.meta().cpuMs ?? 0)} CPU ms, ${Math.round(test.diagnostic()?.duration ?? 0)} ms`;
  return `${test.result().state}\t${cost}\t${test.module.relativeModuleId}: ${name}\n`;
}
