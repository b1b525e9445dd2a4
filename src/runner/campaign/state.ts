// Checkpoints a running campaign to `progress.json`, so that the campaign can resume after linlab
// or the machine crashes. The file is deleted when the campaign completes.

import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { CampaignRequest, CampaignState } from '../../lab/campaign/campaign.ts';
import { withoutSecrets } from '../../lab/run/secrets.ts';
import type { Finding } from '../../lab/campaign/findings/finding.ts';
import { parseProgress } from '../../builtin/campaign-formats.ts';
import { parseScenario, parseRun } from '../../builtin/formats.ts';
import type { FindingOutput } from '../../schemas/output.ts';
import type { ProgressFile } from '../../schemas/progress.ts';
import { PLAN_VERSION } from '../../schemas/progress.ts';
import { CliError } from '../errors.ts';
import type { Workspace } from '../workspace.ts';
import type { CampaignFolder } from './folder.ts';
import { findingOutputs } from './folder.ts';
import { readText, writeText } from '../files.ts';
import { loadUnknownCase, unknownOutputs } from './unknown-cases.ts';
import { casePathOf, PROGRESS_FILE, runPathOf } from './layout.ts';

/** Interval between checkpoints, which limits how much work a crash can lose. */
const SAVE_EVERY_MS = 2000;

/** The settings that stay constant for the whole campaign. */
export type CampaignSettings = Pick<
  ProgressFile,
  | 'id'
  | 'system'
  | 'systemGiven'
  | 'host'
  | 'seed'
  | 'replicas'
  | 'strategies'
  | 'faultsNamed'
  | 'shard'
  | 'casesMax'
  | 'secondsMax'
  | 'findingsMax'
  | 'plateauCases'
  | 'plateauChance'
  | 'untilPlan'
  | 'awaitsFaults'
  | 'statesMax'
  | 'allowInconclusive'
  | 'shrink'
  | 'corpus'
> &
  Pick<CampaignRequest, 'guarantees'>;

export interface Checkpointer {
  /**
   * Records the state and writes a checkpoint if one is due. Ignores write errors, so that a full
   * disk does not stop the campaign.
   */
  readonly update: (state: CampaignState) => void;
  /** Writes a checkpoint of the last state now. */
  readonly flush: () => void;
  /**
   * Writes a final checkpoint if the campaign was interrupted, and deletes the file otherwise.
   * Returns whether the campaign can be resumed.
   */
  readonly close: (interrupted: boolean) => boolean;
}

/**
 * Counts the cases that are saved in separate files: findings and cases with an unknown verdict.
 */
const countSavedCases = ({ findings, unknowns }: CampaignState): number =>
  findings.length + unknowns.length;

/**
 * Creates a campaign's checkpointer. `earlierMs` is the time that the campaign ran before it was
 * resumed.
 */
export function newCheckpointer(
  io: Workspace,
  folder: CampaignFolder,
  settings: CampaignSettings,
  earlierMs: number,
): Checkpointer {
  const path = join(folder.path, PROGRESS_FILE);
  const startedAt = performance.now();
  let savedAt = startedAt;
  let last: CampaignState | null = null;
  const save = (state: CampaignState): void => {
    const spentMs = earlierMs + performance.now() - startedAt;
    const { sum, runningMs, observations, planStart, others } = state;
    const findings = findingOutputs(io, folder);
    // The directory also has the unfinished cases, which run again.
    const unknowns = unknownOutputs(io, folder.path, state.unknowns);
    const progress = {
      spentMs,
      runningMs,
      sum,
      observations,
      planStart,
      planVersion: planStart === undefined ? undefined : PLAN_VERSION,
      findings,
      others,
      unknowns,
    };
    const { commits, deployed } = folder;
    const file = { format: 'linlab/progress@1', ...settings, commits, deployed, ...progress };
    try {
      writeText(io, path, JSON.stringify(withoutSecrets(file)));
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
    }
  };
  return {
    update: (state) => {
      const isDue = last === null || countSavedCases(state) !== countSavedCases(last);
      last = state;
      if (!isDue && performance.now() - savedAt < SAVE_EVERY_MS) return;
      savedAt = performance.now();
      save(state);
    },
    flush: () => {
      if (last !== null) save(last);
    },
    close: (interrupted) => {
      const finalState = interrupted ? last : null;
      if (finalState !== null) save(finalState);
      else rmSync(resolve(io.cwd, path), { force: true });
      return finalState !== null;
    },
  };
}

/** Loads a finding from its scenario and run record files. Throws CliError or InputError. */
export async function loadFinding(
  io: Workspace,
  folder: string,
  output: FindingOutput,
): Promise<Finding> {
  const path = casePathOf(folder, 'findings', output.scenario);
  const scenario = parseScenario(await readText(io, path), path);
  const runPath = runPathOf(folder, output.scenario);
  const record = parseRun(await readText(io, runPath), runPath);
  const { signature, anomaly, firstCase, shrinkRuns, shrinkMs, shrunkToTheEnd, confirmed } = output;
  const { rate = null, parting = null, originalSignature, errors } = output;
  const details = { rate, parting, signature, anomaly, firstCase, shrinkRuns, shrinkMs, confirmed };
  return {
    ...details,
    ...(originalSignature && { originalSignature }),
    ...(errors && { errors }),
    original: scenario,
    scenario,
    shrunkToTheEnd,
    record,
  };
}

/** The saved state of an interrupted campaign. */
export interface ResumableCampaign {
  readonly settings: CampaignSettings;
  readonly spentMs: number;
  /** The git commits at which the campaign's cases have run so far. */
  readonly commits: readonly string[];
  readonly before: CampaignState;
  /** For a campaign with further stages: their results so far. */
  readonly deployed: CampaignFolder['deployed'];
}

/** Loads the checkpoint and findings of an interrupted campaign. Throws CliError or InputError. */
export async function loadResumable(io: Workspace, folder: string): Promise<ResumableCampaign> {
  const path = join(folder, PROGRESS_FILE);
  const text = await readText(io, path).catch((error: unknown) => {
    if (!(error instanceof CliError)) throw error;
    const hint =
      '--resume needs an interrupted campaign, and completed campaigns have no checkpoint. Start a new campaign with linlab run.';
    throw new CliError('file', `${error.message}; ${hint}`, '--resume');
  });
  const {
    format: _,
    commits,
    deployed,
    spentMs,
    runningMs,
    sum,
    observations,
    planStart,
    planVersion: _planVersion,
    findings: savedFindings,
    others,
    unknowns: savedUnknowns,
    ...settings
  } = parseProgress(text, path);
  const findings = await Promise.all(savedFindings.map((entry) => loadFinding(io, folder, entry)));
  const unknowns = await Promise.all(
    savedUnknowns.map((entry) => loadUnknownCase(io, folder, entry)),
  );
  const before = {
    sum,
    runningMs,
    findings,
    others,
    unknowns,
    observations,
    planStart,
  };
  return { settings, spentMs, commits, before, deployed };
}
