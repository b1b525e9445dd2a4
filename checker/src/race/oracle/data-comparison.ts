/** Compares the data that two executions wrote, apart from the values that they generated. */

import { isDeepStrictEqual, types } from 'node:util';
import type { Change, Row } from '../engine/changes.ts';
import { REFERENCE_FIELD, recentTimeOf } from './generated-values.ts';
import type { Ignored } from './ignored.ts';
import { isReference } from '../engine/values.ts';

/** A row as a flat list of fields. Its group is its table, or its key without generated parts. */
interface Entry {
  readonly group: string;
  readonly isAdded: boolean;
  /** The IDs that the row was given in this execution. */
  readonly newIds: readonly string[];
  readonly fields: readonly (readonly [path: string, value: string])[];
}

/** The exact times in a field, before and after an execution. */
type Times = Map<string, { readonly added: number[]; readonly removed: number[] }>;

const HOUR_MS = 3_600_000;
/** Rows are matched with their times in whole hours. The shift keeps round durations away from a boundary. */
const HOUR_SHIFT_MS = 1_350_000;
/** A stored time may be rounded to seconds. */
const TIME_SLACK_MS = 2_000;
const ROWS_SHOWN = 4;
/** Of a wider row, only the fields that differ are shown. */
const FIELDS_SHOWN = 4;
const VALUE_LENGTH_MAX = 60;

const GENERATED_PART = /[\w-]*\d[\w-]*|[\w-]{20,}/g;

export class DataComparison {
  /** The fields and groups whose data differs between identical executions. */
  readonly varying = new Set<string>();
  readonly #ignored: Ignored;
  readonly #unreadable: ReadonlyMap<string, unknown>;
  readonly #clock: { readonly longestRunMs: number };
  readonly #startMs = Date.now();

  constructor(
    ignored: Ignored,
    unreadable: ReadonlyMap<string, unknown>,
    clock: { readonly longestRunMs: number },
  ) {
    this.#clock = clock;
    this.#ignored = ignored;
    this.#unreadable = unreadable;
  }

  hasComparableData(changes: readonly Change[]): boolean {
    return this.#entriesOf(changes).length > 0 || this.#shiftedTimes([], changes).length > 0;
  }

  /** Returns whether a change sets a field to the current time, as in `set seen_at = now()`. */
  hasTimestamp(changes: readonly Change[]): boolean {
    const times: Times = new Map();
    this.#entriesOf(changes, times);
    const endMs = Date.now() + this.#clock.longestRunMs + TIME_SLACK_MS;
    const isNow = (ms: number): boolean => ms >= this.#startMs - TIME_SLACK_MS && ms <= endMs;
    return [...times.values()].some(({ added, removed }) =>
      added.some((ms) => isNow(ms) && !removed.includes(ms)),
    );
  }

  /** Returns the groups that gained more rows than expected, and the counters that grew further. */
  findSurplus(expected: readonly Change[], actual: readonly Change[]): string[] {
    const growthOf = (changes: readonly Change[]): Map<string, number> => {
      const growth = new Map<string, number>();
      for (const { group, isAdded, fields } of this.#entriesOf(changes))
        for (const [path, value] of [[group, 1] as const, ...fields])
          growth.set(path, (growth.get(path) ?? 0) + Number(value) * (isAdded ? 1 : -1));
      return growth;
    };
    const wanted = growthOf(expected);
    const paths = [...growthOf(actual)].flatMap(([path, amount]) =>
      amount > Math.max(0, wanted.get(path) ?? 0) ? [path] : [],
    );
    return paths.filter((path) => !paths.some((group) => path.startsWith(`${group}.`)));
  }

  /** Describes the first difference outside the `omitted` paths, or returns null if there is none. */
  findDifference(
    expected: readonly Change[],
    actual: readonly Change[],
    omitted: readonly string[] = [],
  ): string | null {
    const sides = [expected, actual].map((changes) => this.#entriesOf(changes, new Map(), omitted));
    const references = findNewReferences(sides);
    const fieldsOf = ({ group, fields, isAdded }: Entry): string[] =>
      fields
        .filter(([path]) => !(isAdded && references.has(path)))
        .map(([path, value]) => `${path.slice(group.length + 1)}: ${value}`);
    // Any field of a new row may contain its ID, so such rows are compared column by column.
    const factsOf = (entry: Entry): string[] =>
      entry.newIds.length > 0
        ? ['row', ...fieldsOf(entry)]
        : [`${entry.isAdded} ${fieldsOf(entry).join()}`];
    for (const [group, left, right] of byGroup(sides)) {
      if (isDeepStrictEqual(left.flatMap(factsOf).sort(), right.flatMap(factsOf).sort())) continue;
      const isAdded = left.concat(right).some((entry) => entry.isAdded);
      const rows = left.concat(right).filter((entry) => entry.isAdded === isAdded);
      const formatRow = (entry: Entry): string => {
        const fields = fieldsOf(entry);
        const own = fields.filter((field) => !rows.every((row) => fieldsOf(row).includes(field)));
        const shown =
          fields.length <= FIELDS_SHOWN
            ? fields
            : [...(own.length > 0 ? own : fields.slice(0, FIELDS_SHOWN)), '…'];
        return `{${shown.map(shorten).join(', ')}}`;
      };
      const rowsOf = (entries: readonly Entry[]): string[] =>
        entries
          .filter((entry) => entry.isAdded === isAdded)
          .map(formatRow)
          .sort();
      const [wanted, found] = [rowsOf(left), rowsOf(right)];
      return `In ${group}, the calls ${isAdded ? 'wrote' : 'deleted'} ${listRows(found, wanted)}. One at a time, they ${isAdded ? 'write' : 'delete'} ${listRows(wanted, found)}.`;
    }
    const [path, shiftMs = 0] = this.#shiftedTimes(expected, actual)[0] ?? [];
    if (path === undefined) return null;
    return `In ${path}, the calls wrote a time that is ${Math.round(Math.abs(shiftMs) / 1000)} s ${shiftMs < 0 ? 'earlier' : 'later'} than if they run one at a time.`;
  }

  /** Returns the fields whose times differ by more than any two readings of the clock can. */
  #shiftedTimes(
    expected: readonly Change[],
    actual: readonly Change[],
  ): [path: string, shiftMs: number][] {
    const toleranceMs = Date.now() - this.#startMs + this.#clock.longestRunMs + TIME_SLACK_MS;
    const [left, right]: [Times, Times] = [new Map(), new Map()];
    this.#entriesOf(expected, left);
    this.#entriesOf(actual, right);
    return [...new Set([...left.keys(), ...right.keys()])].flatMap((path) => {
      // A row that only the other execution changed still has its old time.
      const timesAfter = (own: Times, other: Times): number[] =>
        [...(own.get(path)?.added ?? []), ...(other.get(path)?.removed ?? [])].sort(
          (a, b) => a - b,
        );
      const [wanted, found] = [timesAfter(left, right), timesAfter(right, left)];
      const shiftMs = found
        .map((ms, at) => ms - (wanted[at] ?? ms))
        .find((ms) => Math.abs(ms) > toleranceMs);
      return shiftMs === undefined || wanted.length !== found.length ? [] : [[path, shiftMs]];
    });
  }

  /** Excludes whatever differs between two executions of the same sequential calls. */
  learn(first: readonly Change[], second: readonly Change[]): void {
    if (this.findDifference(first, second) === null) return;
    for (const [path] of this.#shiftedTimes(first, second)) this.varying.add(path);
    const sides = [this.#entriesOf(first), this.#entriesOf(second)];
    const references = findNewReferences(sides);
    for (const [group, left, right] of byGroup(sides)) {
      const all = [...left, ...right];
      if (left.length !== right.length) {
        this.varying.add(group);
        continue;
      }
      for (const path of new Set(all.flatMap(({ fields }) => fields.map(([name]) => name)))) {
        const [a, b] = [valuesAt(left, path), valuesAt(right, path)];
        if (references.has(path) || isDeepStrictEqual(a, b)) continue;
        // If only one execution has a field, its name is generated.
        const hasOwnName = a.length === 0 || b.length === 0;
        this.varying.add(hasOwnName ? path.slice(0, path.lastIndexOf('.')) : path);
      }
    }
    // A key that only one execution has may have a random name, like any other with its prefix.
    for (const [group, left, right] of byGroup(sides)) {
      const isKey = [...first, ...second].some(
        ({ name, isTable }) => !isTable && groupOf(name) === group,
      );
      if (isKey && left.length * right.length === 0) this.varying.add(prefixOf(group));
    }
  }

  /** Also collects the exact times in `times`. */
  #entriesOf(
    changes: readonly Change[],
    times: Times = new Map(),
    omitted: readonly string[] = [],
  ): Entry[] {
    return changes.flatMap(({ service, name, isTable, idColumns, added, removed }) => {
      const group = isTable ? name : groupOf(name);
      const isOmitted = (path: string): boolean =>
        this.varying.has(group + path) ||
        omitted.includes(group + path) ||
        this.#ignored.has(name + path);
      if (isOmitted('') || this.#unreadable.has(name) || this.#unreadable.has(service)) return [];
      if (!isTable && this.varying.has(prefixOf(group))) return [];
      const flatten = (path: string, value: unknown, isAdded: boolean): Entry['fields'] => {
        if (isOmitted(path)) return [];
        if (!isReference(value) || types.isDate(value)) {
          const ms = recentTimeOf(value, this.#startMs);
          if (Number.isNaN(ms)) return [[group + path, String(value)]];
          const known = times.get(group + path) ?? { added: [], removed: [] };
          times.set(group + path, known);
          known[isAdded ? 'added' : 'removed'].push(ms);
          return [[group + path, formatOffset(ms - this.#startMs)]];
        }
        return Object.entries(value).flatMap(([key, field]) =>
          flatten(Array.isArray(value) ? path : `${path}.${key}`, field, isAdded),
        );
      };
      const toEntry = (row: Row, isAdded: boolean): Entry => {
        const isNew = (column: string): boolean =>
          isAdded && !removed.some((old) => old[column] === row[column]);
        const newColumns = idColumns.filter(isNew);
        const isNewKey = group !== name && removed.length === 0;
        const newIds = isNewKey
          ? (name.match(GENERATED_PART) ?? [])
          : newColumns.map((column) => String(row[column]));
        const fields = Object.entries(group === name || isNewKey ? row : { key: name, ...row })
          .filter(([column]) => !newColumns.includes(column))
          .flatMap(([column, value]) => flatten(`.${column}`, value, isAdded))
          .sort((a, b) => (a.join() < b.join() ? -1 : 1));
        return { group, isAdded, newIds, fields };
      };
      const entries = added.map((row) => toEntry(row, true));
      for (const old of removed.map((row) => toEntry(row, false))) {
        // An update of omitted fields changes nothing.
        const index = entries.findIndex(
          ({ isAdded, fields }) => isAdded && isDeepStrictEqual(fields, old.fields),
        );
        if (index >= 0) entries.splice(index, 1);
        else entries.push(old);
      }
      return entries;
    });
  }
}

function formatOffset(offsetMs: number): string {
  const hours = Math.floor((offsetMs + HOUR_SHIFT_MS) / HOUR_MS);
  return hours === 0 ? 'now' : `now ${hours > 0 ? '+' : '-'} ${Math.abs(hours)} h`;
}

export const groupOf = (key: string): string => key.replaceAll(GENERATED_PART, '*');

const prefixOf = (group: string): string => group.replace(/[^:/]*$/, '*');

const shorten = (text: string): string =>
  text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX - 1)}…` : text;

/** Lists the first rows, starting with those that `others` lacks. */
function listRows(rows: readonly string[], others: readonly string[]): string {
  const sorted = rows.toSorted((a, b) => Number(others.includes(a)) - Number(others.includes(b)));
  const more = rows.length > ROWS_SHOWN ? ` and ${rows.length - ROWS_SHOWN} more` : '';
  return (sorted.slice(0, ROWS_SHOWN).join(', ') || 'nothing') + more;
}

function byGroup([left = [], right = []]: readonly Entry[][]): [string, Entry[], Entry[]][] {
  return [...new Set([...left, ...right].map(({ group }) => group))].map((name) => [
    name,
    left.filter(({ group }) => group === name),
    right.filter(({ group }) => group === name),
  ]);
}

const valuesAt = (entries: readonly Entry[], path: string): string[] =>
  entries
    .flatMap(({ fields }) => fields.flatMap(([name, value]) => (name === path ? [value] : [])))
    .sort();

/** Returns the fields that, in every execution, refer only to rows which that execution created. */
function findNewReferences(sides: readonly Entry[][]): Set<string> {
  const paths = new Set(sides.flat().flatMap(({ fields }) => fields.map(([path]) => path)));
  const refersToNewRows = (entries: readonly Entry[], path: string): boolean => {
    const ids = new Set(entries.flatMap(({ newIds }) => newIds));
    const added = entries.filter(({ isAdded }) => isAdded);
    const values = valuesAt(added, path).filter((value) => value !== 'null');
    return values.length > 0 && values.every((value) => ids.has(value));
  };
  return new Set(
    [...paths].filter(
      (path) => REFERENCE_FIELD.test(path) && sides.every((side) => refersToNewRows(side, path)),
    ),
  );
}
