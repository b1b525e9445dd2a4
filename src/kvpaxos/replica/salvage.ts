// Builds the initial state of a new single-voter cluster from a backup or from the disk of the last
// surviving replica.

import { newSessionTable } from '../kv/sessions.ts';
import { recoverAcceptor } from '../paxos/acceptor.ts';
import { advanceLogTo } from '../paxos/log.ts';
import { CORRECT_RULES } from '../paxos/rules.ts';
import { firstConfiguration, NEWEST_FORMAT } from '../protocol/configuration.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { nextSlot, slotAt } from '../protocol/ids.ts';
import type { DiskContents, DurableRecord } from '../protocol/record.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import { executeCommand } from './execute.ts';
import type { Step } from './outbox.ts';
import { newReplica } from './replica.ts';
import { onSnapshotTimer, restoreSnapshot, takeSnapshot } from './snapshots.ts';
import type { Settings } from '../protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../protocol/settings.ts';
import { adoptConfiguration } from './adopt-configuration.ts';

/** The settings to assume without a configuration file. No session ends, so no write is dropped. */
const LENIENT_SETTINGS: Settings = {
  ...DEFAULT_SETTINGS,
  sessionTtlMs: Infinity,
  sessionsMax: Infinity,
};

export interface SalvageResult {
  /** The initial log records of the new cluster's only voter. */
  readonly records: readonly DurableRecord[];
  readonly snapshot: Snapshot;
  readonly keys: number;
  /** The number of accepted commands that were dropped because they follow a gap in the log. */
  readonly leftOut: number;
  /**
   * The assumed settings that made the replay skip a write. Only a log before format 4 needs
   * assumptions, and a client may have seen such a write succeed.
   */
  readonly suspectSettings: readonly string[];
}

/**
 * Applies all accepted commands up to the first gap, because the replicas that knew which commands
 * were chosen may be lost. Returns the number of commands after the gap.
 */
function executeAccepted(step: Step, { records }: DiskContents, from: Slot): number {
  const { accepted } = recoverAcceptor(records);
  let slot = from;
  for (;;) {
    const command = accepted.get(slot)?.command ?? null;
    if (command === null) break;
    executeCommand(step, slot, command);
    slot = nextSlot(slot);
  }
  advanceLogTo(step.replica.log, slot);
  return [...accepted.keys()].filter((later) => later > slot).length;
}

/**
 * Recovers the state stored in `contents`. Returns null if the snapshot is missing, corrupted or
 * older than the start of the log. The new log starts at `firstSlot`, or at the end of the recovered
 * log if that is later.
 *
 * The new cluster gets `settings`. They also apply to a disk that records none of its own, in which
 * case this function may throw `ReplayError`.
 */
export function salvage(
  id: ReplicaId,
  contents: DiskContents,
  firstSlot: Slot = slotAt(0),
  settings: Settings = LENIENT_SETTINGS,
): SalvageResult | null {
  const replica = newReplica(id, [], CORRECT_RULES, settings);
  replica.clusterSettings = contents.settings ?? replica.clusterSettings;
  const { snapshot: baseSnapshot, compactedTo } = contents;
  if (
    baseSnapshot === null ||
    baseSnapshot.header.slot < compactedTo ||
    !restoreSnapshot(replica, baseSnapshot)
  )
    return null;
  const step: Step = { replica, nowMs: 0, effects: [], toSelf: [] };
  adoptConfiguration(step, baseSnapshot.header.configuration);
  // A later command can raise the format, which removes the guard.
  const { replayGuard } = replica;
  const leftOut = executeAccepted(step, contents, baseSnapshot.header.slot);
  advanceLogTo(replica.log, firstSlot);
  // Client sessions of the old cluster do not carry over.
  replica.sessions = newSessionTable();
  const number = baseSnapshot.header.configuration.number + 1;
  replica.configuration = {
    ...firstConfiguration([id], undefined, NEWEST_FORMAT, settings),
    number,
  };
  replica.snapshot = baseSnapshot;
  takeSnapshot(step);
  while (replica.pendingSnapshot !== null) onSnapshotTimer(step);
  const snapshot = replica.unsavedSnapshot;
  if (snapshot === null) return null;
  const identity = { kind: 'identity', replica: id, life: 0, base: snapshot.header.slot } as const;
  const keys = replica.store.values.size;
  const suspectSettings = [...(replayGuard?.suspects ?? [])];
  return { records: [identity], snapshot, keys, leftOut, suspectSettings };
}
