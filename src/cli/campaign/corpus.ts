// Runs a corpus of previously failing scenarios before a campaign generates new cases, so that
// catching a regression does not depend on luck.

import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { CampaignRequest } from '../../lab/campaign/campaign.ts';
import {
  defaultSearchMs,
  isPass,
  isSavedFailure,
  searchVariations,
} from '../../lab/replay/search.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import { checkRun } from '../../lab/run/check-run.ts';
import type { RunningSystem } from '../../lab/run/system.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { overallResult } from '../../report/report.ts';
import type { CorpusOutput } from '../../schemas/output.ts';
import { makeInterruptible } from '../scenario/event-loop-yield.ts';
import {
  addStatus,
  toStatusLine,
  currentRevision,
  readStatus,
  summarizeCorpusStatus,
} from './corpus-status.ts';
import { CliError } from '../io/errors.ts';
import { withSystem } from '../scenario/execute.ts';
import { isFolder } from '../io/files.ts';
import type { Io } from '../io/io.ts';
import { checkScenarioNames, loadScenario } from '../load/load-file.ts';
import { nearbyOutput } from '../output/nearby.ts';

const SCENARIO_EXTENSION = /\.(json|ya?ml)$/;

export function listCorpusFiles(io: Io, folder: string): string[] {
  if (!isFolder(io, folder)) {
    throw new CliError(
      'arguments',
      `the corpus must be a directory of scenarios, but ${folder} is a file`,
      '--corpus',
    );
  }
  const names = readdirSync(resolve(io.cwd, folder)).filter((name) =>
    SCENARIO_EXTENSION.test(name),
  );
  if (names.length === 0) {
    throw new CliError(
      'arguments',
      `the corpus directory ${folder} contains no scenario files (.json, .yaml)`,
      '--corpus',
    );
  }
  return names.sort().map((name) => join(folder, name));
}

/** A directory of saved scenarios and the options for running them. */
export interface Corpus {
  readonly folder: string;
  readonly recordsStatus: boolean;
  /**
   * Runs each scenario only as saved. By default, a saved failure that now passes is also retried
   * with slightly different timings.
   */
  readonly isExact?: true | undefined;
}

type CorpusRequest = Pick<
  CampaignRequest,
  'system' | 'host' | 'guarantees' | 'statesMax' | 'signal'
>;

/** The options and results of a corpus run. */
export interface CorpusRun extends Corpus {
  readonly results: CorpusOutput[];
}

/**
 * Runs and checks one scenario. A host error produces an `unknown` verdict with the error attached.
 */
async function runScenario(
  running: RunningSystem,
  scenario: Scenario,
  { guarantees, statesMax }: CorpusRequest,
): Promise<Omit<CorpusOutput, 'scenario'>> {
  try {
    const outcome = await running.execute(scenario, { hash: false });
    const { verdict, signature } = checkRun(
      outcome,
      guarantees,
      sessionMapping(scenario),
      statesMax,
    );
    return { verdict, signature };
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    const { code, message } = error;
    return { verdict: 'unknown', signature: null, broken: { code, message } };
  }
}

/**
 * A saved failure that now passes triggers a search for similar schedules that still fail. Up to
 * this many searches each get the full default time. If there are more searches, they share that
 * total.
 */
const FULL_SEARCHES = 6;
/**
 * The minimum time spent searching for a failing variation of one scenario, as a fraction of the
 * default search time.
 */
const SHARE_MIN = 0.1;

const NOT_SEARCHED = { variations: 0, passed: 0, failure: null };

/**
 * Whether the search for a failing variation of this scenario was interrupted. If so, a resumed
 * campaign must repeat the search.
 */
export const isSearchPending = ({ nearby }: CorpusOutput): boolean => nearby?.variations === 0;

/**
 * Retries each saved failure that now passes with slightly different timings, in case the bug is
 * still present. Adds the outcome to that scenario's result.
 */
async function withSearches(
  scenarios: readonly Scenario[],
  exact: readonly CorpusOutput[],
  request: CorpusRequest,
): Promise<CorpusOutput[]> {
  const { host, guarantees, statesMax, signal } = request;
  const system = makeInterruptible(request.system);
  const candidates = exact.flatMap((result, index) => {
    const scenario = scenarios[index];
    const needsSearch =
      scenario !== undefined &&
      isSavedFailure(scenario, host, guarantees) &&
      isPass(result.verdict);
    return needsSearch ? [{ scenario, result, index }] : [];
  });
  const msMax =
    defaultSearchMs(host) * Math.min(1, Math.max(SHARE_MIN, FULL_SEARCHES / candidates.length));
  const results = [...exact];
  for (const { scenario, result, index } of candidates) {
    const search = { system, scenario, host, guarantees, statesMax, msMax, signal };
    const found = signal.aborted ? NOT_SEARCHED : await searchVariations(search);
    const isInterrupted = signal.aborted && found.failure === null;
    results[index] = { ...result, nearby: nearbyOutput(isInterrupted ? NOT_SEARCHED : found) };
  }
  return results;
}

/** Keeps the most severe result for each scenario, so that merging never hides a failure. */
export function mergeCorpusResults(all: readonly CorpusOutput[]): CorpusOutput[] {
  const severity = ({ verdict }: CorpusOutput): number =>
    verdict === 'violation' ? 2 : verdict === 'unknown' ? 1 : 0;
  const joined = new Map<string, CorpusOutput>();
  for (const result of all) {
    const existing = joined.get(result.scenario);
    if (
      existing === undefined ||
      severity(overallResult(result)) > severity(overallResult(existing))
    )
      joined.set(result.scenario, result);
  }
  return [...joined.values()];
}

/** Runs every scenario in a corpus and returns the results. Throws CliError or InputError. */
export async function runCorpus(
  io: Io,
  { folder, recordsStatus, isExact }: Corpus,
  request: CorpusRequest,
): Promise<CorpusOutput[]> {
  const { system, host } = request;
  // Read the status file first, so that a corrupt file is reported before any scenario runs.
  const before = await readStatus(io, folder);
  const files = listCorpusFiles(io, folder);
  const scenarios = await Promise.all(files.map((file) => loadScenario(io, file)));
  for (const scenario of scenarios) checkScenarioNames(io, scenario, system);
  const exact = await withSystem(system, host, async (running) => {
    const replayResults: CorpusOutput[] = [];
    for (const [index, scenario] of scenarios.entries()) {
      const result = await runScenario(running, scenario, request);
      replayResults.push({ scenario: files[index] ?? '', ...result });
    }
    return replayResults;
  });
  const results = isExact === true ? exact : await withSearches(scenarios, exact, request);
  const context = { ...(await currentRevision(io, folder)), system: system.name, host };
  const added = scenarios.flatMap((scenario, index) => {
    const result = results[index];
    return result === undefined ? [] : [toStatusLine(scenario, overallResult(result), context)];
  });
  const lines = recordsStatus ? await addStatus(io, folder, added) : before;
  return results.map((result) => {
    const status = summarizeCorpusStatus(lines, result.scenario, system.name);
    return status === null ? result : { ...result, status };
  });
}
