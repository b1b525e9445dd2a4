// Builds the step-by-step view from the state changes that a host recorded.

import { nodeName } from '../../lab/narrative/names.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { escapeInvisible } from './format.ts';
import type { FaultView, OperationView, OptionalStepLog } from './run-view.ts';
import type { StepView } from './step-log.ts';

const EMPTY_STEP = {
  detail: '',
  effects: [],
  item: null,
  frame: null,
  sent: [],
  broken: null,
  rules: [],
  changes: {},
} as const;

function operationSteps({ id, lane, text, result, callMs, endedMs }: OperationView): StepView[] {
  const step = { ...EMPTY_STEP, lane, item: `op=${String(id)}` };
  const call = { ...step, atMs: callMs, sentence: `${lane} invokes ${text}` };
  return endedMs === null
    ? [call]
    : [call, { ...step, atMs: endedMs, sentence: `${lane}: ${text} ${result}` }];
}

export function buildStateLog(
  record: RunRecord,
  operations: readonly OperationView[],
  faults: readonly FaultView[],
): OptionalStepLog {
  if (record.stateChanges === undefined) return { kind: 'none', why: '' };
  const changes = record.stateChanges.map(({ atMs, replica, fields }): StepView => {
    const lane = nodeName(record, replica);
    const rows = Object.entries(fields).map(
      ([name, value]) =>
        [`m|State|${escapeInvisible(name)}`, value && escapeInvisible(value)] as const,
    );
    const sentence = `the state of ${lane} changes: ${escapeInvisible(Object.keys(fields).join(', '))}`;
    return { ...EMPTY_STEP, atMs, lane, sentence, changes: { [lane]: Object.fromEntries(rows) } };
  });
  const failures = record.failures.map(({ kind, atMs, detail }): StepView => {
    return {
      ...EMPTY_STEP,
      atMs,
      lane: 'faults',
      sentence: `${kind} failure`,
      broken: escapeInvisible(detail),
    };
  });
  // Events at the same time keep this order, so that a response follows the change that it reports.
  const clientSteps = operations.map(operationSteps);
  const steps = [
    ...faults
      .filter(({ begun }) => begun)
      .map(({ fromMs, sentence }) => ({ ...EMPTY_STEP, atMs: fromMs, lane: 'faults', sentence })),
    ...clientSteps.flatMap((pair) => pair.slice(0, 1)),
    ...changes,
    ...clientSteps.flatMap((pair) => pair.slice(1)),
    ...failures,
  ].sort((left, right) => left.atMs - right.atMs);
  const conflict = new Set(
    operations.filter(({ inConflict }) => inConflict).map(({ id }) => `op=${String(id)}`),
  );
  const broken = steps.findIndex(({ sentence }) => sentence === 'invariant failure');
  const index = broken >= 0 ? broken : steps.findLastIndex(({ item }) => conflict.has(item ?? ''));
  const turn =
    index < 0 ? null : ({ step: index + 1, kind: broken >= 0 ? 'broken' : 'conflict' } as const);
  const stepLog = {
    from: 0,
    count: steps.length,
    shared: 0,
    base: {},
    steps,
    parts: null,
    decided: null,
    turn,
  };
  return { kind: 'steps', stepLog, questions: {} };
}
