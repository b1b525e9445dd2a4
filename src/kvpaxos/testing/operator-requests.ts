// The requests that an operator sends to the leader, on simulated and live hosts.

import type { Fault } from '../../lab/faults/fault.ts';
import type { Change } from '../protocol/configuration.ts';
import { replicaId } from '../protocol/ids.ts';

export const RETRY_INTERVAL_MS = 60;

export type OperatorFault = Extract<Fault, { readonly kind: 'reconfigure' | 'transfer' }>;

export const isOperatorFault = (fault: Fault): fault is OperatorFault =>
  fault.kind === 'reconfigure' || fault.kind === 'transfer';

export const describeRequest = (fault: OperatorFault): string =>
  fault.kind === 'transfer'
    ? `the operator's transfer to r${String(fault.to)}`
    : `the operator's membership change (${fault.change.kind})`;

export function changeOf(fault: OperatorFault): Change {
  if (fault.kind === 'transfer') return { kind: 'transfer', to: replicaId(fault.to) };
  const { change } = fault;
  switch (change.kind) {
    case 'add':
    case 'remove':
      return { kind: change.kind, replica: replicaId(change.replica) };
    case 'replace':
      return { kind: 'replace', remove: replicaId(change.remove), add: replicaId(change.add) };
    case 'set':
      return { kind: 'set', voters: change.voters.map(replicaId) };
    case 'quorums':
      return change;
  }
}
