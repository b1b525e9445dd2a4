// Runs the operations of one scenario client against a live cluster, and records its operations in
// the history.

import type { OperationOutcome } from '../../client/outcome.ts';
import type { KvOperation, KvResult } from '../../kv/operation.ts';
import type { ClientPlan, PlannedOperation } from '../../../../lab/scenario/scenario.ts';
import type { RunOutcome } from '../../../../lab/run/outcome.ts';
import type { LabClient } from './lab-client.ts';
import { pause } from './lab-client.ts';

type KvEvent = RunOutcome['history'][number];

/** Records history events in the order in which they occur. */
export class Recorder {
  readonly events: KvEvent[] = [];
  readonly #startedMs = performance.now();

  /**
   * Returns the monotonic time since the run started, in milliseconds, rounded to 1 µs for
   * readability.
   */
  nowMs(): number {
    return Math.round((performance.now() - this.#startedMs) * 1000) / 1000;
  }

  invoke(process: number, input: KvOperation): void {
    this.events.push({ process, type: 'invoke', time: this.nowMs(), input });
  }

  complete(process: number, outcome: OperationOutcome): void {
    const time = this.nowMs();
    if (outcome.kind === 'ok') {
      const output: KvResult = outcome.output;
      this.events.push({ process, type: 'ok', time, output });
    } else {
      this.events.push({ process, type: outcome.kind, time, note: outcome.reason });
    }
  }
}

/**
 * Runs a client's planned operations in `plan.pipeline` concurrent loops. Each loop is one process
 * in the history. After an indeterminate operation, the loop adds `stride` to its process ID.
 */
export async function runClientPlan(
  plan: ClientPlan,
  client: LabClient,
  recorder: Recorder,
  firstProcess: number,
  stride: number,
): Promise<void> {
  const remaining: PlannedOperation[] = [...plan.operations];
  const runLane = async (first: number): Promise<void> => {
    let process = first;
    for (let next = remaining.shift(); next !== undefined; next = remaining.shift()) {
      if (next.afterMs > 0) await pause(next.afterMs);
      recorder.invoke(process, next.operation);
      const outcome = await client.invoke(next.operation, next);
      recorder.complete(process, outcome);
      if (outcome.kind === 'info') process += stride;
    }
  };
  const lanes = Array.from({ length: plan.pipeline ?? 1 }, (_, index) =>
    runLane(firstProcess + index),
  );
  await Promise.all(lanes);
}
