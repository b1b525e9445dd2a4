// Manages the Redis connection and reports connection failures, disconnects and reconnects.

import type * as bullmq from 'bullmq';
import type * as ioredis from 'ioredis';
import { formatDuration } from '../../base/numbers.ts';
import { CliError } from '../errors.ts';
import { EXIT } from '../exit-codes.ts';
import type { RedisAddress } from './address.ts';
import { PREFIX } from './batch-job.ts';
import { loadLibraries } from './libraries.ts';
import {
  newRejectionTracker,
  redisRejectionError,
  describeRedisRejection,
} from './redis-rejections.ts';

const CONNECT_TIMEOUT_MS = 5000;
const RETRY_EVERY_MS = 250;

/**
 * A connection counts as lost after this long without a response, because a network that drops
 * packets reports no error. Must exceed BullMQ's longest blocking command, which waits for 10 s.
 */
const SOCKET_TIMEOUT_MS = 20_000;

export interface RedisLink {
  readonly bullmq: typeof bullmq;
  /** The main connection. While disconnected, the client queues commands. */
  readonly client: ioredis.Redis;
  /** Opens an additional connection for blocking commands. */
  readonly openConnection: () => ioredis.Redis;
  /**
   * Returns whether an error means that the server is rejecting all work. Also reports such errors,
   * and aborts `failureSignal` if they persist.
   */
  readonly trackRejection: (error: unknown) => boolean;
  /**
   * Aborts with a CliError when the connection is permanently lost or the server keeps rejecting
   * work.
   */
  readonly failureSignal: AbortSignal;
  /** Closes all connections. Safe to call twice. */
  readonly close: () => void;
}

/**
 * Whether an error indicates wrong credentials or a wrong database in the URL, as opposed to a
 * network problem.
 */
function isConfigError(reason: string): boolean {
  return /^(NOAUTH|WRONGPASS|NOPERM|ERR)\b/.test(reason);
}

/** Matches the driver's errors for a response that is not in the Redis protocol. */
const PROTOCOL_ERROR = /^(Unknown RESP type|Protocol error)/;

function connectionError(address: RedisAddress, reason: string): CliError {
  const { redactedUrl } = address;
  const usageError = (text: string): CliError => new CliError('backend', text, '--backend');
  if (PROTOCOL_ERROR.test(reason))
    return usageError(
      `the server at ${redactedUrl} is not a Redis server. Check the host and port in --backend.`,
    );
  const text = `cannot connect to Redis at ${redactedUrl}: ${reason}`;
  if (isConfigError(reason)) {
    return usageError(`${text}; check the user, password and database in --backend`);
  }
  const rejection = describeRedisRejection(reason);
  if (rejection !== null) return redisRejectionError(address, rejection);
  const hint = 'check that redis-server is running and reachable from this machine';
  return new CliError('backend', `${text}; ${hint}`, '--backend', EXIT.internal);
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message || error.name : String(error);
}

/** Logs disconnects and reconnects, and stops retrying once the retry timeout has elapsed. */
function monitorConnection(
  client: ioredis.Redis,
  { redactedUrl, retryTimeoutMs }: RedisAddress,
  log: (text: string) => void,
): { failureController: AbortController; retryAfterMs: () => number | null } {
  const failureController = new AbortController();
  const limit = formatDuration(retryTimeoutMs);
  let lostAt: number | null = null;
  client.on('close', () => {
    if (lostAt !== null) return;
    lostAt = performance.now();
    log(`lost the connection to ${redactedUrl}; retrying for up to ${limit}`);
  });
  client.on('ready', () => {
    if (lostAt !== null) log(`reconnected to ${redactedUrl}`);
    lostAt = null;
  });
  client.on('end', () => {
    const text = `lost the connection to ${redactedUrl} and could not reconnect within ${limit}`;
    failureController.abort(new CliError('backend', text, '--backend', EXIT.internal));
  });
  const retryAfterMs = (): number | null => {
    const lostMs = lostAt === null ? 0 : performance.now() - lostAt;
    return lostMs > retryTimeoutMs ? null : RETRY_EVERY_MS;
  };
  return { failureController, retryAfterMs };
}

/** A short-lived key that tests whether the server accepts writes. */
const PROBE_KEY = `${PREFIX}:trial`;

/** Connects and performs a test write. Rejects with the first server or network error. */
async function connectAndProbe(client: ioredis.Redis): Promise<void> {
  let firstError: string | null = null;
  const onError = (error: Error): void => void (firstError ??= reasonOf(error));
  client.on('error', onError);
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new Error('timed out waiting for a response')),
      CONNECT_TIMEOUT_MS,
    );
  });
  try {
    await Promise.race([client.connect().then(() => client.set(PROBE_KEY, '', 'PX', 1)), timeout]);
  } catch (error) {
    client.disconnect();
    throw new Error(firstError ?? reasonOf(error), { cause: error });
  } finally {
    clearTimeout(timer);
  }
}

/** Connects to Redis. Throws CliError if the server is unreachable or rejects writes. */
export async function connectRedis(
  address: RedisAddress,
  log: (text: string) => void,
): Promise<RedisLink> {
  const { bullmq, ioredis } = await loadLibraries();
  let retry: () => number | null = () => null;
  const options = {
    lazyConnect: true,
    connectTimeout: CONNECT_TIMEOUT_MS,
    // BullMQ requires commands to be retried indefinitely.
    maxRetriesPerRequest: null,
    socketTimeout: SOCKET_TIMEOUT_MS,
    retryStrategy: () => retry(),
  };
  const client = new ioredis.Redis(address.url, options);
  await connectAndProbe(client).catch((error: unknown) => {
    throw connectionError(address, reasonOf(error));
  });
  const { failureController, retryAfterMs } = monitorConnection(client, address, log);
  retry = retryAfterMs;
  const clients = [client];
  const openConnection = (): ioredis.Redis => {
    const connection = client.duplicate({ lazyConnect: false });
    connection.on('error', () => undefined);
    clients.push(connection);
    return connection;
  };
  const close = (): void => {
    // Disable retries, or BullMQ's own connections would keep reconnecting forever.
    retry = () => null;
    client.removeAllListeners('close').removeAllListeners('end');
    for (const connection of clients) connection.disconnect();
  };
  const trackRejection = newRejectionTracker(address, log, (error) =>
    failureController.abort(error),
  );
  return {
    bullmq,
    client,
    openConnection,
    trackRejection,
    failureSignal: failureController.signal,
    close,
  };
}
