// Describes where a run departed from its scenario. Every story has these events, whichever narrator
// supplies the others.

import { faultPeriodsOf } from '../run/record.ts';
import { describeTrigger } from './descriptions.ts';
import type { RunEvent } from './events.ts';
import { clientName } from './names.ts';
import type { NarratedRun } from './narrator.ts';
import { describeUnstartedFault } from './unapplied.ts';

export const untimedEvent = (timeLabel: string, text: string): RunEvent => ({
  kind: 'other',
  atMs: 0,
  timeLabel,
  text,
  isFailure: false,
});

function skippedFaults(record: NarratedRun): RunEvent[] {
  const begun =
    record.trace?.flatMap((entry) => (entry.kind === 'fault' ? entry.fault : [])) ??
    faultPeriodsOf(record)?.map(({ fault }) => fault);
  // A fault that did not occur plays no part in a violation.
  if (begun === undefined || record.judgement.verdict === 'violation') return [];
  return record.scenario.faults
    .filter((_, index) => !begun.includes(index))
    .map((fault) => untimedEvent('skipped', describeUnstartedFault(fault, record.plugin.naming)));
}

/** Adds the skipped faults and the expired waits to events that are in order of time. */
export function withDepartures(record: NarratedRun, events: readonly RunEvent[]): RunEvent[] {
  const all = [...events];
  for (const { client, operation, atMs, waitedMs } of record.expiredWaits ?? []) {
    const operations = record.scenario.clients[client]?.operations ?? [];
    const { after } = operations[operation % operations.length] ?? {};
    if (after === undefined) continue;
    const text = `${clientName(record, client)} has waited ${String(waitedMs)} ms until ${describeTrigger(after, record.plugin.naming)}, and continues without that event`;
    const next = all.findIndex((event) => event.atMs >= atMs);
    all.splice(next < 0 ? all.length : next, 0, { kind: 'other', atMs, text, isFailure: false });
  }
  return [...skippedFaults(record), ...all];
}
