// Extracts narrative events from a run that has no trace, using its history and faults. Faults use
// their actual times if those were recorded, otherwise their planned times.

import type { Fault } from '../faults/fault.ts';
import { targetOf } from '../faults/fault.ts';
import { describeTarget, replicaName } from '../faults/describe.ts';
import type { NarratedRun } from './narrator.ts';
import { clusterSize } from '../scenario/size.ts';
import type { RunEvent, RunOperation } from './events.ts';
import {
  describeFaultEffect,
  describeOverride,
  describeFaultDuration,
  describeTriggerTime,
} from './descriptions.ts';
import { nodeName, withNodeNames } from './names.ts';

function clientEvents(record: NarratedRun, operations: readonly RunOperation[]): RunEvent[] {
  const timeOf = (index: number): number => record.history[index]?.time ?? 0;
  const indexedEvents = operations.flatMap(
    (operation, nth): { index: number; event: RunEvent }[] => {
      const { invokeIndex, completeIndex } = operation;
      const atMs = timeOf(invokeIndex);
      const invocation = { kind: 'ask', atMs, operation, to: null, isFollowerRead: false } as const;
      const indexedInvocation = { index: invokeIndex, event: invocation };
      if (completeIndex === null) return [indexedInvocation];
      const endMs = timeOf(completeIndex);
      const end = {
        kind: 'end',
        atMs: endMs,
        operation,
        by: record.responders?.[nth] ?? null,
      } as const;
      return [indexedInvocation, { index: completeIndex, event: end }];
    },
  );
  return indexedEvents.sort((left, right) => left.index - right.index).map(({ event }) => event);
}

function faultEvents(record: NarratedRun): RunEvent[] {
  const { scenario, virtualMs, faultPeriods } = record;
  const size = clusterSize(scenario);
  const toEvent = (fault: Fault, targetName: string, planned = fault): RunEvent => {
    const { after, atMs: delayMs } = planned;
    const trigger = after === undefined ? '' : `, ${describeTriggerTime(after, delayMs)}`;
    const effect = describeFaultEffect(record.plugin, fault, targetName, size);
    const text = withNodeNames(
      record,
      effect + describeFaultDuration(record.plugin, fault) + trigger,
    );
    return { kind: 'other', atMs: fault.atMs, text, isFailure: false };
  };
  if (faultPeriods !== undefined) {
    return faultPeriods.flatMap(({ fault: index, fromMs, toMs, replica = null, point }) => {
      const fault = scenario.faults[index];
      if (fault === undefined) return [];
      const forMs = Math.round((toMs ?? virtualMs) - fromMs);
      const targetName = replica === null ? '' : replicaName(replica);
      return toEvent({ ...fault, ...(point && { point }), atMs: fromMs, forMs }, targetName, fault);
    });
  }
  return scenario.faults
    .filter(({ atMs }) => atMs <= virtualMs)
    .map((fault) => {
      const target = targetOf(fault);
      return toEvent(fault, target === null ? '' : describeTarget(target));
    });
}

function leaderEvents(record: NarratedRun): RunEvent[] {
  return (record.leaders ?? []).map(({ atMs, replica }, nth) => {
    const text =
      replica === null
        ? 'no node is the leader'
        : `${nodeName(record, replica)} ${nth === 0 ? 'is' : 'becomes'} the leader`;
    return { kind: 'other', atMs, text, isFailure: false };
  });
}

const failureEvents = ({ failures, nodeNames }: NarratedRun): RunEvent[] =>
  failures.flatMap(({ kind, atMs, detail }) =>
    kind === 'invariant' || nodeNames !== undefined
      ? { kind: 'other', atMs, text: detail, isFailure: true }
      : [],
  );

/**
 * Returns fault and client events in chronological order. Overrides come first because their times
 * are unknown.
 */
export function eventsFromHistory(
  record: NarratedRun,
  operations: readonly RunOperation[],
): RunEvent[] {
  const overrides = record.scenario.overrides.map((override): RunEvent => {
    const text = describeOverride(override, (endpoint) => withNodeNames(record, endpoint));
    return { kind: 'other', atMs: 0, timeLabel: 'injected', text, isFailure: false };
  });
  return [
    ...overrides,
    ...faultEvents(record),
    ...leaderEvents(record),
    ...clientEvents(record, operations),
    ...failureEvents(record),
  ].sort((left, right) => left.atMs - right.atMs);
}
