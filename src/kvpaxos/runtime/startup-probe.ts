// Queries the peers before a replica starts, to detect two unsafe situations. If a peer has seen a
// higher change counter than the data directory contains, the directory is an outdated copy that
// may lack promises. If the directory is about to bootstrap a cluster alone and a peer is already a
// voter, the cluster would be bootstrapped twice. The peers also tell whether a cluster exists.

import { setTimeout } from 'node:timers/promises';
import { Connection } from './client/connection.ts';
import type { ReplicaConfig } from './config.ts';
import { formatKeyedEndpoint } from './keys.ts';
import type { PeerChangeCounts, ReplicaQuery, VoterResponse } from './status.ts';

/**
 * How long startup waits for peers. A running peer responds within this time, even on a busy
 * machine.
 */
const STARTUP_WAIT_MS = 500;

/** Delay before querying an unresponsive peer again. */
const RETRY_MS = 5000;

export class StartupProbe {
  readonly #config: ReplicaConfig;
  readonly #abortController = new AbortController();

  constructor(config: ReplicaConfig) {
    this.#config = config;
  }

  /**
   * Returns the latest revision of this replica's data directory that any reachable peer has seen.
   * `onLate` receives the revisions reported after the timeout.
   */
  async highestChangeCount(onLate: (change: number) => void): Promise<number> {
    const { replica } = this.#config;
    const changeCountOf = (response: unknown): number =>
      (response as PeerChangeCounts)[String(replica)] ?? 0;
    const responses = await this.#queryPeers('heard', (_, response) =>
      onLate(changeCountOf(response)),
    );
    return Math.max(0, ...responses.map(([, response]) => changeCountOf(response)));
  }

  /**
   * Returns the ID of a reachable peer that is a voter, or null if there is none. `onLate` receives
   * voters that respond after the timeout.
   */
  async findVoter(onLate: (voter: number) => void): Promise<number | null> {
    const responses = await this.#queryPeers('votes', (id, response) => {
      if ((response as VoterResponse).votes) onLate(id);
    });
    return responses.find(([, response]) => (response as VoterResponse).votes)?.[0] ?? null;
  }

  /**
   * Returns false as soon as a peer has data, and true once every peer has reported that it has none.
   * A silent peer may hold the cluster's data, so only closing the probe ends the wait, with null.
   * `onSlow` is called if the peers do not respond in time.
   */
  async isClusterNew(onSlow: () => void): Promise<boolean | null> {
    const { replica, replicas } = this.#config;
    const timer = globalThis.setTimeout(onSlow, STARTUP_WAIT_MS);
    const peers = replicas.filter(({ id }) => id !== replica);
    const isNew = await new Promise<boolean>((resolve, reject) => {
      const requests = peers.map(async ({ client, key }) => {
        const response = await this.#queryPeer(formatKeyedEndpoint(client, key), 'votes');
        if ((response as VoterResponse | null)?.isEmpty !== true) resolve(false);
      });
      Promise.all(requests).then(() => resolve(true), reject);
    }).finally(() => clearTimeout(timer));
    return this.#abortController.signal.aborted ? null : isNew;
  }

  /**
   * Queries all peers and returns the timely responses with their replica IDs. `onLate` receives
   * the later responses.
   */
  async #queryPeers(
    query: ReplicaQuery,
    onLate: (id: number, response: unknown) => void,
  ): Promise<readonly (readonly [number, unknown])[]> {
    const responses: [number, unknown][] = [];
    let isLate = false;
    const { replica, replicas } = this.#config;
    const peers = replicas.filter(({ id }) => id !== replica);
    const requests = peers.map(async ({ id, client, key }) => {
      const response = await this.#queryPeer(formatKeyedEndpoint(client, key), query);
      if (response === null) return;
      if (isLate) onLate(id, response);
      else responses.push([id, response]);
    });
    await Promise.race([Promise.all(requests), this.#pause(STARTUP_WAIT_MS)]);
    isLate = true;
    return responses;
  }

  /** Retries a query until the peer responds. Returns null if the probe is closed first. */
  async #queryPeer(endpoint: string, query: ReplicaQuery): Promise<unknown> {
    const { cluster, keys } = this.#config;
    const onReply = (): void => undefined;
    const connection = new Connection({
      endpoint,
      cluster,
      onReply,
      ...(keys === undefined ? {} : { secretKey: keys.secret }),
    });
    const { signal } = this.#abortController;
    const close = (): void => connection.close();
    signal.addEventListener('abort', close);
    while (!signal.aborted) {
      const response = await connection.query(query, RETRY_MS);
      if (response !== null) {
        signal.removeEventListener('abort', close);
        close();
        return response;
      }
      // A response of null can arrive at once, and must not cause a busy loop.
      await this.#pause(RETRY_MS);
    }
    return null;
  }

  async #pause(ms: number): Promise<void> {
    await setTimeout(ms, null, { signal: this.#abortController.signal }).catch(() => null);
  }

  /** Cancels all outstanding queries. */
  close(): void {
    this.#abortController.abort();
  }
}
