// Reduces predicate reads, inserts and deletes to list-append steps. Each row changes at most once:
// the row 0 of a group is deleted, and any other row is inserted. A row is therefore a list with at
// most one element, and a predicate read shows the version of every row, including the absent ones.
//
// Source: Adya, "Weak consistency" (1999), where these versions form a predicate's version set.

import type { IsolationLevel, TransactionAnomaly, TransactionEvent } from 'linlab/porcupine';
import type { MicroOperation } from 'linlab/porcupine/internal';
import type { RecordedStep } from './steps.ts';

export interface StepEvent {
  readonly process: number;
  readonly type: TransactionEvent['type'];
  readonly steps: readonly RecordedStep[];
}

/** A step that may have changed a row. `element` identifies it in the row's list. */
interface Change {
  readonly element: number;
  readonly outcome: StepEvent['type'];
}

const rowKey = (group: unknown, id: unknown): string =>
  `row ${Number(id)} of group ${Number(group)}`;
const ROW_KEY = /row -?\d+ of group \d+/;
const isInitialRow = (key: string): boolean => key.startsWith('row 0 ');

/** Returns the element that a reader of a changed row has observed, or undefined if several are possible. */
function elementOf(changes: readonly Change[]): number | undefined {
  for (const outcome of ['ok', 'info', 'fail']) {
    const [first, second] = changes.filter((change) => change.outcome === outcome);
    if (first !== undefined) return second && outcome !== 'fail' ? undefined : first.element;
  }
  return -1;
}

/** Returns the events with only reads and appends, at the same indices. */
export function toListEvents(
  events: readonly StepEvent[],
  isolation: IsolationLevel,
): TransactionEvent[] {
  const invocations = new Map<number, number>();
  const completions = new Map<number, StepEvent>();
  const starts = events.map((event, index) => {
    if (event.type === 'invoke') invocations.set(event.process, index);
    const start = invocations.get(event.process) ?? index;
    const steps = event.type === 'ok' ? event.steps : (events[start]?.steps ?? []);
    completions.set(start, {
      ...event,
      steps,
      type: event.type === 'invoke' ? 'info' : event.type,
    });
    return start;
  });
  const groups = new Map<unknown, Map<unknown, Change[]>>();
  const rowsOf = (group: unknown): Map<unknown, Change[]> =>
    groups.get(group) ?? (groups.set(group, new Map([[0, []]])) && rowsOf(group));
  const elementAt = (start: number, index: number): number => start + index * events.length;
  for (const [start, { type: outcome, steps }] of completions) {
    for (const [index, [action, group, value]] of steps.entries()) {
      const change = { element: elementAt(start, index), outcome };
      if (action === 'insert') rowsOf(group).set(value, [change]);
      if (action === 'delete' && value !== 0) rowsOf(group).get(0)?.push(change);
    }
  }
  const read = (group: unknown, id: unknown, changeCount: number): MicroOperation[] => {
    const element = changeCount === 0 ? 0 : elementOf(rowsOf(group).get(id) ?? []);
    // Adya's repeatable read allows phantoms, so a missed insert implies no order there.
    const isPhantom = isolation === 'repeatable-read' && id !== 0 && changeCount === 0;
    if (element === undefined || isPhantom) return [];
    return [['r', rowKey(group, id), Array<number>(changeCount).fill(element)]];
  };
  const translate = (step: RecordedStep, element: number): MicroOperation[] => {
    const [action, group, value] = step;
    if (action === 'rollback' || (action === 'select' && value === null)) return [];
    if (action === 'insert') return [['append', rowKey(group, value), element]];
    if (action === 'delete' && value === 0) return read(group, 0, 1);
    if (action === 'delete') return [...read(group, 0, 0), ['append', rowKey(group, 0), element]];
    if (action !== 'select') return [step as MicroOperation];
    const ids = value as readonly unknown[];
    const changeCount = (id: unknown): number =>
      Math.abs(ids.filter((each) => each === id).length - Number(id === 0));
    // A statement reads its rows in no known order. With the changed rows last, none seems to vanish.
    return [...new Set([...rowsOf(group).keys(), ...ids])]
      .toSorted((a, b) => changeCount(a) - changeCount(b))
      .flatMap((id) => read(group, id, changeCount(id)));
  };
  const translated = new Map(
    [...completions].map(([start, { steps }]) => [
      start,
      steps.flatMap((step, index) => translate(step, elementAt(start, index))),
    ]),
  );
  return events.map(({ process, type }, index) => {
    const value = translated.get(starts[index] ?? index);
    return { process, type, value: type === 'ok' || type === 'invoke' ? value : null };
  });
}

const verbFor = (row: string): string => (isInitialRow(row) ? 'deleted' : 'inserted');

function summarize(name: string, row: string): string {
  const fact = `T1 found that ${row} had been ${verbFor(row)}`;
  const summaries: Readonly<Record<string, string>> = {
    G1a: `${fact}, but T2 aborted.`,
    'never-written': `${fact}, but no transaction did that.`,
    'future-read': `${fact}, before it did that itself.`,
    'duplicate-element': `T1 selected ${row} twice in one statement.`,
    'lost-update': `T1 and T2 both deleted ${row}.`,
  };
  return summaries[name] ?? `Two statements of T1 disagree on whether ${row} exists.`;
}

/** Restates an anomaly of `toListEvents` in terms of rows, under Hermitage's names G2 and PMP. */
export function describeRows(anomaly: TransactionAnomaly): TransactionAnomaly {
  let { name, title, summary } = anomaly;
  const dependencies = anomaly.dependencies.map((dependency) => {
    const { kind, key, from, to } = dependency;
    if (typeof key !== 'string' || !ROW_KEY.test(key)) return dependency;
    if (kind === 'rw' && !isInitialRow(key) && name.startsWith('G2-item')) {
      name = name.replace('-item', '');
      title = `${name} (write skew on a predicate)`;
    }
    const sentence =
      kind === 'rw'
        ? `T${from + 1} did not see that T${to + 1} ${verbFor(key)} ${key}.`
        : `T${to + 1} saw that T${from + 1} ${verbFor(key)} ${key}.`;
    return { ...dependency, sentence };
  });
  const row = ROW_KEY.exec(summary)?.[0];
  if (row !== undefined) summary = summarize(name, row);
  if (row !== undefined && name === 'internal') {
    name = 'PMP';
    title = 'PMP (phantom)';
  }
  return { ...anomaly, name, title, summary, dependencies };
}

/** Returns whether statements looked for the initial rows, and none ever found one. */
export function lacksInitialRows(events: readonly StepEvent[]): boolean {
  const steps = events.flatMap((event) => (event.type === 'ok' ? event.steps : []));
  const found = steps.flatMap(([action, , value]) => {
    if (action === 'select') return (value as unknown[]).includes(0);
    return action === 'delete' ? value === 1 : [];
  });
  const isCertain = events.every(({ type }) => type !== 'info');
  return isCertain && found.length > 0 && !found.includes(true);
}
