// A TCP proxy that injects network faults between two processes without needing special privileges.
// Each direction has its own faults.

import type { AddressInfo, Server, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import type { ZmtpUnit } from './zmtp.ts';
import { ZmtpSplitter } from './zmtp.ts';

/** Controls the delivery of messages in one direction. */
export interface DeliveryPolicy {
  /** While true, all data is buffered. The data is forwarded when the hold ends. */
  readonly isHeld: boolean;
  /** Decides how a message is delivered. Called once per message. */
  readonly planDelivery: () => DeliveryPlan;
}

export interface DeliveryPlan {
  /**
   * The delay of each delivered copy, in milliseconds. An empty array drops the message, and two
   * entries duplicate it. Encrypted connections deliver only the first copy and never reorder
   * messages.
   */
  readonly copiesAfterMs: readonly number[];
  /** Whether later messages may be delivered before this message. */
  readonly allowsReordering: boolean;
}

const IMMEDIATE_DELIVERY: DeliveryPlan = { copiesAfterMs: [0], allowsReordering: false };

export const FAULT_FREE_POLICY: DeliveryPolicy = {
  isHeld: false,
  planDelivery: () => IMMEDIATE_DELIVERY,
};

export type Direction = 'forth' | 'back';

/**
 * Maximum number of buffered bytes per direction. Above this limit, the proxy stops reading from
 * the sender.
 */
const WAITING_BYTES_MAX = 32 << 20;

/** Forwards the data in one direction of a proxied connection. */
class Flow {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #splitter = new ZmtpSplitter();
  readonly #policy: () => DeliveryPolicy;
  readonly #timers = new Set<NodeJS.Timeout>();
  #held: ZmtpUnit[] = [];
  #waitingBytes = 0;
  /** Messages that must be delivered in order. */
  readonly #queue: { readonly bytes: Buffer; readonly dueMs: number }[] = [];
  #hasQueueTimer = false;

  constructor(from: Socket, to: Socket, policy: () => DeliveryPolicy) {
    this.#from = from;
    this.#to = to;
    this.#policy = policy;
    from.on('data', (chunk: Buffer) => this.#onData(chunk));
    to.on('drain', () => this.#applyBackpressure());
  }

  #onData(chunk: Buffer): void {
    for (const unit of this.#splitter.push(chunk)) {
      this.#waitingBytes += unit.bytes.length;
      this.#held.push(unit);
    }
    this.release();
    this.#applyBackpressure();
  }

  /** Pauses reading while the buffers are full, and resumes otherwise. */
  #applyBackpressure(): void {
    const isFull = this.#waitingBytes > WAITING_BYTES_MAX || this.#to.writableNeedDrain;
    if (isFull) this.#from.pause();
    else this.#from.resume();
  }

  /** Forwards the buffered data, unless the current policy still holds it. */
  release(): void {
    if (this.#policy().isHeld) return;
    const released = this.#held;
    this.#held = [];
    for (const unit of released) this.#forward(unit);
    this.#applyBackpressure();
  }

  #planDelivery({ isMessage }: ZmtpUnit): DeliveryPlan {
    if (!isMessage) return IMMEDIATE_DELIVERY;
    const plan = this.#policy().planDelivery();
    return this.#splitter.isEncrypted
      ? { copiesAfterMs: plan.copiesAfterMs.slice(0, 1), allowsReordering: false }
      : plan;
  }

  #forward(unit: ZmtpUnit): void {
    const { bytes } = unit;
    this.#waitingBytes -= bytes.length;
    const { copiesAfterMs, allowsReordering } = this.#planDelivery(unit);
    for (const afterMs of copiesAfterMs) {
      if (allowsReordering) this.#schedule(afterMs, () => this.#write(bytes));
      else this.#queue.push({ bytes, dueMs: performance.now() + afterMs });
    }
    if (!this.#hasQueueTimer) this.#writeDue();
  }

  /**
   * Writes queued messages up to the first message that is not yet due. The queue uses a single
   * timer, because separate timers could fire out of order.
   */
  #writeDue(): void {
    let count = 0;
    for (const { bytes, dueMs } of this.#queue) {
      if (dueMs > performance.now()) break;
      this.#write(bytes);
      count++;
    }
    this.#queue.splice(0, count);
    const next = this.#queue[0];
    this.#hasQueueTimer = next !== undefined;
    if (next) this.#schedule(next.dueMs - performance.now(), () => this.#writeDue());
  }

  #write(bytes: Buffer): void {
    if (this.#to.writable) this.#to.write(bytes);
  }

  #schedule(ms: number, action: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      action();
    }, ms);
    this.#timers.add(timer);
  }

  end(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
    this.#queue.length = 0;
    this.#held = [];
  }
}

interface ProxiedConnection {
  readonly sockets: readonly Socket[];
  readonly flows: Readonly<Record<Direction, Flow>>;
}

/** A listening proxy. Its target can change, because a restarted process listens on a new port. */
export class Proxy {
  readonly #server: Server;
  readonly #policies: Record<Direction, DeliveryPolicy> = {
    forth: FAULT_FREE_POLICY,
    back: FAULT_FREE_POLICY,
  };
  readonly #connections = new Set<ProxiedConnection>();
  #targetPort: number | null = null;
  #isBlocked = false;

  private constructor(server: Server) {
    this.#server = server;
    server.on('connection', (socket) => this.#onConnection(socket));
  }

  /** Opens a proxy on a free loopback port, initially without a target. */
  static async open(): Promise<Proxy> {
    const server = createServer();
    const proxy = new Proxy(server);
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(0, '127.0.0.1', resolve);
    });
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /**
   * Sets the port to which new connections are forwarded. With null, new connections are closed.
   */
  setTarget(port: number | null): void {
    this.#targetPort = port;
  }

  setPolicy(direction: Direction, policy: DeliveryPolicy): void {
    this.#policies[direction] = policy;
    for (const { flows } of this.#connections) flows[direction].release();
  }

  /**
   * Closes all connections, discarding in-flight data, and rejects new connections until `unblock`
   * is called.
   */
  block(): void {
    this.#isBlocked = true;
    for (const connection of this.#connections) this.#close(connection);
  }

  unblock(): void {
    this.#isBlocked = false;
  }

  #onConnection(downstream: Socket): void {
    if (this.#isBlocked || this.#targetPort === null) {
      downstream.destroy();
      return;
    }
    const upstream = connect(this.#targetPort, '127.0.0.1');
    const flows = {
      forth: new Flow(downstream, upstream, () => this.#policies.forth),
      back: new Flow(upstream, downstream, () => this.#policies.back),
    };
    const connection = { sockets: [downstream, upstream], flows };
    this.#connections.add(connection);
    for (const socket of connection.sockets) {
      socket.setNoDelay(true);
      socket.on('error', () => this.#close(connection));
      socket.on('close', () => this.#close(connection));
    }
  }

  #close(connection: ProxiedConnection): void {
    this.#connections.delete(connection);
    for (const flow of Object.values(connection.flows)) flow.end();
    for (const socket of connection.sockets) socket.destroy();
  }

  async close(): Promise<void> {
    for (const connection of this.#connections) this.#close(connection);
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}
