import { existsSync, readFileSync } from 'node:fs';
import type { RunnerTask, RunnerTestFile, RunnerTestSuite, VitestTestRunner } from 'vitest';
import { inject, TestRunner } from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    /** Whether the project runs only the tests tagged `slow` or only the others. Default: both. */
    slowTests?: 'only' | 'none';
  }
  interface TaskMeta {
    /** The CPU time of a test file, including its imports and hooks. */
    cpuMs?: number;
  }
}

const PROCESS_STAT = '/proc/self/stat';
const CLOCK_TICK_MS = 10;

/** Returns the CPU time of this process. On Linux, it adds the child processes that have exited. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  const ownMs = (user + system) / 1000;
  if (!existsSync(PROCESS_STAT)) return ownMs;
  const stat = readFileSync(PROCESS_STAT, 'utf8');
  const [cutime, cstime] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14);
  return ownMs + (Number(cutime) + Number(cstime)) * CLOCK_TICK_MS;
}

/** Removes the other tier's tests from a suite. Returns whether the task belongs in this tier. */
function selectTests(task: RunnerTask, isSlow: boolean): boolean {
  // A suite that was empty to begin with stays in its tier, so that Vitest reports it.
  if (task.type === 'test' || task.tasks.length === 0)
    return (task.tags?.includes('slow') ?? false) === isSlow;
  task.tasks = task.tasks.filter((child) => selectTests(child, isSlow));
  return task.tasks.length > 0;
}

/**
 * Divides a file's tests between two tiers, and measures its CPU time. Vitest's own tag filter
 * reports the other tests as skipped, which here means that a prerequisite is missing.
 */
class TierRunner extends TestRunner {
  declare onCollected: NonNullable<VitestTestRunner['onCollected']>;
  #reportCollected: VitestTestRunner['onCollected'];
  #startCpuMs = 0;

  onBeforeCollect(): void {
    this.#startCpuMs = cpuMs();
    const slowTests = inject('slowTests');
    if (slowTests === undefined) return;
    // Vitest reports the tests before it calls a runner's `onCollected`, so a method would be late.
    const report = (this.#reportCollected ??= this.onCollected);
    this.onCollected = (files: RunnerTestFile[]): unknown => {
      // A file whose tests all belong to the other tier is not empty by mistake.
      this.config.passWithNoTests = files.every(({ tasks }) => tasks.length > 0);
      for (const file of files) selectTests(file, slowTests === 'only');
      return report(files);
    };
  }

  override async onAfterRunSuite(suite: RunnerTestSuite): Promise<void> {
    await super.onAfterRunSuite(suite);
    if (suite === suite.file) suite.meta.cpuMs = cpuMs() - this.#startCpuMs;
  }
}

// oxlint-disable-next-line import/no-default-export -- Vitest loads the default export.
export { TierRunner as default };
