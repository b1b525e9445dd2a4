// Builds node timelines for runs without a trace, using only what the host observed: faults,
// leaders, log output and messages.

import { pairedOperationsOf } from '../../lab/narrative/events.ts';
import { leadersOf } from '../../lab/run/record.ts';
import { findStall } from '../../lab/narrative/stall.ts';
import type { TraceEntry } from '../../lab/run/outcome.ts';
import { describeFaultInFull, faultDescriptorOf } from '../../lab/narrative/descriptions.ts';
import type { EventView, PeriodView, RunView } from './run-view.ts';
import { SLOW_DISK_LABEL } from '../lifeline-legend.ts';
import { slowsDisk } from '../../lab/faults/fault.ts';
import { escapeInvisible } from './format.ts';
import type { ReportedRun, RunDetails } from '../plugin.ts';
import { findIncorrectResponse } from '../../lab/narrative/narrative.ts';
import { nodeName } from '../../lab/narrative/names.ts';
import { failureEndMs } from './failure-view.ts';
import {
  opaqueMessageViews,
  selectDisturbedMessages,
  selectFollowedMessages,
} from './opaque-messages.ts';
import { NO_REPLICA } from '../../lab/run/observations.ts';

type FaultEntry = Extract<TraceEntry, { readonly kind: 'fault' }>;

/**
 * Returns the recorded start and end of each fault, or null if only the planned schedule is known.
 */
export function faultEntries(record: ReportedRun): readonly FaultEntry[] | null {
  const { trace, faultPeriods } = record;
  if (trace !== null) return trace.filter((entry) => entry.kind === 'fault');
  if (faultPeriods === undefined) return null;
  return faultPeriods.flatMap(({ fault, fromMs, toMs, replica = null }): FaultEntry[] => {
    const begin = { kind: 'fault', fault, replica, phase: 'begin', atMs: fromMs } as const;
    return toMs === null ? [begin] : [begin, { ...begin, phase: 'end', atMs: toMs }];
  });
}

/** Returns the periods in which nodes were down, paused or leading, and the events on their lanes. */
function nodeTimelines(record: ReportedRun, endMs: number): Pick<RunView, 'periods' | 'events'> {
  const { scenario, plugin, faultPeriods = [], log = [], failures } = record;
  const leaders = leadersOf(record);
  const periods: Omit<PeriodView, 'id'>[] = [];
  const events: Omit<EventView, 'id'>[] = [];
  for (const [nth, { atMs: fromMs, replica }] of leaders.entries()) {
    if (replica === null) continue;
    const toMs = leaders[nth + 1]?.atMs ?? endMs;
    periods.push({ lane: nodeName(record, replica), kind: 'leads', label: 'leader', fromMs, toMs });
  }
  for (const { fault: faultIndex, fromMs, toMs, replica = null } of faultPeriods) {
    const fault = scenario.faults[faultIndex];
    const kind = fault === undefined ? undefined : faultDescriptorOf(plugin, fault).state;
    if (fault === undefined || kind === undefined || replica === null) continue;
    const lane = nodeName(record, replica);
    const label = slowsDisk(fault) ? SLOW_DISK_LABEL : kind;
    periods.push({ lane, kind, label, fromMs, toMs: toMs ?? endMs });
    if (kind !== 'down') continue;
    const sentence = describeFaultInFull(plugin, fault, lane);
    events.push({ lane, kind: 'crash', atMs: fromMs, label: fault.kind, sentence });
  }
  for (const { replica, atMs, text } of log) {
    const sentence = escapeInvisible(text);
    events.push({
      lane: nodeName(record, replica),
      kind: 'log',
      atMs,
      label: 'log line',
      sentence,
    });
  }
  for (const failure of failures) {
    // A failure of the whole system is drawn on the node whose state changed last.
    const changed = record.stateChanges?.findLast(
      ({ atMs, fields }) => atMs <= failure.atMs && fields['status'] !== 'no response',
    );
    const replica = 'replica' in failure ? failure.replica : NO_REPLICA;
    const lane = nodeName(record, replica === NO_REPLICA ? (changed?.replica ?? 0) : replica);
    const label = escapeInvisible(
      failure.kind === 'invariant'
        ? `invariant ${failure.id} is violated`
        : `${failure.kind} failure`,
    );
    events.push({
      lane,
      kind: 'broken',
      atMs: failure.atMs,
      label,
      sentence: escapeInvisible(failure.detail),
    });
  }
  const withIds = <T>(items: readonly T[]): (T & { id: number })[] =>
    items.map((item, id) => ({ id, ...item }));
  return { periods: withIds(periods), events: withIds(events) };
}

/** Builds the details of a run whose protocol linlab does not interpret. */
export function untracedDetails(
  record: ReportedRun,
  base: Pick<RunView, 'operations' | 'lanes' | 'endMs'>,
): RunDetails {
  const { operations, lanes } = base;
  const messages = opaqueMessageViews(record);
  const { periods, events } = nodeTimelines(record, base.endMs);
  const hasFailure = record.failures.length > 0 || operations.some(({ inConflict }) => inConflict);
  const endMs = failureEndMs({ ...base, events });
  const wrong = findIncorrectResponse(record)?.operation ?? null;
  const paired = pairedOperationsOf(record);
  const [[last = null] = [], waiting = []] = findStall(record, paired).map((list) =>
    list.map((operation) => paired.indexOf(operation)),
  );
  const failure = {
    ...(waiting.length > 0 && { stall: { last, waiting } }),
    endMs,
    wrong,
    messages: record.cause
      ? selectFollowedMessages(messages, record.cause)
      : selectDisturbedMessages(messages, operations, endMs),
    showsAllNodes: true,
  } as const;
  return {
    operations,
    lanes,
    messages,
    periods,
    events,
    configurations: [],
    healMs: null,
    failure: hasFailure ? failure : null,
  };
}
