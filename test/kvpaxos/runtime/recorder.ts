// Records the history of operations that a test performs itself.

import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { RunClock } from '../../../src/systems/shared/clients.ts';
import type { StoreOperation } from '../../../src/kvpaxos/kv/stream-operations.ts';
import type { StoreOutcome } from '../../../src/kvpaxos/testing/client-step.ts';

export class Recorder extends RunClock {
  readonly events: RunOutcome['history'][number][] = [];

  invoke(process: number, input: StoreOperation): void {
    this.events.push({ process, type: 'invoke', time: this.nowMs(), input });
  }

  complete(process: number, outcome: StoreOutcome): void {
    const result = outcome.kind === 'ok' ? { output: outcome.output } : { note: outcome.reason };
    this.events.push({ process, type: outcome.kind, time: this.nowMs(), ...result });
  }
}
