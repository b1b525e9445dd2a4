// Strategy sets and the JSON Lines result format for benchmarks that search for mutant failures.

import { existsSync, readFileSync } from 'node:fs';
import { FAULT_KINDS } from '../src/kvpaxos/testing/faults.ts';
import type { Generator } from '../src/lab/generate/generate.ts';
import { DEFAULT_LIMITS } from '../src/lab/generate/generate.ts';
import { STORE_CASES } from '../src/kvpaxos/testing/generate/generator.ts';
import { newGenerator } from '../test/kvpaxos/plain-cases.ts';
import type { Strategy } from '../src/lab/generate/strategies.ts';
import { PORTFOLIO } from '../src/lab/generate/strategies.ts';
import type { SystemUnderTest } from '../src/lab/run/system.ts';

export const PORTFOLIO_SET = 'portfolio';

export const STRATEGY_SETS: Readonly<Record<string, readonly Strategy[]>> = {
  [PORTFOLIO_SET]: PORTFOLIO,
  scenes: ['scenes'],
  'random-walk': ['random-walk'],
};

/** Creates a case generator that uses the named strategy set. */
export function generatorFor(system: SystemUnderTest, strategySet: string): Generator {
  const strategies = STRATEGY_SETS[strategySet];
  if (strategies === undefined)
    throw new Error(
      `Unknown strategy set "${strategySet}". Use one of: ${Object.keys(STRATEGY_SETS).join(', ')}`,
    );
  const replicas = Math.max(3, system.replicas ?? 0);
  return newGenerator({
    ...DEFAULT_LIMITS,
    ...STORE_CASES,
    replicas,
    faults: FAULT_KINDS,
    strategies,
  });
}

export interface Search {
  readonly mutant: string;
  /** The name of the strategy set. */
  readonly way: string;
  readonly seed: number;
  readonly casesMax: number;
  /** The number of cases until the first finding, or null if there was none within `casesMax`. */
  readonly found: number | null;
  /** The CPU time of the search, excluding setup, if it was recorded. */
  readonly cpuSeconds?: number;
}

/** Reads search results in completion order. Returns an empty list if the file does not exist. */
export function readSearches(file: string): Search[] {
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Search);
}
