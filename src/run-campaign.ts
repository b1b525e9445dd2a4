// Runs a campaign through the library API, and resolves to its result.

import { maskError } from 'linlab/porcupine/internal/text';
import { summarizeFailure } from './builtin/reports.ts';
import type { CampaignResult } from './lab/campaign/campaign.ts';
import { describeErrors } from './lab/campaign/findings/error-log.ts';
import {
  checkIsSystem,
  emitWarning,
  FAULT_LIST,
  InconclusiveError,
  libraryFrontEnd,
  withUndecidedCases,
} from './lab/campaign/library.ts';
import type { CampaignOptions } from './lab/campaign/options.ts';
import { resolveOptions } from './lab/campaign/options.ts';
import { campaignVerdict } from './lab/campaign/verdict.ts';
import { STRATEGIES } from './lab/generate/strategies.ts';
import type { OptionRules } from './lab/run/check-options.ts';
import {
  BOOLEAN,
  checkOptions,
  FUNCTION,
  listFrom,
  NON_NEGATIVE_INTEGER,
  orNull,
  POSITIVE_INTEGER,
  POSITIVE_NUMBER,
} from './lab/run/check-options.ts';
import { withHandover } from './lab/run/handover.ts';
import { ALL_GUARANTEES } from './lab/scenario/guarantee.ts';

const OPTIONS: OptionRules<CampaignOptions> = {
  system: true,
  host: true,
  seed: NON_NEGATIVE_INTEGER,
  casesMax: orNull(NON_NEGATIVE_INTEGER),
  secondsMax: orNull(POSITIVE_NUMBER),
  plateauCases: orNull(POSITIVE_INTEGER),
  plateauChance: orNull(POSITIVE_NUMBER),
  untilPlan: BOOLEAN,
  findingsMax: orNull(POSITIVE_INTEGER),
  replicas: POSITIVE_INTEGER,
  limits: true,
  shard: true,
  guarantees: listFrom(ALL_GUARANTEES),
  statesMax: orNull(POSITIVE_INTEGER),
  allowInconclusive: BOOLEAN,
  shrink: BOOLEAN,
  clustersMax: POSITIVE_INTEGER,
  signal: true,
  onProgress: FUNCTION,
  onFailure: FUNCTION,
  onFinding: FUNCTION,
  onUnknown: FUNCTION,
};

const LIMITS: OptionRules<NonNullable<CampaignOptions['limits']>> = {
  operationsMin: NON_NEGATIVE_INTEGER,
  operationsMax: NON_NEGATIVE_INTEGER,
  faultsMax: NON_NEGATIVE_INTEGER,
  strategies: listFrom(STRATEGIES),
  faults: FAULT_LIST,
};

const SHARD: OptionRules<NonNullable<CampaignOptions['shard']>> = {
  index: POSITIVE_INTEGER,
  of: POSITIVE_INTEGER,
};

/**
 * Runs a test campaign and resolves to its result, including any violations. Rejects if the system
 * cannot start. Rejects with an `InconclusiveError` if the campaign is undecided, because evidence
 * is missing or a case has no verdict. In a test, prefer `testSystem`, which also rejects on a violation.
 */
export const runCampaign = (options: CampaignOptions): Promise<CampaignResult> =>
  withHandover(() => resolveAndRun(options)).catch((error: unknown) =>
    Promise.reject(maskError(error)),
  );

async function resolveAndRun(options: CampaignOptions): Promise<CampaignResult> {
  checkOptions('runCampaign', options, OPTIONS);
  checkOptions('runCampaign: limits', options.limits ?? {}, LIMITS);
  checkOptions('runCampaign: shard', options.shard ?? {}, SHARD);
  checkIsSystem('runCampaign', options.system);
  const request = await resolveOptions(options, libraryFrontEnd('runCampaign', []));
  const campaign = await import('./lab/campaign/campaign.ts');
  const result = await campaign.runCampaign({
    ...request,
    onFailure: (index, explanation, run, scenario) =>
      options.onFailure?.(index, summarizeFailure(explanation, run), run, scenario),
  });
  for (const finding of result.findings)
    for (const line of describeErrors(finding))
      emitWarning(`runCampaign: ${result.system}: ${finding.signature}: ${line}`);
  if (request.allowInconclusive === true || result.interrupted) return result;
  if (campaignVerdict(result) === 'unknown')
    throw new InconclusiveError(withUndecidedCases(result));
  return result;
}
