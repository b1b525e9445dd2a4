// The hooks with which a system explains its own operations, faults and trace in a narrative.

import type { Naming } from '../faults/describe.ts';
import type { FaultDescriptors } from '../faults/descriptor.ts';
import type { TraceEntry } from '../run/outcome.ts';
import type { RunRecord } from '../run/record.ts';
import type { Operation, Scenario } from '../scenario/scenario.ts';
import type { RunEvent, RunOperation } from './events.ts';
import type { KvFormatter } from './key-value.ts';

/** Describes a system's faults, and those of its operations that need a special wording. */
export interface Wording {
  /** Descriptors that add to or replace those of the common faults. */
  readonly faults: FaultDescriptors;
  /** Default: replicas, named `r0`, `r1` and so on. */
  readonly naming?: Naming;
  /** Returns null to use the default wording. */
  describeOperation?(operation: Operation, formatter: KvFormatter): string | null;
  /** Returns null to use the default wording. */
  describeResult?(operation: Operation, output: unknown, formatter: KvFormatter): string | null;
}

export interface Narrator extends Wording {
  /** Returns one clause for each system-specific setting of a scenario. */
  describeSettings?(scenario: Scenario): string[];
  /** Extracts events from a trace. `core` holds the conflicting operations. */
  traceEvents?(
    record: NarratedRun,
    trace: readonly TraceEntry[],
    operations: readonly RunOperation[],
    core: readonly RunOperation[],
  ): RunEvent[];
  /** Summarizes a failure that the trace events already explain. Returns null for other runs. */
  summarize?(record: RunRecord): string | null;
}

/** A run record together with the hooks of its system. */
export interface NarratedRun extends RunRecord {
  readonly plugin: Narrator;
}
