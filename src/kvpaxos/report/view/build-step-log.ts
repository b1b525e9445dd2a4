// Builds a `StepLog` by re-executing a run. A baseline run on unmodified kvpaxos, if given, is
// executed in lockstep to find the first divergence.

import type { ObservedRun, ObservedStep } from '../../testing/observed-run.ts';
import type { RunRecord } from '../../../lab/run/record.ts';
import { PROTOCOL_VERSION } from '../../protocol/version.ts';
import type { StepRecorder } from '../panels/step-recorder.ts';
import { newStepRecorder, recordStep } from '../panels/step-recorder.ts';
import type { RunDivergence } from '../../../report/view/divergence.ts';
import { buildDivergence } from './divergence.ts';
import type { StepView, StepLog } from '../../../report/view/step-log.ts';
import type { ReplayInput, StepLogs } from '../../../report/plugin.ts';

/**
 * The size limit for a run's serialized steps, in UTF-16 code units. The report displays a note if
 * steps were omitted.
 */
const CODE_UNITS_MAX = 6_000_000;
/** The fraction of the size limit reserved for the steps that lead up to the failure. */
const SHARE_BEFORE = 0.7;

/** Returns the state that results from applying all of these steps. */
function accumulateState(steps: readonly StepView[]): StepLog['base'] {
  const base: Record<string, Record<string, string | null>> = {};
  for (const { changes } of steps) {
    for (const [lane, changed] of Object.entries(changes)) {
      const rows = (base[lane] ??= {});
      for (const [path, value] of Object.entries(changed)) {
        if (value === null) Reflect.deleteProperty(rows, path);
        else rows[path] = value;
      }
    }
  }
  return base;
}

/**
 * Selects the range of steps around `focusStep` that fits the size limit, favoring earlier steps.
 */
function selectWindow(
  steps: readonly StepView[],
  focusStep: number,
  unitsMax: number,
): readonly [from: number, to: number] {
  const sizes = steps.map((step) => JSON.stringify(step).length);
  const sizeAt = (index: number): number => sizes[index] ?? Infinity;
  let from = Math.max(0, Math.min(focusStep, steps.length) - 1);
  let to = from;
  let units = 0;
  const extendBackward = (limit: number): void => {
    while (units + sizeAt(from - 1) <= limit) units += sizeAt(--from);
  };
  const extendForward = (limit: number): void => {
    while (units + sizeAt(to) <= limit) units += sizeAt(to++);
  };
  extendBackward(unitsMax * SHARE_BEFORE);
  extendForward(unitsMax);
  extendBackward(unitsMax);
  return [from, to];
}

function toStepLog(
  recorder: StepRecorder,
  shared: number,
  divergenceStep: number | null,
  unitsMax: number,
): StepLog {
  const { steps, broken, conflict } = recorder;
  const focusStep = Math.max(1, (broken ?? conflict ?? divergenceStep ?? 1) - shared);
  const [from, to] = selectWindow(steps.slice(shared), focusStep, unitsMax);
  const first = shared + from;
  const failureStep = broken ?? conflict;
  return {
    from: first,
    count: steps.length,
    shared: from === 0 ? shared : 0,
    base: first === 0 || from === 0 ? {} : accumulateState(steps.slice(0, first)),
    steps: steps.slice(first, shared + to),
    parts: divergenceStep,
    decided: null,
    turn:
      failureStep === null
        ? null
        : { step: failureStep, kind: broken === null ? 'conflict' : 'broken' },
  };
}

interface Replay extends StepRecorder {
  readonly watched: ObservedRun;
  traceHash: string | null;
}

function startReplay({ record, operations, steps }: ReplayInput): Replay {
  return { ...newStepRecorder(record, operations), watched: steps as ObservedRun, traceHash: null };
}

function nextStep(replay: Replay): ObservedStep | null {
  const { done, value } = replay.watched.next();
  if (done !== true) return value;
  replay.traceHash = value;
  return null;
}

function finish(replay: Replay): void {
  for (let step = nextStep(replay); step !== null; step = nextStep(replay))
    recordStep(replay, step);
}

/**
 * Serializes a step so that two runs can be compared. Omits the leader's lease (`relies`), which is
 * computed from the protocol rules and is not part of the replica's stored state.
 */
const fingerprintOf = ({ entry, thrown, seen, clients }: ObservedStep): string =>
  JSON.stringify([entry, thrown, seen.map((replica) => ({ ...replica, relies: null })), clients]);

interface LockstepResult {
  readonly divergence: RunDivergence | null;
  /** The number of leading steps that are displayed identically in both runs. */
  readonly shared: number;
}

/** Advances both runs in lockstep until they diverge or end. */
function runUntilDivergence(main: Replay, baseline: Replay): LockstepResult {
  let shared: number | null = null;
  for (let steps = 0; ; steps++) {
    const mainStep = nextStep(main);
    const baselineStep = nextStep(baseline);
    if (mainStep === null && baselineStep === null)
      return { divergence: null, shared: shared ?? steps };
    const isSame =
      mainStep !== null &&
      baselineStep !== null &&
      fingerprintOf(mainStep) === fingerprintOf(baselineStep);
    const mainView = mainStep === null ? null : recordStep(main, mainStep);
    const baselineView = baselineStep === null ? null : recordStep(baseline, baselineStep);
    if (!isSame) {
      return {
        divergence: buildDivergence(main, baseline, mainStep, baselineStep),
        shared: shared ?? steps,
      };
    }
    if (JSON.stringify(mainView?.changes) !== JSON.stringify(baselineView?.changes))
      shared ??= steps;
  }
}

/**
 * Returns true if the replay's trace hash differs from the recorded hash. Hashes from different
 * protocol versions are not comparable, so the caller must compare histories for such records.
 */
function hasTraceMismatch({ protocolVersion, traceHash }: RunRecord, main: Replay): boolean {
  if (traceHash === null || protocolVersion !== PROTOCOL_VERSION) return false;
  return traceHash !== main.traceHash;
}

/**
 * Builds the step logs of a run and of its optional baseline run on unmodified kvpaxos. Each log is
 * limited to `unitsMax` UTF-16 code units.
 */
export function buildStepLogs(
  run: ReplayInput,
  baselineRun: ReplayInput | null,
  unitsMax: number = CODE_UNITS_MAX,
): StepLogs {
  const main = startReplay(run);
  const baseline = baselineRun === null ? null : startReplay(baselineRun);
  const { divergence, shared } =
    baseline === null ? { divergence: null, shared: 0 } : runUntilDivergence(main, baseline);
  finish(main);
  if (baseline !== null) finish(baseline);
  if (hasTraceMismatch(run.record, main)) return { main: null, baseline: null, divergence: null };
  const mainLog = toStepLog(main, 0, divergence?.step ?? null, unitsMax);
  if (baseline === null) return { main: mainLog, baseline: null, divergence };
  const sharedCount =
    mainLog.from > 0 ? 0 : Math.min(shared, mainLog.steps.length, baseline.steps.length);
  return {
    main: mainLog,
    baseline: toStepLog(baseline, sharedCount, divergence?.step ?? null, unitsMax),
    divergence,
  };
}
