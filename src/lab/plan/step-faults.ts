// Lists the faults that apply at one step of a program.

import type { Fault, DiskLoss } from '../faults/fault.ts';
import { cutsPower } from '../faults/fault.ts';
import { formsOf } from '../generate/forms.ts';
import type { CrashKind, Stage } from '../generate/stage.ts';
import { allowsFault, allowsKind, crashKindsOf, crashOf, DOWN_MS } from '../generate/stage.ts';
import { TOTAL_LOSS_SEED } from '../faults/seeds.ts';
import { isStatementSite } from '../run/activity.ts';
import type { Durations } from './durations.ts';
import { SHORT_MS } from './durations.ts';
import { formatDuration } from '../../base/numbers.ts';
import type { PlanSettings } from './entry.ts';
import type { Step } from './observation.ts';

/** The faults of one case, and the operations that follow its step. */
export interface Treatment {
  readonly name: string;
  readonly rank: number;
  readonly faults: readonly Fault[];
  /** Whether the client continues with the next steps of its workflow. */
  readonly continues?: boolean;
  /** The time after the step at which a second client reads and writes. */
  readonly witnessMs?: number | undefined;
  /** The server through which a second client works on the same data, immediately after the step. */
  readonly rival?: number | undefined;
  /** How long the faults wait for their points, if the usual time is too short. */
  readonly backgroundMs?: number;
}

/** A node has this long to recover, and then to serve a few operations. */
export const RECOVERY_MS = 1500;
/** A fault that cannot wait for a call starts this long before it, which covers a TCP handshake. */
const LEAD_MS = 4;

const justBefore = ({ timeMs }: Step): number => Math.max(0, Math.floor(timeMs - LEAD_MS));

export const otherServer = ({ members }: Stage, node: number): number =>
  node < members ? (node + 1) % members : 0;

const totalLoss = (kind: CrashKind) => cutsPower(kind) && { seed: TOTAL_LOSS_SEED };

/** Damage on disk shows only when the node reads its files again. */
export const restartOf = (kind: CrashKind | undefined, node: number, atMs: number): Fault[] =>
  kind === undefined
    ? []
    : [{ ...crashOf(kind, node, Math.ceil(atMs), DOWN_MS), ...totalLoss(kind) }];

function crashAt(
  stage: Stage,
  step: Step,
  kind: CrashKind,
  rank: number,
  goesOn: boolean,
): Treatment {
  const { node, atMs, point, timeMs, lost, phase } = step;
  const { zeros, ...loss } = lost ?? {};
  const crash = {
    ...crashOf(kind, node, atMs, DOWN_MS),
    point,
    ...(lost ? { lost: loss, ...(zeros && { zeros }) } : totalLoss(kind)),
  };
  if (!goesOn) return { name: kind, rank, faults: [crash] };
  // The second crash interrupts the recovery from the first one.
  const again =
    phase === 'recovery' ? [{ ...crash, point: { ...point, nth: (point.nth ?? 1) + 1 } }] : [];
  const witnessMs = stage.outageMs + RECOVERY_MS;
  const last =
    point.call === 'send'
      ? []
      : restartOf(kind, node, Math.max(0, timeMs) + witnessMs + RECOVERY_MS);
  return {
    name: kind,
    rank,
    faults: [crash, ...again, ...last],
    witnessMs,
    continues: point.call === 'send',
  };
}

/** Returns the mildest of the kinds that can cause a loss. */
export const kindLosing = (
  kinds: readonly CrashKind[],
  { changes }: DiskLoss,
): CrashKind | undefined => kinds.findLast((kind) => (changes ? kind === 'tear' : cutsPower(kind)));

/** Later writes can repair the damage of a crash or build on it, so there is a case with and one without. */
export function crashesAt(stage: Stage, step: Step, writesFiles: boolean): Treatment[] {
  const kinds = crashKindsOf(stage, step.node);
  const {
    lost,
    point: { call, reply },
  } = step;
  if (lost !== undefined) {
    const kind = kindLosing(kinds, lost);
    return kind === undefined ? [] : [crashAt(stage, step, kind, lost.sectors?.[0] ? 0 : 1, true)];
  }
  const [first] = kinds;
  if (first === undefined) return [];
  const plain = crashAt(stage, step, first, Number(reply === true), false);
  if (call !== 'send') return [plain, crashAt(stage, step, first, 2, true)];
  const silent = writesFiles ? (kinds.find(cutsPower) ?? kinds.at(-1)) : kinds.at(-1);
  return reply
    ? [plain]
    : [plain, crashAt(stage, step, silent ?? first, writesFiles ? 1 : 2, true)];
}

/** A queue treats a job differently once it has been interrupted for the second time. */
export function repeatedCrashAt(stage: Stage, step: Step, durations: Durations): Treatment[] {
  const { node, atMs, point, phase } = step;
  const [kind] = crashKindsOf(stage, node);
  if (kind === undefined || phase !== 'background' || point.reply) return [];
  const faults = [0, 1].map((later) => ({
    ...crashOf(kind, node, atMs, DOWN_MS),
    point: { ...point, nth: (point.nth ?? 1) + later },
  }));
  return [{ name: `${kind} twice`, rank: 1, faults, backgroundMs: durations.takeoverMs }];
}

/** This pause starts no failover, and is shorter than common timeouts. */
const BRIEF_PAUSE_MS = 100;

/**
 * A node that resumes acts on stale state. After a long pause, another node has taken its lease and
 * written. After a brief one, no timeout has warned it.
 */
export function pausesAt(
  stage: Stage,
  { node, atMs, point, phase, request }: Step,
  durations: Durations,
): Treatment[] {
  // A pause after a request has the same effect as one at its reply.
  if (request ? !point.reply : phase !== 'background') return [];
  const pause = (forMs: number, rank: number): Treatment => ({
    name: `pause for ${formatDuration(forMs)}`,
    rank: rank + Number(phase !== 'background'),
    faults: [{ kind: 'pause', target: node, point, atMs, forMs }],
  });
  const long = durations.pausesMs.map((forMs, nth) => ({
    ...pause(forMs, 4 * nth),
    witnessMs: Math.max(forMs - SHORT_MS, forMs / 2),
  }));
  const rival = otherServer(stage, node);
  return rival === node ? long : [{ ...pause(BRIEF_PAUSE_MS, 0), rival }, ...long];
}

/** A dependency can reject connections, break them after it has received a request, or not answer. */
export const OUTAGES = ['refused', 'reset', 'silent'] as const;
export type Outage = (typeof OUTAGES)[number];

/** Returns the first allowed fault that makes `target` fail in this way, from a step or a time on. */
export function outageOf(
  stage: Stage,
  way: Outage,
  target: number,
  from: Step | number,
  forMs: number,
): Fault | undefined {
  const timed = { atMs: typeof from === 'number' ? from : justBefore(from), forMs };
  const exact =
    typeof from === 'number'
      ? timed
      : { point: { ...from.point, node: from.node }, atMs: from.atMs, forMs };
  const cut = { kind: 'partition', shape: { kind: 'isolate', target } } as const;
  // For a node that serves the clients, `client-link` does not affect the other nodes.
  const link = (connections: 'hold' | 'reset'): Fault[] =>
    target < stage.servers
      ? []
      : [{ kind: 'client-link', target, direction: 'out', connections, ...exact }];
  // Statements follow each other so closely that an earlier start would hit the previous one.
  const isStatement = typeof from !== 'number' && isStatementSite(from.point.stack?.[0] ?? '');
  const candidates: Record<Outage, Fault[]> = {
    refused: [
      { ...cut, connections: 'reset', ...(isStatement ? exact : timed) },
      { kind: 'crash', target, ...timed },
    ],
    reset: [...link('reset'), { ...cut, connections: 'reset', ...exact }],
    silent: [
      { ...cut, connections: 'hold', ...exact },
      ...link('hold'),
      { kind: 'pause', target, ...timed },
    ],
  };
  return candidates[way].find((fault) => allowsFault(stage, fault));
}

/** Returns whether the step is an HTTP request to a node that serves no clients. */
const callsService = ({ servers }: Stage, { request }: Step): boolean =>
  request !== undefined && request.label !== '' && request.peer >= servers;

export const isJobCall = (stage: Stage, step: Step): boolean =>
  step.phase === 'background' && callsService(stage, step);

/** A replica that answers before it has synchronized may merge the next write into an open request. */
const writesAgain = ({ settles, sequences }: PlanSettings): boolean =>
  settles && sequences.roundLength === 1;

/** A rival performs a few operations in this time. */
const RIVAL_MS = 100;

/**
 * Holds one request while a rival adds work behind it, and then loses it. An outage would fail the later
 * requests too, and so keep their order.
 */
function lostRequestAt(stage: Stage, { node, point, atMs }: Step, peer: number): Treatment[] {
  if (!allowsKind(stage, 'partition', peer)) return [];
  const cut = { kind: 'partition', shape: { kind: 'link', target: node, peer } } as const;
  const after = { event: 'starts', fault: 'held', nth: 1 } as const;
  const faults: Fault[] = [
    {
      ...cut,
      id: 'held',
      connections: 'hold',
      point: { ...point, node },
      atMs,
      forMs: RIVAL_MS + 1,
    },
    { ...cut, connections: 'reset', after, atMs: RIVAL_MS, forMs: 1 },
  ];
  return [{ name: 'one lost request', rank: 0, faults, rival: otherServer(stage, node) }];
}

/** Makes one request fail after it was sent. */
export function failuresAt(settings: PlanSettings, step: Step, durations: Durations): Treatment[] {
  const { stage } = settings;
  const { node, request, point } = step;
  if (request === undefined || point.reply) return [];
  // The client of a job has finished, so only a rival can act while the outcome of the request is unknown.
  const isJob = isJobCall(stage, step);
  const ownServer = writesAgain(settings) && node < stage.servers ? node : undefined;
  const failure = (way: Outage, forMs: number, rank: number): Treatment[] => {
    const fault = outageOf(stage, way, request.peer, step, forMs);
    const name = `${way} for ${formatDuration(forMs)}`;
    const rival = rank > 0 ? undefined : isJob ? otherServer(stage, node) : ownServer;
    return fault ? [{ name, rank, faults: [fault], continues: true, rival }] : [];
  };
  const { briefSilenceMs: briefMs, silenceMs } = durations;
  const silences = briefMs && callsService(stage, step) ? [briefMs, silenceMs] : [silenceMs];
  return [
    ...(isJob ? lostRequestAt(stage, step, request.peer) : []),
    ...failure('reset', stage.outageMs, 0),
    ...silences.flatMap((forMs, nth) => failure('silent', forMs, isJob && nth === 0 ? 0 : 2)),
  ];
}

/** Without `client-link`, a reset at a request loses the request, so only one at the answer loses that. */
export function lostAnswerAt(settings: PlanSettings, step: Step): Treatment[] {
  const { stage } = settings;
  const fault = outageOf(stage, 'reset', step.node, step, stage.outageMs);
  if (fault?.kind !== 'partition') return [];
  const name = `reset for ${formatDuration(stage.outageMs)}`;
  const rival = writesAgain(settings) ? 0 : undefined;
  return [{ name, rank: 0, faults: [fault], continues: true, rival }];
}

export function diskErrorsAt(stage: Stage, step: Step): Treatment[] {
  const {
    node: target,
    point: { call },
  } = step;
  if (call !== 'write' && call !== 'fsync') return [];
  const fields = { target, atMs: justBefore(step), forMs: 5 * LEAD_MS };
  const kinds = crashKindsOf(stage, target);
  // Only a power loss reveals the data that a failed sync did not store.
  const restart = restartOf(kinds.find(cutsPower) ?? kinds[0], target, step.timeMs + RECOVERY_MS);
  const faults: Fault[] = [{ kind: 'io-error', call, ...fields }];
  if (call === 'write') faults.push({ kind: 'disk-full', ...fields });
  return faults.map((fault) => ({ name: fault.kind, rank: 1, faults: [fault, ...restart] }));
}

/** Returns the remaining kinds of fault, which otherwise occur only while clients are active. */
export function disturbancesAt(step: Step): Treatment[] {
  const { node: target, request } = step;
  const timing = { atMs: justBefore(step), forMs: SHORT_MS };
  const link = { only: { target, direction: 'out' }, perMille: 1000, ...timing } as const;
  const faults: Fault[] = [
    { kind: 'restart', target, atMs: Math.ceil(step.timeMs), forMs: DOWN_MS },
    ...(['wipe', 'clock'] as const).flatMap((kind) => formsOf(kind, target, timing)),
  ];
  if (request !== undefined)
    faults.push(
      { kind: 'drop', ...link },
      { kind: 'delay', maxMs: SHORT_MS / 2, steady: true, ...link },
      { kind: 'slow-reader', target: request.peer, ...timing },
    );
  return faults.map((fault) => ({ name: fault.kind, rank: 3, faults: [fault] }));
}
