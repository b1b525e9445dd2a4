// The hooks with which a system adds its own details to a report. Every hook is optional: a run can
// be reported from its history, faults, messages and logs alone.

import type { Narrator } from '../lab/narrative/narrator.ts';
import type { AnyModel } from '../lab/run/operations.ts';
import type { TraceEntry } from '../lab/run/outcome.ts';
import type { RunRecord } from '../lab/run/record.ts';
import type { RunDivergence } from './view/divergence.ts';
import type { OperationView, RunView } from './view/run-view.ts';
import type { StepLog } from './view/step-log.ts';

/** The parts of a run's view that come from its trace, or from its logs if it has no trace. */
export interface RunDetails extends Pick<
  RunView,
  'operations' | 'lanes' | 'messages' | 'periods' | 'events' | 'configurations' | 'failure'
> {
  /** The time at which all faults were finally healed, or null if they never were. */
  readonly healMs: number | null;
}

/** Re-executes a run. It yields steps that only the system's plugin reads, and returns the trace hash. */
export type ReplayedSteps = Generator<unknown, string, undefined>;

export interface ReplayInput {
  readonly record: RunRecord;
  readonly operations: readonly OperationView[];
  readonly steps: ReplayedSteps;
}

export interface StepLogs {
  /**
   * The steps of the main run. Null if re-executing the scenario did not reproduce the recorded
   * trace.
   */
  readonly main: StepLog | null;
  readonly baseline: StepLog | null;
  /**
   * The first divergence from the unmodified system. Null if the runs are identical or were not
   * compared.
   */
  readonly divergence: RunDivergence | null;
}

export interface ReportPlugin extends Narrator {
  /**
   * Returns the sequential model of a history, which lets the report check further guarantees.
   * `undefined` selects the key-value model. Without this hook, the model counts as unknown.
   */
  modelOf?(history: RunRecord['history']): AnyModel | undefined;
  /** Extends the view of a run's clients and nodes with the contents of its trace. */
  traceDetails?(
    record: ReportedRun,
    trace: readonly TraceEntry[],
    base: Pick<RunView, 'operations' | 'lanes' | 'endMs'>,
  ): RunDetails;
  /** Builds the steps of a run and of its baseline, each within `unitsMax` UTF-16 code units. */
  stepLogs?(run: ReplayInput, baseline: ReplayInput | null, unitsMax?: number): StepLogs;
}

/** A run record together with the hooks of its system. */
export interface ReportedRun extends RunRecord {
  readonly plugin: ReportPlugin;
}
