// The opening table applies each enabled fault to the leader, a follower, each other role, a majority
// and all nodes, while clients are active.

import type { Fault, FaultKind, Target } from '../faults/fault.ts';
import { CRASH_KINDS, cutsPower, targetOf, endsOnFailover } from '../faults/fault.ts';
import type { Draw } from '../generate/draw.ts';
import { chance, fraction, oneOf, seeds } from '../generate/draw.ts';
import { formsOf } from '../generate/forms.ts';
import { operationGenerators } from '../generate/interpret.ts';
import { clientsAround, FAULT_START_MS, WRITE_LEAD_MS } from '../generate/schedules.ts';
import type { CrashKind, ScenarioParts, Stage } from '../generate/stage.ts';
import {
  allowsKind,
  crashKindsOf,
  crashOf,
  DOWN_MS,
  firstNodes,
  harshestCrash,
  strikesOneNode,
  takesDown,
  withinDownLimit,
} from '../generate/stage.ts';
import type { Script } from '../generate/steady-load.ts';
import { finalRestart, MANY_WRITES, partsOfScript, WARM_MS } from '../generate/steady-load.ts';
import { withLastWrite, withWriteOnceKeys, writesOfUnusedKeys } from '../generate/write-once.ts';
import { TOTAL_LOSS_SEED } from '../faults/seeds.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';
import {
  shortened,
  shortRowsFirst,
  withAwaitedWrites,
  withLoad,
  interruptedWriters,
} from './live-rows.ts';

/** The nodes that a row strikes together. */
interface Scope {
  readonly name: string;
  readonly targets: readonly Target[];
}

interface Row {
  readonly scope: Scope;
  readonly fault: string;
  readonly rank: number;
  readonly isBlackout?: boolean;
  readonly isBulk?: boolean;
  /** Whether the row may be part of a long case. */
  readonly isEpisode?: boolean;
  /** `draw` is null the first time, which gets the most promising values. */
  readonly parts: (draw: Draw | null, position: number) => ScenarioParts;
}

/** The first row of the table precedes all of these. */
const RANKS = {
  blackout: 0,
  leader: 1,
  otherNode: 2,
  sequence: 3,
  group: 4,
} as const;

/** Real processes spend their idle periods in real time. */
const IDLE_MS = 3000;

/** A held request outlasts the default timeout of a client. */
const HELD_MS = 1500;

/** Real servers commonly take a snapshot after about a thousand writes. */
const MANY_REAL_WRITES = 1600;

/** On real processes, this share of the variations keeps its faults after the cluster has reacted. */
const LONG_SHARE = 1 / 4;

const allOf = ({ servers }: Stage): Scope => ({ name: 'all nodes', targets: firstNodes(servers) });

const scopeOf = (target: Target): Scope => ({ name: 'each role', targets: [target] });

function scopesOf(stage: Stage, kind: FaultKind): Scope[] {
  const { targets, servers, members, replicas, downMax } = stage;
  const single = targets
    .filter((target) => allowsKind(stage, kind, target))
    .map((target) => scopeOf(target === 0 && replicas > 1 ? 'leader' : target));
  if (servers === 1 || strikesOneNode(kind)) return single;
  const majority = { name: 'a majority', targets: firstNodes((members >> 1) + 1) };
  const groups = [allOf(stage), ...(members > 2 ? [majority] : [])];
  return [
    ...single,
    ...groups.filter((group) => !takesDown(kind) || group.targets.length <= downMax),
  ];
}

/** A last write holds up the other clients. Half of the variations omit it, and strike operations in flight. */
const hasLastWrite = (draw: Draw | null): boolean => draw?.(oneOf(true, false)) ?? true;

/** Adds a last write before the first fault that follows any write, and before the restart after an idle period. */
function withLastWrites({ workload, stage }: CaseSettings, parts: ScenarioParts): ScenarioParts {
  const faults = parts.faults.filter(({ atMs }) => atMs > 0);
  return faults.slice(0, faults[0]?.kind === 'idle' ? 2 : 1).reduce((result, fault) => {
    const target = targetOf(fault);
    const node = typeof target === 'number' && target < stage.servers ? target : 0;
    return withLastWrite(workload, result, { node, atMs: fault.atMs });
  }, parts);
}

/** A snapshot or a compaction must keep the first write, which no later one replaces. */
export const scripted =
  (settings: CaseSettings, write: (draw: Draw | null) => Script) =>
  (draw: Draw | null): ScenarioParts => {
    const { workload, stage } = settings;
    const parts = withWriteOnceKeys(
      workload,
      partsOfScript(workload, stage, { ...(draw && { seed: draw(seeds) }), ...write(draw) }),
      // The first request to a new server may time out.
      [0, 0, 0].map((atMs) => ({ node: 0, atMs })),
    );
    return hasLastWrite(draw) ? withLastWrites(settings, parts) : parts;
  };

/** A store may sync its first writes incidentally, for example while its files grow. */
const WRITES_BEFORE_CRASH = 6;

/** Clients write and poll one key on every node. */
function polled(
  settings: CaseSettings,
  faults: readonly Fault[],
  position: number,
  writesLast: boolean,
): ScenarioParts {
  const { workload, stage, draftOf } = settings;
  const { operations, isLive } = workload;
  const longestMs = Math.max(...faults.map(({ forMs }) => forMs));
  // Real clients must not wait for a failover after the fault has ended.
  const failoverMs = Math.min(workload.failoverMs ?? 0, isLive ? longestMs / 2 : Infinity);
  const { replicas, servers } = stage;
  const draft = draftOf(position);
  const loadOf = (leaderFirst: boolean): ScenarioParts => {
    const generators = operationGenerators(operations, draft, true);
    const clients = clientsAround(generators, faults, replicas, failoverMs, leaderFirst);
    return { replicas, clients, faults, seed: draft.seed };
  };
  let parts = loadOf(false);
  const spareKeys = [...writesOfUnusedKeys(workload, parts)].length;
  const isCrash = faults.some(({ kind }) => CRASH_KINDS.includes(kind));
  // If the last write takes the only spare key, the polled key must reveal the writes to an isolated leader.
  if (writesLast && spareKeys === 1 && !isCrash && faults.map(targetOf).includes('leader'))
    parts = loadOf(true);
  // A crash loses the writes before it, and an isolated node those that it still accepts.
  const timesMs = [FAULT_START_MS + 1, FAULT_START_MS - WRITE_LEAD_MS];
  if (isCrash) timesMs.reverse();
  if (workload.prefixesKeys && faults.some(({ kind }) => cutsPower(kind)))
    timesMs.push(...Array<number>(WRITES_BEFORE_CRASH).fill(FAULT_START_MS - 2));
  const slots = firstNodes(Math.min(2, servers)).flatMap((node) =>
    timesMs.map((atMs) => ({ node, atMs })),
  );
  parts = withWriteOnceKeys(workload, parts, slots.slice(0, spareKeys - Number(writesLast)));
  if (writesLast) parts = withLastWrites(settings, parts);
  if (!isLive) return parts;
  const deposes = faults.some((fault) => endsOnFailover(fault) && targetOf(fault) === 'leader');
  // This client follows the writer and the reader of each node.
  const failedOverMs = (client: number): number | null =>
    deposes && client === 2 * replicas ? Math.round(FAULT_START_MS + 1.5 * failoverMs) : null;
  parts = {
    ...parts,
    clients: parts.clients.map((client, nth) => withAwaitedWrites(client, failedOverMs(nth))),
  };
  if (isCrash || operations.overwritingKinds?.[0]) return parts;
  return { ...parts, clients: [...parts.clients, ...interruptedWriters(settings, parts, draft)] };
}

/** Returns one form of a fault on all targets of a scope, with the load that can reveal its effect. */
function partsOfCell(
  settings: CaseSettings,
  kind: FaultKind,
  form: number,
  { targets }: Scope,
): Pick<Row, 'parts' | 'isEpisode'> {
  const { workload, stage } = settings;
  const isGroup = targets.length > 1;
  // The leader returns last, so that it cannot repair the others before they elect a new one.
  const delaysLeader = isGroup && stage.hasLeader && CRASH_KINDS.includes(kind);
  const limitMs = isGroup ? stage.overlapMsMax : Infinity;
  const strike = (atMs: number, ms: number, draw: Draw | null): Fault[] => {
    const scaledMs = Math.ceil(ms * (draw?.(oneOf(0.1, 0.4, 1, 3)) ?? 1));
    const loss = cutsPower(kind) && draw === null && { seed: TOTAL_LOSS_SEED };
    return targets.flatMap((target) => {
      const forMs = Math.min(limitMs, target === 0 && delaysLeader ? 2 * scaledMs : scaledMs);
      const fault = formsOf(kind, target, { atMs, forMs })[form];
      return fault === undefined ? [] : { ...fault, ...loss };
    });
  };
  const startOf = (draw: Draw | null): number => WARM_MS - Math.floor(60 * (draw?.(fraction) ?? 0));
  const nodes = targets.map((target) => (typeof target === 'number' ? target : 0));
  const scripts: Partial<Record<FaultKind, (draw: Draw | null) => Script>> = {
    'client-link': (draw) => ({
      faults: strike(startOf(draw), HELD_MS, draw).map((fault) => ({
        ...fault,
        most: draw?.(oneOf(1, 1, 2, 4)) ?? 1,
      })),
    }),
    'slow-reader': (draw) => ({
      faults: strike(
        startOf(draw),
        Math.min(stage.outageMs, workload.isLive ? HELD_MS : Infinity),
        draw,
      ),
    }),
    // Only a power loss reveals the data that a failed sync did not store.
    'io-error': (draw) => ({
      faults: [],
      added: [
        ...strike(startOf(draw), HELD_MS, draw),
        ...finalRestart(nodes, harshestCrash(stage)),
      ],
    }),
    restart: (draw) => ({
      faults: strike(startOf(draw), DOWN_MS, draw).map((fault, nth) => ({
        ...fault,
        atMs: fault.atMs + nth * stage.outageMs,
      })),
    }),
  };
  const script = scripts[kind];
  if (script !== undefined) return { parts: scripted(settings, script) };
  return {
    // No cluster survives the loss of one disk after another.
    isEpisode: kind !== 'wipe' && kind !== 'damage',
    parts(draw, position) {
      const planned = strike(FAULT_START_MS, stage.outageMs, draw);
      // Leases and sessions expire only in a long outage.
      const isLong = workload.isLive && (draw?.(chance(LONG_SHARE)) ?? form > 0);
      const faults = isLong ? planned : shortened(settings, planned);
      return polled(settings, faults, draw ? draw(seeds) : position, hasLastWrite(draw));
    },
  };
}

function cellsOf(settings: CaseSettings, kind: FaultKind): Row[] {
  const { stage } = settings;
  const forms = [...formsOf(kind, 0, { atMs: 0, forMs: 0 }).keys()];
  return scopesOf(stage, kind).flatMap((scope, nth) => {
    const rowOf = (form: number, rank: number): Row => ({
      scope,
      fault: kind,
      rank,
      isBlackout: rank === RANKS.blackout,
      ...partsOfCell(settings, kind, form, scope),
    });
    const isBlackout = kind === harshestCrash(stage) && scope.targets.length === stage.servers;
    if (scope.targets.length > 1) return rowOf(0, isBlackout ? RANKS.blackout : RANKS.group);
    const rank = nth > 0 ? RANKS.otherNode : isBlackout ? RANKS.blackout : RANKS.leader;
    return forms.map((form) => rowOf(form, form + rank));
  });
}

/** Kills a node again and again while it starts. This needs no knowledge of its system calls. */
function crashLoop(kind: CrashKind, target: number, draw: Draw | null): Script {
  let atMs = WARM_MS;
  const faults = [0, 15, 60, 240].map((upMs) => {
    atMs += upMs && DOWN_MS + Math.ceil(upMs * 4 ** ((draw?.(fraction) ?? 0.5) - 0.5));
    return crashOf(kind, target, atMs, DOWN_MS);
  });
  return { faults };
}

/** Returns the rows in which time passes, a node crashes repeatedly, or a log grows until it is compacted. */
function sequencesOf(settings: CaseSettings): Row[] {
  const { stage, workload } = settings;
  const { targets, servers, faults, downMax, outageMs } = stage;
  const rows: Row[] = [];
  const add = (
    scope: Scope,
    fault: string,
    write: (draw: Draw | null) => Script,
    isBulk = false,
  ): void =>
    void rows.push({
      scope,
      fault,
      isBulk,
      rank: RANKS.sequence,
      parts: scripted(settings, write),
    });
  const outage = (target: number, atMs: number, forMs: number): Fault[] =>
    (['partition', 'pause', 'crash'] as const)
      .filter((kind) => targets.length > 1 && allowsKind(stage, kind, target))
      .flatMap((kind) => formsOf(kind, target, { atMs, forMs }));
  const [crash] = crashKindsOf(stage);
  const idle = { kind: 'idle', atMs: WARM_MS + 60, forMs: IDLE_MS } as const;
  if (faults.includes('idle'))
    add(allOf(stage), 'idle', (draw) => ({
      faults: [idle],
      added: finalRestart([draw?.(oneOf(...targets)) ?? targets.at(-1) ?? 0], crash),
    }));
  if (crash !== undefined)
    add(
      allOf(stage),
      `${crash} after many writes`,
      () => ({
        faults: [],
        writes:
          workload.isLive && workload.operations.overwritingKinds?.[0]
            ? MANY_REAL_WRITES
            : MANY_WRITES,
        added: finalRestart(firstNodes(Math.min(servers, downMax)), crash),
      }),
      true,
    );
  // A follower that has missed many writes needs a snapshot, and may then have to lead.
  const lag = outage(1, 0, IDLE_MS).at(-1);
  if (stage.members > 2 && lag !== undefined)
    add(scopeOf(1), `${lag.kind} during many writes`, () => ({
      faults: withinDownLimit(stage, [lag, ...outage(0, IDLE_MS + outageMs, outageMs).slice(0, 1)]),
      writes: MANY_WRITES,
    }));
  for (const target of targets) {
    for (const kind of crashKindsOf(stage, target).filter((each) => each !== 'silent-crash'))
      add(scopeOf(target), `repeated ${kind}`, (draw) => crashLoop(kind, target, draw));
    // Leases and retries run out during the outage. The cluster then has as long again to recover.
    const [first, ...others] = outage(target, WARM_MS, IDLE_MS / 2);
    if (faults.includes('idle') && first !== undefined)
      add(scopeOf(target), `${first.kind} and idle`, (draw) => ({
        faults: [draw?.(oneOf(first, ...others)) ?? first, idle],
      }));
  }
  return rows;
}

export function openingTable(settings: CaseSettings): Entry[] {
  const { workload, stage, complete, pollMs } = settings;
  const rows = [
    ...stage.faults.flatMap((kind) => (kind === 'idle' ? [] : cellsOf(settings, kind))),
    ...sequencesOf(settings),
  ];
  const ranked = [...rows.splice(0, 1), ...rows.sort((left, right) => left.rank - right.rank)];
  const short = ranked.filter(({ isBulk }) => !isBulk);
  const ordered = workload.isLive
    ? new Set([...shortRowsFirst(stage.faults, short), ...ranked])
    : ranked;
  return [...ordered].map(({ scope, fault, parts, isEpisode, isBulk = false }, position) => ({
    place: `${scope.name}, under load`,
    fault,
    rank: 0,
    cost: LOAD_COST,
    isBulk,
    ...(isEpisode && { episode: (draw: Draw) => parts(draw, position) }),
    scenario: (draw) =>
      complete({
        ...withLoad(settings, parts(draw, position)),
        ...(scope.targets.length > 1 && { pollMs }),
      }),
  }));
}
