// Runs a campaign through the library API. Problems are reported as process warnings and rejected
// promises, instead of the CLI's printed warnings and exit codes.

import { inspect } from 'node:util';
import { CAMPAIGN_STRATEGIES } from '../generate/strategies.ts';
import type { OptionRules, Rule } from '../run/check-options.ts';
import {
  BOOLEAN,
  checkOptions,
  FUNCTION,
  listFrom,
  NON_NEGATIVE_INTEGER,
  orNull,
  POSITIVE_INTEGER,
  POSITIVE_NUMBER,
} from '../run/check-options.ts';
import { isFatal } from '../run/fatal-error.ts';
import { withHandover } from '../run/handover.ts';
import { isSystem } from '../run/system.ts';
import { ALL_GUARANTEES } from '../scenario/guarantee.ts';
import type { CampaignResult } from './campaign.ts';
import { runCampaign } from './campaign.ts';
import { describeErrors } from './findings/error-log.ts';
import { describeGaps } from './inconclusive.ts';
import type { CampaignOptions, FrontEnd } from './options.ts';
import { resolveOptions } from './options.ts';
import { campaignVerdict } from './verdict.ts';
import { maskError, maskSecrets } from 'linlab/porcupine/internal/text';

/**
 * Thrown when a campaign finds no violation, but exercised the system too little to count as a
 * pass.
 */
export class InconclusiveError extends Error {
  override readonly name = 'InconclusiveError';
  readonly #result: CampaignResult;

  constructor(result: CampaignResult) {
    super(
      [
        `The campaign on ${result.system} (seed ${String(result.seed)}) is inconclusive:`,
        ...describeGaps(result).map((line) => `- ${maskSecrets(line)}`),
        ...(result.verdicts.unknown > 0
          ? []
          : ['Set `allowInconclusive: true` to accept this result.']),
      ].join('\n'),
    );
    this.#result = result;
  }

  /** The complete result. It is a getter so that test runners do not print it with the error. */
  get result(): CampaignResult {
    return this.#result;
  }
}

/** Adds the cases without a verdict to the reasons why a campaign is inconclusive. */
export function withUndecidedCases(result: CampaignResult): CampaignResult {
  const { verdicts, unknowns, broken, cases, inconclusive } = result;
  if (verdicts.unknown === 0) return result;
  const fatal = broken.find(isFatal);
  const cause = fatal
    ? `in case ${String(fatal.case)}, ${fatal.message}`
    : (broken[0]?.message ?? unknowns[0]?.record.judgement.explanation ?? '');
  const reason = `${String(verdicts.unknown)} of ${String(cases)} cases have no verdict (${cause})`;
  const gaps = [
    { reason, remedy: 'fix the cause, or examine them with `linlab run`', mayBeChance: false },
    ...inconclusive,
  ];
  return { ...result, inconclusive: gaps };
}

export const emitWarning = (text: string): void =>
  process.emitWarning(maskSecrets(text), 'LinlabWarning');

/** Throws a TypeError unless `system` is a system under test. */
export function checkIsSystem(owner: string, system: unknown): void {
  if (!isSystem(system))
    throw new TypeError(
      `${owner}: expected a system from defineSystem() or httpSystem(), but received ${inspect(system, { depth: 0 })}`,
    );
}

/** A program cannot see a printed warning, so an option without an effect is an error too. */
export function libraryFrontEnd(owner: string, knownFaults: readonly string[]): FrontEnd {
  const reject: FrontEnd['reject'] = (option, why) =>
    new TypeError(`${owner}: \`${option}\`: ${why}`);
  return {
    knownFaults,
    reject,
    onNoEffect(option, why) {
      throw reject(option, why);
    },
    onSkippedFault: (why) => emitWarning(`${owner}: skipped fault: ${why}`),
  };
}

/** `resolveOptions` checks the names, which depend on the system. */
export const FAULT_LIST: Rule = ['a list of fault kinds', Array.isArray];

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
  strategies: listFrom(CAMPAIGN_STRATEGIES),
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
export const runLibraryCampaign = (options: CampaignOptions): Promise<CampaignResult> =>
  withHandover(() => resolveAndRun(options)).catch((error: unknown) =>
    Promise.reject(maskError(error)),
  );

async function resolveAndRun(options: CampaignOptions): Promise<CampaignResult> {
  checkOptions('runCampaign', options, OPTIONS);
  checkOptions('runCampaign: limits', options.limits ?? {}, LIMITS);
  checkOptions('runCampaign: shard', options.shard ?? {}, SHARD);
  checkIsSystem('runCampaign', options.system);
  const request = await resolveOptions(options, libraryFrontEnd('runCampaign', []));
  const result = await runCampaign(request);
  for (const finding of result.findings)
    for (const line of describeErrors(finding))
      emitWarning(`runCampaign: ${result.system}: ${finding.signature}: ${line}`);
  if (request.allowInconclusive === true || result.interrupted) return result;
  if (campaignVerdict(result) === 'unknown')
    throw new InconclusiveError(withUndecidedCases(result));
  return result;
}
