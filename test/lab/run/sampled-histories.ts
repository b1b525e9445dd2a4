// Generates campaign histories of kvpaxos and its mutants, for cross-checking verdicts with another
// checker.

import type { Operation } from 'porcupine-ts';
import { operationsOf } from 'porcupine-ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import type { KvInput, KvOutput } from 'linlab/porcupine';
import { DEFAULT_LIMITS, generateScenario } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import { findSystem } from '../../../src/kvpaxos/testing/registry.ts';

export type KvHistory = readonly Operation<KvInput, KvOutput>[];

/** Mutants that return wrong results to clients within a few cases. */
export const CLIENT_VISIBLE_MUTANTS = [
  'kvpaxos:answer-when-proposed',
  'kvpaxos:local-reads',
  'kvpaxos:no-dedup',
  'kvpaxos:silence-is-failed',
];

/** Returns the histories of the first `cases` cases of a campaign on the named system. */
export function historiesOf(name: string, cases: number, seed: number): KvHistory[] {
  const system = findSystem(name);
  if (system === undefined) throw new Error(`unknown system ${name}`);
  const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: system.faults });
  return Array.from({ length: cases }, (_, index) => {
    const { history } = simulate(generateScenario(generator, seed, index), system.code, {
      hash: false,
    });
    return operationsOf(history) as KvHistory;
  });
}
