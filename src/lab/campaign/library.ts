// Runs a campaign through the library API. Problems are reported as process warnings and rejected
// promises, instead of the CLI's printed warnings and exit codes.

import type { SearchLimits } from '../generate/generate.ts';
import { DEFAULT_LIMITS } from '../generate/generate.ts';
import { warnIgnoredOption, warnUnknownOptions } from '../run/warnings.ts';
import type { CampaignRequest, CampaignResult } from './campaign.ts';
import { runCampaign } from './campaign.ts';
import { ignoredOptions } from './ignored-options.ts';
import { describeGaps, isInconclusive } from './inconclusive.ts';
import { randomInt } from 'node:crypto';
import { defaultHost } from '../run/system.ts';
import { LINEARIZABLE } from '../scenario/guarantee.ts';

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

/**
 * The options of `runCampaign`. Only `system` is required. By default, a campaign has a random seed,
 * runs 200 cases in the simulator or 20 on real processes, and checks linearizability.
 */
export type CampaignOptions = Pick<CampaignRequest, 'system'> & {
  readonly [Name in Exclude<keyof CampaignRequest, 'system' | 'limits'>]?:
    | CampaignRequest[Name]
    | undefined;
} & { readonly limits?: Partial<SearchLimits> };

const DEFAULT_CASES = { sim: 200, zeromq: 20, live: 20 } as const;
const ignore = (): void => undefined;

/** Fills in the defaults, and warns about unknown options. */
export function campaignRequest(options: CampaignOptions): CampaignRequest {
  const { system, host = defaultHost(system), secondsMax, plateauCases, plateauChance } = options;
  const hasLimit = [secondsMax, plateauCases, plateauChance].some(
    (limit) => typeof limit === 'number',
  );
  const defaults: Required<CampaignRequest> = {
    system,
    host,
    seed: randomInt(2 ** 32),
    casesMax: hasLimit ? null : DEFAULT_CASES[host],
    secondsMax: null,
    plateauCases: null,
    plateauChance: null,
    findingsMax: null,
    replicas: system.nodes ?? 3,
    limits: DEFAULT_LIMITS,
    shard: { index: 1, of: 1 },
    guarantees: LINEARIZABLE,
    statesMax: null,
    allowInconclusive: false,
    shrink: true,
    backend: null,
    before: null,
    signal: new AbortController().signal,
    onProgress: ignore,
    onFailure: ignore,
    onArtifacts: ignore,
    onFinding: ignore,
    onUnknown: ignore,
    onState: ignore,
  };
  warnUnknownOptions('runCampaign', options, Object.keys(defaults));
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  return {
    ...defaults,
    ...Object.fromEntries(given),
    limits: { ...DEFAULT_LIMITS, ...options.limits },
  };
}

const LIMITS = [...Object.keys(DEFAULT_LIMITS), 'strategies', 'faults', 'knobs'];

function warn(option: string, reason: string): void {
  warnIgnoredOption('runCampaign', option, reason);
}

/**
 * Returns the generation limits without the fault kinds that a user-defined system does not
 * support, and warns about each removed kind.
 */
function applicableLimits({ system, limits }: CampaignRequest): SearchLimits {
  if (system.operations === undefined) return limits;
  // For a system that runs as real processes, the scripted first cases inject faults regardless of
  // `faultsMax`. Clear the list of fault kinds to disable those faults too.
  if (limits.faultsMax === 0) return { ...limits, faults: [] };
  if (limits.faults === undefined) return limits;
  const supported = [...system.faults, ...(system.otherFaults ?? [])];
  for (const kind of limits.faults) {
    if (!supported.includes(kind))
      warn(`limits.faults: ${kind}`, `${system.name} does not support that fault`);
  }
  return { ...limits, faults: limits.faults.filter((kind) => supported.includes(kind)) };
}

export async function runLibraryCampaign(options: CampaignOptions): Promise<CampaignResult> {
  const request = campaignRequest(options);
  const { system, host, replicas, limits } = request;
  warnUnknownOptions('runCampaign limits', limits, LIMITS);
  if (!system.hosts.includes(host)) {
    warn(`host: ${host}`, `${system.name} runs only on ${system.hosts.join(', ')}`);
  }
  for (const [option, reason] of await ignoredOptions(system, replicas, limits.strategies, host)) {
    warn(option === 'strategy' ? 'limits.strategies' : option, reason);
  }
  const result = await runCampaign({ ...request, limits: applicableLimits(request) });
  if (request.allowInconclusive === true || result.interrupted) return result;
  // An inconclusive campaign throws, except in two cases that only warn. First, `evidence` may be
  // missing because a backend or checkpoint comes from an earlier version. Second, all problems may
  // be due to chance, and an unlucky seed must not fail a short campaign.
  const hasCertainGap = result.inconclusive?.some(({ mayBeChance }) => !mayBeChance) === true;
  if (result.evidence !== undefined && hasCertainGap) {
    throw new InconclusiveError(result);
  }
  if (isInconclusive(result))
    process.emitWarning(new InconclusiveError(result).message, 'LinlabWarning');
  return result;
}
