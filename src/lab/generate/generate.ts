// Generates cases deterministically. A seed and a case index always produce the same scenario,
// independently of earlier cases.

import fc from 'fast-check';
import { assert } from '../../base/assert.ts';
import { hashNumber, mix, mixWide, newHash } from '../../base/hash.ts';
import type { ConnectionMode, Fault, FaultKind } from '../faults/fault.ts';
import type { Provenance, Scenario } from '../scenario/scenario.ts';
import { caseSeed } from './case-seed.ts';
import { DENSE_OPERATIONS } from './dense.ts';
import type { Draft, DraftLimits } from './draft.ts';
import { draftArbitrary } from './draft-arbitrary.ts';
import { composite, oneOf, sample } from './draw.ts';
import { interpretWorkload } from './interpret.ts';
import type { Interpret, GenerationHooks, WorkloadSettings } from './interpreter-types.ts';
import type { Strategy } from './strategies.ts';
import { PORTFOLIO, STRATEGIES, hasTriggers } from './strategies.ts';

/** Controls the size of generated cases and the strategies and faults that they use. */
export interface SearchLimits extends DraftLimits {
  /**
   * The strategies among which cases are divided. Must not be empty. Default: `random-walk`,
   * `triggers`, `delay-bounded`, `pct` and, with triple weight, `scenes`.
   */
  readonly strategies?: readonly Strategy[];
  /** The fault kinds to inject. Default: all of the system's `faults` that the host supports. */
  readonly faults?: readonly FaultKind[];
}

/** The options of `newGenerator`. */
export interface GeneratorSettings
  extends SearchLimits, Partial<GenerationHooks>, Pick<Scenario, 'guarantees'> {
  /** The number of voting replicas. */
  readonly replicas: number;
  /** The fault kinds to inject. */
  readonly faults: readonly FaultKind[];
  /**
   * Describes the workload of a system that declares its own operations. Not needed if `interpret`
   * is set. Default: the kvpaxos workload.
   */
  readonly workload?: WorkloadSettings;
  /** Whether the cases run over real sockets in real time. Default: `false`. */
  readonly hasSockets?: boolean;
}

/**
 * The default size of a random case: 20 to 40 operations and up to 8 faults. Campaigns also run dense
 * cases of up to 200 operations, unless you set `operationsMax` to another value below 200 or
 * `operationsMin` to 40 or more.
 */
export const DEFAULT_LIMITS: SearchLimits = { operationsMin: 20, operationsMax: 40, faultsMax: 8 };

/** A case generator. Create one with `newGenerator`. */
export interface Generator {
  readonly settings: GeneratorSettings;
  readonly arbitrary: fc.Arbitrary<Draft>;
}

export function newGenerator(settings: GeneratorSettings): Generator {
  return { settings, arbitrary: draftArbitrary(settings) };
}

/** Generates the raw random input (the draft) of case `index`. */
export function generateDraft(generator: Generator, seed: number, index: number): Draft {
  const options = { seed: caseSeed(seed, index), numRuns: 1 };
  const [draft] = fc.sample(generator.arbitrary, options);
  if (draft === undefined) throw new Error('fast-check did not generate a draft');
  return draft;
}

/** A generated case: its draft and the function that converts the draft into a scenario. */
export interface GeneratedCase {
  readonly arbitrary: fc.Arbitrary<Draft>;
  readonly draft: Draft;
  /** The strategy that converts the case's random input into a scenario. */
  readonly strategy: Strategy;
  /** The family of the plan, for a case on servers. */
  readonly family?: string | undefined;
  readonly interpret: (draft: Draft) => Scenario;
}

/** The case that the plan for servers assigns to a case number. */
export interface Plan {
  readonly family?: string;
  /** Null for a random scenario. */
  readonly scenario: Scenario | null;
  /** The result of a probe must include its `observation`. */
  readonly isProbe: boolean;
}

/** Returns the generator's strategies. Repeated entries give a strategy more weight. */
function strategiesOf({ settings }: Generator): readonly Strategy[] {
  const supported = supportedStrategies(settings);
  const isSupported = (name: Strategy): boolean => supported.includes(name);
  const requested = settings.strategies?.filter(isSupported) ?? [];
  return requested.length > 0 ? requested : PORTFOLIO.filter(isSupported);
}

/** Returns whether the user has chosen other strategies than the default ones. */
export function hasOwnStrategies({ settings }: Generator): boolean {
  const defaults = PORTFOLIO.filter((name) => supportedStrategies(settings).includes(name));
  const { strategies = PORTFOLIO } = settings;
  return ![PORTFOLIO.join(), defaults.join()].includes(strategies.join());
}

/** Returns the strategies that generate different cases for a system and host. */
export function supportedStrategies(
  settings: Pick<GeneratorSettings, 'interpret' | 'ignoresStrategy' | 'workload' | 'hasSockets'>,
): readonly Strategy[] {
  const { interpret, ignoresStrategy, hasSockets, workload } = settings;
  if (interpret === undefined ? workload?.triggers === undefined : ignoresStrategy === true)
    return ['random-walk'];
  if (hasSockets !== true) return STRATEGIES;
  // A system's own generator uses protocol events, which only virtual-time hosts observe.
  if (interpret !== undefined)
    return STRATEGIES.filter((name) => name !== 'pct' && !hasTriggers(name));
  // The other strategies reorder individual messages, which requires control of the schedule.
  return ['random-walk', 'triggers', 'scenes'];
}

/**
 * Selects a case's strategy by hashing its index. A shard runs every n-th case, so with round-robin
 * it might never use some strategies.
 */
export function strategyOf(generator: Generator, seed: number, index: number): Strategy {
  const hash = newHash();
  mixWide(hash, seed);
  mix(hash, index);
  const strategies = strategiesOf(generator);
  mix(hash, strategies.length);
  return strategies[(hashNumber(hash) >>> 0) % strategies.length] ?? 'random-walk';
}

function interpreterOf(settings: GeneratorSettings): Interpret {
  if (settings.interpret !== undefined) return settings.interpret;
  const { workload } = settings;
  assert(workload !== undefined, 'generator settings must include `interpret` or `workload`');
  return (draft, context) => interpretWorkload(workload, draft, context);
}

/** Dense cases exceed the default size, but respect any other limits. */
export function allowsDenseCases({ operationsMin, operationsMax }: DraftLimits): boolean {
  const hasRoom =
    operationsMax === DEFAULT_LIMITS.operationsMax || operationsMax >= DENSE_OPERATIONS.max;
  return hasRoom && operationsMin < DENSE_OPERATIONS.min;
}

const CONNECTION_MODE = oneOf<ConnectionMode>('reset', 'hold');

function withConnectionModes(scenario: Scenario): Scenario {
  const faults = composite((draw) =>
    scenario.faults.map((fault): Fault =>
      fault.kind === 'partition' ? { connections: draw(CONNECTION_MODE), ...fault } : fault,
    ),
  );
  return { ...scenario, faults: sample(faults, scenario.seed, 0xc044) };
}

/** Generates case `index` for a seed. The scenario of `plan`, if it has one, replaces the random one. */
export function generateCase(
  generator: Generator,
  seed: number,
  index: number,
  plan: Plan | null = null,
): GeneratedCase {
  const { replicas, faults, hasSockets = false, guarantees, workload } = generator.settings;
  const interpreter = interpreterOf(generator.settings);
  const mayBeDense = allowsDenseCases(generator.settings);
  const strategy = strategyOf(generator, seed, index);
  return {
    arbitrary: generator.arbitrary,
    draft: generateDraft(generator, seed, index),
    strategy,
    family: plan?.family,
    interpret(candidate) {
      if (plan?.scenario) return plan.scenario;
      const scenario = {
        ...interpreter(candidate, { replicas, faults, strategy, index, mayBeDense }),
        ...(guarantees && { guarantees }),
      };
      return hasSockets || workload?.runsServers === true
        ? withConnectionModes(scenario)
        : scenario;
    },
  };
}

/**
 * Converts a generated case into a scenario, and records the seed, case index and family that produced it.
 */
export function scenarioFrom(
  { draft, family, interpret: interpreter }: GeneratedCase,
  provenance: Provenance,
): Scenario {
  return { ...interpreter(draft), provenance: { ...provenance, ...(family && { family }) } };
}

/**
 * Generates the scenario of case `index`, counted from 0. The same arguments always give the same
 * scenario.
 */
export function generateScenario(generator: Generator, seed: number, index: number): Scenario {
  return scenarioFrom(generateCase(generator, seed, index), { seed, case: index });
}
