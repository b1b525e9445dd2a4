// Swarm testing (Groce et al., ISSTA 2012) of the store's features. Each case enables a random subset
// of features and draws a random subset of the size limits small, so that a short run reaches them.

import type { LinkFault } from '../../../lab/faults/fault.ts';
import type { Dice } from '../../../lab/generate/dice.ts';
import { newDice } from '../../../lab/generate/dice.ts';
import { REPLICAS_MAX } from '../../../lab/scenario/cluster-size.ts';
import type { ClusterPlan } from '../../../lab/scenario/scenario.ts';
import type { Settings } from '../../protocol/settings.ts';

/** The features of a case's workload. */
export interface Swarm {
  readonly commits: boolean;
  readonly ttls: boolean;
  /** The share of the operations that are listings, in quarters. */
  readonly listings: number;
  /** The number of different key ranges that listings use. */
  readonly ranges: number;
  readonly watches: boolean;
  /** The length of each watch of an extra client that observes all keys, or null for none. */
  readonly observerMs: number | null;
  /** Clients issue several overlapping calls at once. */
  readonly bursts: boolean;
  /** Clients abort some calls early. */
  readonly aborts: boolean;
  /** Clients pause until their sessions expire and the cluster has recovered from all faults. */
  readonly idles: boolean;
  /**
   * - `few`: only two different values, so that a failed comparison can succeed later.
   * - `boundary`: empty, unusual, at a limit or just above it.
   * - `large`: as long as a message.
   * - `long`: long enough that the store hashes them lazily.
   * - `maximal`: at the client's own limits.
   */
  readonly values: 'short' | 'few' | 'boundary' | 'large' | 'long' | 'maximal';
  /** The number of voters, which may differ from the campaign's to cover even sizes and one. */
  readonly voters: number;
  /** The replica that every client contacts first, or null if they differ. */
  readonly firstReplica: number | null;
  /** The times of quick restarts, which hit `firstReplica` if it is set. */
  readonly restartsMs: readonly number[];
  /** Faults that hit a large share of one kind of message, for most of the run. */
  readonly messageFaults: readonly LinkFault[];
  /** Additions to the cluster options. */
  readonly cluster: ClusterPlan;
}

/** The size of a full message in cases with large values, in UTF-16 code units. */
export const BATCH_UNITS = 64;

/** The limits in cases with boundary values, in UTF-16 code units. */
export const BOUNDARY_LIMITS = { keyUnitsMax: 9, valueUnitsMax: 6 };

/** The small values of each limit. */
const SMALL_LIMITS = {
  snapshotEverySlots: [1, 2, 3, 5],
  keepSlots: [0, 1, 3],
  chunkEntries: [1, 3, 5],
  pipelineMax: [1, 2, 3],
  pendingMax: [1, 3, 4],
  sessionsMax: [1, 2, 4],
  batchUnits: [32, 33, 48, 100],
  retainedEntries: [1, 2, 4],
  // Room for no key, one key or two keys.
  quotaBytes: [100, 300, 600],
} satisfies Partial<Record<keyof Settings, number[]>>;

/** Each case draws one of these shares of the limits small. */
const SMALL_LIMIT_SHARES = [0, 0.15, 0.25, 0.5];

/** Responses are listed several times, because a lost response makes a client retry a write. */
const FAULTY_MESSAGES = [
  ...['reply', 'reply', 'reply', 'reply', 'request', 'read', 'registered'],
  ...['accept', 'accepted', 'heartbeat', 'heard', 'decided', 'snapshot', 'promise', 'read-at'],
];

const CLOCK_OFFSETS_MS = [30, 1000, 86_400_000, 86_400_000];

function drawMessageFault({ random, chance, oneOf }: Dice): LinkFault {
  const atMs = Math.floor(random() * 300);
  const perMille = oneOf(250, 500);
  const selection = { message: oneOf(...FAULTY_MESSAGES), perMille, atMs, forMs: 1500 };
  if (chance(0.6)) return { kind: 'drop', ...selection };
  return { kind: oneOf('delay', 'duplicate'), maxMs: oneOf(30, 300), ...selection };
}

/** Returns the features of the case with this seed. `size` is the number of replicas. */
export function drawSwarm(seed: number, size: number): Swarm {
  const dice = newDice(seed, 0x5a17);
  const { random, chance, oneOf } = dice;
  const evenSizes = [size - 1, size + 1].filter((even) => even % 2 === 0 && even <= REPLICAS_MAX);
  const voters = size > 1 && chance(0.25) ? oneOf(1, ...evenSizes, ...evenSizes) : size;
  const fullStack = chance(0.7);
  const listings = fullStack ? oneOf(0, 0, 0, 1, 2) : 0;
  const watches = fullStack && chance(0.4);
  const commits = chance(0.4);
  const ttls = chance(0.35);
  const bursts = chance(0.4);
  const idles = chance(0.06);
  const values = chance(0.01)
    ? 'maximal'
    : oneOf<Swarm['values']>(
        'boundary',
        'large',
        chance(0.3) ? 'long' : 'short',
        'few',
        'short',
        'short',
      );
  const smallShare = oneOf(...SMALL_LIMIT_SHARES);
  const small = Object.entries(SMALL_LIMITS).filter(() => chance(smallShare));
  const wrongClock = ttls && chance(0.4) ? Math.floor(random() * voters) : -1;
  const settings: Partial<Settings> = {
    ...Object.fromEntries(small.map(([name, choices]) => [name, oneOf(...choices)])),
    ...(chance(listings > 0 || watches ? 0.75 : 0.25) ? { messageEntries: oneOf(1, 1, 2, 3) } : {}),
    ...(!fullStack && chance(0.5) ? { gathersReads: true } : {}),
    ...(values === 'boundary' ? BOUNDARY_LIMITS : {}),
    ...(values === 'large' ? { batchUnits: BATCH_UNITS } : {}),
    ...(idles ? { sessionTtlMs: oneOf(1000, 3000) } : {}),
    ...(wrongClock >= 0 || (ttls && chance(0.2)) ? { clockSkewMs: oneOf(50, 400) } : {}),
  };
  const offsetOf = (_: unknown, replica: number): number =>
    replica === wrongClock ? oneOf(...CLOCK_OFFSETS_MS) : 0;
  const cluster: ClusterPlan = {
    settings,
    ...(wrongClock < 0 ? {} : { clockOffsetsMs: Array.from({ length: wrongClock + 1 }, offsetOf) }),
    ...(fullStack ? { fullStack } : {}),
    ...(fullStack && chance(0.5) ? { disconnects: true } : {}),
  };
  const firstReplica = chance(0.5) ? Math.floor(random() * voters) : null;
  const restartsMs = chance(fullStack ? 0.3 : 0.1)
    ? [0, 1, 2].map(() => Math.floor(random() * 1200))
    : [];
  const ranges = oneOf(1, Infinity, Infinity);
  const aborts = fullStack && chance(0.2);
  const observerMs = fullStack && values !== 'maximal' && chance(0.5) ? oneOf(150, 250, 400) : null;
  const messageFaults = Array.from({ length: idles ? 0 : oneOf(0, 0, 1, 2) }, () =>
    drawMessageFault(dice),
  );
  return {
    commits,
    ttls,
    listings,
    ranges,
    watches,
    observerMs,
    bursts,
    aborts,
    idles,
    values,
    voters,
    firstReplica,
    restartsMs,
    messageFaults,
    cluster,
  };
}
