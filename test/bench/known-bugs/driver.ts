// The tests get this module for every import from linlab. It sets the seed, replaces `race` with the
// loop if LOOP is set, and sends the outcome to the parent process.

import { race as realRace } from 'linlab/porcupine/race';
import * as linlab from 'linlab';
import type { Outcome } from './cases.ts';
import type { LoopTest } from './loop.ts';
import { loop, LoopError } from './loop.ts';

export * from 'linlab';
export { kvModel, models } from 'linlab/porcupine';

const seed = Number(process.env['SEED']);
const budget = process.env['RUNS'] ? { runs: Number(process.env['RUNS']) } : {};

function finish(error: Error | null): Promise<never> {
  const outcome: Outcome = error && { name: error.name, message: error.message };
  return new Promise(() => process.send?.({ outcome }, () => process.exit()));
}

const report = (test: Promise<unknown>): Promise<never> => test.then(() => finish(null), finish);

export function race(test: LoopTest & Parameters<typeof realRace>[0]): Promise<never> {
  if (!process.env['LOOP']) return report(realRace({ ...test, ...budget, seed, keep: false }));
  process.on('uncaughtException', (error) => void finish(new LoopError(String(error))));
  return report(loop(test, seed));
}

export const testSystem = (system: linlab.SystemUnderTest): Promise<never> =>
  report(linlab.testSystem(system, { seed }));
