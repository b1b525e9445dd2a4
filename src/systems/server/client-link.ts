// Faults between a node and its clients. The clients of real processes run inside linlab, so these
// faults act on their sockets, wherever the adapter got the node's address from.

import { Socket } from 'node:net';
import type { Faults } from '../../lab/faults/fault.ts';
import type { NodeAddress } from './definition.ts';

/** An active `client-link` fault. */
export class ClientLink {
  readonly fault: Pick<Faults['client-link'], 'direction' | 'connections' | 'most'>;
  readonly address: NodeAddress;
  readonly affected = new Set<object>();
  /** The clients of a supporting node are the other nodes. */
  readonly #includesNodes: boolean;

  constructor(fault: ClientLink['fault'], address: NodeAddress, includesNodes: boolean) {
    this.fault = fault;
    this.address = address;
    this.#includesNodes = includesNodes;
  }

  /** Decides whether to hold or lose data on a connection that the node has accepted. */
  affects(connection: object, direction: 'in' | 'out', isFromNode: boolean): boolean {
    if (direction !== this.fault.direction || (isFromNode && !this.#includesNodes)) return false;
    if (this.affected.size < (this.fault.most ?? Infinity)) this.affected.add(connection);
    return this.affected.has(connection);
  }
}

/** The sockets through which proxies forward the connections of other nodes. */
export const proxySockets = new WeakSet<Socket>();

/** The calls that each active fault has held back. */
const held = new Map<ClientLink, (() => unknown)[]>();

type Method = (this: Socket, ...args: unknown[]) => unknown;

/** Returns a function that restores the method. */
function intercept(name: string, direction: 'in' | 'out'): () => void {
  const original = Reflect.get(Socket.prototype, name) as Method;
  const disturbed: Method = function (...args) {
    for (const [link, calls] of held) {
      if (!Object.values(link.address.ports).includes(this.remotePort ?? 0)) continue;
      // The end of a stream only has to stay behind its data.
      if (args[0] === null && !link.affected.has(this)) continue;
      if (!link.affects(this, direction, proxySockets.has(this))) continue;
      const call = (): unknown => original.apply(this, args);
      if (link.fault.connections === 'hold') return calls.push(call) > 0;
      this.destroy(
        Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET', syscall: 'read' }),
      );
      // A write to the destroyed socket reports the failure to its callback.
      return direction === 'in' && call();
    }
    return original.apply(this, args);
  };
  Reflect.set(Socket.prototype, name, disturbed);
  return () => void Reflect.set(Socket.prototype, name, original);
}

let restorers: (() => void)[] = [];

function remove(link: ClientLink): void {
  if (held.delete(link) && held.size === 0) for (const restore of restorers) restore();
}

/** Ends the faults at these addresses, and drops the data that they hold. */
export function forgetClientLinks(addresses: readonly NodeAddress[]): void {
  for (const link of held.keys()) if (addresses.includes(link.address)) remove(link);
}

/** Applies a fault to the sockets of this process, and returns a function that ends it. */
export function disturbSockets(link: ClientLink): () => void {
  if (held.size === 0) restorers = [intercept('_writeGeneric', 'in'), intercept('push', 'out')];
  const calls: (() => unknown)[] = [];
  held.set(link, calls);
  return () => {
    remove(link);
    for (const call of calls) call();
  };
}
