// Turns the timing of a track or a series of volleys into the moments of one case.

import type { CrashPoint, Fault, Target, Trigger } from '../../faults/fault.ts';
import { stopPointOf, targetOf } from '../../faults/fault.ts';
import type { Arbitrary, Draw } from '../draw.ts';
import { chance, composite, fraction, logUniform, oneOf, someOf, weighted } from '../draw.ts';
import { firstNodes } from '../stage.ts';
import type { Timing } from './choices.ts';
import type { Scene, Site } from './settings.ts';

/** The start of one fault, or of one volley. */
export interface Cue {
  readonly atMs: number;
  readonly after?: Trigger;
  readonly point?: CrashPoint;
  readonly site?: Site;
  /** The node at which the cause occurs. */
  readonly subject?: Target | undefined;
  /** The nodes that the track of the cause has struck at that time. */
  readonly disturbed?: readonly Target[];
  /** The time until the fault that is the cause ends. */
  readonly causeMs?: number;
}

/** A track with a faster pace gets longer gaps. */
const BEATS_MAX = 40;

/** The gaps differ from the period by up to 60%. */
export const beatsOf = (
  periodMs: number,
  lengthMs: number,
  countMax = BEATS_MAX,
): Arbitrary<Cue[]> =>
  composite((draw) => {
    const cues: Cue[] = [];
    const meanMs = Math.max(periodMs, lengthMs / countMax);
    let atMs = 1 + Math.floor(draw(fraction) * Math.min(meanMs, lengthMs / 2));
    while (atMs < lengthMs) {
      cues.push({ atMs });
      atMs += Math.ceil(meanMs * (0.4 + 1.2 * draw(fraction)));
    }
    return cues;
  });

const lagsOf = ({ unitMs }: Scene, { lag, signs }: Timing): Arbitrary<number> =>
  composite((draw) => {
    const ms = draw(oneOf(...signs)) * lag * unitMs * draw(fraction);
    return ms < 0 ? Math.floor(ms) : Math.ceil(ms);
  });

const isTimed = (fault: Fault): boolean =>
  fault.after === undefined && stopPointOf(fault) === undefined;

/** Each of the faults must have an `id`. Those that start together give one cue. */
function cuesAround(scene: Scene, timing: Timing, faults: readonly Fault[], draw: Draw): Cue[] {
  const { edge, waits, share } = timing;
  return faults.flatMap((fault, nth): Cue[] => {
    const { atMs, forMs, id = '' } = fault;
    if ((!fault.after && atMs === faults[nth - 1]?.atMs) || !draw(chance(share))) return [];
    const lagMs = draw(lagsOf(scene, timing));
    const subject = targetOf(fault) ?? undefined;
    if (!isTimed(fault) || (waits && scene.server && lagMs >= 0)) {
      const after = { event: edge, fault: id, nth: 1 } as const;
      return [
        {
          after,
          atMs: Math.abs(lagMs),
          causeMs: forMs,
          ...(subject !== undefined && { subject: 'event' }),
        },
      ];
    }
    const disturbed = faults
      .filter((other) => isTimed(other) && other.atMs <= atMs && atMs <= other.atMs + other.forMs)
      .flatMap((other) => targetOf(other) ?? []);
    const edgeMs = edge === 'starts' ? atMs : atMs + forMs;
    return [
      {
        atMs: Math.max(0, edgeMs + lagMs),
        subject,
        disturbed,
        causeMs: forMs - Math.min(0, lagMs),
      },
    ];
  });
}

type EventKind = Omit<Trigger, 'nth'> & { readonly isPerNode?: boolean };

/** Generates some of the coverage points, or else one other kind of event that the system reports. */
function eventKindsOf({ server }: Scene, { cue }: Timing): Arbitrary<readonly EventKind[]> {
  const { triggers = [], stateFields = [] } = server ?? {};
  const marks = triggers.filter(({ event }) => event === 'marks');
  if (cue === 'marks' && marks.length > 0)
    return oneOf(someOf(marks), oneOf(marks)).chain((some) => some);
  const changes = stateFields.map((field): EventKind => ({ event: 'changes', field }) as EventKind);
  const others = triggers.filter(({ event }) => event !== 'marks').map((kind) => [kind]);
  const types = [changes, ...others].filter((kinds) => kinds.length > 0);
  return types.length === 0
    ? oneOf([])
    : oneOf(...types).chain((kinds) => oneOf(...kinds).map((kind) => [kind]));
}

/** A rare event gets a cue at some of its first occurrences. */
const OCCURRENCES_MAX = 4;

/** A frequent event counts only from each beat on. */
function cuesAt(
  scene: Scene,
  timing: Timing,
  { isPerNode = true, ...kind }: EventKind,
  beats: readonly Cue[],
  draw: Draw,
): Cue[] {
  const occurrences = ['marks', 'leads'].includes(kind.event)
    ? firstNodes(OCCURRENCES_MAX).flatMap((nth) =>
        draw(chance(timing.share)) ? { nth: nth + 1 } : [],
      )
    : beats.map(({ atMs }) => ({ nth: 1, fromMs: atMs }));
  return occurrences.map((occurrence) => ({
    after: { ...kind, ...occurrence } as Trigger,
    atMs: Math.abs(draw(lagsOf(scene, timing))),
    ...(isPerNode && kind.event !== 'answers' && { subject: 'event' }),
  }));
}

const GUESSED_CALLS: readonly CrashPoint[] = [
  {},
  { call: 'write' },
  { call: 'fsync' },
  { call: 'rename' },
  { call: 'send' },
];

/** Makes each beat wait for one of the sites, or else for any call of a kind. */
function cuesAtCalls(sites: readonly Site[], beats: readonly Cue[], draw: Draw): Cue[] {
  if (sites.length > 0) {
    const anySite = weighted(...sites.map((site) => [site.weight, site] as const));
    return beats.map((beat) => ({ ...beat, site: draw(anySite) }));
  }
  const calls = oneOf(...draw(someOf(GUESSED_CALLS)));
  return beats.map((beat) => ({
    ...beat,
    point: { ...draw(calls), nth: Math.floor(draw(logUniform(1, 12))) },
  }));
}

/**
 * `tracks` are the faults that a cue may follow, and `sites` the calls that it may wait for, or null if it
 * cannot wait for any call. A cue that is not available falls back to beats.
 */
export const cuesOf = (
  scene: Scene,
  timing: Timing,
  tracks: readonly (readonly Fault[])[],
  sites: readonly Site[] | null,
): Arbitrary<Cue[]> =>
  composite((draw) => {
    const { cue, cause, period } = timing;
    const beats = draw(beatsOf(scene.unitMs * period, scene.lengthMs));
    if (cue === 'calls' && sites !== null) return cuesAtCalls(sites, beats, draw);
    // Most events need an earlier fault as their cause.
    if (cue === 'beats' || cue === 'calls' || tracks.length === 0) return beats;
    if (cue === 'faults') {
      const causes =
        cause === 'any' ? draw(oneOf(...tracks)) : tracks.at(cause === 'first' ? 0 : -1);
      return cuesAround(scene, timing, causes ?? [], draw);
    }
    const kinds = draw(eventKindsOf(scene, timing));
    return kinds.length === 0
      ? beats
      : kinds.flatMap((kind) => cuesAt(scene, timing, kind, beats, draw));
  });
