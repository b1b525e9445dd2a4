// A TCP proxy that injects network faults between two processes without needing special privileges.
// Each direction has its own faults.

import type { AddressInfo, Server, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import { ZmtpSplitter } from './zmtp.ts';
import type { DeliveryPlan, FlowPolicy } from '../../../systems/shared/relay.ts';
import { IMMEDIATE_DELIVERY, Relay } from '../../../systems/shared/relay.ts';

/** Controls the delivery of messages in one direction. */
export interface DeliveryPolicy {
  /** While true, all data is buffered. The data is forwarded when the hold ends. */
  readonly isHeld: boolean;
  /** Decides how a message is delivered. Called once per message. */
  readonly planDelivery: () => DeliveryPlan;
}

export const FAULT_FREE_POLICY: DeliveryPolicy = {
  isHeld: false,
  planDelivery: () => IMMEDIATE_DELIVERY,
};

export type Direction = 'forth' | 'back';

/**
 * Applies a policy to whole ZeroMQ messages. An encrypted connection numbers its messages, so they
 * are never duplicated or reordered.
 */
function messagePolicy(policy: () => DeliveryPolicy): FlowPolicy {
  const splitter = new ZmtpSplitter();
  const planMessage = (): DeliveryPlan => {
    const plan = policy().planDelivery();
    return splitter.isEncrypted
      ? { copiesAfterMs: plan.copiesAfterMs.slice(0, 1), allowsReordering: false }
      : plan;
  };
  return {
    isHeld: () => policy().isHeld,
    plan: (chunk) =>
      splitter.push(chunk).map(({ bytes, isMessage }) => ({
        bytes,
        ...(isMessage ? planMessage() : IMMEDIATE_DELIVERY),
      })),
  };
}

/** A listening proxy. Its target can change, because a restarted process listens on a new port. */
export class Proxy {
  readonly #server: Server;
  readonly #policies: Record<Direction, DeliveryPolicy> = {
    forth: FAULT_FREE_POLICY,
    back: FAULT_FREE_POLICY,
  };
  readonly #connections = new Set<Relay>();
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
    for (const relay of this.#connections) relay.flush();
  }

  /**
   * Closes all connections, discarding in-flight data, and rejects new connections until `unblock`
   * is called.
   */
  block(): void {
    this.#isBlocked = true;
    for (const relay of this.#connections) relay.close();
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
    const relay: Relay = new Relay(downstream, upstream, () => this.#connections.delete(relay));
    this.#connections.add(relay);
    relay.start(
      messagePolicy(() => this.#policies.forth),
      messagePolicy(() => this.#policies.back),
    );
  }

  async close(): Promise<void> {
    for (const relay of this.#connections) relay.close();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}
