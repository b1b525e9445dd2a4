// Detects a Redis server that is reachable but rejects work, for example because it is out of
// memory, read-only, the wrong cluster node, or unable to persist. Commands fail immediately in
// these states, so callers must wait before retrying.

import { formatDuration } from '../../base/numbers.ts';
import { CliError } from '../errors.ts';
import { EXIT } from '../exit-codes.ts';
import type { RedisAddress } from './address.ts';

/** An explanation, and a remedy if there is one, for each Redis error code. */
const REJECTION_REASONS: Readonly<Record<string, string>> = {
  OOM: 'its memory is full; raise maxmemory or delete other data',
  READONLY: 'it is a read-only replica; point --backend at the primary',
  MOVED: "another cluster node owns linlab's keys; point --backend at that node",
  CROSSSLOT: 'the cluster does not allow multi-key commands; use a non-clustered server',
  CLUSTERDOWN: 'the cluster is down',
  MISCONF: 'it cannot persist to disk',
  NOREPLICAS: 'it has too few replicas to accept writes',
  NOAUTH: 'authentication is required; add the user and password to --backend',
  WRONGPASS: 'authentication failed; check the user and password in --backend',
  NOPERM: 'the user lacks permission for commands that linlab needs',
};

/**
 * Matches a code anywhere in the message, because a script error embeds the code of the command
 * that failed.
 */
const CODE = new RegExp(`(?:^|[\\s:-])(${Object.keys(REJECTION_REASONS).join('|')})\\b`);

/** Explains why the server is rejecting work. Returns null for any other kind of error. */
export function describeRedisRejection(error: unknown): string | null {
  const message = error instanceof Error ? error.message : String(error);
  const code = CODE.exec(message)?.[1];
  return code === undefined
    ? null
    : `${REJECTION_REASONS[code] ?? ''} (${message.split('. script:')[0] ?? ''})`;
}

export function redisRejectionError(
  { redactedUrl }: RedisAddress,
  reason: string,
  duration = '',
): CliError {
  const text = `Redis at ${redactedUrl} rejected commands${duration}: ${reason}`;
  return new CliError('backend', text, '--backend', EXIT.internal);
}

/** After this long without a rejection, the next rejection starts a new outage. */
const OUTAGE_RESET_MS = 15_000;

/**
 * Creates a handler that returns whether a command error is a server rejection. The handler logs
 * the first rejection of an outage, and calls `onTimeout` if rejections continue for the address's
 * retry timeout.
 */
export function newRejectionTracker(
  address: RedisAddress,
  log: (text: string) => void,
  onTimeout: (error: CliError) => void,
): (error: unknown) => boolean {
  let firstRejectedAt = -Infinity;
  let lastRejectedAt = -Infinity;
  const limit = formatDuration(address.retryTimeoutMs);
  return (error) => {
    const reason = describeRedisRejection(error);
    if (reason === null) return false;
    const now = performance.now();
    if (now - lastRejectedAt > OUTAGE_RESET_MS) {
      firstRejectedAt = now;
      log(`${redisRejectionError(address, reason).message}; retrying for up to ${limit}`);
    }
    lastRejectedAt = now;
    if (now - firstRejectedAt >= address.retryTimeoutMs)
      onTimeout(redisRejectionError(address, reason, ` for ${limit}`));
    return true;
  };
}
