// Formats the state of a client session as table rows, using the same row paths as replica state.

import { formatMs } from '../../../base/numbers.ts';
import type { RequestState, ObservedSession, SessionState } from '../../testing/observed-run.ts';
import { replicaName, requestName } from '../narrative/names.ts';
import type { Rows } from './state-rows.ts';
import { LABEL_TEXT_MAX } from '../../../report/view/format.ts';
import { showOperation } from './format.ts';

/** Client activity collected from the steps recorded so far. */
export interface ClientActivity {
  /** The number of times each request was sent, keyed by request name. */
  readonly attempts: ReadonlyMap<string, number>;
  /** The outcome of each session's most recently completed request. */
  readonly lastResults: ReadonlyMap<number, string>;
  /** The number of clients in the scenario. Any additional clients are liveness probes. */
  readonly clients: number;
}

function describeRequestStatus({ sentTo, waits }: RequestState, attempts: number): string {
  if (sentTo === null) return 'waiting for session registration';
  if (waits)
    return `rejected by ${replicaName(sentTo)} on attempt ${String(attempts)}, waiting to retry`;
  return `sent to ${replicaName(sentTo)}${attempts > 1 ? `, attempt ${String(attempts)}` : ''}`;
}

function describeRequest(pending: RequestState, attempts: number): string {
  const { operation, sequence } = pending;
  const operationText = operation === null ? 'register' : showOperation(operation, LABEL_TEXT_MAX);
  const sequenceText = sequence === null ? '' : `, write ${String(sequence)}`;
  return `${operationText}${sequenceText}, ${describeRequestStatus(pending, attempts)}`;
}

function describeRegistration({ session, requests }: SessionState): string {
  if (session !== null) return `as session #${String(session)}`;
  return requests.some(({ operation }) => operation === null) ? 'requested' : 'no';
}

/**
 * Returns the state rows of a session. The result is empty until the session makes its first
 * request.
 */
export function sessionRowsOf(observation: ObservedSession, activity: ClientActivity): Rows {
  const { client, session, state, timers } = observation;
  const rows: Rows = new Map();
  if (state === null) return rows;
  const addRow = (group: string, label: string, value: string): void => {
    rows.set(`m|${group}|${label}`, value);
  };
  const isProbe = client >= activity.clients;
  addRow('Session', 'owner', isProbe ? 'liveness probe' : `client ${String(client)}`);
  addRow('Session', 'registered', describeRegistration(state));
  addRow('Session', 'next replica', replicaName(state.target));
  if (state.lastSequence > 0) {
    const { lastSequence, acknowledged } = state;
    addRow(
      'Session',
      'writes',
      `${String(lastSequence)}, acknowledged up to ${String(acknowledged)}`,
    );
  }
  addRow('Session', 'last result', activity.lastResults.get(session) ?? 'none yet');
  if (state.requests.length === 0) addRow('Requests', 'in flight', 'none');
  for (const pending of state.requests) {
    const name = requestName(session, pending.request);
    addRow('Requests', name, describeRequest(pending, activity.attempts.get(name) ?? 0));
  }
  for (const { timer, request, atMs } of timers) {
    addRow('Timers', `${timer} of ${requestName(session, request)}`, `fires at ${formatMs(atMs)}`);
  }
  return rows;
}
