// The sockets between replicas. Each replica binds one PULL socket and connects a PUSH socket to
// every peer. Each direction of a link is therefore a separate connection that can be delayed,
// partitioned or encrypted independently.

import { Pull, Push } from 'zeromq';
import { DecodeError } from '../../base/bytes.ts';
import type { Configuration, Format } from '../protocol/configuration.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import { replicaId } from '../protocol/ids.ts';
import { commandUnits } from '../protocol/limits.ts';
import type { PeerMessage } from '../protocol/message.ts';
import { nowMs } from './clock.ts';
import type { ReplicaConfig } from './config.ts';
import { addressOf, LIVE_SETTINGS } from './config.ts';
import type { Counters } from './counters.ts';
import { reportBadFrame } from './counters.ts';
import type { Frame } from './frame.ts';
import { decodeFrame, encodeFrame } from './frame.ts';
import { FrameQueue } from './frame-queue.ts';
import type { Authenticator } from './authenticator.ts';
import { curveClientOptions, keysForPeer } from './keys.ts';
import { coalesceMessages, isSupersededBy } from '../server/coalesce.ts';
import { decodeParts, encodePart, isPeerMessage } from './frame-parts.ts';
import { FollowerRanking } from './follower-ranking.ts';
import { receiveAll } from './receive-loop.ts';
import { connectWithRetry, reconnect } from './reconnecting.ts';
import { openHeartbeatSocket } from './stall-detection.ts';
import {
  KEEPALIVE_OPTIONS,
  isIpv6,
  MESSAGE_BYTES_MAX,
  RECONNECT_OPTIONS,
  RECEIVE_FRAMES_MAX,
} from './socket-options.ts';
import type { Logger } from './logger.ts';

interface Link {
  readonly socket: Push;
  readonly heartbeatSocket: Push;
  readonly queue: FrameQueue<null>;
  /** Whether the peer advertised CRC-32 support in its latest frame. */
  readsCrc: boolean;
  /** Messages that have not been encoded yet, in send order. */
  waiting: PeerMessage[];
  /**
   * Encoded messages to send before those in `waiting`. They are held back while faster followers
   * form a quorum without this peer.
   */
  ready: EncodedMessage[];
  /** Whether a queued message contains a large command, which is slow to transmit. */
  hasLargeCommand: boolean;
  sentAtMs: number;
  /**
   * The last catch-up or snapshot request sent to this peer, and the time until which duplicates
   * are suppressed.
   */
  lastRequest: { readonly request: string; readonly untilMs: number } | null;
}

export interface PeerSocketsOptions {
  readonly config: ReplicaConfig;
  /** Authenticates connections if the cluster uses encryption keys. */
  readonly authenticator?: Authenticator | null;
  /** Returns the change counter of this replica's data directory. */
  readonly change: () => number;
  readonly counters: Counters;
  readonly logger: Logger;
  readonly onMessage: (from: ReplicaId, message: PeerMessage) => void;
  /** Called when the connection to a peer is lost. */
  readonly onDisconnect?: (replica: ReplicaId) => void;
}

/**
 * How long duplicate requests are suppressed. A lagging replica repeats its request on every
 * message that reveals the lag, and processing responses to all the duplicates would keep it from
 * catching up.
 */
const DEDUPLICATION_MS = { 'catch-up': 100, 'snapshot-next': 500 } as const;

interface EncodedMessage {
  readonly message: PeerMessage;
  readonly part: Uint8Array;
}

/**
 * A command counts as large from this many UTF-16 code units. Sending such a command takes longer
 * than syncing it to disk, so it is never held back for batching.
 */
const LARGE_COMMAND_UNITS = 1 << 14;

const hasLargeCommand = (message: PeerMessage): boolean =>
  message.kind === 'accept' &&
  message.entries.some((entry) => commandUnits(entry.command) >= LARGE_COMMAND_UNITS);

const isProposal = ({ kind }: PeerMessage): boolean => kind === 'accept';

/**
 * A follower that is too slow to be needed for a quorum receives its messages in batches, at this
 * interval. The heartbeat interval applies if it is shorter.
 */
const DEFER_MS = 50;

/**
 * If a follower that is needed for the quorum has been silent for this long, the messages held back
 * for slower followers are sent immediately.
 */
const QUORUM_SILENCE_MS = 10;

const isSame = (left: readonly PeerMessage[], right: readonly PeerMessage[]): boolean =>
  left.length === right.length && left.every((message, index) => message === right[index]);

/**
 * Maximum number of frames that ZeroMQ buffers per peer. Further messages wait in the `FrameQueue`,
 * which can drop the oldest.
 */
const SEND_FRAMES_MAX = 8;

function appendReady({ ready }: Link, item: EncodedMessage): void {
  const previous = ready.at(-1);
  if (previous !== undefined && isSupersededBy(previous.message, item.message)) ready.pop();
  ready.push(item);
}

function sendReady(link: Link): void {
  for (const { part } of link.ready) link.queue.push('', null, part);
  link.ready = [];
  link.hasLargeCommand = false;
  link.sentAtMs = nowMs();
  link.queue.flush();
}

export class PeerSockets {
  readonly #options: PeerSocketsOptions;
  readonly #pull: Pull;
  readonly #links = new Map<number, Link>();
  readonly #ranking = new FollowerRanking();
  readonly #deferMs: number;
  #format: Format = 1;
  #flushTimer: NodeJS.Timeout | undefined;
  /** The latest directory change counter received from each peer, by replica ID. */
  readonly peerChangeCounts = new Map<number, number>();

  constructor(options: PeerSocketsOptions) {
    this.#options = options;
    const { heartbeatMs } = { ...LIVE_SETTINGS, ...options.config.settings };
    this.#deferMs = Math.min(DEFER_MS, heartbeatMs);
    this.#pull = new Pull({
      ...KEEPALIVE_OPTIONS,
      ...options.authenticator?.socketOptions('peer'),
      linger: 0,
      receiveHighWaterMark: RECEIVE_FRAMES_MAX,
      maxMessageSize: MESSAGE_BYTES_MAX,
    });
    const { replica, replicas } = options.config;
    for (const { id, peer } of replicas) if (id !== replica) this.#connect(id, peer);
  }

  #connect(id: number, endpoint: string): void {
    const { cluster, replica } = this.#options.config;
    const { change, counters } = this.#options;
    // `immediate` stops ZeroMQ from queuing messages until the connection is established.
    const options = {
      ...RECONNECT_OPTIONS,
      ...curveClientOptions(keysForPeer(this.#options.config, id)),
      ipv6: isIpv6(endpoint),
      linger: 0,
      immediate: true,
      sendHighWaterMark: SEND_FRAMES_MAX,
    };
    const socket = new Push(options);
    let isUp = false;
    const onDisconnect = (): void => {
      isUp = false;
      this.#options.onDisconnect?.(replicaId(id));
    };
    socket.events.on('connect', () => (isUp = true));
    socket.events.on('disconnect', onDisconnect);
    const resetConnection = (): void => {
      if (!isUp) return;
      reconnect(socket, endpoint);
      onDisconnect();
    };
    connectWithRetry(socket, endpoint);
    const header = { kind: 'peer', cluster, from: replica, to: id } as const;
    const queue = new FrameQueue<null>(async (_, parts) => {
      await socket.send(encodeFrame({ ...header, change: change() }, parts, link.readsCrc));
      counters.framesOut++;
    });
    const link: Link = {
      socket,
      heartbeatSocket: openHeartbeatSocket(options, endpoint, resetConnection),
      queue,
      readsCrc: false,
      waiting: [],
      ready: [],
      hasLargeCommand: false,
      sentAtMs: 0,
      lastRequest: null,
    };
    this.#links.set(id, link);
  }

  /** Binds the socket and returns the bound endpoint. */
  async listen(): Promise<string> {
    const { config } = this.#options;
    const address = addressOf(config, config.replica);
    const endpoint = config.listen?.peer ?? address?.peer ?? '';
    this.#pull.ipv6 = isIpv6(endpoint);
    await this.#pull.bind(endpoint);
    return this.#pull.lastEndpoint ?? '';
  }

  /** Dispatches incoming messages to `onMessage`. Resolves when the sockets are closed. */
  receive(): Promise<void> {
    return receiveAll(this.#pull, (frames) => {
      for (const bytes of frames) this.#onFrame(bytes);
    });
  }

  #reportDropped(description: string): void {
    reportBadFrame(this.#options.counters, this.#options.logger, description);
  }

  #onFrame(bytes: Uint8Array): void {
    const { counters, onMessage } = this.#options;
    counters.framesIn++;
    let frame: Frame;
    try {
      frame = decodeFrame(bytes);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#reportDropped(
        `a frame of ${String(bytes.length)} bytes from another replica: ${error.message}`,
      );
      return;
    }
    const problem = this.#validateFrame(frame);
    if (problem !== null) {
      this.#reportDropped(problem);
      return;
    }
    const from = replicaId(frame.header.from);
    const link = this.#links.get(from);
    if (link !== undefined) link.readsCrc = frame.readsCrc;
    if (frame.header.change > 0) this.peerChangeCounts.set(from, frame.header.change);
    decodeParts(
      frame.parts,
      isPeerMessage,
      (message) => {
        counters.messagesIn++;
        this.#ranking.onMessage(from, message, nowMs());
        onMessage(from, message);
      },
      (description) => this.#reportDropped(`${description}; from replica ${String(from)}`),
    );
  }

  /**
   * Describes why a frame must be dropped, or returns null if the frame is valid for this replica.
   */
  #validateFrame({ header }: Frame): string | null {
    const { cluster, replica } = this.#options.config;
    const from = `from replica ${String(header.from)}`;
    if (header.cluster !== cluster) return `a frame ${from} of cluster ${header.cluster}`;
    if (header.kind !== 'peer')
      return `a frame of unexpected kind ${header.kind} on the peer socket`;
    if (header.to !== replica) return `a frame ${from} addressed to replica ${String(header.to)}`;
    if (!this.#links.has(header.from)) return `a frame ${from}, which is not a configured peer`;
    const isStale =
      header.change > 0 && header.change < (this.peerChangeCounts.get(header.from) ?? 0);
    if (!isStale) return null;
    return `a stale frame ${from}: it is left over from an earlier connection or process, or the sender's data directory is outdated`;
  }

  /** Queues a message for the next `flush`. */
  send(to: ReplicaId, message: PeerMessage): void {
    const link = this.#links.get(to);
    if (link === undefined) return;
    if (message.kind === 'catch-up' || message.kind === 'snapshot-next') {
      const request = JSON.stringify(message);
      if (link.lastRequest?.request === request && nowMs() < link.lastRequest.untilMs) return;
      link.lastRequest = { request, untilMs: nowMs() + DEDUPLICATION_MS[message.kind] };
    }
    link.waiting.push(message);
    link.hasLargeCommand ||= hasLargeCommand(message);
  }

  /** Applies the quorum size and wire format of a new configuration. */
  configure({ phase2, format }: Configuration): void {
    this.#ranking.quorumFollowers = phase2 - 1;
    this.#format = format;
  }

  /**
   * Whether sending to a follower can be deferred: the follower is not needed for a quorum, only
   * small proposals and heartbeats are queued, and they have not waited long.
   */
  #canDefer(id: number, link: Link): boolean {
    const now = nowMs();
    if (link.hasLargeCommand || now - link.sentAtMs >= this.#deferMs) return false;
    const canDefer = ({ message: { kind } }: EncodedMessage): boolean =>
      this.#ranking.canDefer(id, kind) &&
      now - Math.max(link.sentAtMs, this.#ranking.quorumAckedAtMs(kind)) < QUORUM_SILENCE_MS;
    if (!link.ready.every(canDefer)) return false;
    // Schedule a flush, because nothing else may trigger one if the fastest followers are down.
    this.#flushTimer ??= setTimeout(() => {
      this.#flushTimer = undefined;
      this.flush();
    }, QUORUM_SILENCE_MS);
    return true;
  }

  /**
   * Sends the queued messages as one frame per peer, unless they can be deferred. If
   * `holdsProposals` is set, small proposals stay queued so that they form a larger batch.
   */
  flush(holdsProposals = false): void {
    const format = this.#format;
    let last: readonly PeerMessage[] = [];
    let encoded: readonly EncodedMessage[] = [];
    for (const [id, link] of this.#links) {
      const { waiting } = link;
      // Delay a peer's messages only if they are all proposals. Heartbeats must not wait, and a
      // heartbeat that overtook the proposals would trigger a needless catch-up request.
      const isHeld = holdsProposals && !link.hasLargeCommand && waiting.every(isProposal);
      if (waiting.length > 0 && !isHeld) {
        // Most peers receive the same messages, so reuse the previous encoding if possible.
        if (!isSame(waiting, last)) {
          encoded = coalesceMessages(waiting).map((message) => ({
            message,
            part: encodePart(message, format),
          }));
        }
        last = waiting;
        link.waiting = [];
        for (const item of encoded) appendReady(link, item);
      }
      if (link.ready.length > 0 && !this.#canDefer(id, link)) sendReady(link);
    }
  }

  /** Returns the number of dropped outgoing messages, by replica ID. */
  dropped(): ReadonlyMap<number, number> {
    return new Map([...this.#links].map(([id, { queue }]) => [id, queue.dropped]));
  }

  close(): void {
    clearTimeout(this.#flushTimer);
    this.#pull.close();
    for (const link of this.#links.values()) {
      link.queue.close();
      link.socket.close();
      link.heartbeatSocket.close();
    }
  }
}
