// The faults of a case are a few overlapping tracks. A track repeats one move, with its own cue, aim and duration.

import type { Fault, FaultKind, Target } from '../../faults/fault.ts';
import type { Arbitrary, Draw } from '../draw.ts';
import { chance, composite, fraction, logUniform, oneOf, shuffled, weighted } from '../draw.ts';
import {
  allowsFault,
  allowsKind,
  destroysData,
  firstNodes,
  isSpare,
  roleOf,
  strikesOneNode,
  withinDownLimit,
} from '../stage.ts';
import type { Aim } from './choices.ts';
import type { Cue } from './cues.ts';
import { cuesOf } from './cues.ts';
import { movesOf } from './moves.ts';
import type { Scene, Site } from './settings.ts';
import type { Configuration } from './configuration.ts';
import { groupOf } from './configuration.ts';

type Track = Configuration['tracks'][number];

const CLIENTS_WEIGHT = 12;

/** Generates the nodes that a track may strike: those of one role, or all. */
function poolOf(
  { stage, hasPeers }: Scene,
  kind: FaultKind,
  { lasts, spansRoles }: Track,
): Arbitrary<number[]> {
  const allowed = firstNodes(stage.replicas).filter((node) => allowsKind(stage, kind, node));
  // A spare may have joined by now, but it must not use up the turn of a member.
  const roles = [...new Set(allowed.map((node) => roleOf(stage, node)))].map((first) =>
    allowed.filter(
      (node) => roleOf(stage, node) === first && !(lasts === 'turns' && isSpare(stage, node)),
    ),
  );
  // The largest role is the likeliest to consist of replicas, and only the first one is sure to have clients.
  const weightOf = (role: readonly number[]): number =>
    hasPeers ? role.length ** 2 : kind === 'client-link' && role.includes(0) ? CLIENTS_WEIGHT : 1;
  return spansRoles && roles.length > 1
    ? oneOf(allowed)
    : weighted(...roles.map((role) => [weightOf(role), role] as const));
}

/** `recent` are the track's latest targets. */
function targetAt(
  { stage, server }: Scene,
  aim: Aim,
  { subject, disturbed = [] }: Cue,
  pool: readonly number[],
  recent: readonly Target[],
): Arbitrary<Target> {
  const hasRoles = stage.hasLeader && pool.includes(0);
  if (hasRoles && (aim === 'leader' || (aim === 'follower' && server))) return oneOf(aim);
  const known = subject === undefined ? recent : [...disturbed, subject];
  if (aim === 'same' && known.length > 0) return oneOf(...known.slice(-1));
  const others = pool.filter((node) => aim !== 'other' || !known.includes(node));
  return oneOf(...(others.length > 0 ? others : pool));
}

/** These faults can wait for a call of another node than their target. */
const ON_REQUESTS: readonly FaultKind[] = ['partition', 'client-link'];

function sitesFor({ stage, server }: Scene, kind: FaultKind): Site[] | null {
  const waits = groupOf(kind) === 'crash' || kind === 'pause' || ON_REQUESTS.includes(kind);
  if (!waits || server === undefined) return null;
  return server.sites.filter(({ node, peer = node }) =>
    allowsKind(stage, kind, kind === 'client-link' ? peer : node),
  );
}

/** A fault at a site strikes its caller, or the receiver of its request. */
function atSite(
  { node, peer = node, point }: Site,
  kind: FaultKind,
  draw: Draw,
): [Target, Pick<Cue, 'point'>] {
  if (!ON_REQUESTS.includes(kind)) return [node, { point }];
  return [kind === 'client-link' ? peer : draw(oneOf(node, peer)), { point: { ...point, node } }];
}

/** A node is back this soon, before its peers notice or its messages expire. */
const INSTANT_MS = 3;

function durationOf(
  { unitMs, lengthMs, faultMsMax }: Scene,
  { lasts, duration, spread }: Track,
  { atMs, after, causeMs }: Cue,
  untilMs: number,
  draw: Draw,
): number {
  const drawnMs =
    lasts === 'instant'
      ? INSTANT_MS * draw(fraction)
      : duration * unitMs * draw(logUniform(1 / spread, spread));
  const isInTurn = lasts === 'turns' && after === undefined && untilMs > atMs;
  const ms = isInTurn ? untilMs - atMs : lasts === 'cause' ? (causeMs ?? drawnMs) : drawnMs;
  return Math.ceil(Math.max(1, Math.min(ms, faultMsMax, lengthMs + unitMs - atMs)));
}

function faultsOf(scene: Scene, track: Track, cues: readonly Cue[], draw: Draw): Fault[] {
  const [kind = 'crash'] = track.kinds;
  const pool = draw(poolOf(scene, kind, track));
  const minority = Math.max(1, (pool.length - 1) >> 1);
  const moves = oneOf(...track.kinds.map((each) => draw(movesOf(each, scene, track))));
  const targets: Target[] = [];
  return cues.flatMap((cue, nth) => {
    const { atMs, after, point, site } = cue;
    const aimed = targetAt(scene, draw(oneOf(...track.aims)), cue, pool, targets.slice(-minority));
    const [target, fields] = site ? atSite(site, kind, draw) : [draw(aimed), point && { point }];
    targets.push(target);
    const isWide = !site && !strikesOneNode(kind) && draw(chance(track.wideShare));
    const count = draw(chance(0.75)) ? pool.length : 1 + (pool.length >> 1);
    const move = draw(moves);
    return (isWide ? draw(shuffled(pool)).slice(0, count) : [target]).map((node) => {
      const forMs = durationOf(
        scene,
        track,
        cue,
        cues[nth + minority]?.atMs ?? scene.lengthMs,
        draw,
      );
      return draw(move(node, { atMs, forMs, ...(after && { after }), ...fields }));
    });
  });
}

/** More faults in one track would make a case slow to shrink. */
const TRACK_LENGTH_MAX = 48;

/** Generates the faults of each track that has any. Every fault has an `id`. */
export const tracksOf = (scene: Scene, configured: readonly Track[]): Arbitrary<Fault[][]> =>
  composite((draw) => {
    const tracks: Fault[][] = [];
    for (const [nth, track] of configured.entries()) {
      const [kind = 'crash'] = track.kinds;
      const earlier = tracks.flat();
      const cues = draw(cuesOf(scene, track, tracks, sitesFor(scene, kind)));
      // No cluster survives the loss of one disk after another.
      const harms = earlier.some((fault) => destroysData(fault.kind)) ? 0 : 1;
      const faults = faultsOf(
        scene,
        track,
        destroysData(kind) ? draw(shuffled(cues)).slice(0, harms) : cues,
        draw,
      )
        .filter((fault) => allowsFault(scene.stage, fault))
        .slice(0, TRACK_LENGTH_MAX)
        .map((fault, position) => ({ ...fault, id: `${String(nth + 1)}.${String(position + 1)}` }));
      const kept = withinDownLimit(scene.stage, [...earlier, ...faults]).slice(earlier.length);
      if (kept.length > 0) tracks.push(kept);
    }
    return tracks;
  });

/** Slow links keep messages in flight when a fault starts, and slow disks keep writes unsynced. */
export const slownessOf = (
  { stage, reactionMs, lengthMs }: Scene,
  { links, hasSlowDisks }: Configuration,
): Arbitrary<Fault[]> =>
  composite((draw) => {
    const always = { atMs: 0, forMs: lengthMs };
    const upTo = (min: number, max: number): number =>
      Math.ceil(reactionMs * draw(logUniform(min, max)));
    const receivers = firstNodes(stage.replicas).map(
      (target) => ({ only: { target, direction: 'in' } }) as const,
    );
    const delays = { fast: [], slow: [{}], uneven: receivers }[links].map((fields): Fault => ({
      kind: 'delay',
      perMille: 1000,
      // Elections never end if messages take longer than the timeouts.
      maxMs: stage.hasLeader ? upTo(0.005, 0.1) : upTo(0.02, 0.4),
      ...fields,
      ...always,
    }));
    const disks = firstNodes(hasSlowDisks ? stage.servers : 0)
      .filter(() => draw(chance(0.6)))
      .map((target): Fault => ({ kind: 'pause', target, diskMs: upTo(0.03, 0.8), ...always }));
    return [...delays, ...disks].filter((fault) => allowsFault(stage, fault));
  });
