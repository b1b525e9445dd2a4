/** Decides when a waiting call counts as hanging. */

import type { Server } from './server.ts';

/** How long a run waits for untracked work before it concludes that a call never returns. */
const PATIENCE_MS = { last: 5_000, long: 2_000, auto: 1_000, short: 10 } as const;

/** By default, the wait is short if a blocking command or an injected fault explains why a call waits. */
export function patienceMs(
  patience: keyof typeof PATIENCE_MS | undefined,
  servers: readonly Server[],
  hasLateWork: boolean,
): number {
  if (patience !== undefined) return PATIENCE_MS[hasLateWork ? 'last' : patience];
  const isExplained = servers.some(
    ({ connections, blocked, settings }) =>
      (blocked.length > 0 && settings.protocol.waitText !== undefined) ||
      [...connections].some(({ outbox }) => outbox.release !== null),
  );
  return PATIENCE_MS[isExplained ? 'short' : hasLateWork ? 'last' : 'auto'];
}
