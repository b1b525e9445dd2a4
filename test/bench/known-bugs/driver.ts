// The tests get this module for every import from linlab. It sets the seed, replaces the search with a
// loop if LOOP is set, and sends the outcome to the parent process.

import { race as realRace } from 'linlab/porcupine/race';
import * as linlab from 'linlab';
import type { Outcome } from './cases.ts';
import type { KillTest } from './kill-loop.ts';
import { builders, killLoop } from './kill-loop.ts';
import type { LoopTest } from './loop.ts';
import { loop, LoopError } from './loop.ts';

export * from 'linlab';
export { kvModel, models } from 'linlab/porcupine';

const seed = Number(process.env['SEED']);
const budget = process.env['RUNS'] ? { runs: Number(process.env['RUNS']) } : {};

const baseline = process.env['LOOP'];

export const { defineSystem, fresh, resultOf } = baseline ? builders : linlab;

// The parent sends `stop` when the CPU budget is spent, and `exit` once it has measured the CPU time.
const stop = new AbortController();
const { signal } = stop;
process.on('message', (message) => (message === 'exit' ? process.exit() : stop.abort()));
process.channel?.unref();

function finish(error: Error | null): Promise<never> {
  const outcome: Outcome = error && { name: error.name, message: error.message };
  process.channel?.ref();
  return new Promise(() => process.send?.({ outcome }));
}

const report = (test: Promise<unknown>): Promise<never> => test.then(() => finish(null), finish);

function reportLoop(rounds: Promise<void>): Promise<never> {
  process.on('uncaughtException', (error) => void finish(new LoopError(String(error))));
  return report(rounds);
}

async function redisReader(): Promise<() => Promise<unknown>> {
  const { Redis } = await import('ioredis');
  const redis = new Redis(String(process.env['SERVICE']));
  const read = async (key: string) => [key, (await redis.dumpBuffer(key)).toString('latin1')];
  return async () => Promise.all((await redis.keys('*')).toSorted().map(read));
}

type RaceTest = LoopTest & Parameters<typeof realRace>[0];

async function loopUntilStopped(test: RaceTest): Promise<void> {
  const data = test.compareData ? { readData: await redisReader() } : {};
  for (let batch = 0; !signal.aborted; batch++)
    await loop({ ...test, ...data, signal }, seed + batch);
}

export function race(test: RaceTest): Promise<never> {
  if (!baseline) return report(realRace({ ...test, ...budget, seed, keep: false }));
  return reportLoop(baseline === 'until-stopped' ? loopUntilStopped(test) : loop(test, seed));
}

export function testSystem(system: linlab.SystemUnderTest & KillTest): Promise<never> {
  if (baseline) return reportLoop(killLoop(system, signal));
  // A stopped campaign must give the verdict on its cases so far, and not an AbortError.
  signal.throwIfAborted = () => {};
  return report(linlab.testSystem(system, { seed, signal }));
}
