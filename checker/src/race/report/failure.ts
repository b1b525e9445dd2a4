/**
 * Builds the error that `race()` throws for a failure: a headline, a sequence diagram and replay
 * instructions.
 */

import { inspect } from 'node:util';
import type { SequenceDiagram } from '../../page/race-file.ts';
import type { FailedRun, Failure } from '../oracle/check-run.ts';
import type { Diagnosis } from '../oracle/diagnosis.ts';
import type { Judge } from '../oracle/judge.ts';
import { describeDifference } from './difference.ts';
import { isThrown, formatDiagram } from './diagram.ts';
import { formatValue } from '../engine/format-value.ts';
import { FINAL_CLIENT, formatCall } from '../engine/plan.ts';
import type { Invocation, Run } from '../engine/run.ts';

/**
 * Thrown when `race()` finds a failure. Pass its `replay` property to `race()` to reproduce the
 * failure.
 */
export class RaceError extends Error {
  override readonly name = 'RaceError';
  /** The replay string, or null if the call arguments cannot be serialized. */
  readonly replay: string | null;
  /**
   * Deprecated alias of `replay`.
   * @deprecated
   */
  readonly again: string | null;

  constructor(message: string, replay: string | null) {
    super(message);
    this.replay = replay;
    this.again = replay;
  }
}

const describeClient = (id: string): string =>
  /^s\d/.test(id)
    ? 'the setup'
    : id.startsWith(FINAL_CLIENT)
      ? 'the final client'
      : `client ${id.charAt(0)}`;

const describeCall = ({ plannedCall }: Invocation): string =>
  `${describeClient(plannedCall.id)}'s ${formatCall(plannedCall.call)}`;

const describeOutput = (output: unknown): string =>
  isThrown(output) ? `throws ${output.throws}` : `returns ${formatValue(output)}`;

export async function formatHeadline(
  judge: Judge,
  { run, fault }: FailedRun,
  withExpected = true,
): Promise<string> {
  switch (fault.kind) {
    case 'violation':
      return `not linearizable: ${describeViolation(await judge.diagnose(run, withExpected))}`;
    case 'stuck':
      return describeHang(run, fault, 'no pending event can unblock it');
    case 'endless':
      return describeHang(run, fault, 'it was still running at the step limit');
    case 'uncaught':
      return `uncaught error: ${String(fault.error)}`;
    case 'data':
      return `not linearizable: no valid sequential order of these calls writes this data: ${fault.differences?.slice(0, 3).map(describeDifference).join('; ')}.`;
    case 'invariant':
      return `the invariant does not hold: ${String(fault.error)}`;
  }
}

function describeHang({ history }: Run, { eventIndex = 0 }: Failure, reason: string): string {
  const invocation = history[eventIndex]?.input;
  const subject = invocation === undefined ? 'a call' : describeCall(invocation);
  return `${subject} should return but never does: ${reason}.`;
}

/**
 * Describes the result that makes the history non-linearizable and, if possible, the earlier call
 * that it contradicts.
 */
function describeViolation(diagnosis: Diagnosis): string {
  const {
    call,
    actual,
    allowed,
    earlierCall,
    differences: [first],
  } = diagnosis;
  const general = 'no valid sequential order of these calls produces these results.';
  if (call === null) return general;
  const isOpaque = (value: unknown): boolean => isThrown(value) || formatValue(value).endsWith('…');
  const part =
    first?.field && first.field !== 'throws' && [actual, ...allowed].some(isOpaque) ? first : null;
  let expected = formatMismatch(allowed, actual);
  if (part?.kind === 'value')
    expected = `${part.field} to be ${formatMismatch([part.expected], part.actual)}`;
  else if (part) expected = `another result: ${describeDifference(part)}`;
  if (!diagnosis.isOnlySuspect)
    return `${general} With the calls in the order they returned, the first mismatch is ${describeCall(call)}: expected ${expected}.`;
  const conflict =
    earlierCall === null
      ? ', which is impossible in any valid sequential order of these calls'
      : ` although ${formatCall(earlierCall.plannedCall.call)} had already completed`;
  const outcome =
    part && !isThrown(actual)
      ? `returns {${part.field}: ${formatValue(part.actual)}, …}`
      : describeOutput(actual);
  return `${describeCall(call)} ${outcome}${conflict}.${allowed.length === 0 ? '' : ` Expected ${expected}.`}`;
}

/** Formats results as "2 or 3, but got 1". Prints them in full if their short forms look the same. */
function formatMismatch(allowed: readonly unknown[], actual: unknown): string {
  const isAmbiguous = new Set([...allowed, actual].map(formatValue)).size <= allowed.length;
  const format = (output: unknown): string => {
    if (isThrown(output)) return `an exception (${output.throws})`;
    return isAmbiguous
      ? inspect(output, { depth: null, compact: true, breakLength: Infinity, maxArrayLength: null })
      : formatValue(output);
  };
  return `${allowed.map(format).sort().join(' or ')}, but got ${format(actual)}`;
}

export interface FailureReport {
  readonly headline: string;
  readonly cause: string | null;
  readonly diagram: SequenceDiagram;
  readonly replay: string | null;
  /** The file in which the failure was saved, or null if it was not saved. */
  readonly file: string | null;
  readonly seed: number;
  readonly notes: readonly string[];
}

export function createRaceError({
  headline,
  cause,
  diagram,
  replay,
  file,
  seed,
  notes,
}: FailureReport): RaceError {
  const replayHint =
    replay === null
      ? `To reproduce, add  seed: ${seed}  to this test (the call arguments cannot be saved)`
      : `To reproduce, add  replay: ${toStringLiteral(replay)}  to this test`;
  const savedFileHint =
    file === null
      ? ''
      : `, or commit the saved failure: ${file}\nview: npx porcupine-ts page ${file}`;
  const body =
    cause === null
      ? [formatDiagram(diagram), ...notes]
      : [cause, formatDiagram(diagram), notes.join('\n')];
  const parts = [headline, ...body, `${replayHint}${savedFileHint}`].filter((part) => part !== '');
  return new RaceError(parts.join('\n\n'), replay);
}

/** Formats text as a single-quoted string literal that can be pasted into a test. */
const toStringLiteral = (text: string): string =>
  `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'").replaceAll('\n', '\\n')}'`;
