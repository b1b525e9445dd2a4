// Resolves the options of a campaign for every front end: fills in the defaults, rejects what the
// system cannot do, and names the options that have no effect.

import { findClosestName } from 'linlab/porcupine/internal/text';
import { joinWithAnd } from '../faults/describe.ts';
import type { FaultKind } from '../faults/fault.ts';
import { defaultSeed } from './default-seed.ts';
import type { SearchLimits } from '../generate/generate.ts';
import { DEFAULT_LIMITS, supportedStrategies } from '../generate/generate.ts';
import { generatorSettingsFor } from '../generate/settings.ts';
import type { Strategy } from '../generate/strategies.ts';
import { PORTFOLIO } from '../generate/strategies.ts';
import { defaultHost, faultsOn, hasPlan } from '../run/system.ts';
import type { UnavailableFault } from '../run/system.ts';
import { LINEARIZABLE, isEventual } from '../scenario/guarantee.ts';
import type { CampaignRequest, RunnerOptions } from './request.ts';

/**
 * The options of `runCampaign`. Only `system` is required. By default, a campaign has a random seed,
 * runs 200 cases in the simulator or 20 on real processes, and checks linearizability. Without a limit, it
 * also continues until it has applied every enabled fault.
 */
export type CampaignOptions = Pick<CampaignRequest, 'system'> & {
  readonly [
    Name in keyof CampaignRequest as Exclude<Name, 'system' | 'limits' | keyof RunnerOptions>
  ]?: CampaignRequest[Name] | undefined;
} & { readonly limits?: Partial<Omit<SearchLimits, 'knobs'>> };

const DEFAULT_CASES = { sim: 200, zeromq: 20, live: 20 } as const;

const ignore = (): void => undefined;

function withDefaults(options: CampaignOptions): CampaignRequest {
  const { system, host = defaultHost(system), secondsMax, plateauCases, plateauChance } = options;
  const hasLimit =
    options.untilPlan === true ||
    [secondsMax, plateauCases, plateauChance].some((limit) => typeof limit === 'number');
  const defaults: CampaignRequest = {
    system,
    host,
    seed: defaultSeed(),
    casesMax: hasLimit ? null : DEFAULT_CASES[host],
    awaitsFaults: !hasLimit && options.casesMax === undefined,
    secondsMax: null,
    plateauCases: null,
    plateauChance: null,
    untilPlan: false,
    findingsMax: null,
    replicas: system.nodes ?? 3,
    limits: DEFAULT_LIMITS,
    shard: { index: 1, of: 1 },
    guarantees: system.guarantees ?? LINEARIZABLE,
    statesMax: null,
    allowInconclusive: false,
    shrink: true,
    signal: new AbortController().signal,
    onProgress: ignore,
    onFinding: ignore,
    onUnknown: ignore,
  };
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  return {
    ...defaults,
    ...Object.fromEntries(given),
    limits: { ...DEFAULT_LIMITS, ...options.limits },
  };
}

export type OptionName = 'host' | 'replicas' | 'faults' | 'strategies' | 'guarantees' | 'until';

/** How a front end reports problems with options. */
export interface FrontEnd {
  /** The fault kinds of all hosts, for spelling suggestions. */
  readonly knownFaults: readonly string[];
  readonly reject: (option: OptionName, why: string) => Error;
  /** Called if the campaign could run, but would ignore the option or one of its values. */
  readonly onNoEffect: (option: OptionName, why: string) => void;
  /** Called for each default fault that this machine cannot inject. */
  readonly onSkippedFault: (why: string) => void;
}

export interface ChosenFaults {
  /** The faults to inject. If absent, the campaign uses all of the system's default faults. */
  readonly faults?: readonly FaultKind[];
  /** Faults that the system declares but that cannot be injected on this machine. */
  readonly leftOut?: readonly UnavailableFault[] | undefined;
}

function describeUnsupportedFault(
  system: string,
  name: string,
  supported: readonly string[],
  known: readonly string[],
): string {
  const choices =
    supported.length === 0
      ? `${system} declares no faults, so set \`faults\` in its definition or omit the option`
      : `supported faults: ${supported.join(', ')}`;
  if (known.includes(name)) return `${system} does not support the fault ${name}; ${choices}`;
  const suggestion = findClosestName(name, [...supported, ...known]);
  return `unknown fault '${name}'${suggestion === null ? '' : ` (did you mean ${suggestion}?)`}; ${choices}`;
}

/** Selects the named faults, or else all that the system declares and this machine can inject. */
async function chooseFaults(
  { system, host, limits }: CampaignRequest,
  frontEnd: FrontEnd,
): Promise<ChosenFaults> {
  // The opening table of a server injects faults regardless of `faultsMax`.
  const named = limits.faultsMax === 0 && system.operations !== undefined ? [] : limits.faults;
  if (named === undefined && system.impossible === undefined) return {};
  const supported = [...new Set([...faultsOn(system, host), ...(system.otherFaults ?? [])])];
  const unsupported = named?.find((kind) => !supported.includes(kind));
  if (unsupported !== undefined)
    throw frontEnd.reject(
      'faults',
      describeUnsupportedFault(system.name, unsupported, supported, frontEnd.knownFaults),
    );
  const requested =
    named === undefined ? faultsOn(system, host) : supported.filter((kind) => named.includes(kind));
  const leftOut = (await system.impossible?.(requested, host)) ?? [];
  for (const { why } of leftOut) {
    if (named !== undefined) throw frontEnd.reject('faults', why);
    frontEnd.onSkippedFault(why);
  }
  const faults = requested.filter((kind) => !leftOut.some(({ fault }) => fault === kind));
  return { faults, ...(leftOut.length === 0 ? {} : { leftOut }) };
}

/** The `live` host cannot reorder messages, and observes events only if the system declares them. */
async function chooseStrategies(
  { system, host, limits }: CampaignRequest,
  frontEnd: FrontEnd,
): Promise<readonly Strategy[]> {
  const { strategies = PORTFOLIO } = limits;
  const supported = supportedStrategies(await generatorSettingsFor(system, host, 1, []));
  const usable = strategies.filter((name) => supported.includes(name));
  const unusable = strategies.filter((name) => !supported.includes(name));
  if (host === 'live' && usable.length === 0)
    throw frontEnd.reject(
      'strategies',
      `${unusable.join(',')} needs a host that controls the schedule, but the host is live. Choose another strategy or host`,
    );
  if (unusable.length > 0 && strategies.join() !== PORTFOLIO.join())
    frontEnd.onNoEffect(
      'strategies',
      `${system.name} supports only ${joinWithAnd(supported)} (received ${unusable.join(', ')})`,
    );
  return host === 'live' && usable.length > 0 ? usable : strategies;
}

function checkGuaranteeSupport({ system, guarantees }: CampaignRequest, frontEnd: FrontEnd): void {
  const guarantee = guarantees.find(isEventual);
  if (guarantee === undefined && system.eventual === undefined) return;
  const why =
    system.eventual === undefined
      ? `the guarantee ${String(guarantee)} needs a system that is defined with \`node\` or \`command\`, which ${system.name} is not`
      : system.eventual.findProblem(guarantees);
  if (why !== null) throw frontEnd.reject('guarantees', why);
}

export async function resolveOptions(
  options: CampaignOptions,
  frontEnd: FrontEnd,
): Promise<CampaignRequest> {
  const request = withDefaults(options);
  const { name, hosts, nodes: replicas = request.replicas } = request.system;
  if (!hosts.includes(request.host))
    throw frontEnd.reject(
      'host',
      `${name} runs only on ${hosts.join(', ')}, but received ${request.host}`,
    );
  if (request.replicas !== replicas)
    frontEnd.onNoEffect('replicas', `${name} sets its own number of nodes (${String(replicas)})`);
  checkGuaranteeSupport(request, frontEnd);
  const { faults, ...leftOut } = await chooseFaults(request, frontEnd);
  if (request.untilPlan && !hasPlan(request.system, request.host, faults))
    throw frontEnd.reject(
      'until',
      `${name} has no plan to finish, because a plan needs servers that are defined with \`node\`, the sim host and at least one fault. Limit the cases or the time instead`,
    );
  const strategies = await chooseStrategies(request, frontEnd);
  return {
    ...request,
    ...leftOut,
    replicas,
    limits: { ...request.limits, strategies, ...(faults && { faults }) },
  };
}
