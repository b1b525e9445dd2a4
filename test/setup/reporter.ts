import type { TestModule } from 'vitest/node';
import { DefaultReporter } from 'vitest/node';
import { missingInThisRun } from '../support/prerequisites.ts';

const PROGRESS_INTERVAL_MS = 30_000;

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
    if (process.env['LINLAB_TEST_CPU']) this.#printCpuTimes(args[0]);
    for (const name of missingInThisRun()) this.log(` Skipped the tests that need ${name}.`);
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
