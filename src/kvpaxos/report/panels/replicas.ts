// Builds each replica's timeline: the periods in which it was leader, down or paused, and its
// notable events.

import { pluralize } from '../../../base/numbers.ts';
import type { RunFailure, TraceEntry } from '../../../lab/run/outcome.ts';
import type { Fault } from '../../../lab/faults/fault.ts';
import { formatBallot } from '../../protocol/ballot.ts';
import type { RecoveredDiskSummary } from '../narrative/cluster-descriptions.ts';
import { describeConfiguration, describeDisk } from '../narrative/cluster-descriptions.ts';
import { faultDescriptorOf } from '../../testing/fault-descriptors.ts';
import { describeFaultInFull } from '../narrative/descriptions.ts';
import type { DiskTracker } from './disk-events.ts';
import { newDiskTracker, onDiskEffect, onSync } from './disk-events.ts';
import type { EventKind, EventView, PeriodView } from '../../../report/view/run-view.ts';
import { showMessage } from './message-descriptions.ts';
import { escapeInvisible } from '../../../report/view/format.ts';
import { showCommand } from './format.ts';

type ReplicaEntry = Extract<TraceEntry, { readonly kind: 'replica' }>;
type Effect = ReplicaEntry['effects'][number];

interface Timeline {
  readonly periods: PeriodView[];
  readonly events: EventView[];
  /** Periods that have not ended, by lane and kind. */
  readonly open: Map<string, Omit<PeriodView, 'toMs' | 'id'>>;
  readonly started: Set<string>;
  /** The acceptor generation of each replica, keyed by lane. */
  readonly generations: Map<string, number>;
  /**
   * The coverage points that each replica has hit at the time `atMs`, keyed by lane. Used to skip
   * duplicate events.
   */
  readonly coveragePoints: Map<string, { readonly atMs: number; readonly seen: Set<string> }>;
  /** The durability of each replica's acceptances, keyed by lane. */
  readonly disks: Map<string, DiskTracker>;
}

function beginPeriod(
  timeline: Timeline,
  lane: string,
  kind: PeriodView['kind'],
  atMs: number,
  label: string,
): void {
  const key = `${lane} ${kind}`;
  if (!timeline.open.has(key)) timeline.open.set(key, { lane, kind, fromMs: atMs, label });
}

function endPeriod(timeline: Timeline, lane: string, kind: PeriodView['kind'], atMs: number): void {
  const key = `${lane} ${kind}`;
  const period = timeline.open.get(key);
  if (period === undefined) return;
  timeline.open.delete(key);
  timeline.periods.push({ id: timeline.periods.length, ...period, toMs: atMs });
}

function addEvent(
  timeline: Timeline,
  lane: string,
  kind: EventKind,
  atMs: number,
  label: string,
  sentence: string,
): void {
  timeline.events.push({ id: timeline.events.length, lane, kind, atMs, label, sentence });
}

function diskOf({ disks }: Timeline, lane: string): DiskTracker {
  const tracker = disks.get(lane) ?? newDiskTracker();
  disks.set(lane, tracker);
  return tracker;
}

function onDisk(timeline: Timeline, lane: string, { input, effects, atMs }: ReplicaEntry): void {
  const tracker = diskOf(timeline, lane);
  const events = [
    ...(input.kind === 'durable' ? onSync(tracker, lane, input.upTo) : []),
    ...effects.flatMap((effect) => onDiskEffect(tracker, lane, effect)),
  ];
  for (const { kind, label, sentence } of events)
    addEvent(timeline, lane, kind, atMs, label, sentence);
}

function onStart(timeline: Timeline, lane: string, atMs: number, disk: RecoveredDiskSummary): void {
  const isRestart = timeline.started.has(lane);
  // Record numbering starts over after a restart, so discard the pending writes.
  diskOf(timeline, lane).unsynced = [];
  timeline.started.add(lane);
  endPeriod(timeline, lane, 'down', atMs);
  endPeriod(timeline, lane, 'leads', atMs);
  if (!isRestart) {
    const how = disk.snapshot === null ? 'with an empty disk' : 'as an initial voter';
    return addEvent(timeline, lane, 'start', atMs, 'start', `${lane} starts ${how}`);
  }
  const snapshot =
    disk.snapshot === null ? '' : ` and a snapshot below #${String(disk.snapshot.header.slot)}`;
  const contents = `${pluralize(disk.records.length, 'record')}${snapshot}`;
  const sentence = `${lane} restarts ${describeDisk(disk)}; the disk contained ${contents}`;
  addEvent(timeline, lane, 'restart', atMs, 'restart', sentence);
}

function onGeneration(timeline: Timeline, lane: string, atMs: number, number: number): void {
  const before = timeline.generations.get(lane);
  timeline.generations.set(lane, number);
  if (before === undefined || before === number) return;
  const sentence = `${lane} can no longer guarantee its earlier votes and starts acceptor generation ${String(number)}`;
  addEvent(timeline, lane, 'life', atMs, `generation ${String(number)}`, sentence);
}

function onConfigure(timeline: Timeline, lane: string, atMs: number, effect: Effect): void {
  if (effect.kind !== 'configure' || effect.configuration.number === 0) return;
  const name = `configuration ${String(effect.configuration.number)}`;
  const sentence = `${lane} learns ${name}: ${describeConfiguration(effect.configuration)}`;
  addEvent(timeline, lane, 'configure', atMs, name, sentence);
}

function onPersist(timeline: Timeline, lane: string, atMs: number, effect: Effect): void {
  if (effect.kind !== 'persist') return;
  for (const record of effect.records) {
    if (record.kind !== 'promise') continue;
    const ballot = formatBallot(record.ballot);
    const sentence = `${lane} promises ballot ${ballot} and writes the promise to disk`;
    addEvent(timeline, lane, 'promise', atMs, `promise ${ballot}`, sentence);
  }
}

function onHalt(timeline: Timeline, lane: string, atMs: number, reason: string): void {
  endPeriod(timeline, lane, 'leads', atMs);
  beginPeriod(timeline, lane, 'down', atMs, 'down');
  addEvent(timeline, lane, 'crash', atMs, 'halt', `${lane} halts: ${escapeInvisible(reason)}`);
}

function onCoveragePoint(timeline: Timeline, lane: string, atMs: number, mark: string): void {
  const previous = timeline.coveragePoints.get(lane);
  const seen = previous?.atMs === atMs ? previous.seen : new Set<string>();
  const isKnown = seen.has(mark);
  timeline.coveragePoints.set(lane, { atMs, seen: seen.add(mark) });
  if (!isKnown)
    addEvent(timeline, lane, 'mark', atMs, mark, `${lane} hits coverage point: ${mark}`);
}

function onEffect(timeline: Timeline, lane: string, atMs: number, effect: Effect): void {
  switch (effect.kind) {
    case 'lead':
      endPeriod(timeline, lane, 'leads', atMs);
      beginPeriod(timeline, lane, 'leads', atMs, `leads ${formatBallot(effect.ballot)}`);
      return;
    case 'follow':
      if (timeline.open.has(`${lane} leads`)) {
        addEvent(timeline, lane, 'follow', atMs, 'follows', `${lane} no longer leads`);
      }
      endPeriod(timeline, lane, 'leads', atMs);
      return;
    case 'decide': {
      const slot = `#${String(effect.slot)}`;
      const sentence = `${lane} learns that slot ${slot} is decided: ${showCommand(effect.command)}`;
      return addEvent(timeline, lane, 'decide', atMs, slot, sentence);
    }
    case 'save-snapshot': {
      const slot = `#${String(effect.snapshot.header.slot)}`;
      const sentence = `${lane} writes a snapshot of the slots below ${slot} to its disk`;
      return addEvent(timeline, lane, 'snapshot', atMs, `snapshot ${slot}`, sentence);
    }
    case 'install': {
      const slot = `#${String(effect.slot)}`;
      if (effect.slot === 0) return;
      const sentence = `${lane} installs a snapshot of the slots below ${slot}`;
      return addEvent(timeline, lane, 'snapshot', atMs, `state ${slot}`, sentence);
    }
    case 'live':
      return onGeneration(timeline, lane, atMs, effect.life);
    case 'configure':
      return onConfigure(timeline, lane, atMs, effect);
    case 'halt':
      return onHalt(timeline, lane, atMs, effect.reason);
    case 'mark':
      return onCoveragePoint(timeline, lane, atMs, effect.mark);
    case 'persist':
      return onPersist(timeline, lane, atMs, effect);
    case 'rewrite':
    case 'send':
    case 'reply':
    case 'timer':
    case 'self':
    case 'apply':
  }
}

function onCrash(timeline: Timeline, lane: string, atMs: number, fault: Fault): void {
  endPeriod(timeline, lane, 'leads', atMs);
  endPeriod(timeline, lane, 'paused', atMs);
  beginPeriod(timeline, lane, 'down', atMs, 'down');
  addEvent(timeline, lane, 'crash', atMs, fault.kind, describeFaultInFull(fault, lane));
}

/** Adds an event for each response that a replica sends to an operator's change request. */
function onOperator(timeline: Timeline, lane: string, entry: ReplicaEntry): void {
  const { input, atMs } = entry;
  if (input.kind !== 'client' || input.message.kind !== 'change') return;
  const request = showMessage(input.message);
  for (const effect of entry.effects) {
    if (effect.kind !== 'reply') continue;
    const { kind } = effect.message;
    const sentence = `${lane}: ${request}. ${showMessage(effect.message)}`;
    addEvent(timeline, lane, 'operator', atMs, kind, sentence);
  }
}

function onFault(
  timeline: Timeline,
  faults: readonly Fault[],
  entry: Extract<TraceEntry, { readonly kind: 'fault' }>,
): void {
  const fault = faults[entry.fault];
  if (fault === undefined || entry.replica === null) return;
  const lane = `r${String(entry.replica)}`;
  const { atMs } = entry;
  const begins = entry.phase === 'begin';
  const { state } = faultDescriptorOf(fault);
  if (state === undefined) return;
  if (state === 'down') return begins ? onCrash(timeline, lane, atMs, fault) : undefined;
  if (!begins) return endPeriod(timeline, lane, state, atMs);
  beginPeriod(timeline, lane, state, atMs, state === 'failing' ? 'disk fails' : state);
}

function onFailure(timeline: Timeline, failure: RunFailure): void {
  if (failure.kind === 'liveness') return;
  const lane = `r${String(failure.replica)}`;
  const label = failure.kind === 'crash' ? 'exception thrown' : `invariant ${failure.id} violated`;
  const sentence = `${lane}: ${label}. ${escapeInvisible(failure.detail)}`;
  const subject = failure.kind === 'invariant' && { subject: failure.subject ?? {} };
  const { events } = timeline;
  events.push({
    id: events.length,
    lane,
    kind: 'broken',
    atMs: failure.atMs,
    label,
    sentence,
    ...subject,
  });
}

/**
 * Returns the timeline periods and events of all replicas. `healMs` is the time at which all faults
 * were permanently healed, or null if they never were.
 */
export function buildReplicaTimelines(
  trace: readonly TraceEntry[],
  faults: readonly Fault[],
  failures: readonly RunFailure[],
  healMs: number | null,
): { readonly periods: readonly PeriodView[]; readonly events: readonly EventView[] } {
  const timeline: Timeline = {
    periods: [],
    events: [],
    open: new Map(),
    started: new Set(),
    generations: new Map(),
    coveragePoints: new Map(),
    disks: new Map(),
  };
  for (const entry of trace) {
    if (entry.kind === 'fault') onFault(timeline, faults, entry);
    if (entry.kind !== 'replica') continue;
    const lane = `r${String(entry.replica)}`;
    if (entry.input.kind === 'start') onStart(timeline, lane, entry.atMs, entry.input.disk);
    onDisk(timeline, lane, entry);
    onOperator(timeline, lane, entry);
    for (const effect of entry.effects) onEffect(timeline, lane, entry.atMs, effect);
  }
  for (const failure of failures) onFailure(timeline, failure);
  const endMs = trace.at(-1)?.atMs ?? 0;
  for (const { lane, kind } of [...timeline.open.values()]) {
    const heals = kind === 'paused' || kind === 'failing';
    endPeriod(timeline, lane, kind, heals ? (healMs ?? endMs) : endMs);
  }
  return { periods: timeline.periods, events: timeline.events };
}
