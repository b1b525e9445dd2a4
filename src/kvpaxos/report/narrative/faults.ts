// Describes the start and end of each fault in a trace, including its target and the number of
// messages it affected.

import type { Fault } from '../../../lab/faults/fault.ts';
import { targetOf } from '../../../lab/faults/fault.ts';
import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';
import { faultDescriptorOf } from '../../testing/fault-descriptors.ts';
import { joinWithAnd, replicaName } from './names.ts';
import { pluralize } from '../../../base/numbers.ts';
import { describeTriggerTime } from '../../../lab/narrative/descriptions.ts';
import { describeFaultEffect, describeFaultDuration } from './descriptions.ts';

type FaultEntry = TraceEntry & { readonly kind: 'fault' };

export interface FaultNarrator {
  readonly scenario: Scenario;
  /** The ballot round of each replica that considers itself the leader. */
  readonly leaders: Map<number, number>;
  /** The active faults, each with the values of the message counters when it began. */
  readonly active: Map<
    number,
    { readonly partitionLosses: number; readonly linkFaultHits: number; isAlone: boolean }
  >;
  /** The number of messages lost to partitions so far. */
  partitionLosses: number;
  /** The number of messages affected by link faults so far. */
  linkFaultHits: number;
  /** The number of active faults that make disk writes fail, per replica. */
  readonly fullDisks: Map<number, number>;
  /** Indexes of the operator faults whose change was applied or permanently rejected. */
  readonly settledChanges: Set<number>;
  /** The latest reason given for deferring an operator's change, keyed by fault index. */
  readonly deferralReasons: Map<number, string>;
}

export function newFaultNarrator(scenario: Scenario): FaultNarrator {
  return {
    scenario,
    leaders: new Map(),
    active: new Map(),
    partitionLosses: 0,
    linkFaultHits: 0,
    fullDisks: new Map(),
    settledChanges: new Set(),
    deferralReasons: new Map(),
  };
}

function targetName(narrator: FaultNarrator, fault: Fault, replica: number | null): string {
  if (replica === null) return '';
  const name = replicaName(replica);
  const target = targetOf(fault);
  if (target === 'old-leader') return `the old leader, ${name},`;
  if (target !== 'leader') return name;
  return narrator.leaders.has(replica) ? `the leader, ${name},` : `${name} (there is no leader)`;
}

function describeStart(narrator: FaultNarrator, fault: Fault, replica: number | null): string {
  const others = Array.from({ length: clusterSize(narrator.scenario) }, (_, index) => index)
    .filter((index) => index !== replica)
    .map(replicaName);
  const text = describeFaultEffect(
    fault,
    targetName(narrator, fault, replica),
    clusterSize(narrator.scenario),
  );
  return text.replace(
    'the other replicas',
    others.length === 0 ? 'no other replica' : joinWithAnd(others),
  );
}

/**
 * Returns whether the messages affected by two faults are counted together. Partitions share one
 * counter, and all other faults share another.
 */
function sharesCounter(left: Fault, right: Fault): boolean {
  return (left.kind === 'partition') === (right.kind === 'partition');
}

function beginFault(narrator: FaultNarrator, index: number, fault: Fault): void {
  const { partitionLosses, linkFaultHits, active } = narrator;
  const others = [...active].filter(([other]) => {
    const otherFault = narrator.scenario.faults[other];
    return otherFault !== undefined && sharesCounter(otherFault, fault);
  });
  for (const [, state] of others) state.isAlone = false;
  active.set(index, { partitionLosses, linkFaultHits, isAlone: others.length === 0 });
}

/**
 * Marks a fault as ended and describes how many messages it affected. Returns an empty string if an
 * overlapping fault makes the count ambiguous.
 */
function finishMessageCount(narrator: FaultNarrator, index: number, fault: Fault): string {
  const before = narrator.active.get(index);
  narrator.active.delete(index);
  if (before === undefined || !before.isAlone) return '';
  const isPartition = fault.kind === 'partition';
  const count = isPartition
    ? narrator.partitionLosses - before.partitionLosses
    : narrator.linkFaultHits - before.linkFaultHits;
  return ` (${pluralize(count, 'message')} ${isPartition ? 'lost' : 'affected'})`;
}

function describeEnd(narrator: FaultNarrator, index: number, fault: Fault, replica: number | null) {
  const { tellEnd } = faultDescriptorOf(fault);
  if (tellEnd === undefined || narrator.settledChanges.has(index)) return null;
  const hitsMessages = fault.kind === 'partition' || 'perMille' in fault;
  return `${tellEnd(replicaName(replica ?? 0))}${hitsMessages ? finishMessageCount(narrator, index, fault) : ''}`;
}

function updateReplicaState(
  narrator: FaultNarrator,
  fault: Fault,
  { phase, replica }: FaultEntry,
): void {
  if (replica === null) return;
  const { state } = faultDescriptorOf(fault);
  if (state === 'down' && phase === 'begin') narrator.leaders.delete(replica);
  if (state !== 'failing') return;
  const before = narrator.fullDisks.get(replica) ?? 0;
  narrator.fullDisks.set(replica, before + (phase === 'begin' ? 1 : -1));
}

/**
 * Updates the narrator and describes the start or end of a fault. Returns null if there is nothing
 * to report.
 */
export function narrateFault(narrator: FaultNarrator, entry: FaultEntry): string | null {
  const fault = narrator.scenario.faults[entry.fault];
  if (fault === undefined) return null;
  const text = entry.phase === 'begin' ? describeStart(narrator, fault, entry.replica) : '';
  updateReplicaState(narrator, fault, entry);
  if (entry.phase === 'end') return describeEnd(narrator, entry.fault, fault, entry.replica);
  beginFault(narrator, entry.fault, fault);
  const triggerText =
    fault.after === undefined ? '' : `, ${describeTriggerTime(fault.after, fault.atMs)}`;
  return `${text.replace(/,$/, '')}${describeFaultDuration(fault)}${triggerText}`;
}
