/** Records which methods have succeeded, and which have written data. */

import { pairEvents } from '../../internal/index.ts';
import { UNKNOWN_ACCESS, changesData } from '../engine/access.ts';
import type { PendingEvent } from '../engine/pending-event.ts';
import { FIXED_SETUP } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import { eventMessages } from '../services/message-text.ts';
import type { Coverage } from '../types.ts';
import type { PlanProgress } from './coverage.ts';
import { hasSucceeded } from './coverage.ts';
import { usesOf } from './flows/traces.ts';

/** With services, a row lock, an update that matches no row and a rolled-back write do not count. */
function hasWritten(turns: readonly PendingEvent[]): boolean {
  const writes = turns.filter(
    ({ kind, access = UNKNOWN_ACCESS }) => kind === 'question' && changesData(access),
  );
  return (
    writes.some((turn) => !eventMessages.has(turn)) ||
    (writes.length > 0 && usesOf(turns).some(({ changed }) => changed.length > 0))
  );
}

export class MethodCoverage {
  readonly #succeeded = new Set<string>();
  readonly #wrote = new Set<string>();

  addRun({ history, trace }: Run): void {
    for (const { input, completeIndex } of pairEvents(history)) {
      const { id, call } = input.plannedCall;
      if (id.startsWith(FIXED_SETUP)) continue;
      if (hasSucceeded(history[completeIndex ?? -1])) this.#succeeded.add(call[0]);
      if (this.#wrote.has(call[0])) continue;
      if (hasWritten(trace.flatMap(({ turn }) => (turn.owner === id ? turn : []))))
        this.#wrote.add(call[0]);
    }
  }

  summarize(
    methods: readonly string[],
    { isFinished, finishedPairs, unfinishedPairs }: PlanProgress,
  ): Coverage {
    const neverSucceeded = methods.filter((method) => !this.#succeeded.has(method));
    const neverWrote = methods.filter((method) => !this.#wrote.has(method));
    return { isFinished, finishedPairs, unfinishedPairs, neverSucceeded, neverWrote };
  }
}
