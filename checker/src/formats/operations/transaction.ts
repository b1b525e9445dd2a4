/**
 * Parses multi-register transactions, which are lists of steps: `[[:read :x nil] [:write :y 2]]` in
 * Knossos, `[[:r :x nil] [:w :y 2]]` in Jepsen and Maelstrom, and `[["r", "x", null]]` in JSON.
 */

import type { Scalar } from '../../internal/index.ts';
import { describeValue, PhraseError } from './payload.ts';
import type { OperationPayload } from './payload.ts';
import { formatEdn, isList, ednToScalar, nameOf } from '../syntax/edn.ts';
import type { Edn } from '../syntax/edn.ts';

interface Step {
  readonly isRead: boolean;
  readonly key: string;
  readonly value: Scalar | null;
}

/**
 * Parses a transaction. `response` is undefined if the transaction did not complete successfully. A
 * read of nil is dropped if `ignoreNilRead` returns true. Returns null if no steps remain.
 */
export function parseTransaction(
  request: Edn,
  response: Edn | undefined,
  ignoreNilRead: () => boolean,
): OperationPayload | null {
  const hasResult = response !== undefined;
  const allSteps = hasResult ? mergeResponse(parseSteps(request), response) : parseSteps(request);
  const isIgnored = ({ isRead, value }: Step): boolean =>
    hasResult && isRead && value === null && ignoreNilRead();
  const steps = allSteps.filter((step) => !isIgnored(step));
  if (steps.length === 0) return null;
  const common = { key: null, hasResult };
  if (new Set(steps.map(({ key }) => key)).size < steps.length) {
    return { ...common, ...encodeOrderedSteps(steps), f: 'txn' };
  }
  const reads = steps.filter(({ isRead }) => isRead);
  const values = valuesOf(steps.filter(({ isRead }) => !isRead));
  const keys = reads.map(({ key }) => key);
  const result = hasResult ? valuesOf(reads) : null;
  if (keys.length === steps.length) return { ...common, f: 'read', argument: keys, result };
  if (keys.length === 0) return { ...common, f: 'write', argument: values, result };
  return { ...common, f: 'txn', argument: [keys, values], result };
}

/** Whether `value` is a non-empty list of transaction steps. */
export function isTransaction(value: Edn): boolean {
  return isList(value) && value.length > 0 && value.every((step) => stepKind(step) !== undefined);
}

function valuesOf(steps: readonly Step[]): Readonly<Record<string, Scalar | null>> {
  return Object.fromEntries(steps.map(({ key, value }) => [key, value]));
}

/**
 * Encodes the steps in order, which matters when a transaction accesses a register more than once.
 */
function encodeOrderedSteps(steps: readonly Step[]): Pick<OperationPayload, 'argument' | 'result'> {
  const argument = steps.map(({ isRead, key, value }) => (isRead ? ['r', key] : ['w', key, value]));
  const readResults = steps.flatMap(({ isRead, value }, index) => (isRead ? [[index, value]] : []));
  return { argument, result: Object.fromEntries(readResults) as OperationPayload['result'] };
}

/**
 * Combines the requested steps with the values in the response. Throws `PhraseError` if the steps
 * do not match.
 */
function mergeResponse(request: readonly Step[], response: Edn): readonly Step[] {
  if (response === null && !request.some(({ isRead }) => isRead)) return request;
  const responseSteps = parseSteps(response);
  const isSame =
    request.length === responseSteps.length &&
    responseSteps.every(
      (step, index) => step.key === request[index]?.key && step.isRead === request[index]?.isRead,
    );
  if (!isSame)
    throw new PhraseError(
      'a response to a different transaction',
      'the same steps as in the invocation',
    );
  return responseSteps.map((step, index) => {
    const value = request[index]?.value ?? null;
    if (step.isRead || value === null || value === step.value) return step;
    if (step.value === null) return { ...step, value };
    const conflict = `a write of ${describeValue(value)} whose response reports a write of ${describeValue(step.value)}`;
    throw new PhraseError(conflict, 'the same value in the invocation and the response');
  });
}

function parseSteps(value: Edn): Step[] {
  if (!isList(value))
    throw new PhraseError(formatEdn(value).slice(0, 40), 'a list of reads or writes');
  return value.map(parseStep);
}

const STEP_KINDS: ReadonlyMap<string, 'read' | 'write' | 'append'> = new Map([
  ['read', 'read'],
  ['r', 'read'],
  ['write', 'write'],
  ['w', 'write'],
  ['append', 'append'],
]);

/** Returns the kind of a step, or undefined if the value is not a step. */
function stepKind(step: Edn): 'read' | 'write' | 'append' | undefined {
  if (!isList(step) || step.length < 2 || step.length > 3) return undefined;
  return STEP_KINDS.get(nameOf(step[0])?.toLowerCase() ?? '');
}

function parseStep(value: Edn): Step {
  const name = stepKind(value);
  const [, key = null, stepValue = null] = isList(value) ? value : [];
  if (name === 'append') {
    const found = `${formatEdn(value).slice(0, 40)}, which appends to a list`;
    throw new PhraseError(
      found,
      'reads and writes of registers; to check a list-append history, use --isolation',
    );
  }
  if (name === undefined || key === null) {
    throw new PhraseError(formatEdn(value).slice(0, 40), '[:read key value] or [:write key value]');
  }
  return { isRead: name === 'read', key: encodeKeyName(key), value: ednToScalar(stepValue) };
}

/**
 * Encodes a key as a string such that distinct keys stay distinct. Ordinary keywords lose their
 * leading colon.
 */
export function encodeKeyName(key: Edn): string {
  if (typeof key === 'string') {
    return /^(?:[A-Za-z]\S*$|-?\d|[:[{(#"'])/.test(key) ? JSON.stringify(key) : key;
  }
  const text = String(ednToScalar(key));
  return /^:(?!true$|false$)[A-Za-z]/.test(text) ? text.slice(1) : text;
}
