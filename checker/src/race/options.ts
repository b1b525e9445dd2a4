/** Lists the options of `race()`, and finds those that have no effect. */

import { assertKnownOptions, optionNames } from '../internal/index.ts';
import type { MethodArbitraries } from './search/generate.ts';
import type { Invariant } from './engine/invariant.ts';
import type { Call } from './engine/plan.ts';
import type { CallTiming, RaceOptions } from './types.ts';

type Option = keyof RaceOptions<object>;

const RACE_OPTIONS = optionNames<RaceOptions<object>>({
  object: true,
  calls: true,
  setup: true,
  then: true,
  services: true,
  reset: true,
  instances: true,
  crashes: true,
  close: true,
  invariant: true,
  compareData: true,
  ignore: true,
  reference: true,
  model: true,
  input: true,
  mayRefuse: true,
  inMemory: true,
  constantResults: true,
  allowInconclusive: true,
  clients: true,
  runs: true,
  thorough: true,
  seed: true,
  replay: true,
  exhaustive: true,
  lateMs: true,
  name: true,
  keep: true,
  accepted: true,
});

/** Returns a copy of the options. Throws a TypeError if one of them is unknown. */
export function copyOptions(test: object): AnyRaceOptions {
  assertKnownOptions('race', test, RACE_OPTIONS);
  // Keep the prototype, because the options may be a class instance with methods.
  return Object.assign(Object.create(Reflect.getPrototypeOf(test)) as AnyRaceOptions, test);
}

export function isThorough({ thorough }: AnyRaceOptions): boolean {
  const value = process.env['RACE_THOROUGH'] ?? '';
  if (!['', '0', '1', 'false', 'true'].includes(value))
    throw new TypeError(`race: RACE_THOROUGH must be 1 or 0, not ${JSON.stringify(value)}`);
  return thorough ?? (value === '1' || value === 'true');
}

/**
 * Returns warnings about `race()` options that have no effect. `name` is the name under which a
 * failure would be saved.
 */
export function ignoredOptions(
  test: Partial<Record<Option, unknown>>,
  name: string | null,
): string[] {
  const warnings: string[] = [];
  const has = (option: Option): boolean => test[option] !== undefined && test[option] !== false;
  const ignore = (options: readonly Option[], reason: string): void => {
    const optionNames = options.filter(has).map((option) => `\`${option}\``);
    if (optionNames.length > 0)
      warnings.push(
        `${optionNames.join(', ')} ${optionNames.length === 1 ? 'has' : 'have'} no effect ${reason}.`,
      );
  };
  if (has('model')) ignore(['reference'], 'together with `model`. Remove one of them');
  else ignore(['input'], 'without `model`');
  if (!has('services')) ignore(['compareData'], 'without `services`');
  if (has('replay')) {
    ignore(
      ['clients', 'runs', 'thorough', 'seed', 'exhaustive', 'lateMs', 'keep', 'accepted'],
      'with `replay`, which replays one run. Remove `replay` to search',
    );
    return warnings;
  }
  if (has('exhaustive')) ignore(['thorough'], 'with `exhaustive`');
  if (Array.isArray(test.exhaustive)) {
    ignore(has('then') ? ['clients'] : ['clients', 'seed'], 'when `exhaustive` lists the calls');
  } else if (has('exhaustive') && Number(test.clients) > 2) {
    ignore(
      ['clients'],
      'above 2 with `exhaustive: true`. List the calls of each client in `exhaustive`',
    );
  }
  if (name === null) ignore(['keep'], 'because the test has no name. Set `name`');
  return warnings;
}

/**
 * The options of `race()` with their type parameters erased. The types are checked at the call
 * site.
 */
export interface AnyRaceOptions extends Omit<
  RaceOptions<Record<string, () => unknown>>,
  'calls' | 'then' | 'setup' | 'input' | 'invariant' | 'exhaustive'
> {
  readonly calls: MethodArbitraries;
  readonly setup?: readonly Call[];
  readonly invariant?: Invariant;
  readonly then?: MethodArbitraries;
  readonly exhaustive?: boolean | readonly (readonly Call[])[];
  readonly input?: (call: Call, when: CallTiming) => unknown;
}
