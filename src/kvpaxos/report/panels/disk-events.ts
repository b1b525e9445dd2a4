// Produces timeline events for the durability of acceptances: written, synced, or acknowledged
// before being synced. A correct replica never acknowledges an unsynced acceptance.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import { formatBallot } from '../../protocol/ballot.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import type { DurableRecord } from '../../protocol/record.ts';
import type { EventView } from '../../../report/view/run-view.ts';

type ReplicaEntry = Extract<TraceEntry, { readonly kind: 'replica' }>;
type Effect = ReplicaEntry['effects'][number];

export type DiskEvent = Pick<EventView, 'kind' | 'label' | 'sentence'>;

interface PendingWrite {
  /** The write is durable once the disk has synced this many records. */
  readonly upTo: number;
  /** The acceptances in the write, each as ballot and slot: `1.0 #3`. */
  readonly names: readonly string[];
}

/** Tracks which of a replica's acceptances are durable. */
export interface DiskTracker {
  unsynced: readonly PendingWrite[];
  /** Acceptances that are synced, or that have already been flagged as acknowledged too early. */
  readonly known: Set<string>;
}

export const newDiskTracker = (): DiskTracker => ({ unsynced: [], known: new Set() });

const acceptanceName = (ballot: Ballot, slot: number): string =>
  `${formatBallot(ballot)} #${String(slot)}`;

const acceptancesIn = (records: readonly DurableRecord[]): string[] =>
  records.flatMap((record) =>
    record.kind === 'acceptance' ? [acceptanceName(record.ballot, record.slot)] : [],
  );

/** Formats the slots of the acceptances as a label: `#3`, `#3 #4` or `#3 … #9`. */
function formatSlots(names: readonly string[]): string {
  const slots = names.map((name) => name.slice(name.indexOf('#')));
  return slots.length > 2 ? `${slots[0] ?? ''} … ${slots.at(-1) ?? ''}` : slots.join(' ');
}

function onWrite(tracker: DiskTracker, lane: string, write: PendingWrite): DiskEvent[] {
  if (write.names.length === 0) return [];
  tracker.unsynced = [...tracker.unsynced, write];
  const slots = formatSlots(write.names);
  const sentence = `${lane} writes its acceptance of ${slots} to disk; the write is not synced yet`;
  return [{ kind: 'written', label: `writes ${slots}`, sentence }];
}

/**
 * Records that the disk has synced `upTo` records, and returns an event for any newly durable
 * acceptances.
 */
export function onSync(tracker: DiskTracker, lane: string, upTo: number): DiskEvent[] {
  const synced = tracker.unsynced
    .filter((write) => write.upTo <= upTo)
    .flatMap(({ names }) => names);
  if (synced.length === 0) return [];
  tracker.unsynced = tracker.unsynced.filter((write) => write.upTo > upTo);
  for (const name of synced) tracker.known.add(name);
  const slots = formatSlots(synced);
  const sentence = `${lane} has synced its acceptance of ${slots}, which will now survive a crash`;
  return [{ kind: 'synced', label: `synced ${slots}`, sentence }];
}

function onAcknowledge(tracker: DiskTracker, lane: string, names: readonly string[]): DiskEvent[] {
  const unsafe = names.filter((name) => !tracker.known.has(name));
  if (unsafe.length === 0) return [];
  for (const name of unsafe) tracker.known.add(name);
  const slots = formatSlots(unsafe);
  const sentence = `${lane} acknowledges ${slots} before the acceptance is on disk, so a crash would lose it`;
  return [{ kind: 'unsaved', label: `${slots} not on disk`, sentence }];
}

/** Updates the tracker with a replica's effect and returns the resulting disk events. */
export function onDiskEffect(tracker: DiskTracker, lane: string, effect: Effect): DiskEvent[] {
  if (effect.kind === 'persist') {
    return onWrite(tracker, lane, { upTo: effect.upTo, names: acceptancesIn(effect.records) });
  }
  if (effect.kind === 'rewrite') {
    // A log rewrite copies existing acceptances, and the old log stays on disk until the copy is
    // durable. The copied acceptances therefore count as synced.
    for (const name of acceptancesIn(effect.records)) tracker.known.add(name);
  }
  const isMessage = effect.kind === 'send' || effect.kind === 'self';
  if (!isMessage || effect.message.kind !== 'accepted') return [];
  const { ballot, slots } = effect.message;
  const names = slots.map((slot) => acceptanceName(ballot, slot));
  return onAcknowledge(tracker, lane, names);
}
