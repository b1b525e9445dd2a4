// A log before format 4 does not record its settings, so a replica must assume that its file still
// has them. This guard looks for evidence in the log that the assumption drops writes.

import type { ClusterSettings } from '../protocol/cluster-settings.ts';
import type { RequestCommand } from '../protocol/command.ts';

/** Thrown when the assumed settings drop a write that a client has seen succeed. */
export class ReplayError extends Error {
  override readonly name = 'ReplayError';
}

interface EndedSession {
  /** The sequence number of the session's last executed write. */
  readonly last: number;
  readonly cause: 'sessionTtlMs' | 'sessionsMax';
}

export interface ReplayGuard {
  /** The sessions that have ended since the replica started, oldest first. */
  readonly ended: Map<number, EndedSession>;
  /** The settings that made the replica skip a write, which a client may have seen succeed. */
  readonly suspects: Set<keyof ClusterSettings>;
}

/** Five times as many sessions as can begin between two snapshots with the default settings. */
const ENDED_SESSIONS_MAX = 100_000;

export const newReplayGuard = (): ReplayGuard => ({ ended: new Map(), suspects: new Set() });

export function recordEndedSession(
  { ended }: ReplayGuard,
  id: number,
  session: EndedSession,
): void {
  ended.set(id, session);
  if (ended.size > ENDED_SESSIONS_MAX) ended.delete(ended.keys().next().value ?? id);
}

/**
 * Examines a write whose session has ended. A client acknowledges only results that it has received,
 * so acknowledging a write that this replica skipped proves that the write was once executed.
 */
export function checkSkippedWrite(
  { ended, suspects }: ReplayGuard,
  id: number,
  { sequence, acknowledged }: RequestCommand,
  settings: ClusterSettings,
): void {
  const session = ended.get(id);
  if (session === undefined || sequence <= session.last) return;
  const { last, cause } = session;
  suspects.add(cause);
  if (acknowledged <= last) return;
  throw new ReplayError(
    `replaying the log with settings.${cause}: ${String(settings[cause])} would drop an acknowledged write. The log was written with a higher value, which its format does not record. Put that value in the configuration file, and change it only after the upgrade is complete`,
  );
}
