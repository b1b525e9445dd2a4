// Runs a corpus of previously failing scenarios before a campaign generates new cases, so that
// catching a regression does not depend on luck.

import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { CampaignRequest } from '../../lab/campaign/campaign.ts';
import { overallResult } from '../../lab/campaign/verdict.ts';
import type { ReplayRequest, ReplayResult } from '../../lab/replay/replay.ts';
import { replayExactly, needsSearch, searchNearby } from '../../lab/replay/replay.ts';
import { defaultSearchMs } from '../../lab/replay/search.ts';
import { defaultHost, HostError } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { CorpusOutput } from '../../schemas/output.ts';
import { CliError } from '../errors.ts';
import { makeInterruptible } from '../event-loop-yield.ts';
import type { Workspace } from '../workspace.ts';
import {
  addStatus,
  toStatusLine,
  currentRevision,
  readStatus,
  summarizeCorpusStatus,
} from './corpus-status.ts';
import { withSystem } from '../../lab/replay/execute.ts';
import { isFolder } from '../files.ts';
import { checkScenarioNames, loadScenario } from '../load/load-file.ts';
import { loadSystem } from '../load/load-system.ts';
import type { Attention } from '../../lab/run/watch.ts';
import { withAttention } from '../../lab/run/watch.ts';

const SCENARIO_EXTENSION = /\.(json|ya?ml)$/;

export function listCorpusFiles(io: Workspace, folder: string): string[] {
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
> & { readonly attention?: Attention };

/** The options and results of a corpus run. */
export interface CorpusRun extends Corpus {
  readonly results: CorpusOutput[];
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

/**
 * Whether the search for a failing variation of this scenario was interrupted. If so, a resumed
 * campaign must repeat the search.
 */
export const isSearchPending = ({ nearby }: CorpusOutput): boolean => nearby?.variations === 0;

/** The result of a scenario whose own run an interrupt has ended. It says nothing about the scenario. */
const NO_RESULT = { verdict: 'unknown', signature: null } as const;

const isCutOff = (result: CorpusOutput): boolean =>
  result.verdict === 'unknown' && isSearchPending(result);

/** Replays all scenarios before any search starts. A host error gives an `unknown` verdict. */
async function replayAll(
  scenarios: readonly Scenario[],
  { system, host, guarantees, statesMax, signal, attention = {} }: CorpusRequest,
  isExact: boolean,
): Promise<Omit<CorpusOutput, 'scenario'>[]> {
  const shared = {
    system: withAttention(makeInterruptible(system), attention),
    host,
    guarantees,
    statesMax,
    signal,
    isExact,
  };
  const replays: [ReplayRequest, ReplayResult | HostError][] = [];
  await withSystem(shared.system, host, async (running) => {
    for (const scenario of scenarios) {
      const request = { ...shared, scenario, needsTrace: false };
      try {
        replays.push([request, await replayExactly(request, running)]);
      } catch (error) {
        if (!(error instanceof HostError)) throw error;
        replays.push([request, error]);
      }
    }
  });
  const searches = replays.filter(
    ([request, replay]) => !(replay instanceof HostError) && needsSearch(request, replay),
  );
  const msMax =
    defaultSearchMs(host) * Math.min(1, Math.max(SHARE_MIN, FULL_SEARCHES / searches.length));
  const results: Omit<CorpusOutput, 'scenario'>[] = [];
  for (const [request, replay] of replays) {
    if (
      attention.signal?.aborted &&
      (replay instanceof HostError || replay.verdict === 'unknown')
    ) {
      results.push({ ...NO_RESULT, nearby: { ...NO_RESULT, variations: 0, passed: 0 } });
      continue;
    }
    if (replay instanceof HostError) {
      const { code, message } = replay;
      results.push({ verdict: 'unknown', signature: null, broken: { code, message } });
      continue;
    }
    const { exact, nearby, unapplied } = await searchNearby({ ...request, msMax }, replay);
    const { verdict, signature } = exact.judgement;
    results.push({
      verdict,
      signature,
      ...(unapplied.length > 0 && { unapplied: [...unapplied] }),
      ...(nearby && { nearby }),
    });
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

type Target = Pick<CorpusRequest, 'system' | 'host'>;

interface CorpusEntry extends Target {
  readonly file: string;
  readonly scenario: Scenario;
}

/** Loads the scenarios. A saved failure of one of `stageSystems` runs on that system. */
async function loadEntries(
  io: Workspace,
  folder: string,
  own: Target,
  stageSystems: readonly string[],
): Promise<CorpusEntry[]> {
  const targets = new Map<string, Target>();
  const entries: CorpusEntry[] = [];
  for (const file of listCorpusFiles(io, folder)) {
    const scenario = await loadScenario(io, file);
    const name = scenario.expected?.system ?? '';
    if (stageSystems.includes(name) && !targets.has(name)) {
      const system = await loadSystem(io, name);
      targets.set(name, { system, host: defaultHost(system) });
    }
    const { system, host } = targets.get(name) ?? own;
    checkScenarioNames(io, scenario, system);
    entries.push({ file, scenario, system, host });
  }
  return entries;
}

/** Runs every scenario in a corpus and returns the results. Throws CliError or InputError. */
export async function runCorpus(
  io: Workspace,
  { folder, recordsStatus, isExact }: Corpus,
  request: CorpusRequest,
  stageSystems: readonly string[] = [],
): Promise<CorpusOutput[]> {
  // Read the status file first, so that a corrupt file is reported before any scenario runs.
  const before = await readStatus(io, folder);
  const entries = await loadEntries(io, folder, request, stageSystems);
  const done: (CorpusEntry & { readonly result: CorpusOutput })[] = [];
  for (const [system, host] of new Map(entries.map((entry) => [entry.system, entry.host]))) {
    const own = entries.filter((entry) => entry.system === system);
    const scenarios = own.map(({ scenario }) => scenario);
    const replays = await replayAll(scenarios, { ...request, system, host }, isExact === true);
    for (const [index, entry] of own.entries()) {
      const replay = replays[index];
      if (replay) done.push({ ...entry, result: { scenario: entry.file, ...replay } });
    }
  }
  const revision = await currentRevision(io, folder);
  const added = done
    .filter(({ result }) => !isCutOff(result))
    .map(({ scenario, result, system, host }) =>
      toStatusLine(scenario, overallResult(result), { ...revision, system: system.name, host }),
    );
  const lines = recordsStatus ? await addStatus(io, folder, added) : before;
  return done.map(({ result, system }) => {
    const status = summarizeCorpusStatus(lines, result.scenario, system.name);
    return status === null ? result : { ...result, status };
  });
}
