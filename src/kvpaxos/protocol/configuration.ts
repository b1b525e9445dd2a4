// Cluster membership and quorum sizes. The configuration is replicated state: the command that sets
// it governs all later slots, and each ballot belongs to one configuration. The two quorum sizes
// follow Howard, Malkhi and Spiegelman, Flexible Paxos (2016).

import type { ReplicaId } from './ids.ts';
import type { ClusterSettings } from './cluster-settings.ts';
import { clusterSettingsOf, sameSettings } from './cluster-settings.ts';
import type { Settings } from './settings.ts';
import { DEFAULT_SETTINGS } from './settings.ts';

/**
 * One acceptor. A replica whose disk is lost or untrustworthy rejoins as a different acceptor with
 * a new generation (`life`), so that its earlier votes no longer count.
 */
export interface Member {
  readonly replica: ReplicaId;
  /**
   * The acceptor's generation. It starts at 0 and is greater than all earlier generations of the
   * replica.
   */
  readonly life: number;
}

/**
 * The version of the wire and disk format. Format 1 uses fixed-width integers, and later formats
 * use variable-length integers. Format 3 adds multi-key commits. Format 4 adds replicated settings
 * and state digests.
 */
export type Format = 1 | 2 | 3 | 4;

/** The newest format that this code reads and writes. */
export const NEWEST_FORMAT: Format = 4;

/** The format of the messages between clients and replicas, whatever the format of the log. */
export const CLIENT_FORMAT: Format = 2;

/** The first format in which the log can hold multi-key commits. */
export const COMMIT_FORMAT: Format = 3;

/** The first format in which replicas agree on their settings and compare their states. */
export const SETTINGS_FORMAT: Format = 4;

/** The voters, quorum sizes, format and settings of a kvpaxos cluster. */
export interface Configuration {
  /** The configuration's sequence number, starting at 0. */
  readonly number: number;
  /** The voting members, ordered by replica, with one generation per replica. */
  readonly voters: readonly Member[];
  /** The number of promises that a leader needs before it can propose. */
  readonly phase1: number;
  /** The number of acceptances needed to choose a command. */
  readonly phase2: number;
  /** The format that all replicas write. Every voter can read it. */
  readonly format: Format;
  /** The settings that govern the slots of this configuration. Omitted before format 4. */
  readonly settings?: ClusterSettings;
}

/** Returns the smallest number that is more than half of `voters`. */
export function majority(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/**
 * Returns a cluster's initial configuration, with every voter in generation 0. Quorums default to
 * majorities.
 */
export function firstConfiguration(
  voters: readonly ReplicaId[],
  quorums?: { readonly phase1: number; readonly phase2: number },
  format: Format = NEWEST_FORMAT,
  settings: Settings = DEFAULT_SETTINGS,
): Configuration {
  const size = majority(voters.length);
  return {
    number: 0,
    voters: voters.map((replica) => ({ replica, life: 0 })),
    phase1: quorums?.phase1 ?? size,
    phase2: quorums?.phase2 ?? size,
    format,
    ...(format >= SETTINGS_FORMAT && { settings: clusterSettingsOf(settings) }),
  };
}

/** Returns the configuration as a backup stores it: in format 3, which has no settings. */
export function withoutSettings({ settings, ...configuration }: Configuration): Configuration {
  return settings === undefined ? configuration : { ...configuration, format: COMMIT_FORMAT };
}

export function voterOf(configuration: Configuration, replica: ReplicaId): Member | undefined {
  return configuration.voters.find((voter) => voter.replica === replica);
}

/** Returns whether this generation of a replica is a voter. */
export function isVoter(
  configuration: Configuration,
  replica: ReplicaId,
  generation: number,
): boolean {
  return voterOf(configuration, replica)?.life === generation;
}

/** Returns the smallest number of voters that intersects every phase-1 quorum. */
export function readQuorum(configuration: Configuration): number {
  return configuration.voters.length - configuration.phase1 + 1;
}

/**
 * Returns the reason why a configuration is invalid, or null if it is valid. Replicas send the
 * reason to clients, so rewording it changes the trace hash of any run in which it occurs.
 */
export function validateConfiguration(configuration: Configuration): string | null {
  const { voters, phase1, phase2 } = configuration;
  const count = voters.length;
  if (count === 0) return 'nobody would vote';
  if (new Set(voters.map(({ replica }) => replica)).size < count) return 'a replica votes twice';
  if (phase1 < 1 || phase2 < 1 || phase1 > count || phase2 > count) {
    return `a quorum must have from 1 to ${String(count)} members`;
  }
  if (phase1 + phase2 > count) return null;
  return `quorums of ${String(phase1)} and ${String(phase2)} among ${String(count)} need not intersect`;
}

export function sameConfiguration(left: Configuration, right: Configuration): boolean {
  return (
    left.number === right.number &&
    left.phase1 === right.phase1 &&
    left.phase2 === right.phase2 &&
    left.format === right.format &&
    sameSettings(left.settings, right.settings) &&
    left.voters.length === right.voters.length &&
    left.voters.every((voter, index) => {
      const other = right.voters[index];
      return other?.replica === voter.replica && other.life === voter.life;
    })
  );
}

/** The reason with which a leader rejects a change during another one. */
export const CHANGE_IN_PROGRESS = 'another change is under way';

/**
 * A cluster change that an operator can request. Quorums reset to majorities unless the change
 * specifies their sizes.
 */
export type Change =
  /** Makes the replica a voter. The change is rejected until the replica has caught up. */
  | { readonly kind: 'add'; readonly replica: ReplicaId }
  | { readonly kind: 'remove'; readonly replica: ReplicaId }
  | { readonly kind: 'replace'; readonly remove: ReplicaId; readonly add: ReplicaId }
  /** Replaces the whole set of voters. Any number of voters can change at once. */
  | { readonly kind: 'set'; readonly voters: readonly ReplicaId[] }
  | { readonly kind: 'quorums'; readonly phase1: number; readonly phase2: number }
  /** Transfers leadership to another voter without changing the configuration. */
  | { readonly kind: 'transfer'; readonly to: ReplicaId };
