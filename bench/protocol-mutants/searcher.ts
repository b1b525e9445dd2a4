// Tests mutants one at a time in a worker thread. Cases that never execute the mutated line are
// skipped, because the mutation cannot affect them.

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { build } from 'esbuild';
import type { Mutant } from './mutant.ts';
import { KVPAXOS_DIRECTORY } from './mutant.ts';
import type { SearchResponse, SearchWorkerData, SearchRequest } from './worker-messages.ts';
import { withSwitches } from './switches.ts';

/**
 * A mutant that exceeds the time or memory limit counts as detected. A normal case takes
 * milliseconds.
 */
const CASE_MS_MAX = 30_000;
const MEMORY = { maxOldGenerationSizeMb: 2048, maxYoungGenerationSizeMb: 192 };

export interface MutantResult {
  readonly mutant: string;
  readonly casesMax: number;
  /** The number of cases that execute the mutated line. */
  readonly reached: number;
  /** The number of cases up to the first failure, or null if all `casesMax` cases passed. */
  readonly found: number | null;
  /** The failure signature, or null if the mutant survived. */
  readonly as: string | null;
}

async function bundleWorker(mutants: readonly Mutant[]): Promise<string> {
  const numbered = mutants.map((mutant, number) => ({ ...mutant, number }));
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('search.ts', import.meta.url))],
    write: false,
    bundle: true,
    format: 'cjs',
    platform: 'node',
    conditions: ['@linlab/source'],
    logLevel: 'error',
    ignoreAnnotations: true,
    plugins: [
      {
        name: 'mutants',
        setup: (builder) => {
          builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
            const changes = numbered.filter(
              (mutant) => mutant.path === relative(KVPAXOS_DIRECTORY, path),
            );
            if (changes.length === 0) return null;
            return { contents: withSwitches(readFileSync(path, 'utf8'), changes), loader: 'ts' };
          });
        },
      },
    ],
  });
  return outputFiles[0]?.text ?? '';
}

class SearchWorker {
  isTerminated = false;
  readonly #startedCases = new Int32Array(new SharedArrayBuffer(4));
  readonly #worker: Worker;

  constructor(program: string, change: number | null) {
    const workerData: SearchWorkerData = { change, startedCases: this.#startedCases };
    const options = { eval: true, execArgv: [], resourceLimits: MEMORY };
    this.#worker = new Worker(program, { ...options, workerData });
  }

  async search(request: SearchRequest): Promise<SearchResponse> {
    const stuck = new AbortController();
    let lastCount = -1;
    const watchdog = setInterval(() => {
      if (lastCount === Atomics.load(this.#startedCases, 0)) stuck.abort();
      lastCount = Atomics.load(this.#startedCases, 0);
    }, CASE_MS_MAX);
    Atomics.store(this.#startedCases, 0, 0);
    this.#worker.postMessage(request);
    try {
      return (await once(this.#worker, 'message', { signal: stuck.signal }))[0] as SearchResponse;
    } catch (error) {
      await this.terminate();
      const { code } = error as NodeJS.ErrnoException;
      if (!stuck.signal.aborted && code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error;
      const index = request.cases[Atomics.load(this.#startedCases, 0) - 1] ?? 0;
      return {
        finding: { index, as: 'does not terminate' },
        reachedIn: new Map(),
        reachedDuringLoad: [],
      };
    } finally {
      clearInterval(watchdog);
    }
  }

  async terminate(): Promise<void> {
    this.isTerminated = true;
    await this.#worker.terminate();
  }
}

/** Searches for a failing case for each mutant. */
export async function* searchMutants(
  mutants: readonly Mutant[],
  casesMax: number,
): AsyncGenerator<MutantResult> {
  if (mutants.length === 0) return;
  const program = await bundleWorker(mutants);
  const allCases = Array.from({ length: casesMax }, (_, index) => index);
  let shared = new SearchWorker(program, null);
  const runUnmodified = async (cases: readonly number[]): Promise<SearchResponse> => {
    const response = await shared.search({
      change: null,
      cases,
    });
    if (response.finding !== null) {
      throw new Error(
        `Unmodified kvpaxos fails case ${String(response.finding.index)}: ${response.finding.as}`,
      );
    }
    return response;
  };
  try {
    let full: SearchResponse | undefined;
    for (const [change, { name }] of mutants.entries()) {
      if (shared.isTerminated) shared = new SearchWorker(program, null);
      const baseline = (full ??= await runUnmodified(allCases));
      // Module-level constants are evaluated only once, so mutating one requires a new worker.
      const isConstant = baseline.reachedDuringLoad.includes(change);
      const thread = isConstant ? new SearchWorker(program, change) : shared;
      const cases = isConstant ? allCases : (baseline.reachedIn.get(change) ?? []);
      const { finding } = await thread.search({ change, cases });
      if (isConstant) await thread.terminate();
      const found = finding === null ? null : finding.index + 1;
      yield { mutant: name, casesMax, reached: cases.length, found, as: finding?.as ?? null };
    }
  } finally {
    await shared.terminate();
  }
}
