/**
 * Transactions over several registers as lists of steps: `[[:read :x nil] [:write :y 2]]` of Knossos,
 * `[[:r :x nil] [:w :y 2]]` of Jepsen and Maelstrom, `[["r", "x", null]]` in JSON. Called by
 * jepsen-words.ts.
 */

import type { Scalar } from '../index.ts';
import { found, PhraseError } from './phrase.ts';
import type { Phrase } from './phrase.ts';
import { ednText, isList, scalarOf } from './edn.ts';
import type { Edn } from './edn.ts';

interface Step {
  readonly isRead: boolean;
  readonly key: string;
  readonly value: Scalar | null;
}

/**
 * The phrase of a transaction, or null for one that neither asks nor changes anything. `told` is what
 * it answered, undefined for no answer. A read of nil is left out if `ignoreNilRead` returns true.
 */
export function transaction(
  asked: Edn,
  told: Edn | undefined,
  ignoreNilRead: () => boolean,
): Phrase | null {
  const isAnswered = told !== undefined;
  const all = isAnswered ? answered(stepsOf(asked), told) : stepsOf(asked);
  const isSilent = ({ isRead, value }: Step): boolean =>
    isAnswered && isRead && value === null && ignoreNilRead();
  const steps = all.filter((step) => !isSilent(step));
  if (steps.length === 0) return null;
  const said = { key: null, isAnswered };
  if (new Set(steps.map(({ key }) => key)).size < steps.length) {
    return { ...said, ...stepByStep(steps), f: 'txn' };
  }
  const reads = steps.filter(({ isRead }) => isRead);
  const values = valuesOf(steps.filter(({ isRead }) => !isRead));
  const keys = reads.map(({ key }) => key);
  const answer = isAnswered ? valuesOf(reads) : null;
  if (keys.length === steps.length) return { ...said, f: 'read', given: keys, answer };
  if (keys.length === 0) return { ...said, f: 'write', given: values, answer };
  return { ...said, f: 'txn', given: [keys, values], answer };
}

/** Whether a value is the steps of a transaction, whatever the operation is called. */
export function isTransaction(value: Edn): boolean {
  return isList(value) && value.length > 0 && value.every((step) => nameOf(step) !== undefined);
}

function valuesOf(steps: readonly Step[]): Readonly<Record<string, Scalar | null>> {
  return Object.fromEntries(steps.map(({ key, value }) => [key, value]));
}

/** For a register that is met twice: the order of the steps counts. */
function stepByStep(steps: readonly Step[]): Pick<Phrase, 'given' | 'answer'> {
  const given = steps.map(({ isRead, key, value }) => (isRead ? ['r', key] : ['w', key, value]));
  const seen = steps.flatMap(({ isRead, value }, at) => (isRead ? [[at, value]] : []));
  return { given, answer: Object.fromEntries(seen) as Phrase['answer'] };
}

/** The steps as they were answered; they must be those that were asked. */
function answered(asked: readonly Step[], response: Edn): readonly Step[] {
  if (response === null && !asked.some(({ isRead }) => isRead)) return asked;
  const told = stepsOf(response);
  const isSame =
    asked.length === told.length &&
    told.every((step, at) => step.key === asked[at]?.key && step.isRead === asked[at]?.isRead);
  if (!isSame)
    throw new PhraseError('an answer to another transaction', 'the steps that were asked');
  return told.map((step, at) => {
    const value = asked[at]?.value ?? null;
    if (step.isRead || value === null || value === step.value) return step;
    if (step.value === null) return { ...step, value };
    const conflict = `a write of ${found(value)} that was answered as a write of ${found(step.value)}`;
    throw new PhraseError(conflict, 'the same value in both');
  });
}

function stepsOf(value: Edn): Step[] {
  if (!isList(value))
    throw new PhraseError(ednText(value).slice(0, 40), 'a list of reads or writes');
  return value.map(stepOf);
}

const NAMES: ReadonlyMap<string, 'read' | 'write' | 'append'> = new Map([
  ['read', 'read'],
  ['r', 'read'],
  ['write', 'write'],
  ['w', 'write'],
  ['append', 'append'],
]);

/** What a step does; undefined for what is no step. */
function nameOf(step: Edn): 'read' | 'write' | 'append' | undefined {
  if (!isList(step) || step.length < 2 || step.length > 3) return undefined;
  const [f = null] = step;
  if (typeof f === 'string') return NAMES.get(f);
  const isKeyword = f !== null && typeof f === 'object' && !isList(f) && f.kind === 'keyword';
  return isKeyword ? NAMES.get(f.name) : undefined;
}

function stepOf(value: Edn): Step {
  const name = nameOf(value);
  const [, key = null, held = null] = isList(value) ? value : [];
  if (name === 'append') {
    const found = `${ednText(value).slice(0, 40)}, which appends to a list`;
    throw new PhraseError(
      found,
      'reads and writes of registers; Elle checks list-append histories',
    );
  }
  if (name === undefined || key === null) {
    throw new PhraseError(ednText(value).slice(0, 40), '[:read key value] or [:write key value]');
  }
  return { isRead: name === 'read', key: nameOfKey(key), value: scalarOf(held) };
}

/** Keywords without their colon; different keys have different names. */
export function nameOfKey(key: Edn): string {
  if (typeof key === 'string') {
    return /^(?:[A-Za-z]\S*$|-?\d|[:[{(#"'])/.test(key) ? JSON.stringify(key) : key;
  }
  const text = String(scalarOf(key));
  return /^:(?!true$|false$)[A-Za-z]/.test(text) ? text.slice(1) : text;
}
