// Runs generated programs as real processes, and looks for a seed that gives each real outcome in the simulator.

// @module-tag sampled

import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { deepOnly } from '../../support/runs.ts';
import { SEED } from '../../support/seed.ts';
import type { Program } from './generated-programs.ts';
import { PROGRAMS } from './generated-programs.ts';
import { programWith } from './programs.ts';
import type { Ending, Launch } from './single-process.ts';
import { endReally, endSimulated } from './single-process.ts';

/** The rarest order of three calls has a chance of about one in six. */
const SEEDS_MAX = 100;

const [PROGRAM_COUNT = 20] = deepOnly(1000);

const linesOf = ({ output, code }: Ending): string[] => [...output.split('\n'), String(code)];

async function expectSimulated(launch: Launch, real: Ending, seeds: number): Promise<void> {
  let simulated = await endSimulated(launch);
  for (let seed = 2; seed <= seeds && simulated.output !== real.output; seed++)
    simulated = await endSimulated(launch, { seed });
  expect(linesOf(simulated)).toEqual(linesOf(real));
}

async function expectRealOutcomes(numRuns: number, seed: number): Promise<void> {
  const { cwd } = programWith('');
  const property = fc.asyncProperty(PROGRAMS, async ({ threads, hasRace, steps }: Program) => {
    const launch = {
      file: join(import.meta.dirname, 'fixtures/generated-program.cjs'),
      args: [cwd, JSON.stringify(steps)],
      env: { UV_THREADPOOL_SIZE: String(threads) },
    };
    const real = endReally(launch);
    expect(real.code).toBe(0);
    await expectSimulated(launch, real, hasRace ? SEEDS_MAX : 1);
  });
  await fc.assert(property, { numRuns, seed });
}

it('the simulator can produce the real outcome of a generated program', () =>
  expectRealOutcomes(PROGRAM_COUNT, SEED));

it('a small sample has the real outcomes on each Node.js version', { tags: 'conformance' }, () =>
  expectRealOutcomes(5, SEED + 1),
);
