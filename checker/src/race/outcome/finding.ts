/** A failure with everything that its report needs, so that the report runs no code under test. */

import type { Run } from '../engine/run.ts';
import type { FailedRun } from '../oracle/check-run.ts';
import type { Diagnosis } from '../oracle/diagnosis.ts';
import type { Difference } from '../oracle/difference.ts';
import { textOf } from '../services/message-text.ts';
import type { Signature } from './signature.ts';

/** Names a step of the examination that was impossible or incomplete. */
export type Caveat =
  | 'timed-out'
  | 'unrecoverable'
  | 'broken-client'
  | 'not-reproducible'
  | 'virtual-time'
  | 'too-long'
  | 'shrinking'
  | 'samples';

export interface Finding extends FailedRun, Signature {
  /** Explains a wrong result. */
  readonly diagnosis: Diagnosis | null;
  /** The differences between the stored data and that of the closest sequential order. */
  readonly differences: readonly Difference[];
  /** Wrong results or hangs that share one of these keys probably show the same bug. */
  readonly causes: readonly string[];
  readonly caveats: readonly Caveat[];
  /** Whether no further run was meaningful. Such a finding cannot be accepted. */
  readonly endsSearch: boolean;
  /** Null for a replay. */
  readonly runNumber: number | null;
}

/** Names the code that is not atomic: each method that was interrupted, and the line of its next write. */
export function findInterrupted({ plan, trace }: Run): string[] {
  return plan.calls.flatMap(({ id, call: [method] }) => {
    const start = trace.findIndex(({ turn }) => turn.owner === id && turn.kind !== 'call');
    const pause = trace.findIndex(
      ({ turn, mishap }, step) =>
        step >= start && (turn.owner === id ? mishap !== null : turn.kind === 'question'),
    );
    const rest = trace.slice(pause).filter(({ turn }) => turn.owner === id);
    const first = trace[start];
    if (first === undefined || pause < 0 || rest.length === 0) return [];
    const write = rest.find(({ turn }) => (turn.access?.writes.length ?? 0) > 0)?.turn;
    if (write === undefined) return [method];
    const { place, libraryPlace } = textOf(write);
    // If one line of the application sends both statements, the gap is inside a library.
    const line = place === textOf(first.turn).place ? libraryPlace : place;
    return line === null ? [method] : [method, `${write.label} ${line}`];
  });
}
