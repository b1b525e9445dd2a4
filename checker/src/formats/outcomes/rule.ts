/**
 * The rule that turns the status, error and flags of one response into an outcome.
 *
 * An ambiguous outcome has a weak reading, which allows whatever any of its meanings allows, and may
 * have a strong one, which allows only what all of them allow. Both are bounds for one operation, so
 * they hold for any combination of meanings in a file. An error alone never proves that a write had
 * no effect, so that is not among its meanings.
 */

import type { ReadOptions } from '../history-file.ts';
import { READ_OPERATIONS, TAKE_OPERATIONS } from '../jepsen/infer.ts';
import type { Outcome } from './option.ts';
import { EXCEPTION, isFailure, meaningOf } from './spellings.ts';
import type { Meaning, Report, Role } from './spellings.ts';

export interface Response {
  readonly f: string;
  readonly key: string;
  /** The type of a Jepsen event. */
  readonly type?: string;
  readonly reports: readonly Report[];
  /** Whether the event follows Jepsen's conventions, by which a failure shows nothing. */
  readonly isJepsen?: boolean;
  /** Whether the response has a flag that is true elsewhere, so that false is not an unused field. */
  readonly usesFlag?: boolean;
  /** Whether other updates show how the file writes "no error", so that any other text is one. */
  readonly knowsNoError?: boolean;
  /** Whether there is a result. A default value is not the result of a read. */
  readonly hasValue: boolean;
  /** A text in place of a read's result. If the read failed, it is the reason. */
  readonly detail?: string | undefined;
  readonly at: number;
}

/** Operations whose result says whether their precondition held. */
export const CONDITIONAL_OPERATIONS =
  'cas acquire release lock unlock renew claim finish transfer contains remove'.split(' ');

/**
 * `unset` is a flag for a missing key. It counts only if nothing reports a failure, because it is
 * also the default of a field. `code` is a number, which yields to a known text.
 */
export type Signal =
  | Exclude<Meaning, 'true' | 'info' | 'timeout'>
  | 'unset'
  | 'unclear'
  | 'code'
  | 'remark';

/** The signals of true and false in each role. */
const BOOLEANS: Readonly<
  Record<Exclude<Role, 'reason' | 'result' | 'remark'>, readonly [Signal, Signal]>
> = {
  status: ['ok', 'false'],
  flag: ['ok', 'false'],
  swapped: ['ok', 'false'],
  error: ['error', 'none'],
  timeout: ['unknown', 'none'],
  found: ['ok', 'unset'],
  missing: ['unset', 'none'],
};

/** Operations other than reads for which false is an ordinary result. */
const RETURNS_DATA = ['add', 'remove', 'contains', 'delete', 'swap'];

const isQuery = (f: string): boolean => READ_OPERATIONS.includes(f) || TAKE_OPERATIONS.includes(f);

/** Returns the answer that an operation gives by failing, if it has one. */
export function negativeAnswer(f: string): Outcome | undefined {
  if (isQuery(f)) return 'missing';
  return CONDITIONAL_OPERATIONS.includes(f) ? 'refused' : f === 'delete' ? 'ok' : undefined;
}

/** A field beside the value of an event is data, unless it can only be the answer of an update. */
function signalOfResult(text: string, f: string): Signal {
  const meaning = meaningOf(text);
  if (isQuery(f) || RETURNS_DATA.includes(f)) return 'none';
  if (negativeAnswer(f) !== 'refused') return text === 'false' ? text : 'none';
  if (meaning === 'false') return text === '0' && f !== 'cas' ? 'none' : meaning;
  return isFailure(meaning) ? 'false' : 'none';
}

export function signalOf([role, text]: Report, f: string, key: string): Signal {
  if (role === 'unclear') return role;
  if (role === 'omitted') return 'false';
  if (role === 'swapped' && f !== 'cas' && f !== 'swap') return 'none';
  const isNumber = /^-?\d+(?:\.\d+)?$/.test(text);
  const meaning = meaningOf(text, key);
  if (role === 'result') return signalOfResult(text, f);
  if (role === 'remark') return !isNumber && isFailure(meaning) ? role : 'none';
  if (role === 'reason') return meaning === undefined || isFailure(meaning) ? 'remark' : 'none';
  const isPresence = role === 'found' || role === 'missing';
  if (meaning === 'none' || (isPresence && !isQuery(f))) return 'none';
  if (meaning === 'true' || meaning === 'false') {
    if (isNumber && (role === 'status' || (role === 'error' && meaning === 'true'))) return 'code';
    return BOOLEANS[role][meaning === 'true' ? 0 : 1];
  }
  // A number in such a column is the time limit of the call.
  if (role === 'timeout' && /^\d/.test(text)) return 'none';
  if (role === 'error' && meaning === 'ok') return 'none';
  if (role === 'error' && meaning === 'fail') return f === 'cas' ? 'unclear' : 'error';
  if (meaning === 'empty') return TAKE_OPERATIONS.includes(f) ? 'missing' : 'unclear';
  if (meaning === 'refused' && negativeAnswer(f) !== 'refused') return 'unknown';
  if (meaning === 'info' || meaning === 'timeout') return 'unknown';
  if (meaning !== undefined) return meaning;
  if (negativeAnswer(f) === undefined && EXCEPTION.test(text)) return 'error';
  return isNumber ? 'code' : 'unclear';
}

/** The first report of each signal in a response. */
export type Signals = Partial<Record<Signal, Report>>;

export interface Ambiguity {
  readonly cause: Signal;
  readonly weak: Outcome;
  /** Undefined if the meanings exclude each other, as the success and the refusal of a cas do. */
  readonly strong: Outcome | undefined;
}

export type Decision = Outcome | Ambiguity;

export function ambiguity(cause: Signal, strong?: Outcome, weak: Outcome = 'unknown'): Ambiguity {
  return { cause, weak, strong };
}

const answerIn = (found: Signals): Signal | undefined =>
  found.missing ? 'missing' : found.refused && 'refused';

/** Returns the signal of a text that is not understood, unless a known text outweighs it. */
function unclearIn(found: Signals): Signal | undefined {
  if (found.unclear) return 'unclear';
  return answerIn(found) ? undefined : found.code && 'code';
}

/** Decides a response that reports an error, which may be the operation's negative answer. */
function decideError({ f, hasValue }: Response, found: Signals, weak: Outcome): Decision {
  const negative = negativeAnswer(f);
  const answer = answerIn(found);
  const unclear = unclearIn(found);
  if (negative === undefined) return weak;
  if (found.unknown) return answer ? ambiguity('unknown', negative, weak) : weak;
  if (answer && hasValue && isQuery(f)) return ambiguity(answer, undefined, weak);
  if (unclear) return ambiguity(unclear, negative, weak);
  if (answer) return negative;
  return found.unset ? ambiguity('unset', negative, weak) : weak;
}

/** Decides a response whose type or status says that it failed. */
function decideFailure(response: Response, found: Signals, { failures }: ReadOptions): Decision {
  const { f, type } = response;
  const answer = answerIn(found);
  const isObservable = failures !== 'ignored' && (isQuery(f) || f === 'cas');
  const reason = found.unknown
    ? 'unknown'
    : (unclearIn(found) ?? (answer ? undefined : found.error && 'error'));
  // Only Jepsen defines a failure as having had no effect. Other harnesses include timeouts.
  if (type !== 'fail' && reason && !READ_OPERATIONS.includes(f)) {
    const mayBeAnswer = isObservable && (answer ?? unclearIn(found));
    return ambiguity(reason, mayBeAnswer ? negativeAnswer(f) : 'fail');
  }
  // A transaction that is aborted has no effect, but a request that is aborted may still have one.
  if (
    /^\W*aborted\W*$/i.test(found.fail?.[1] ?? '') &&
    type !== 'fail' &&
    !READ_OPERATIONS.includes(f) &&
    !answer
  )
    return ambiguity('fail', 'fail');
  if (!isObservable) return 'fail';
  if (f === 'cas' && failures === 'observed' && !reason) return 'refused';
  return decideError(response, found, 'fail');
}

/** Decides a response in which nothing states a failure for certain. */
function decideSuccess({ f, type, hasValue }: Response, found: Signals): Decision {
  const unclear = unclearIn(found);
  if (found.unset && hasValue) return ambiguity('unset');
  const cause = found.unknown
    ? 'unknown'
    : (unclear ?? (found.error ? 'error' : found.false && 'false'));
  if (cause === undefined) return found.unset ? 'missing' : 'ok';
  if (isQuery(f)) return ambiguity(cause, hasValue ? 'ok' : 'missing');
  // Unlike an error, a status may say that an update had no effect.
  if (found.unclear?.[0] === 'status' || found.code?.[0] === 'status') return ambiguity(cause);
  if (negativeAnswer(f) !== 'refused' || cause === 'unknown') return ambiguity(cause, 'ok');
  if (found.false) return ambiguity(cause, type === 'ok' ? undefined : 'refused');
  return ambiguity(cause, hasValue ? 'ok' : undefined);
}

/** Decides a response that states its success. Another field can contradict that, but not undo it. */
function decideStatedSuccess(response: Response, found: Signals, options: ReadOptions): Decision {
  const { f, type, hasValue, isJepsen } = response;
  if (isQuery(f) && hasValue) return found.unset ? ambiguity('unset') : 'ok';
  const answer = answerIn(found);
  if (answer && negativeAnswer(f) !== undefined) return decideError(response, found, 'unknown');
  // Jepsen reads only the type of an event.
  if (isJepsen && !found.false) return found.unset ? 'missing' : 'ok';
  if (answer) return ambiguity(answer, 'ok');
  if (!found.fail) return decideSuccess(response, found);
  // The request of a cas may succeed while its comparison fails.
  return type === undefined && negativeAnswer(f) === 'refused'
    ? decideFailure(response, found, options)
    : ambiguity('fail');
}

/** Whether a status has the given meaning. */
export const hasStatus = ({ reports }: Response, meaning: Meaning): boolean =>
  reports.some(([role, text]) => role === 'status' && meaningOf(text) === meaning);

const statesIndeterminate = (response: Response): boolean =>
  hasStatus(response, 'info') ||
  hasStatus(response, 'timeout') ||
  response.reports.some(([role, text]) => role === 'timeout' && meaningOf(text) === 'true');

export const statesSuccess = ({ type }: Response, found: Signals): boolean =>
  type === undefined ? found.ok !== undefined : type === 'ok';

/** Decides a response that states neither success nor failure, from its errors and flags. */
function decideUnstated(response: Response, found: Signals): Decision {
  const { f, usesFlag, knowsNoError } = response;
  if (found.unknown && statesIndeterminate(response)) return 'unknown';
  const isFalse = usesFlag && found.false && negativeAnswer(f) === undefined;
  const isError = knowsNoError && found.unclear?.[0] === 'error' && !isQuery(f);
  return answerIn(found) || found.unknown || found.error || isFalse || isError
    ? decideError(response, found, 'unknown')
    : decideSuccess(response, found);
}

/** A remark can only add an ambiguity: the strong reading is at least as strict as it is without one. */
function applyRemark({ f, key, hasValue }: Response, found: Signals, decision: Decision): Decision {
  if (found.remark === undefined || found.unknown) return decision;
  const meaning = meaningOf(found.remark[1], key);
  const isAnswer = isQuery(f) && !hasValue && (meaning === 'missing' || meaning === 'empty');
  if (decision === 'ok') return isAnswer ? decision : ambiguity('remark', decision);
  const isUnchecked = decision === 'unknown' || decision === 'fail';
  return isAnswer && isUnchecked ? ambiguity('remark', 'missing', decision) : decision;
}

export function decide(response: Response, found: Signals, options: ReadOptions): Decision {
  const { type } = response;
  if (type === 'info') return 'unknown';
  if (statesSuccess(response, found)) return decideStatedSuccess(response, found, options);
  const decision =
    type === 'fail' || found.fail
      ? decideFailure(response, found, options)
      : decideUnstated(response, found);
  return applyRemark(response, found, decision);
}
