/**
 * Decides which integers are IDs from a server's counter. A count may equal a new ID by chance, so
 * a field holds IDs only if the catalog says so, or if its values move when the counter does.
 */

import type { Pair } from './difference.ts';
import type { Binding } from './renaming.ts';
import { splitInteger } from './tree.ts';

export class SerialIds {
  /** The paths at which IDs were renamed although their counter is unknown or could not be moved. */
  readonly assumedPaths = new Set<string>();
  /** For each slot, the tables whose IDs it has followed. */
  readonly #tables = new Map<string, Set<string>>();
  /** The slots in which a sequential execution had an integer that no counter generated. */
  readonly #refuted = new Set<string>();
  readonly #probed = new Set<string>();
  /** The slots that have held an ID which no caller chose. */
  readonly #issuing = new Set<string>();

  get revision(): number {
    return this.#tables.size + this.#refuted.size;
  }

  has(slot: string): boolean {
    return this.#tables.has(slot);
  }

  /** Returns the renamings under which two IDs name the same row, or null if they cannot. */
  bind(pair: Pair): Binding[] | null {
    const { place, expected, actual } = pair;
    if (isPlainInteger(expected)) this.#refuted.add(place.slot);
    const { from, to, tables } = trace(pair);
    if (tables.length === 0) return null;
    if (isIssued(expected, from) || isIssued(actual, to)) this.#issuing.add(place.slot);
    const inSlot = { scope: place.slot, from, to };
    const known = expected.idOf ? new Set([expected.idOf]) : this.#tables.get(place.slot);
    if (known === undefined) {
      if (this.#refuted.has(place.slot) || !this.#probed.has(place.slot)) return null;
      if (!this.#issuing.has(place.slot)) return null;
      if (from !== to) this.assumedPaths.add(place.path);
      return [inSlot];
    }
    const [table, other] = tables.filter((each) => known.has(each));
    if (table === undefined) return null;
    if (table === '' && from !== to) this.assumedPaths.add(place.path);
    return table === '' || other !== undefined ? [inSlot] : [{ scope: `table ${table}`, from, to }];
  }

  /** Returns whether moving the counters could show that two different values are IDs. */
  needsProbe(pair: Pair): boolean {
    return !this.#probed.has(pair.place.slot) && trace(pair).tables.length > 0;
  }

  markProbed({ place }: Pair): void {
    this.#probed.add(place.slot);
  }

  mayBeId(pair: Pair): boolean {
    return !this.#refuted.has(pair.place.slot) && trace(pair).tables.length > 0;
  }

  /** Takes a pair from two sequential executions, and returns whether a counter explains it. */
  learn(pair: Pair): boolean {
    const { slot } = pair.place;
    if (isPlainInteger(pair.actual)) this.#refuted.add(slot);
    const { from, to, tables } = trace(pair);
    if (from === to || tables.length === 0) return false;
    this.#tables.set(slot, new Set([...(this.#tables.get(slot) ?? []), ...tables]));
    return true;
  }
}

const isIssued = ({ provenance }: Pair['actual'], id: string): boolean =>
  provenance.ids?.of(id).some(({ mayBeArgument }) => !mayBeArgument) === true;

function isPlainInteger(tree: Pair['actual']): boolean {
  const [integer] = splitInteger(tree) ?? [];
  return integer !== undefined && tree.provenance.ids?.of(integer).length === 0;
}

/** Finds the tables in which two integers are both new, or have the same position among the old rows. */
function trace({ expected, actual }: Pair): { from: string; to: string; tables: string[] } {
  const [from = '', rest] = splitInteger(expected) ?? [];
  const [to = '', otherRest] = splitInteger(actual) ?? [];
  const tables = new Set<string>();
  for (const a of (rest === otherRest && expected.provenance.ids?.of(from)) || [])
    for (const b of actual.provenance.ids?.of(to) ?? []) {
      if (a.position !== b.position || a.position === 'fixed') continue;
      if (a.source === b.source) tables.add(a.source);
      else if (a.source === '' || b.source === '') tables.add(a.source + b.source).add('');
    }
  return { from, to, tables: [...tables] };
}
