// The choices that last for a whole case, each with its full range. Times are in units of the case's pace.

import type { Arbitrary } from '../draw.ts';
import { chance, composite, logUniform, oneOf, someOf, weighted } from '../draw.ts';
import type { SwarmSettings } from './settings.ts';

/** When the faults of a track start, or the requests of a volley. */
export interface Timing {
  /** A pace of its own, the faults of another track, a coverage point, any event, or a call of a program. */
  readonly cue: 'beats' | 'faults' | 'marks' | 'events' | 'calls';
  readonly period: number;
  /** The track whose faults are the cue. */
  readonly cause: 'first' | 'last' | 'any';
  readonly edge: 'starts' | 'ends';
  /** Whether to wait for the real edge, such as the end of a restart, and not for its planned time. */
  readonly waits: boolean;
  /** The largest distance from the cue, and the factors of which each distance gets one. */
  readonly lag: number;
  readonly signs: readonly number[];
  /** The share of the causes that are followed. */
  readonly share: number;
}

/** `same` and `other` refer to the node of the cue, or else to the track's latest target. */
export type Aim = 'any' | 'same' | 'other' | 'leader' | 'follower';

export type Shape = 'isolate' | 'deaf' | 'mute' | 'link' | 'groups' | 'bridge' | 'ring';

export interface Track extends Timing {
  readonly aims: readonly Aim[];
  /** Whether the targets come from all roles, and not from one. */
  readonly spansRoles: boolean;
  /** The share of the cues that strike all nodes, or sometimes a majority. */
  readonly wideShare: number;
  /** With `turns`, a fault ends when a later one starts, so that a minority is always struck. */
  readonly lasts: 'instant' | 'turns' | 'cause' | 'duration';
  readonly duration: number;
  /** Each fault is up to this many times longer or shorter. */
  readonly spread: number;
  readonly shapes: readonly Shape[];
  /** The share of the partitions that reset their connections. */
  readonly resetShare: number;
  /** Whether a pause stops only the disk. */
  readonly slowsDisk: boolean;
  /** Whether each crash loses all unsynced data, if an enabled kind can. */
  readonly losesAll: boolean;
}

/** A series of one-shot requests. */
export interface Volleys extends Timing {
  /** `subject` is the node of the cue, and `others` are the remaining ones. */
  readonly recipients: 'all' | 'others' | 'any' | 'leader' | 'subject';
  /** The largest number of requests to one node at one cue. Many let a node that is out miss a snapshot. */
  readonly burst: number;
  /** If positive, the requests are writes, and the same nodes get a read after this time. */
  readonly echo: number;
}

export interface Conditions {
  /** The unit, as a multiple of the cluster's reaction time. */
  readonly pace: number;
  /** Whether the unit is much longer instead, as far as the cost allows. */
  readonly isSlow: boolean;
  readonly length: number;
  readonly links: 'fast' | 'slow' | 'uneven';
  readonly hasSlowDisks: boolean;
  /** The number of requests at the start. Many make the nodes compact their logs before the first fault. */
  readonly warmUp: number;
  /** The number of ordinary clients, and their pause between two operations. */
  readonly clients: number;
  readonly think: number;
  readonly readShare: number;
  /** Whether no request is sent in one stretch of the case, or in its last part. The faults continue. */
  readonly hasQuietStretch: boolean;
  readonly hasQuietTail: boolean;
  readonly ending: 'healed' | 'restart' | 'turns' | 'lasting';
  /** Whether the cluster is left alone before its final checks. */
  readonly rests: boolean;
}

export type Choices<T> = { readonly [Field in keyof T]: Arbitrary<T[Field]> };

/** Draws each field from its usual values, or with the probability `boldness` from its full range. */
export const varied = <T>(
  full: Choices<T>,
  usual: Partial<Choices<T>>,
  boldness: number,
): Arbitrary<T> =>
  composite((draw) => {
    const fields = Object.entries<Arbitrary<unknown>>(full).map(([name, range]) => {
      const own = usual[name as keyof T];
      return [name, draw(own === undefined || draw(chance(boldness)) ? range : own)];
    });
    return Object.fromEntries(fields) as T;
  });

const timings: Choices<Omit<Timing, 'cue'>> = {
  period: logUniform(0.4, 4),
  cause: oneOf('first', 'any'),
  edge: oneOf('starts', 'starts', 'ends'),
  waits: chance(0.4),
  lag: logUniform(0.01, 1.5),
  signs: someOf([-1, 0, 1]),
  share: oneOf(0.4, 0.6, 0.6, 1),
};

/** `group` is a kind of fault, or `crash` or `custom` for all such kinds. */
export function trackChoices({ hasPeers, server }: SwarmSettings, group: string): Choices<Track> {
  const isBrief = group === 'crash' || group === 'custom';
  const aim = weighted([2, 'any'], [4, 'same'], [4, 'other'], [3, 'leader'], [1, 'follower']);
  const shape = weighted(
    [hasPeers ? 4 : 12, 'isolate'],
    [2, 'deaf'],
    [2, 'mute'],
    [2, 'link'],
    [4, 'groups'],
    [1, 'bridge'],
    [1, 'ring'],
  );
  const oneOrTwo = <T>(item: Arbitrary<T>): Arbitrary<T[]> =>
    composite((draw) => [draw(item), ...(draw(chance(1 / 3)) ? [draw(item)] : [])]);
  const callWeight = hasPeers ? 2 : server?.sites.length ? 16 : 5;
  return {
    ...timings,
    cue: weighted(
      [5, 'beats'],
      [hasPeers ? 9 : 4, 'faults'],
      [2, 'marks'],
      [2, 'events'],
      [callWeight, 'calls'],
    ),
    aims: oneOrTwo(aim),
    wideShare: group === 'crash' ? oneOf(0, 0, 0.3, 1) : oneOf(0, 0, 0, 0, 0.3),
    lasts: weighted(
      [isBrief ? 4 : 1, 'instant'],
      [hasPeers ? 2 : 1, 'turns'],
      [1, 'cause'],
      [6, 'duration'],
    ),
    duration: logUniform(0.2, hasPeers ? 4 : 12),
    shapes: oneOrTwo(shape),
    resetShare: oneOf(0, 0.5, 1),
    slowsDisk: chance(0.25),
    losesAll: chance(0.3),
    spansRoles: chance(hasPeers ? 0.1 : 0.3),
    spread: oneOf(2, 2, 8),
  };
}

export const volleyChoices = ({ hasPeers }: SwarmSettings): Choices<Volleys> => ({
  ...timings,
  cue: weighted([3, 'beats'], [6, 'faults'], [1, 'marks'], [1, 'events']),
  recipients: weighted(
    [hasPeers ? 4 : 1, 'all'],
    [1, 'others'],
    [3, 'any'],
    [2, 'leader'],
    [1, 'subject'],
  ),
  burst: oneOf(1, 1, 1, 1, 4, 24),
  echo: oneOf(0, 0, 0, 0.03, 0.2),
});

export const conditionChoices = ({ stage, hasPeers }: SwarmSettings): Choices<Conditions> => ({
  // `failoverMs` is an upper bound, and often a generous one.
  pace: logUniform(0.4, 1.2),
  // Only a cluster with a leader states its pace. Other programs have timers of every magnitude.
  isSlow: chance(stage.hasLeader ? 0.15 : 0.7),
  length: logUniform(4, 48),
  links: oneOf('fast', 'fast', 'slow', 'slow', 'slow', 'uneven'),
  hasSlowDisks: chance(0.25),
  clients: hasPeers ? oneOf(0, 0, 1, 2, 4, 8) : oneOf(0, 1, 2, 4, 4, 8),
  think: logUniform(0.03, 3),
  warmUp: oneOf(1, 1, 1, 6, 40),
  readShare: oneOf(0.15, 0.3, 0.3, 0.3, 0.6),
  hasQuietStretch: chance(0.25),
  hasQuietTail: chance(0.4),
  ending: weighted([6, 'healed'], [2, 'restart'], [1, 'turns'], [2, 'lasting']),
  rests: chance(0.15),
});
