// Runs a campaign through the library API. Problems are reported as process warnings and rejected
// promises, instead of the CLI's printed warnings and exit codes.

import { DEFAULT_LIMITS } from '../generate/generate.ts';
import { warnIgnoredOption, warnUnknownOptions, warnOfDoubts } from '../run/warnings.ts';
import type { CampaignResult } from './campaign.ts';
import { runCampaign } from './campaign.ts';
import { describeErrors } from './findings/error-log.ts';
import { describeGaps } from './inconclusive.ts';
import type { CampaignOptions } from './options.ts';
import { withHandover } from '../run/handover.ts';
import { resolveOptions } from './options.ts';
import { campaignVerdict, doubtsOf } from './verdict.ts';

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
        ...describeGaps(result).map((line) => `- ${line}`),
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
  const { verdicts, unknowns, broken, cases, inconclusive = [] } = result;
  if (verdicts.unknown === 0) return result;
  const cause = broken[0]?.message ?? unknowns[0]?.record.judgement.explanation ?? '';
  const reason = `${String(verdicts.unknown)} of ${String(cases)} cases have no verdict (${cause})`;
  const gaps = [
    { reason, remedy: 'fix the cause, or examine them with `linlab run`', mayBeChance: false },
    ...inconclusive,
  ];
  return { ...result, inconclusive: gaps, vacuous: gaps.map((gap) => gap.reason) };
}

const LIMITS = [...Object.keys(DEFAULT_LIMITS), 'strategies', 'faults', 'knobs'];

/**
 * Runs a test campaign and resolves to its result, including any violations. Rejects if the system
 * cannot start. Rejects with an `InconclusiveError` if the campaign did not exercise the system
 * enough to count as a pass. In a test, prefer `testSystem`, which also rejects on a violation.
 */
export const runLibraryCampaign = (options: CampaignOptions): Promise<CampaignResult> =>
  withHandover(() => resolveAndRun(options));

async function resolveAndRun(options: CampaignOptions): Promise<CampaignResult> {
  const request = await resolveOptions(options, {
    lenient: ['host', 'faults', 'strategies'],
    knownFaults: options.limits?.faults ?? [],
    reject: (_option, why) => new TypeError(`runCampaign: ${why}`),
    warn(option, why, value) {
      const name = LIMITS.includes(option) ? `limits.${option}` : option;
      warnIgnoredOption('runCampaign', value === undefined ? name : `${name}: ${value}`, why);
    },
  });
  warnUnknownOptions('runCampaign limits', request.limits, LIMITS);
  const result = await runCampaign(request);
  warnOfDoubts(`runCampaign: ${result.system}`, doubtsOf(result));
  for (const finding of result.findings)
    for (const line of describeErrors(finding))
      process.emitWarning(
        `runCampaign: ${result.system}: ${finding.signature}: ${line}`,
        'LinlabWarning',
      );
  if (request.allowInconclusive === true || result.interrupted) return result;
  if (campaignVerdict(result, { isLenient: true }) === 'unknown')
    throw new InconclusiveError(result);
  if (campaignVerdict(result) === 'unknown')
    process.emitWarning(new InconclusiveError(withUndecidedCases(result)).message, 'LinlabWarning');
  return result;
}
