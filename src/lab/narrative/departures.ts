// Compares a run with its scenario. Every story has the events for a departure from it, whichever
// narrator supplies the others.

import { pluralize } from '../../base/numbers.ts';
import type { RunRecord } from '../run/record.ts';
import type { Override } from '../scenario/scenario.ts';
import { countPlannedOperations, FIRST_PROBE_PROCESS } from '../scenario/size.ts';
import { describeTrigger } from './descriptions.ts';
import type { RunEvent } from './events.ts';
import { finalIsolationOf } from './isolation.ts';
import { clientName } from './names.ts';
import type { NarratedRun } from './narrator.ts';
import { summarizeOverrides } from './scenario-size.ts';
import { describeUnstartedFault } from './unapplied.ts';

export const untimedEvent = (timeLabel: string, text: string): RunEvent => ({
  kind: 'other',
  atMs: 0,
  timeLabel,
  text,
  isFailure: false,
});

/** Returns the indices of the faults that started, or undefined if the host does not report them. */
const begunFaults = (record: RunRecord): number[] | undefined =>
  record.trace?.flatMap((entry) => (entry.kind === 'fault' ? entry.fault : [])) ??
  record.faultPeriods?.map(({ fault }) => fault);

interface Share {
  readonly planned: number;
  readonly done: number;
}

/** The parts of a scenario, and how many of them a run had. */
export interface Tally {
  /** The operations that the scenario's clients invoked. Retries and final reads do not add to the plan. */
  readonly operations: Share;
  readonly faults: Share;
  readonly overrides: readonly Override[];
  readonly expiredWaits: number;
  /** The number of nodes that the liveness check has isolated before a violation. */
  readonly isolated: number;
}

export function tallyOf(record: RunRecord): Tally {
  const { scenario, history, expiredWaits = [], unusedOverrides = [] } = record;
  const planned = countPlannedOperations(scenario);
  const invoked = history.filter(
    ({ type, process }) => type === 'invoke' && process < FIRST_PROBE_PROCESS,
  );
  return {
    operations: { planned, done: Math.min(planned, invoked.length) },
    faults: {
      planned: scenario.faults.length,
      done: new Set(begunFaults(record) ?? scenario.faults.keys()).size,
    },
    overrides: scenario.overrides.filter((_, index) => !unusedOverrides.includes(index)),
    expiredWaits: expiredWaits.length,
    isolated:
      (record.judgement.verdict === 'violation' && finalIsolationOf(record)?.replicas.length) || 0,
  };
}

/** Words a tally, as in `2 of 3 operations, 1 fault, 1 lost reply`. */
export function describeTally(tally: Tally): string {
  const { operations, faults, overrides, expiredWaits, isolated } = tally;
  const share = ({ planned, done }: Share, noun: string): string =>
    (done < planned ? `${done.toLocaleString('en')} of ` : '') + pluralize(planned, noun);
  return [
    share(operations, 'operation'),
    ...(faults.planned > 0 ? [share(faults, 'fault')] : []),
    ...summarizeOverrides(overrides),
    ...(isolated > 0 ? [pluralize(isolated, 'isolated replica')] : []),
    ...(expiredWaits > 0 ? [pluralize(expiredWaits, 'expired wait')] : []),
  ].join(', ');
}

function skippedFaults(record: NarratedRun): RunEvent[] {
  const begun = begunFaults(record);
  // A fault that did not occur plays no part in a violation.
  if (begun === undefined || record.judgement.verdict === 'violation') return [];
  return record.scenario.faults
    .filter((_, index) => !begun.includes(index))
    .map((fault) => untimedEvent('skipped', describeUnstartedFault(fault, record.plugin.naming)));
}

/** Adds the skipped faults, the expired waits and a final isolation to events that are in order of time. */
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
  const isolation = finalIsolationOf(record);
  if (isolation !== null) {
    const { fromMs: atMs, text } = isolation;
    const next = all.findIndex((event) => event.atMs > atMs);
    const event = { kind: 'other', atMs, text, isFailure: false, isFault: true } as const;
    all.splice(next < 0 ? all.length : next, 0, event);
  }
  return [...skippedFaults(record), ...all];
}
