// Swarm testing (Groce et al., ISSTA 2012) of the store's features. Each case enables a random subset
// of features and draws a random subset of the size limits small, so that a short run reaches them.

import fc from 'fast-check';
import type { LinkFault } from '../../../lab/faults/fault.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import { REPLICAS_MAX } from '../../../lab/scenario/cluster-size.ts';
import type { ClusterPlan } from '../../../lab/scenario/scenario.ts';
import type { Settings } from '../../protocol/settings.ts';
import { below, either, listOf, recordOf, sometimes, subsetOf } from './choices.ts';

/** The features of a case's workload. */
export interface Swarm {
  readonly commits: boolean;
  readonly ttls: boolean;
  /** The share of the operations that are listings, in quarters. */
  readonly listings: number;
  /** Listings have bounds, instead of covering all keys. */
  readonly ranges: boolean;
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
const SOME_SMALL_LIMITS: Arbitrary<Partial<Settings>> = composite((draw) => {
  const small = draw(subsetOf(Object.entries(SMALL_LIMITS), draw(oneOf(0, 0.15, 0.25, 0.5))));
  return Object.fromEntries(small.map(([name, choices]) => [name, draw(oneOf(...choices))]));
});

/** Responses are listed several times, because a lost response makes a client retry a write. */
const FAULTY_MESSAGES = [
  ...['reply', 'reply', 'reply', 'reply', 'request', 'read', 'registered'],
  ...['accept', 'accepted', 'heartbeat', 'heard', 'decided', 'snapshot', 'promise', 'read-at'],
];

const CLOCK_OFFSET_MS = oneOf(30, 1000, 86_400_000, 86_400_000);

const MESSAGE_FAULT: Arbitrary<LinkFault> = fc
  .tuple(
    sometimes(0.4, recordOf({ kind: oneOf('delay', 'duplicate'), maxMs: oneOf(30, 300) })),
    recordOf({ message: oneOf(...FAULTY_MESSAGES), perMille: oneOf(250, 500), atMs: below(300) }),
  )
  .map(([effect, selection]) => ({ ...(effect ?? { kind: 'drop' }), ...selection, forMs: 1500 }));

const VALUES: Arbitrary<Swarm['values']> = either(
  0.01,
  fc.constant('maximal'),
  fc.oneof(
    { weight: 27, arbitrary: fc.constant('short') },
    { weight: 30, arbitrary: oneOf('boundary', 'large', 'few') },
    { weight: 3, arbitrary: fc.constant('long') },
  ),
);

/** The features that any stack supports, and that do not depend on each other. */
const COMMON_FEATURES = recordOf({
  commits: chance(0.4),
  ttls: chance(0.35),
  bursts: chance(0.4),
  idles: chance(0.06),
  ranges: chance(2 / 3),
  values: VALUES,
});

type LibraryFeatures = Pick<Swarm, 'listings' | 'watches' | 'aborts' | 'observerMs'>;

/** The features that need the server and the client library. */
const LIBRARY_FEATURES: Arbitrary<LibraryFeatures> = recordOf({
  listings: oneOf(0, 0, 0, 1, 2),
  watches: chance(0.4),
  aborts: chance(0.2),
  observerMs: sometimes(0.5, oneOf(150, 250, 400)),
});
const NO_LIBRARY: LibraryFeatures = {
  listings: 0,
  watches: false,
  aborts: false,
  observerMs: null,
};

const RESTARTS_MS = fc.array(below(1200), { minLength: 3, maxLength: 3 });

const clusterFor = (
  {
    listings,
    watches,
    values,
    idles,
    ttls,
  }: Pick<Swarm, 'listings' | 'watches' | 'values' | 'idles' | 'ttls'>,
  voters: number,
  fullStack: boolean,
): Arbitrary<ClusterPlan> =>
  composite((draw) => {
    const wrongClock = ttls ? draw(sometimes(0.4, below(voters))) : null;
    const hasPages = draw(chance(listings > 0 || watches ? 0.75 : 0.25));
    const hasSkew = wrongClock !== null || (ttls && draw(chance(0.2)));
    const settings: Partial<Settings> = {
      ...draw(SOME_SMALL_LIMITS),
      ...(hasPages && { messageEntries: draw(oneOf(1, 1, 2, 3)) }),
      ...(!fullStack && draw(chance(0.5)) && { gathersReads: true }),
      ...(values === 'boundary' && BOUNDARY_LIMITS),
      ...(values === 'large' && { batchUnits: BATCH_UNITS }),
      ...(idles && { sessionTtlMs: draw(oneOf(1000, 3000)) }),
      ...(hasSkew && { clockSkewMs: draw(oneOf(50, 400)) }),
    };
    return {
      settings,
      ...(wrongClock !== null && {
        clockOffsetsMs: [...Array.from({ length: wrongClock }, () => 0), draw(CLOCK_OFFSET_MS)],
      }),
      ...(fullStack && { fullStack }),
      ...(fullStack && draw(chance(0.5)) && { disconnects: true }),
    };
  });

/** Generates the features of a case. `size` is the number of replicas. */
export const swarms = (size: number): Arbitrary<Swarm> =>
  composite((draw) => {
    const evenSizes = [size - 1, size + 1].filter((even) => even % 2 === 0 && even <= REPLICAS_MAX);
    const voters =
      size > 1 && draw(chance(0.25)) ? draw(oneOf(1, ...evenSizes, ...evenSizes)) : size;
    const fullStack = draw(chance(0.7));
    const features = {
      ...draw(COMMON_FEATURES),
      ...(fullStack ? draw(LIBRARY_FEATURES) : NO_LIBRARY),
    };
    return {
      ...features,
      observerMs: features.values === 'maximal' ? null : features.observerMs,
      voters,
      firstReplica: draw(sometimes(0.5, below(voters))),
      restartsMs: draw(sometimes(fullStack ? 0.3 : 0.1, RESTARTS_MS)) ?? [],
      messageFaults: features.idles ? [] : draw(listOf(MESSAGE_FAULT, oneOf(0, 0, 1, 2))),
      cluster: draw(clusterFor(features, voters, fullStack)),
    };
  });
