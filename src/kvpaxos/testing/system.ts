// Makes kvpaxos and its modified versions available as systems under test on the `sim`, `zeromq`
// and `live` hosts.

import {
  BunError,
  isBun,
  hasSignals,
  missingSignalFor,
  unavailableAmong,
} from '../../platform/host.ts';
import type { SessionRules } from '../client/outcome.ts';
import type { ProtocolRules } from './protocol-rules.ts';
import { CORRECT_CODE } from './protocol-rules.ts';
import type { Rules } from '../paxos/rules.ts';
import { FAULT_KINDS, LIVE_FAULTS, OPTIONAL_FAULTS } from './faults.ts';
import { assertKnownOptions } from 'linlab/porcupine/internal';
import { PROTOCOL_VERSION } from '../protocol/version.ts';
import { COVERAGE_POINTS } from '../replica/coverage-points.ts';
import { simulate } from './sim/simulate.ts';
import type { RunningSystem, SystemUnderTest } from '../../lab/run/system.ts';
import { HostError, IS_SYSTEM } from '../../lab/run/system.ts';
import { STORE_VOCABULARY } from './vocabulary.ts';
import { rejectSlowDisks } from '../../lab/run/slow-disks.ts';

/** kvpaxos, or a variant of it, as a system under test. */
export interface KvpaxosSystem extends SystemUnderTest {
  readonly code: ProtocolRules;
  /**
   * The incidents or papers that a mutant is based on, or null if there are none. Default: none.
   */
  readonly cites: string | null;
  /** The failure signatures that a mutant is expected to produce. Empty for other systems. */
  readonly shows: readonly string[];
  /**
   * For a correct variant, the name of the mutant that it resembles. Null for other systems.
   * Default: none.
   */
  readonly twinOf: string | null;
  /**
   * URL or path of the module that exports this system. If null, the system can run only in the
   * simulator.
   */
  readonly module: string | null;
}

/** Options for `kvpaxos()`, which define a variant of the store. */
export interface Variant {
  /** The name that identifies the system in output and reports. */
  readonly name: string;
  /** A one-line description of the variant. */
  readonly description: string;
  /** The expected verdict: `linearizable` for a correct variant, `violation` for a mutant. */
  readonly expected: 'linearizable' | 'violation';
  /** Replica rules to replace. Default: none. */
  readonly rules?: Partial<Rules>;
  /** Client session rules to replace. Default: none. */
  readonly sessionRules?: Partial<SessionRules>;
  /** The incidents or papers that a mutant is based on. */
  readonly cites?: string;
  /** The failure signatures that a mutant is expected to produce. Default: `[]`. */
  readonly shows?: readonly string[];
  /** The minimum cluster size at which a mutant's bug can occur. Default: no minimum. */
  readonly replicas?: number;
  /** For a correct variant, the name of the mutant that it resembles. */
  readonly twinOf?: string;
  /**
   * URL or absolute path of the module that exports the system, directly or in an array. Usually
   * `import.meta.url`. The `zeromq` and `live` hosts require it: rules are functions, so child
   * processes must import them. Default: none.
   */
  readonly module?: string;
}

const VARIANT_OPTIONS: readonly (keyof Variant)[] = [
  'name',
  'description',
  'expected',
  'rules',
  'sessionRules',
  'cites',
  'shows',
  'replicas',
  'twinOf',
  'module',
];

function startSimulator(code: ProtocolRules): RunningSystem {
  return {
    execute: (scenario, options) =>
      new Promise((resolve) => {
        rejectSlowDisks(scenario.faults, "kvpaxos's sim host");
        resolve(simulate(scenario, code, options));
      }),
    stop: () => Promise.resolve(),
  };
}

/**
 * Starts a multi-process host. These hosts are imported on demand so that simulation does not load
 * ZeroMQ or the bundler.
 */
async function startProcessHost(
  host: 'zeromq' | 'live',
  module: string | null,
  name: string,
  code: ProtocolRules,
): Promise<RunningSystem> {
  // A HostError only skips the confirmation of a simulated finding.
  if (isBun) throw new HostError('unsupported', new BunError(`the ${host} host`).message);
  if (module === null) {
    throw new HostError(
      'bundle',
      `${name} needs the module option to run on the ${host} host. Pass module: import.meta.url to kvpaxos() and export the system.`,
    );
  }
  if (host === 'live') {
    const { startLive } = await import('./live/live-host.ts');
    return startLive({ module, name }, code);
  }
  const { startLockstep } = await import('./zeromq/host.ts');
  return startLockstep({ module, name }, code);
}

/**
 * Creates a system under test from kvpaxos, optionally with some of its rules replaced.
 *
 * @example
 * ```ts
 * export const system = kvpaxos({
 *   name: 'lazy-acceptor',
 *   description: 'accepts proposals regardless of their ballot',
 *   expected: 'violation',
 *   rules: { mayAccept: () => true },
 *   module: import.meta.url,
 * });
 * ```
 */
export function kvpaxos(variant: Variant): KvpaxosSystem {
  assertKnownOptions('kvpaxos', variant, VARIANT_OPTIONS);
  for (const field of ['rules', 'sessionRules'] as const) {
    assertKnownOptions(`kvpaxos: ${field}`, variant[field] ?? {}, Object.keys(CORRECT_CODE[field]));
  }
  const code: ProtocolRules = {
    rules: { ...CORRECT_CODE.rules, ...variant.rules },
    sessionRules: { ...CORRECT_CODE.sessionRules, ...variant.sessionRules },
    // An early warning would end a mutant's run before its bug has a visible effect.
    checksEarlyWarnings: variant.expected === 'linearizable',
  };
  const module = variant.module ?? null;
  const start: SystemUnderTest['start'] = (host) =>
    host === 'sim'
      ? Promise.resolve(startSimulator(code))
      : startProcessHost(host, module, variant.name, code);
  return {
    name: variant.name,
    description: variant.description,
    expected: variant.expected,
    [IS_SYSTEM]: true,
    hosts: ['sim', 'zeromq', 'live'],
    capabilities: {
      sim: { allowsWorkers: true, allowsAnyDelay: true, confirmsOn: 'zeromq' },
      zeromq: {},
      live: {},
    },
    version: PROTOCOL_VERSION,
    faults: FAULT_KINDS,
    otherFaults: OPTIONAL_FAULTS,
    marks: COVERAGE_POINTS,
    vocabulary: STORE_VOCABULARY,
    faultsOn: (host) => (host === 'live' ? LIVE_FAULTS : FAULT_KINDS),
    ...(!hasSignals && {
      impossible: (kinds, host) =>
        Promise.resolve(host === 'live' ? unavailableAmong(kinds, missingSignalFor) : []),
    }),
    code,
    cites: variant.cites ?? null,
    shows: variant.shows ?? [],
    twinOf: variant.twinOf ?? null,
    ...(variant.replicas === undefined ? {} : { replicas: variant.replicas }),
    module,
    // These are imported on demand, because replica processes do not need them.
    cases: async () => (await import('./generate/generator.ts')).STORE_CASES,
    shrinking: async () => (await import('./shrink/shrinking.ts')).KVPAXOS_SHRINK_HOOKS,
    start: Object.assign(start, { code }),
  };
}

/** Returns whether user code has replaced `start`. It also works for a variant from another copy of linlab. */
export const hasOwnStart = ({ start }: KvpaxosSystem): boolean => !('code' in start);

/** Returns whether a system is a built-in or user-defined variant of kvpaxos. */
export function isKvpaxosSystem(system: SystemUnderTest): system is KvpaxosSystem {
  return 'code' in system && typeof system.code === 'object' && system.code !== null;
}
