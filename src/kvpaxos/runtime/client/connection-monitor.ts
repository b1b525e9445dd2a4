// Handles the connection failures that reconnecting cannot fix: the client's key is revoked, or
// the endpoints belong to another cluster.

import { DEAD_AFTER_S } from '../socket-options.ts';
import type { Connection, ConnectionState } from './connection.ts';

/** Returns the error message for a replica that is reachable but does not serve this client. */
function describeRefusal(id: number, state: ConnectionState): string | null {
  const prefix = 'no replica serves this client';
  if (state.kind === 'rejected')
    return `${prefix}: connection rejected by replica ${String(id)}: ${state.reason}; authorize the client's public key in the replicas' configurations, or connect again with an authorized key`;
  if (state.kind === 'foreign')
    return `${prefix}: the endpoint of replica ${String(id)} now belongs to a different cluster (${state.cluster}), for example after a restore from backup; connect again, and discard cached data and saved watch revisions`;
  return null;
}

/** Inspects the connections once a second. It keeps no process alive. */
export class ConnectionMonitor {
  readonly #connections: ReadonlyMap<number, Connection>;
  readonly #onFatal: (message: string) => void;
  readonly #timer: NodeJS.Timeout;
  /** Consecutive timer ticks at which a replica refused the client and none served it. */
  #refusalTicks = 0;
  #isReportDue = true;

  constructor(connections: ReadonlyMap<number, Connection>, onFatal: (message: string) => void) {
    this.#connections = connections;
    this.#onFatal = onFatal;
    this.#timer = setInterval(() => {
      for (const connection of connections.values()) connection.refreshHello();
      this.#checkForRefusal();
    }, 1000).unref();
  }

  #checkForRefusal(): void {
    const states = [...this.#connections].map(([id, { state }]) => [id, state] as const);
    const refusals = states.flatMap(([id, state]) => describeRefusal(id, state) ?? []);
    const [message] = refusals;
    if (message === undefined || states.some(([, { kind }]) => kind === 'up')) {
      this.#refusalTicks = 0;
      this.#isReportDue = true;
      return;
    }
    this.#refusalTicks++;
    // An unreachable replica may be restarting, and may serve the client afterward. It may also be
    // down permanently, so the wait is limited.
    if (refusals.length < states.length && this.#refusalTicks <= DEAD_AFTER_S) return;
    if (!this.#isReportDue) return;
    this.#isReportDue = false;
    this.#onFatal(message);
  }

  onSent(): void {
    this.#isReportDue = true;
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
