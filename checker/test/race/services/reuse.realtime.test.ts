/** Counts the executions that confirm and shrink a failure. */

// @module-tag own-process

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { runExclusively } from '../../../src/race/engine/install.ts';
import { parsePlan } from '../../../src/race/engine/replay-string.ts';
import type { Run } from '../../../src/race/engine/run.ts';
import { Examiner } from '../../../src/race/outcome/examiner.ts';
import { Runner, SAMPLES } from '../../../src/race/runner.ts';
import { CaseGenerator } from '../../../src/race/search/generate.ts';

const directory = mkdtempSync(join(tmpdir(), 'race-reuse-'));
const file = join(directory, 'counter');
afterAll(() => rmSync(directory, { recursive: true }));

/** The name of the event depends on the version of Node.js. */
const readOf = (call: string) => `${call}:fs.read= ${call}:fs.readFile=`;

const OVERLAP = parsePlan(`[["op"]] [["op"]] @ A1 B1 ${readOf('A1')}`);

let executions = 0;

const namesOf = ({ trace }: Run) => trace.map(({ name }) => name).join();

async function increment() {
  const count = Number(await readFile(file, 'utf8')) + 1;
  await writeFile(file, String(count));
  return count;
}

function withRunner<T>(
  op: () => unknown,
  work: (runner: Runner, examiner: Examiner) => Promise<T>,
) {
  const test = {
    services: [directory],
    reset: () => (executions++, writeFileSync(file, '0')),
    object: () => ({ op, other: () => readFile(file, 'utf8') }),
    calls: { op: [] },
  };
  return runExclusively(async () => {
    const runner = new Runner(test, () => 0);
    const cases = new CaseGenerator(test.calls, {}, []);
    await runner.services?.open();
    try {
      return await work(runner, new Examiner(test, runner, cases, { onSlowStep() {} }, false));
    } finally {
      await runner.services?.close();
    }
  });
}

describe('the samples of a failure', () => {
  /** Samples an overlap, after the oracle has executed its two calls at the start of longer sequences. */
  function sample(longerCount: number, op: () => unknown, otherClient = '') {
    return withRunner(op, async (runner) => {
      const { run } = await runner.attemptOnce(OVERLAP);
      executions = 1_000;
      for (let n = 0; n < longerCount; n++)
        await runner.attemptOnce(parsePlan(`[["op"],["op"],["other",${n}]]${otherClient}`));
      executions = 0;
      for (let round = 1; round <= SAMPLES; round++)
        if ((await runner.recheck(run, round)) === null) return 'refuted';
      return executions;
    });
  }

  it.each([0, 5])('include %i earlier executions of longer sequences', async (count) => {
    expect(await sample(count, increment)).toBe(SAMPLES - count);
  });

  it('exclude earlier executions that drew the same random numbers', async () => {
    expect(await sample(5, () => (Math.random(), increment()))).toBe(SAMPLES);
  });

  it('refute it if only an earlier execution had the rare value', async () => {
    let active = 0;
    async function op() {
      active++;
      await readFile(file);
      // The oracle's execution follows that of the longer run.
      return { isSlow: active-- > 1 || executions === 1_002 };
    }
    // Another order explains the longer run, so its check learns nothing from the rare value.
    const otherClient = ` [["other",1]] @ B1 A1 A2 A3 ${readOf('B1')}`;
    expect(await sample(1, op, otherClient)).toBe('refuted');
  });
});

describe('shrinking with services', () => {
  it('executes each order of events once, and then repeats the result', () =>
    withRunner(increment, async (runner, examiner) => {
      const failure = await runner.repeat(OVERLAP);
      const attempts = vi.spyOn(runner, 'attemptOnce');
      const finding = failure && (await examiner.examine(failure, false, []));
      const traces = attempts.mock.settledResults.map(({ value }) => namesOf(value.run));
      // The first attempt and the last one confirm the failure.
      const candidates = traces.slice(1, -1);
      expect(candidates).toEqual([...new Set(candidates)]);
      expect(finding?.run.plan.order).toHaveLength(1);
      expect(traces.at(-1)).toBe(finding && namesOf(finding.run));
    }));
});
