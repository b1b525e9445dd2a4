// Records a description of each step of a replayed run, and the state it changed, for the report's
// step-by-step view.

import type { ObservedStep } from '../../testing/observed-run.ts';
import type { RunRecord } from '../../../lab/run/record.ts';
import { processName, replicaName, requestName } from '../narrative/names.ts';
import type { OperationView } from '../../../report/view/run-view.ts';
import type { Rows } from './state-rows.ts';
import { describeRuleDifference } from './rule-results.ts';
import { sessionRowsOf } from './session-rows.ts';
import { hasSameRows, replicaRowsOf } from './state-rows.ts';
import {
  describeCompletion,
  describeEffects,
  describeSentMessages,
  describeTraceEntry,
} from './step-descriptions.ts';
import type { StateChanges, StepView } from '../../../report/view/step-log.ts';
import { escapeInvisible } from '../../../report/view/format.ts';
import type { StoreOperation } from '../../kv/stream-operations.ts';

/** The steps recorded so far, and the state needed to describe the next step. */
export interface StepRecorder {
  readonly record: RunRecord;
  readonly steps: StepView[];
  /** The current state rows of each replica and session, keyed by lane. */
  readonly rows: Map<string, Rows>;
  /** The observations from which `rows` were made. */
  observed: Pick<ObservedStep, 'seen' | 'clients'>;
  readonly frames: Map<number, string>;
  /** The operations that clients invoked, keyed by request name. */
  readonly operations: Map<string, StoreOperation>;
  /** The number of times each request was sent. */
  readonly attempts: Map<string, number>;
  /** The outcome of each session's most recently completed request. */
  readonly lastResults: Map<number, string>;
  /** The current session of each client. */
  readonly sessions: Map<number, number>;
  readonly conflicting: ReadonlySet<string>;
  invocationCount: number;
  /**
   * The last step (1-based) that completed an operation involved in the linearizability violation.
   */
  conflict: number | null;
  /** The first step (1-based) that violated an invariant or threw an exception. */
  broken: number | null;
}

export function newStepRecorder(
  record: RunRecord,
  operations: readonly OperationView[],
): StepRecorder {
  const conflicting = operations.filter(({ inConflict }) => inConflict);
  return {
    record,
    steps: [],
    rows: new Map(),
    observed: { seen: [], clients: [] },
    frames: new Map(),
    operations: new Map(),
    attempts: new Map(),
    lastResults: new Map(),
    sessions: new Map(),
    conflicting: new Set(conflicting.map(({ request }) => request)),
    invocationCount: 0,
    conflict: null,
    broken: null,
  };
}

function diffRows(before: Rows, after: Rows): StateChanges | null {
  if (before === after) return null;
  const changes: Record<string, string | null> = {};
  let isEmpty = true;
  const set = (path: string, value: string | null): void => {
    changes[path] = value;
    isEmpty = false;
  };
  for (const [path, value] of after) if (before.get(path) !== value) set(path, value);
  for (const path of before.keys()) if (!after.has(path)) set(path, null);
  return isEmpty ? null : changes;
}

/**
 * Tracks each client's session, carrying the client's last result over when it starts a new
 * session.
 */
function recordSessions({ sessions, lastResults }: StepRecorder, { clients }: ObservedStep): void {
  for (const { client, session } of clients) {
    const last = lastResults.get(sessions.get(client) ?? session);
    if (last !== undefined && !lastResults.has(session)) lastResults.set(session, last);
    sessions.set(client, session);
  }
}

const NO_ROWS: Rows = new Map();

function recordStates(
  recorder: StepRecorder,
  { seen, clients }: ObservedStep,
): StepView['changes'] {
  const { rows, attempts, lastResults, record, observed } = recorder;
  if (seen.length === 0) return {};
  const activity = { attempts, lastResults, clients: record.scenario.clients.length };
  // Most actors are idle in a step, and keep their rows.
  const currentRows = new Map<string, Rows>();
  for (const replica of seen) {
    const lane = replicaName(replica.replica);
    const before = observed.seen[replica.replica];
    const kept = before !== undefined && hasSameRows(before, replica) ? rows.get(lane) : undefined;
    currentRows.set(lane, kept ?? replicaRowsOf(replica));
  }
  for (const client of clients) {
    const lane = processName(client.session);
    const before = observed.clients[client.client];
    const isSame =
      before?.state === client.state &&
      JSON.stringify(before.timers) === JSON.stringify(client.timers);
    currentRows.set(lane, (isSame ? rows.get(lane) : undefined) ?? sessionRowsOf(client, activity));
  }
  recorder.observed = { seen, clients };
  const changesByLane: Record<string, StateChanges> = {};
  for (const lane of new Set([...rows.keys(), ...currentRows.keys()])) {
    const after = currentRows.get(lane) ?? NO_ROWS;
    const changes = diffRows(rows.get(lane) ?? NO_ROWS, after);
    if (after.size === 0) rows.delete(lane);
    else rows.set(lane, after);
    if (changes !== null) changesByLane[lane] = changes;
  }
  return changesByLane;
}

/** Records the invocations, send attempts and completions in a client step. */
function recordRequests(
  { operations, attempts, lastResults }: StepRecorder,
  { entry }: ObservedStep,
): void {
  if (entry.kind !== 'client') return;
  const { session, input } = entry;
  if (input.kind === 'invoke') operations.set(requestName(session, input.request), input.operation);
  for (const effect of entry.effects) {
    if (effect.kind === 'complete')
      lastResults.set(session, describeCompletion(session, effect, operations));
    if (effect.kind !== 'send' || effect.message.kind === 'change') continue;
    const name = requestName(session, effect.message.request);
    attempts.set(name, (attempts.get(name) ?? 0) + 1);
  }
}

function laneOf({ entry }: ObservedStep): string {
  switch (entry.kind) {
    case 'replica':
      return replicaName(entry.replica);
    case 'client':
      return processName(entry.session);
    case 'fault':
      return 'faults';
    case 'lost':
      return 'network';
  }
}

function itemOf(recorder: StepRecorder, { entry }: ObservedStep): string | null {
  if (entry.kind === 'fault') return `fault=${String(entry.fault)}`;
  if (entry.kind === 'client' && entry.input.kind === 'invoke') {
    return `op=${String(recorder.invocationCount++)}`;
  }
  return entry.frame === null ? null : `msg=${String(entry.frame)}`;
}

function describeStepFailure(
  { record }: StepRecorder,
  { entry, thrown }: ObservedStep,
): string | null {
  if (thrown !== null) return `the replica threw an exception: ${escapeInvisible(thrown)}`;
  if (entry.kind !== 'replica') return null;
  for (const failure of record.failures) {
    if (failure.kind !== 'invariant' || failure.step !== entry.step) continue;
    const name = replicaName(entry.replica);
    return `invariant ${failure.id} is violated: ${name} ${escapeInvisible(failure.detail)}`;
  }
  return null;
}

function completesConflictingOperation(
  { conflicting }: StepRecorder,
  { entry }: ObservedStep,
): boolean {
  if (entry.kind !== 'client') return false;
  return entry.effects.some(
    (effect) =>
      effect.kind === 'complete' && conflicting.has(requestName(entry.session, effect.request)),
  );
}

/** Appends a step to the recording and returns its view. */
export function recordStep(recorder: StepRecorder, step: ObservedStep): StepView {
  const { record, frames, steps } = recorder;
  const { entry } = step;
  const sent = describeSentMessages(entry);
  for (const [frame, name] of sent) frames.set(frame, name);
  recordRequests(recorder, step);
  recordSessions(recorder, step);
  const broken = describeStepFailure(recorder, step);
  const view: StepView = {
    atMs: entry.atMs,
    lane: laneOf(step),
    ...describeTraceEntry(entry, record.scenario.faults, frames),
    effects: describeEffects(entry, recorder.operations),
    item: itemOf(recorder, step),
    frame: entry.kind === 'fault' ? null : entry.frame,
    sent: sent.map(([frame]) => frame),
    broken,
    rules: step.rules.map(describeRuleDifference),
    changes: recordStates(recorder, step),
  };
  steps.push(view);
  if (broken !== null) recorder.broken ??= steps.length;
  if (completesConflictingOperation(recorder, step)) recorder.conflict = steps.length;
  return view;
}
