// A system whose runs take no time, and fail whenever a predicate says so.

import { kvModel } from 'linlab/porcupine';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import type { PlannedOperation, Scenario } from '../../../src/lab/scenario/scenario.ts';

export const crashAt = (atMs: number, target = 0, forMs = 10): Fault => ({
  kind: 'crash',
  target,
  atMs,
  forMs,
});

export const readAfter = (afterMs: number, key = 'x'): PlannedOperation => ({
  afterMs,
  operation: { kind: 'get', key },
});

/** Each operation takes 1 ms. In a failing run, a read of `bad` returns a value that no client wrote. */
export function scriptedOutcome(scenario: Scenario, fails: boolean): RunOutcome {
  const history = scenario.clients.flatMap(({ operations }, process) => {
    let time = 0;
    return operations.flatMap(({ afterMs, operation: input }) => {
      time += afterMs + 1;
      const output = fails && input.key === 'bad' ? 'never written' : null;
      return [
        { type: 'invoke', process, time: time - 1, input },
        { type: 'ok', process, time, output },
      ];
    });
  });
  return {
    ...EMPTY_OUTCOME,
    model: kvModel,
    history: history.sort((left, right) => left.time - right.time),
    faultPeriods: scenario.faults.map(({ atMs, forMs }, fault) => ({
      fault,
      fromMs: atMs,
      toMs: atMs + forMs,
    })),
    traceHash: JSON.stringify([
      scenario.clients.map(({ operations }) => operations),
      scenario.faults,
    ]),
    steps: 5000,
  } as RunOutcome;
}
