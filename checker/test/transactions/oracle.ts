/** Decides each isolation level by trying every execution of a small history. */

import type { IsolationLevel, TransactionEvent } from '../../src/index.ts';
import type { MicroOperation } from '../../src/transactions/types.ts';

interface Txn {
  readonly process: unknown;
  readonly isOk: boolean;
  readonly steps: readonly MicroOperation[];
  readonly call: number;
  readonly end: number;
}

type State = ReadonlyMap<unknown, unknown>;

function* permutations<T>(items: readonly T[]): Generator<T[]> {
  if (items.length === 0) yield [];
  for (const [index, item] of items.entries())
    for (const rest of permutations(items.toSpliced(index, 1))) yield [item, ...rest];
}

const subsets = <T>(items: readonly T[]): T[][] =>
  items.reduce<T[][]>((all, item) => all.flatMap((set) => [set, [...set, item]]), [[]]);

const show = (value: unknown) =>
  JSON.stringify(Array.isArray(value) && value.length === 0 ? null : (value ?? null));

function write(state: State, [action, key, value]: MicroOperation): State {
  if (action === 'r') return state;
  return new Map(state).set(
    key,
    action === 'w' ? value : [...((state.get(key) ?? []) as unknown[]), value],
  );
}

const stateAfter = (txns: readonly Txn[]): State =>
  txns.flatMap(({ steps }) => steps).reduce(write, new Map());

function readsFrom(snapshot: State, { steps, isOk }: Txn): boolean {
  let state = snapshot;
  return steps.every((step) => {
    state = write(state, step);
    return step[0] !== 'r' || !isOk || show(step[2]) === show(state.get(step[1]));
  });
}

const writesKey = ({ steps }: Txn, key: unknown) =>
  steps.some((step) => step[0] !== 'r' && step[1] === key);

/** Returns whether `a` must precede `b`, and be visible to it, at `level`. */
function mustPrecede(level: IsolationLevel, a: Txn, b: Txn): boolean {
  if (!a.isOk || a.end > b.call) return false;
  if (level === 'strict-serializable' || level === 'strong-snapshot-isolation') return true;
  return (level.startsWith('strong') || level === 'causal') && a.process === b.process;
}

/** Each read returns some committed version. A register's reader need not see its own writes. */
function readsCommitted(before: readonly Txn[], txn: Txn): boolean {
  const states = [...before.keys(), before.length].map((length) =>
    stateAfter(before.slice(0, length)),
  );
  return txn.steps.every(([action, key, value], index) => {
    const own = txn.steps
      .slice(0, index)
      .map((_, end) => txn.steps.slice(0, end + 1).reduce(write, stateAfter(before)));
    return (
      action !== 'r' ||
      !txn.isOk ||
      [...states, ...own].some((state) => show(state.get(key)) === show(value))
    );
  });
}

/** No read returns an older version than that of a transaction which an earlier read observed. */
function readsMonotonically(before: readonly Txn[], { steps, isOk }: Txn): boolean {
  const observed: number[] = [];
  return steps.every(([action, key, value], index) => {
    if (action !== 'r' || !isOk) return true;
    const own = steps.slice(0, index).filter((step) => step[0] !== 'r' && step[1] === key);
    const last = [value].flat().findLast((each) => !own.some((step) => step[2] === each));
    const source = before.findIndex((txn) =>
      txn.steps.some((step) => step[0] !== 'r' && step[1] === key && step[2] === last),
    );
    if (source < 0 && own[0]?.[0] === 'w') return true;
    observed.push(source);
    return !before.some(
      (txn, nth) => nth > source && observed.includes(nth) && writesKey(txn, key),
    );
  });
}

function isValidOrder(
  level: IsolationLevel,
  order: readonly Txn[],
  views: readonly (readonly Txn[])[] = [],
): boolean {
  const txn = order[views.length];
  if (txn === undefined) return true;
  const before = order.slice(0, views.length);
  if (order.slice(views.length + 1).some((later) => mustPrecede(level, later, txn))) return false;
  let candidates = [before];
  if (!readsCommitted(before, txn)) return false;
  if (level === 'monotonic-atomic-view' && !readsMonotonically(before, txn)) return false;
  if (/committed|view/.test(level)) return isValidOrder(level, order, [...views, before]);
  if (/atomic|causal/.test(level)) candidates = subsets(before);
  if (level.endsWith('snapshot-isolation'))
    candidates = [...before.keys(), before.length]
      .filter(
        (length) =>
          !before
            .slice(length)
            .some(({ steps }) =>
              steps.some(([action, key]) => action !== 'r' && writesKey(txn, key)),
            ),
      )
      .map((length) => before.slice(0, length));
  return candidates.some(
    (view) =>
      before.every((other) => view.includes(other) || !mustPrecede(level, other, txn)) &&
      (level !== 'causal' ||
        view.every((other) => views[order.indexOf(other)]?.every((seen) => view.includes(seen)))) &&
      readsFrom(stateAfter(view), txn) &&
      isValidOrder(level, order, [...views, view]),
  );
}

export function satisfies(events: readonly TransactionEvent[], level: IsolationLevel): boolean {
  const txns = events.flatMap(({ type, process, value }, call): Txn[] => {
    const end = events.findIndex((event, index) => index > call && event.process === process);
    const outcome = events[end]?.type;
    if (type !== 'invoke' || outcome === 'fail') return [];
    return [
      {
        process,
        isOk: outcome === 'ok',
        steps: (outcome === 'ok' ? events[end]?.value : value) ?? [],
        call,
        end,
      },
    ];
  });
  return subsets(txns.filter(({ isOk }) => !isOk)).some((committed) => {
    for (const order of permutations([...txns.filter(({ isOk }) => isOk), ...committed]))
      if (isValidOrder(level, order)) return true;
    return false;
  });
}
