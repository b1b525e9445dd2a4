// Finds the log slots that a message refers to: the slots it proposes, accepts, reports or
// announces as decided, and the first slot it requests. The sender's progress ("decided below #7")
// does not count, because every heartbeat includes it.

import type { Message } from '../../protocol/message.ts';
import type { SlotRange } from '../../../report/view/run-view.ts';

/** Merges slots into sorted, disjoint ranges. */
function rangesOf(slots: readonly number[]): SlotRange[] {
  const ranges: [number, number][] = [];
  for (const slot of [...slots].sort((left, right) => left - right)) {
    const last = ranges.at(-1);
    if (last !== undefined && slot <= last[1] + 1) last[1] = slot;
    else ranges.push([slot, slot]);
  }
  return ranges;
}

type SlotExtractors = {
  readonly [Kind in Message['kind']]?: (
    message: Extract<Message, { readonly kind: Kind }>,
  ) => SlotRange[];
};

const SLOT_EXTRACTORS: SlotExtractors = {
  accept: ({ entries }) => rangesOf(entries.map(({ slot }) => slot)),
  accepted: ({ slots }) => rangesOf(slots),
  promise: ({ fromSlot, accepted }) => rangesOf([fromSlot, ...accepted.map(({ slot }) => slot)]),
  decided: ({ fromSlot, commands }) =>
    commands.length === 0 ? [] : [[fromSlot, fromSlot + commands.length - 1]],
  prepare: ({ fromSlot }) => [[fromSlot, fromSlot]],
  'catch-up': ({ fromSlot }) => [[fromSlot, fromSlot]],
  'read-at': ({ slot }) => [[slot, slot]],
  snapshot: ({ header }) => (header.slot === 0 ? [] : [[0, header.slot - 1]]),
};

/** Returns the slots that a message refers to. A snapshot refers to every slot it covers. */
export function referencedSlots(message: Message): SlotRange[] {
  const extract = SLOT_EXTRACTORS[message.kind] as ((message: Message) => SlotRange[]) | undefined;
  return extract?.(message) ?? [];
}
