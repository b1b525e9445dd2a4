// Checks that a cluster supports multi-key commits, so that a client fails fast during a rolling
// upgrade. A commit must not enter the log while any voter runs a version that cannot read it.

import type { Configuration } from '../protocol/configuration.ts';
import { COMMIT_FORMAT } from '../protocol/configuration.ts';
import { replicaId } from '../protocol/ids.ts';
import type { Cancel, Queries } from './queries.ts';
import type { Session } from './session.ts';

export const COMMITS_UNSUPPORTED =
  'some voters run an older version that does not support commits; upgrade all replicas (see kvpaxos status)';

/**
 * Asks every replica for its format. If none reports a format, the check passes and the cluster
 * validates the commit itself.
 */
export function checkCommitSupport(
  queries: Queries,
  { replicas, timing }: Session,
  onResult: (isSupported: boolean) => void,
): void {
  let unanswered = replicas;
  let hasOldFormat = false;
  const onStatus = (status: unknown): void => {
    const format = (status as { configuration: Configuration | null } | null)?.configuration
      ?.format;
    const isSupported = format !== undefined && format >= COMMIT_FORMAT;
    if (format !== undefined && !isSupported) hasOldFormat = true;
    if (--unanswered > 0 && !isSupported) return;
    for (const cancel of cancels) cancel();
    onResult(isSupported || !hasOldFormat);
  };
  const cancels: Cancel[] = Array.from({ length: replicas }, (_, id) =>
    queries.sendText(replicaId(id), 'status', 2 * timing.retryMs, onStatus),
  );
}
