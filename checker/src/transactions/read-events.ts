/** Validates the events of a history and pairs them into transactions. */

import { HistoryError } from '../history-error.ts';
import type { Scalar } from '../models/scalar.ts';
import { NONE, STATUS, TransactionLog } from './log.ts';
import { formatStep } from './text.ts';
import type { MicroOperation, TransactionEvent } from './types.ts';

interface Entry {
  readonly event: TransactionEvent;
  readonly index: number;
}

const STATUS_BY_TYPE = { ok: STATUS.committed, info: STATUS.indeterminate, fail: STATUS.aborted };

const placeOf = (line: number | null | undefined, index: number | null): string =>
  typeof line === 'number' ? `line ${line}` : `event ${index}`;

const errorAt = ({ event, index }: Entry, problem: string): HistoryError =>
  new HistoryError(`${placeOf(event?.line, index)}: ${problem}`, index);

export const isScalar = (value: unknown): boolean =>
  typeof value === 'string' ||
  typeof value === 'boolean' ||
  (typeof value === 'number' && !Number.isNaN(value));

/** Returns the problem with a step, or null. It also records which workload the step belongs to. */
function findStepProblem(log: TransactionLog, step: MicroOperation): string | null {
  if (
    !Array.isArray(step) ||
    step.length > 3 ||
    !isScalar(step[1]) ||
    !(step[0] === 'r' || step[0] === 'append' || step[0] === 'w')
  )
    return 'is not a step; expected [r key result], [append key element] or [w key value]';
  const [action, , value] = step;
  if (action === 'r' && (value === undefined || value === null)) return null;
  const isListRead = action === 'r' && Array.isArray(value);
  if (isListRead ? !value.every(isScalar) : !isScalar(value))
    return 'has an invalid value; expected numbers, strings or booleans, because null means that a key is absent';
  const isList = action === 'append' || isListRead;
  if (isList && log.initial !== null)
    return 'belongs to a list, but only registers can have an initial value; record a first transaction that appends the initial elements';
  if (action === 'w' && value === log.initial)
    return 'writes the initial value; write another one, so that a read identifies its write';
  if ((log.isList ??= isList) === isList) return null;
  return `belongs to a ${isList ? 'list' : 'register'}, but earlier steps belong to ${isList ? 'registers' : 'lists'}; check the two workloads separately`;
}

function validSteps(log: TransactionLog, entry: Entry): readonly MicroOperation[] {
  const steps = entry.event.value;
  if (!Array.isArray(steps))
    throw errorAt(
      entry,
      'the value is not a list of steps, such as [[r key result] [w key value]]',
    );
  for (const step of steps as readonly MicroOperation[]) {
    const problem = findStepProblem(log, step);
    if (problem !== null) throw errorAt(entry, `${JSON.stringify(step)?.slice(0, 60)} ${problem}`);
  }
  return steps;
}

const isSameStep = (request: MicroOperation, response: MicroOperation | undefined): boolean =>
  request[0] === response?.[0] &&
  request[1] === response[1] &&
  (request[0] === 'r' || request[2] === response[2]);

function addTransaction(
  log: TransactionLog,
  invocation: Entry | undefined,
  completion: Entry | undefined,
): void {
  const entry = (completion ?? invocation) as Entry;
  const { type, process, line = NONE } = entry.event;
  const requested = invocation?.event.value;
  const steps = type === 'ok' || !requested ? validSteps(log, entry) : requested;
  const unanswered = type === 'ok' && steps.find((step) => step[2] === undefined);
  if (unanswered)
    throw errorAt(
      entry,
      `the committed read of key ${unanswered[1]} has no result; record the value, or nil (null) if the key was absent`,
    );
  // A read-only transaction may choose its keys as it runs.
  if (
    requested &&
    (requested.length > 0 || steps.some(([action]) => action !== 'r')) &&
    (steps.length !== requested.length ||
      !requested.every((step, index) => isSameStep(step, steps[index])))
  )
    throw errorAt(
      entry,
      `the steps differ from those of the invocation at ${placeOf(invocation.event.line, invocation.index)}`,
    );
  const status = type === 'invoke' ? STATUS.indeterminate : STATUS_BY_TYPE[type];
  const header = {
    process: process ?? undefined,
    status,
    line,
    invokeIndex: invocation?.index ?? NONE,
    completeIndex: completion?.index ?? NONE,
  };
  const repeated = log.add(header, steps);
  if (repeated === NONE) return;
  const owner = log.stepOwner.get(repeated);
  const other = placeOf(
    log.line.get(owner) === NONE ? null : log.line.get(owner),
    Math.max(log.completeIndex.get(owner), log.invokeIndex.get(owner)),
  );
  throw errorAt(
    entry,
    `${formatStep(log.step(repeated))} also occurs at ${other}; write each value to a key only once, also in a retry, so that a read identifies its write`,
  );
}

/** Returns the text that a number shares with its digits, and a keyword with its name. */
const spellingOf = (value: unknown): string => String(value).replace(/^(?::|#N )/, '');

function mixedTypesError(
  log: TransactionLog,
  step: number,
  noun: string,
  pair: readonly unknown[],
): HistoryError {
  const { line, completeIndex, invokeIndex } = log.transaction(log.stepOwner.get(step));
  const index = completeIndex ?? invokeIndex ?? 0;
  const [found, other] = pair.map((value) =>
    /^(?::|#N )/.test(String(value)) ? String(value) : JSON.stringify(value),
  );
  return new HistoryError(
    `${placeOf(line, index)}: the ${noun} ${found} is also recorded as ${other}; use one type for it in every step`,
    index,
  );
}

/** Throws HistoryError if two keys differ only in type, because reads would seem to miss writes. */
function rejectMixedKeys(log: TransactionLog): void {
  const keys = new Map<string, Scalar>();
  for (const [id, key] of log.keys.items.entries()) {
    const other = keys.get(spellingOf(key));
    keys.set(spellingOf(key), key);
    if (other === undefined) continue;
    let step = 0;
    while (log.stepKey.get(step) !== id) step++;
    throw mixedTypesError(log, step, 'key', [key, other]);
  }
}

/** Throws HistoryError if the unwritten `value` of a read differs only in type from a written one. */
export function rejectMixedValue(log: TransactionLog, read: number, value: unknown): void {
  const written = log.values.items.filter(
    (_, id) => log.findWrite(log.stepKey.get(read), id) !== NONE,
  );
  const other = [log.initial, ...written].find(
    (each) => each !== null && spellingOf(each) === spellingOf(value),
  );
  if (other !== undefined) throw mixedTypesError(log, read, 'value', [value, other]);
}

/** Throws HistoryError for a malformed event. */
export function readEvents(
  events: Iterable<TransactionEvent>,
  initial: Scalar | null,
): TransactionLog {
  const log = new TransactionLog(initial);
  const pending = new Map<unknown, Entry>();
  let index = 0;
  for (const event of events) {
    const entry = { event, index: index++ };
    if (event?.type !== 'invoke' && !Object.hasOwn(STATUS_BY_TYPE, event?.type))
      throw errorAt(
        entry,
        'the type must be invoke, ok, fail or info; record the start and the end of a transaction as separate events',
      );
    const invocation = pending.get(event.process);
    if (event.type !== 'invoke') {
      pending.delete(event.process);
      addTransaction(log, invocation, entry);
      continue;
    }
    if (invocation !== undefined)
      throw errorAt(
        entry,
        `the transaction at ${placeOf(invocation.event.line, invocation.index)} is still in progress; give concurrent transactions different processes`,
      );
    validSteps(log, entry);
    pending.set(event.process, entry);
  }
  for (const invocation of pending.values()) addTransaction(log, invocation, undefined);
  rejectMixedKeys(log);
  return log;
}
