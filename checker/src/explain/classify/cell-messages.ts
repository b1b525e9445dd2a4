/**
 * Builds the explanation of a contradiction among operations on a single value (a cell). Each data
 * type supplies its own anomaly names and phrases.
 */

import type { Anomaly, CoreOperation, CoreView } from '../view.ts';
import { asRecorded, formatList, MAX_LISTED } from '../view.ts';
import type { Cell, CellConflict, Writer, CellValue } from './cell.ts';
import { findCellConflict } from './cell.ts';

export interface CellPhrases<I, O> {
  /** Returns the anomaly name for a contradiction. */
  name(conflict: CellConflict<I, O>, view: CoreView<I, O>): string;
  /** Describes an operation observing the value, such as "saw 1". */
  describeRead(reader: CoreOperation<I, O>, value: CellValue): string;
  /** Describes the cell holding the value, such as "the value was 1". */
  describeState(value: CellValue): string;
  /** Describes writing the value, as a verb phrase such as "set the value to 1". */
  describeWrite(value: CellValue): string;
  /** Describes several operations observing and replacing the value, such as "both matched 1". */
  describeConsumers(consumers: readonly CoreOperation<I, O>[], value: CellValue): string;
}

/** Classifies and explains the first contradiction found, if any. */
export function classifyCell<I, O>(
  cell: Cell<I, O>,
  phrases: CellPhrases<I, O>,
  view: CoreView<I, O>,
): Anomaly | undefined {
  const conflict = findCellConflict(cell, view);
  if (conflict === undefined) return undefined;
  return describeConflict(conflict, cell, phrases, view);
}

function describeConflict<I, O>(
  conflict: CellConflict<I, O>,
  cell: Cell<I, O>,
  phrases: CellPhrases<I, O>,
  view: CoreView<I, O>,
): Anomaly {
  const anomaly = phrases.name(conflict, view);
  switch (conflict.kind) {
    case 'never-made':
      return describeUnwrittenValue(conflict, cell, phrases, view);
    case 'moved-on':
      return { anomaly, sentences: describeStaleValue(conflict, phrases, view) };
    case 'no-way-back':
      return { anomaly, sentences: describeUnreachableValue(conflict, phrases, view) };
    case 'used-up':
      return { anomaly, sentences: describeOverconsumedValue(conflict, phrases, view) };
    case 'denied':
      return { anomaly, sentences: describeSpuriousFailure(conflict, phrases, view) };
    case 'back-again':
      return { anomaly, sentences: describeOrderCycle(conflict, phrases, view) };
  }
}

type ConflictOfKind<K, I, O> = Extract<CellConflict<I, O>, { readonly kind: K }>;

function describeUnwrittenValue<I, O>(
  conflict: ConflictOfKind<'never-made', I, O>,
  cell: Cell<I, O>,
  phrases: CellPhrases<I, O>,
  view: CoreView<I, O>,
): Anomaly {
  const { reader, value } = conflict;
  const couldHaveWritten = (input: I, call: number): boolean =>
    call <= reader.return && cell.canWrite(input, value);
  const failed = view.failed.find(({ input, call }) => couldHaveWritten(input, call));
  const first =
    `${view.tell(reader)} ${phrases.describeRead(reader, value)}, but initially ${phrases.describeState(cell.initial)}, ` +
    `and no earlier or concurrent operation could ${phrases.describeWrite(value)}.`;
  if (failed === undefined) return { anomaly: phrases.name(conflict, view), sentences: [first] };
  const second = `${view.tell(failed)} would explain this, but it is recorded as failed and must have no effect.`;
  return { anomaly: 'value-of-failed-write', sentences: [first, second] };
}

function describeStaleValue<I, O>(
  conflict: ConflictOfKind<'moved-on', I, O>,
  phrases: CellPhrases<I, O>,
  view: CoreView<I, O>,
): string[] {
  const { reader, superseder, value, writers, observer } = conflict;
  const { tell } = view;
  const first =
    `${tell(reader)} ${phrases.describeRead(reader, value)}, although ${tell(superseder)} had returned before it ` +
    `was called.`;
  const writePhrase = phrases.describeWrite(value);
  if (observer !== undefined)
    return [first, describeWriteEvidence(conflict, observer, phrases, view)];
  if (writers.length === 0) {
    const statePhrase = phrases.describeState(value);
    return [
      first,
      `Initially ${statePhrase}, but no operation could have restored that state before ${tell(reader)} returned.`,
    ];
  }
  if (writers.length > MAX_LISTED) {
    return [
      first,
      `Every operation that could ${writePhrase} had returned before ${tell(superseder)} was called.`,
    ];
  }
  const writerList = formatList(writers.map((writer) => tell(writer)));
  const second = `${writerList} had returned before ${tell(superseder)} was called, and no other operation could ${writePhrase} again.`;
  return [first, second];
}

/**
 * Explains, for a stale read, why every write of the stale value must have taken effect before the
 * operation that left a newer value.
 */
function describeWriteEvidence<I, O>(
  { superseder, value, writers }: ConflictOfKind<'moved-on', I, O>,
  observer: CoreOperation<I, O>,
  phrases: CellPhrases<I, O>,
  view: CoreView<I, O>,
): string {
  const { tell } = view;
  const writePhrase = phrases.describeWrite(value);
  const readPhrase = phrases.describeRead(observer, value);
  const orderClause = `had returned before ${tell(superseder)} was called`;
  const [writer] = writers;
  if (writer === undefined || writers.length > 1) {
    const conclusion = `every operation that could ${writePhrase} had already taken effect`;
    if (observer === superseder)
      return `The result of ${tell(superseder)} shows that ${conclusion}.`;
    return `The result of ${tell(observer)}, which ${orderClause}, shows that ${conclusion}.`;
  }
  const soleWriterClause = `Only ${describeWriter(writer, view)} could ${writePhrase}`;
  if (observer === superseder)
    return `${soleWriterClause}. ${tell(superseder)} ${readPhrase} and therefore took effect after that write.`;
  return `${soleWriterClause}. ${tell(observer)} ${readPhrase} and ${orderClause}, so that write had already taken effect.`;
}

function describeWriter<I, O>(writer: Writer<I, O>, view: CoreView<I, O>): string {
  return view.tell(writer.return === null ? asRecorded(view, writer) : writer);
}

function describeUnreachableValue<I, O>(
  { reader, superseder, value, newValue }: ConflictOfKind<'no-way-back', I, O>,
  phrases: CellPhrases<I, O>,
  { tell }: CoreView<I, O>,
): string[] {
  return [
    `${tell(reader)} ${phrases.describeRead(reader, value)}, although ${tell(superseder)} had returned before it ` +
      `was called.`,
    `After that operation ${phrases.describeState(newValue)}, and no concurrent or later operation could ` +
      `${phrases.describeWrite(value)} again.`,
  ];
}

function describeOverconsumedValue<I, O>(
  { consumers, value, writers, isInitial }: ConflictOfKind<'used-up', I, O>,
  phrases: CellPhrases<I, O>,
  view: CoreView<I, O>,
): string[] {
  const descriptions = consumers.map((consumer) => view.tell(consumer));
  const first = `${formatList(descriptions)} ${phrases.describeConsumers(consumers, value)}.`;
  const prefix = `Each of these operations changed that state, but the state occurred`;
  const [writer] = writers;
  if (writer === undefined) return [first, `${prefix} only once, as the initial state.`];
  const times = writers.length + (isInitial ? 1 : 0);
  if (times > 1) return [first, `${prefix} at most ${times} times.`];
  return [first, `${prefix} only once, after ${describeWriter(writer, view)}.`];
}

function describeSpuriousFailure<I, O>(
  { reader, source, value }: ConflictOfKind<'denied', I, O>,
  phrases: CellPhrases<I, O>,
  { tell }: CoreView<I, O>,
): string[] {
  const first = `${tell(reader)} failed, although ${phrases.describeState(value)} throughout the call.`;
  if (source === undefined) {
    return [
      first,
      `That was the initial state, and no earlier or concurrent operation could change it.`,
    ];
  }
  const second =
    `${tell(source)} had returned before ${tell(reader)} was called, and no operation could ` +
    `have changed the state in between.`;
  return [first, second];
}

function describeOrderCycle<I, O>(
  { first, second }: ConflictOfKind<'back-again', I, O>,
  phrases: CellPhrases<I, O>,
  { tell }: CoreView<I, O>,
): string[] {
  const a = phrases.describeState(first.beforeValue);
  const b = phrases.describeState(first.afterValue);
  return [
    `There was only one period in which ${a}, and only one in which ${b}.`,
    `${tell(first.before)} had returned before ${tell(first.after)} was called, so the periods ` +
      `occurred in that order.`,
    `But ${tell(second.before)} had returned before ${tell(second.after)} was called, which requires the opposite order.`,
  ];
}
