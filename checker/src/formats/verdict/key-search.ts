/**
 * Searches the ignored fields of a history for a key that changes its verdict. Splitting a history
 * can remove a violation or reveal one, so the verdict for one key says nothing about another.
 */

import type { Operation } from '../../index.ts';
import type { HistoryFile } from '../history-file.ts';
import { fieldValue, joinKey } from '../operations/keys.ts';
import type { IgnoredByInput } from '../operations/keys.ts';

type AnyOperation = Operation<unknown, unknown>;

/** Returns the verdict for a history, within `maxStates` if that is given. */
type Check = (history: HistoryFile, maxStates?: number) => string;

/** Covers every combination of five fields. Each one checks the whole history again. */
const KEYS_MAX = 31;
/** These limit the attempt to rule out a field. Reaching one keeps the field in the search. */
const PROBES_MAX = 256;
const PROBES_PER_OBJECT = 16;
const PROBE_STATES = 1_000;

/** The fields that keep a verdict from standing. */
export interface DecidingKey {
  readonly names: readonly string[];
  /** Whether they give the opposite verdict as a part of the key. Otherwise a limit was reached. */
  readonly isCertain: boolean;
}

/** Returns undefined if the history has `verdict` whichever of its possible keys belong to the key. */
export function searchKeys(
  history: HistoryFile,
  verdict: string,
  ignored: IgnoredByInput,
  check: Check,
): DecidingKey | undefined {
  const { possibleKeys = [] } = history;
  const candidates = possibleKeys.filter(
    (name) => verdict !== 'violation' || !isRuledOut(history, ignored, name, check),
  );
  let count = 0;
  for (const names of subsets(candidates)) {
    if (++count > KEYS_MAX) return { names: candidates, isCertain: false };
    const other = check(withKey(history, ignored, names));
    if (other !== verdict) return { names, isCertain: other !== 'unknown' };
  }
  return undefined;
}

/**
 * Whether every key that includes the field leaves a violation. A probe keeps the result of one
 * operation, and makes the others with the same value optional. A further field of the key could
 * only remove some of those, so it cannot explain a result that the probe does not.
 */
function isRuledOut(
  history: HistoryFile,
  ignored: IgnoredByInput,
  name: string,
  check: Check,
): boolean {
  let count = 0;
  for (const group of groupsOf(history, ignored, name)) {
    // The first results of an object have the fewest explanations.
    const probes = group.filter((each) => each.return !== null).slice(0, PROBES_PER_OBJECT);
    for (const probe of probes) {
      if (++count > PROBES_MAX) return false;
      const operations = group.map((each) => (each === probe ? each : withoutOutcome(each)));
      const part = { ...history, operations } as HistoryFile;
      if (check(part, PROBE_STATES) === 'violation') return true;
    }
  }
  return false;
}

/** Returns the key of an operation, extended by the fields `names`. */
function keyWith(
  { input }: AnyOperation,
  ignored: IgnoredByInput,
  names: readonly string[],
): string {
  const { key = '' } = input as { key?: string };
  return joinKey([key, ...names.map((name) => fieldValue(ignored.get(input), name))]);
}

/** Groups the operations by their key and the value of a field. The smallest group comes first. */
function groupsOf(history: HistoryFile, ignored: IgnoredByInput, name: string): AnyOperation[][] {
  const groups = new Map<string, AnyOperation[]>();
  for (const operation of history.operations) {
    const value = keyWith(operation, ignored, [name]);
    const group = groups.get(value) ?? [];
    groups.set(value, group);
    group.push(operation);
  }
  return [...groups.values()].sort((a, b) => a.length - b.length);
}

function withoutOutcome({ process, input, call }: AnyOperation): AnyOperation {
  return { process, input, call, return: null };
}

function withKey(
  history: HistoryFile,
  ignored: IgnoredByInput,
  names: readonly string[],
): HistoryFile {
  const addKey = (operation: AnyOperation): AnyOperation => {
    const key = keyWith(operation, ignored, names);
    return { ...operation, input: { ...(operation.input as object), key } };
  };
  const operations = history.operations.map(addKey);
  const failed = history.failed.map(addKey);
  return { ...history, operations, failed, isKeyed: history.model !== 'kv' } as HistoryFile;
}

/** Yields every combination of `size` names. */
function* combinations(names: readonly string[], size: number): Generator<string[]> {
  if (size === 0) return yield [];
  for (const [index, name] of names.entries())
    for (const rest of combinations(names.slice(index + 1), size - 1)) yield [name, ...rest];
}

/** Yields each set of names that is not empty, starting with single names. */
function* subsets(names: readonly string[]): Generator<string[]> {
  for (let size = 1; size <= names.length; size++) yield* combinations(names, size);
}
