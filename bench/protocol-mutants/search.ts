// The worker thread that runs generated cases against mutants. It is bundled with a copy of kvpaxos
// in which each mutation can be switched on at run time.

import { parentPort, workerData } from 'node:worker_threads';
import { reachedSites, activateMutation } from './switchboard.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../src/lab/generate/generate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import { FAULT_KINDS } from '../../src/kvpaxos/testing/faults.ts';
import { STORE_CASES } from '../../src/kvpaxos/testing/generate/generator.ts';
import { newGenerator } from '../../test/kvpaxos/plain-cases.ts';
import { CORRECT_CODE } from '../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import type { SearchResponse, SearchWorkerData, SearchRequest } from './worker-messages.ts';

const SEED = 700_000;
const code = { ...CORRECT_CODE, checksEarlyWarnings: true };
const limits = { ...DEFAULT_LIMITS, ...STORE_CASES, replicas: 3, faults: FAULT_KINDS };

const { startedCases: begun } = workerData as SearchWorkerData;
const reachedDuringLoad = [...reachedSites];
const generator = newGenerator(limits);
const scenarios: Scenario[] = [];

/**
 * Runs one case and returns its failure signature, or null. An `unknown` verdict is not a failure.
 */
function runCase(index: number, change: number | null): string | null {
  Atomics.add(begun, 0, 1);
  activateMutation(null);
  const scenario = (scenarios[index] ??= generateScenario(generator, SEED, index));
  activateMutation(change);
  try {
    const outcome = simulate(scenario, code, { hash: false });
    return (
      checkRun(outcome).signature ?? (outcome.isCutShort === true ? 'does not terminate' : null)
    );
  } catch {
    // A client threw an error, or a replica produced an invalid effect.
    return 'uncaught error';
  }
}

function search({ change, cases }: SearchRequest): SearchResponse {
  const reachedIn = new Map<number, number[]>();
  for (const index of cases) {
    const signature = runCase(index, change);
    if (signature !== null)
      return { finding: { index, as: signature }, reachedIn, reachedDuringLoad };
    for (const mutation of change === null ? reachedSites : []) {
      if (reachedIn.get(mutation)?.push(index) === undefined) reachedIn.set(mutation, [index]);
    }
  }
  return { finding: null, reachedIn, reachedDuringLoad };
}

parentPort?.on('message', (request: SearchRequest) => parentPort?.postMessage(search(request)));
