// Records the history of operations that a test performs itself.

import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { OperationOutcome } from '../../../src/kvpaxos/client/outcome.ts';
import type { KvOperation } from '../../../src/kvpaxos/kv/operation.ts';
import { RunClock } from '../../../src/systems/shared/clients.ts';

export class Recorder extends RunClock {
  readonly events: RunOutcome['history'][number][] = [];

  invoke(process: number, input: KvOperation): void {
    this.events.push({ process, type: 'invoke', time: this.nowMs(), input });
  }

  complete(process: number, outcome: OperationOutcome): void {
    const result = outcome.kind === 'ok' ? { output: outcome.output } : { note: outcome.reason };
    this.events.push({ process, type: outcome.kind, time: this.nowMs(), ...result });
  }
}
