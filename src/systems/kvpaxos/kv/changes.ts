// What the last slots changed, in the order of the log, for who follows the store. Every replica has executed the
// same slots and so tells the same. Called by replica/learn.ts; hosts that let nobody follow keep none.

import type { KvStore } from './apply.ts';
import { valueOf } from './apply.ts';

/** Values that a slot has left; null: absent. */
export type Changed = readonly (readonly [key: string, value: string | null])[];

interface SlotChanges {
  readonly slot: number;
  readonly changed: Changed;
}

/** Of a slot that wrote one key, as most do: one object to keep instead of four. */
interface OneChange {
  readonly slot: number;
  readonly key: string;
  readonly value: string | null;
}

type Noted = SlotChanges | OneChange;

export interface Changes {
  /** All that slots from this one on have changed is here, up to `next`. */
  from: number;
  next: number;
  /** Of the slots that have changed something. */
  slots: Noted[];
  /** Length of all keys and values. */
  units: number;
}

/** Once there is more, the older half is forgotten. */
const SLOTS_MAX = 1 << 16;
const UNITS_MAX = 1 << 23;

export function newChanges(): Changes {
  return { from: 0, next: 0, slots: [], units: 0 };
}

const unitsIn = (key: string, value: string | null): number => key.length + (value?.length ?? 0);

const unitsOf = (one: Noted): number =>
  'key' in one
    ? unitsIn(one.key, one.value)
    : one.changed.reduce((sum, [key, value]) => sum + unitsIn(key, value), 0);

const spelledOut = (one: Noted): SlotChanges =>
  'key' in one ? { slot: one.slot, changed: [[one.key, one.value]] } : one;

/** What these keys have now; the list is empty afterwards. */
function noted(slot: number, store: KvStore, written: string[]): Noted {
  const key = written.length === 1 ? written.pop() : undefined;
  if (key !== undefined) return { slot, key, value: valueOf(store, key) ?? null };
  const keys = [...new Set(written.splice(0))];
  return { slot, changed: keys.map((one) => [one, valueOf(store, one) ?? null]) };
}

function forgetHalf(changes: Changes): void {
  changes.slots = changes.slots.slice(Math.ceil(changes.slots.length / 2));
  changes.from = changes.slots[0]?.slot ?? changes.next;
  changes.units = changes.slots.reduce((sum, one) => sum + unitsOf(one), 0);
}

/** Notes what a slot has changed that was just executed. */
export function noteChanges(changes: Changes, slot: number, store: KvStore): void {
  // A snapshot has taken the place of the slots between.
  if (slot !== changes.next) Object.assign(changes, { from: slot, slots: [], units: 0 });
  changes.next = slot + 1;
  const { written } = store;
  if (written === null || written.length === 0) return;
  const one = noted(slot, store, written);
  changes.slots.push(one);
  changes.units += unitsOf(one);
  if (changes.slots.length > SLOTS_MAX || changes.units > UNITS_MAX) forgetHalf(changes);
}

/** What was changed from a slot on; null where that is not known any more, or not yet. */
export function changesFrom(changes: Changes, slot: number): readonly SlotChanges[] | null {
  const { from, next, slots } = changes;
  if (slot < from || slot > next) return null;
  let [low, high] = [0, slots.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((slots[middle]?.slot ?? slot) < slot) low = middle + 1;
    else high = middle;
  }
  return slots.slice(low).map(spelledOut);
}
