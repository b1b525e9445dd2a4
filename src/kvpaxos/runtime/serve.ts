// Runs a replica until it stops, and describes why it stopped.

import { unreachable } from '../../base/assert.ts';
import { assertZeromqWorks } from '../../platform/host.ts';
import type { ReplicaConfig } from './config.ts';
import { ClockError } from './startup-ids.ts';
import type { ReplicaStopReason } from './stop-reason.ts';
import type { BoundEndpoints, ServerOptions } from './replica-server.ts';
import { ReplicaServer } from './replica-server.ts';
import type { ReplicaStatus } from './status.ts';

export interface ServeOptions extends ServerOptions {
  /** Called when the replica is accepting connections from clients and peers. */
  readonly onListening: (listening: BoundEndpoints, status: () => ReplicaStatus) => void;
  /** Aborting this signal stops the replica gracefully. */
  readonly signal: AbortSignal;
}

/**
 * Runs a replica and resolves with the reason when it stops. Rejects if the data directory or a
 * port is unavailable.
 */
export async function serve(
  config: ReplicaConfig,
  options: ServeOptions,
): Promise<ReplicaStopReason> {
  assertZeromqWorks();
  const { onListening, signal } = options;
  const { server, listening } = await ReplicaServer.start(config, options);
  const stop = (): void => void server.stop();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  else onListening(listening, () => server.status());
  const stopReason = await server.ended;
  signal.removeEventListener('abort', stop);
  return stopReason;
}

/** Returns the error message for an unexpected stop, or null if the stop was requested. */
export function describeStopReason(stopReason: ReplicaStopReason, replica: number): string | null {
  switch (stopReason.kind) {
    case 'stopped':
      return null;
    case 'halted':
      return `replica ${String(replica)} stopped because its disk failed: ${stopReason.reason}. No acknowledged data was lost. Check the disk, then restart the replica.`;
    case 'outdated':
      return `replica ${String(replica)} stopped because its data directory is an outdated copy: a previously unreachable peer received promises that the directory does not contain. Restart the replica. It will rejoin as a non-voting member and vote again once it has caught up.`;
    case 'second-beginning': {
      const { voter } = stopReason;
      return `replica ${String(replica)} stopped because its data directory was restored to bootstrap this cluster, but replica ${String(voter)} is already a voter. Only one directory can bootstrap a cluster. Choose which of the two to keep, and start the other replica with an empty directory so that it copies the data from its peers.`;
    }
    case 'settings':
      return `replica ${String(replica)} stopped because ${stopReason.reason}.`;
    case 'crashed': {
      const { error } = stopReason;
      if (error instanceof ClockError) return `replica ${String(replica)}: ${error.message}`;
      const details = error instanceof Error ? (error.stack ?? error.message) : String(error);
      return `replica ${String(replica)} stopped because of an internal error: ${details}`;
    }
  }
  return unreachable(stopReason);
}

/**
 * Calls `onExit` when the parent process exits for any reason, which closes this process's standard
 * input. Watching keeps this process alive until the returned function is called.
 */
export function watchParent(onExit: () => void): () => void {
  process.stdin.on('end', onExit);
  process.stdin.on('error', onExit);
  process.stdin.resume();
  return () => void process.stdin.destroy();
}
