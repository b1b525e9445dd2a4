// Maelstrom's flags for the load, the network and the checks: their help text, and their conversion
// to validated settings.

import type { IsolationLevel } from 'linlab/porcupine';
import { findClosestName } from 'linlab/porcupine/internal/text';
import type { TopologyName } from './topology.ts';
import { TOPOLOGIES } from './topology.ts';

/** Maps each flag to the name of its value and its description. System names use this order. */
export const SETTING_FLAGS = {
  'consistency-models': [
    'names',
    'isolation levels for the txn workloads, comma-separated, such as read-committed (default: strict-serializable)',
  ],
  latency: [
    'ms',
    'mean delay of messages between nodes and services (default: 0 in the full test, random up to 100 in short cases)',
  ],
  'latency-dist': [
    'name',
    'distribution of --latency: constant, uniform or exponential (default: constant)',
  ],
  rate: ['n', 'requests per second in the full test (default: 5)'],
  concurrency: ['n', 'clients in the full test; 2n means two per node (default: 1n)'],
  'nemesis-interval': [
    'seconds',
    'mean duration of a fault, and of the pause after it (default: 10)',
  ],
  availability: [
    'share',
    'share of requests that must succeed: 0 to 1, or total (default: not checked)',
  ],
  topology: [
    'name',
    'neighbors for broadcast: grid, line, total, tree, tree2, tree3 or tree4 (default: grid)',
  ],
  'key-count': ['n', 'keys in use at one time (default: 3 for the txn workloads, otherwise 2)'],
  'max-txn-length': ['n', 'most reads and writes in one transaction (default: 4)'],
  'max-writes-per-key': ['n', 'writes after which a new key replaces a key (default: 16)'],
  'time-limit': [
    'seconds',
    'duration of the full test, and the time limit of the campaign and of shrinking (default: 20 for the full test, otherwise 60)',
  ],
  'test-count': ['n', 'number of full tests (default: 1)'],
} as const;

/** The flags that the user set, with their values as typed. */
export type SettingFlags = Readonly<Partial<Record<keyof typeof SETTING_FLAGS, string>>>;

const DISTRIBUTIONS = ['constant', 'uniform', 'exponential'] as const;

export interface Settings {
  readonly isolation: readonly IsolationLevel[];
  /** Null unless the user chose a latency. */
  readonly latencyMs: number | null;
  readonly latencyDistribution: (typeof DISTRIBUTIONS)[number];
  readonly rate: number;
  readonly concurrency: number;
  readonly nemesisIntervalMs: number;
  /** The share of operations that must succeed, or null for no requirement. */
  readonly availability: number | null;
  readonly topology: TopologyName;
  /** Null selects the workload's default. */
  readonly keyCount: number | null;
  readonly transactionStepsMax: number;
  readonly writesPerKeyMax: number;
  readonly fullTestMs: number;
  /** Whether the full test is shorter than `--time-limit`, because of its own limits. */
  readonly isFullTestCapped?: boolean;
  readonly fullTests: number;
}

/** A scenario holds every operation of the full test in memory. */
const OPERATIONS_MAX = 200_000;
const CLIENTS_MAX = 1000;

/** Returns `name` if it is known. Otherwise throws a TypeError that suggests a valid name. */
export function requireKnown<Name extends string>(
  category: string,
  name: string,
  known: readonly Name[],
): Name {
  if ((known as readonly string[]).includes(name)) return name as Name;
  const suggestion = findClosestName(name, known);
  const hint =
    suggestion === null ? `expected one of: ${known.join(', ')}` : `did you mean ${suggestion}?`;
  throw new TypeError(`unknown ${category} ${JSON.stringify(name)}; ${hint}`);
}

/**
 * Validates the flags for a cluster of `nodes` nodes. `levels` are the supported isolation levels.
 * Throws a TypeError if a value is invalid.
 */
export function parseSettings(
  flags: SettingFlags,
  nodes: number,
  levels: readonly IsolationLevel[],
): Settings {
  const number = (
    flag: keyof SettingFlags,
    [min, max]: readonly [number, number],
    kind: 'number' | 'whole number' = 'whole number',
    text = flags[flag],
  ): number | null => {
    if (text === undefined) return null;
    const value = text.trim() === '' ? NaN : Number(text);
    if (value >= min && value <= max && (kind === 'number' || Number.isInteger(value)))
      return value;
    const range = `a ${kind} from ${String(min)} to ${String(max)}`;
    throw new TypeError(`--${flag} must be ${range}, but received ${JSON.stringify(flags[flag])}`);
  };
  const { concurrency = '1n', availability, topology = 'grid' } = flags;
  const factor = concurrency.endsWith('n') ? nodes : 1;
  const clientRange = [1, Math.floor(CLIENTS_MAX / factor)] as const;
  const clients = number('concurrency', clientRange, undefined, concurrency.replace(/n$/, '')) ?? 1;
  const models = (flags['consistency-models'] ?? 'strict-serializable').trim().split(/\s*,\s*/);
  const settings: Settings = {
    isolation: models.map((name) =>
      requireKnown('consistency model', name.replace(/^strong(?=-serializable)/, 'strict'), levels),
    ),
    latencyMs: number('latency', [0, 1e6]),
    latencyDistribution: requireKnown(
      '--latency-dist',
      flags['latency-dist'] ?? 'constant',
      DISTRIBUTIONS,
    ),
    rate: number('rate', [0, 1e6], 'number') ?? 5,
    concurrency: clients * factor,
    nemesisIntervalMs: 1000 * (number('nemesis-interval', [0.01, 3600], 'number') ?? 10),
    availability: availability === 'total' ? 1 : number('availability', [0, 1], 'number'),
    topology: requireKnown('--topology', topology, Object.keys(TOPOLOGIES) as TopologyName[]),
    keyCount: number('key-count', [1, 1000]),
    transactionStepsMax: number('max-txn-length', [1, 100]) ?? 4,
    writesPerKeyMax: number('max-writes-per-key', [1, 1e9]) ?? 16,
    fullTestMs: 1000 * (number('time-limit', [0.001, 1e7], 'number') ?? 20),
    fullTests: number('test-count', [0, 1e6]) ?? 1,
  };
  // A longer time limit adds short cases instead.
  const fullTestMs = Math.min(
    settings.fullTestMs,
    (1000 * OPERATIONS_MAX) / settings.rate,
    600_000,
  );
  return {
    ...settings,
    fullTestMs: Math.round(fullTestMs),
    isFullTestCapped: fullTestMs < settings.fullTestMs,
  };
}
