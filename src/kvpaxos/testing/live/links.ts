// Applies network faults and background noise to a live run, using one proxy per link. Each
// direction between two replicas is a separate link. All clients share one link to each replica.

import type { Link, LinkFault, ConnectionMode } from '../../../lab/faults/fault.ts';
import { mixInt, hashToUnitInterval } from '../../../base/hash.ts';
import type { Noise } from '../../../lab/scenario/scenario.ts';
import type { DeliveryPolicy, Direction } from './proxy.ts';
import type { DeliveryPlan } from '../../../systems/shared/relay.ts';
import { Proxy } from './proxy.ts';
import { defaultConnectionMode } from '../../../lab/faults/partition-filter.ts';

/** Whether a partition blocks messages from replica `from` to replica `to`. */
export type IsCut = (from: number, to: number) => boolean;

interface Partition {
  readonly isCut: IsCut;
  /**
   * If true, connections are reset and in-flight data is lost. Otherwise, data is held until the
   * partition heals.
   */
  readonly resetsConnections: boolean;
}

/** One direction of traffic through a proxy. */
interface Channel {
  readonly proxy: Proxy;
  readonly direction: Direction;
  /** The replica IDs at the two ends. Null stands for a client. */
  readonly from: number | null;
  readonly to: number | null;
  readonly seed: number;
  messages: number;
}

/** An active link fault, its target replica, and the number of messages it may still affect. */
interface ActiveFault {
  readonly fault: LinkFault;
  readonly target: number;
  remaining: number;
}

function appliesTo({ fault, target, remaining }: ActiveFault, { from, to }: Channel): boolean {
  const { links, only } = fault;
  if (remaining === 0) return false;
  if (only !== undefined && target !== (only.direction === 'in' ? to : from)) return false;
  return links === undefined || links.some((link: Link) => link.from === from && link.to === to);
}

export class Links {
  readonly #seed: number;
  readonly #noise: Noise | null;
  readonly #channels: Channel[] = [];
  readonly #peerProxies = new Map<string, Proxy>();
  readonly #clientProxies = new Map<number, Proxy>();
  readonly #partitions = new Map<number, Partition>();
  readonly #faults = new Map<number, ActiveFault>();
  #isFaultFree = true;

  private constructor(seed: number, noise: Noise | null) {
    this.#seed = seed;
    this.#noise = noise;
  }

  /** Opens a proxy for every link of a cluster of this size. */
  static async open(size: number, seed: number, noise: Noise | null): Promise<Links> {
    const links = new Links(seed, noise);
    for (let to = 0; to < size; to++) {
      links.#clientProxies.set(to, await links.#newProxy(null, to));
      for (let from = 0; from < size; from++) {
        if (from !== to) links.#peerProxies.set(`${from}>${to}`, await links.#newProxy(from, to));
      }
    }
    links.#refresh();
    return links;
  }

  async #newProxy(from: number | null, to: number): Promise<Proxy> {
    const proxy = await Proxy.open();
    const channelSeed = mixInt(mixInt(this.#seed, from ?? -1), to);
    const forward: Channel = {
      proxy,
      direction: 'forth',
      from,
      to,
      seed: channelSeed,
      messages: 0,
    };
    this.#channels.push(forward);
    if (from === null) {
      const back = { from: to, to: null, seed: mixInt(channelSeed, 1), messages: 0 };
      this.#channels.push({ proxy, direction: 'back', ...back });
    }
    return proxy;
  }

  /**
   * Returns the proxy endpoint through which replica `from` reaches replica `to`. Pass null as
   * `from` for a client.
   */
  endpoint(from: number | null, to: number): string {
    const proxy =
      from === null ? this.#clientProxies.get(to) : this.#peerProxies.get(`${from}>${to}`);
    return `tcp://127.0.0.1:${String(proxy?.port ?? 0)}`;
  }

  /** Points a replica's proxies at the ports on which it now listens. */
  setPorts(replica: number, peerPort: number, clientPort: number): void {
    this.#clientProxies.get(replica)?.setTarget(clientPort);
    for (const [name, proxy] of this.#peerProxies) {
      if (name.endsWith(`>${replica}`)) proxy.setTarget(peerPort);
    }
  }

  partition(fault: number, isCut: IsCut, connections?: ConnectionMode): void {
    const resetsConnections = (connections ?? defaultConnectionMode(this.#seed, fault)) === 'reset';
    this.#partitions.set(fault, { isCut, resetsConnections });
    this.#refresh();
  }

  /** Activates a link fault. `target` is used only if the fault is restricted to one replica. */
  inject(index: number, fault: LinkFault, target: number): void {
    this.#faults.set(index, { fault, target, remaining: fault.most ?? Infinity });
  }

  /** Ends the fault with the given index. */
  heal(fault: number): void {
    this.#faults.delete(fault);
    if (this.#partitions.delete(fault)) this.#refresh();
  }

  /** Enables background noise: random message drops, delays and duplicates. */
  startNoise(): void {
    this.#isFaultFree = false;
  }

  /** Ends all faults and disables background noise. */
  healAll(): void {
    this.#isFaultFree = true;
    this.#faults.clear();
    this.#partitions.clear();
    this.#refresh();
  }

  #refresh(): void {
    for (const channel of this.#channels) {
      const { proxy, direction } = channel;
      const partitions = [...this.#partitions.values()].filter(
        ({ isCut }) =>
          channel.from !== null && channel.to !== null && isCut(channel.from, channel.to),
      );
      if (direction === 'forth') {
        if (partitions.some(({ resetsConnections }) => resetsConnections)) proxy.block();
        else proxy.unblock();
      }
      const isHeld = partitions.length > 0;
      const policy: DeliveryPolicy = { isHeld, planDelivery: () => this.#planDelivery(channel) };
      proxy.setPolicy(direction, policy);
    }
  }

  #planDelivery(channel: Channel): DeliveryPlan {
    const messageIndex = channel.messages++;
    let salt = 0;
    const random = (): number => hashToUnitInterval(mixInt(channel.seed, messageIndex), salt++);
    const faults = this.#isFaultFree ? [] : [...this.#faults.values()];
    const matchingFaults = faults.filter(
      (active) => appliesTo(active, channel) && random() * 1000 < active.fault.perMille,
    );
    for (const active of matchingFaults) active.remaining--;
    const noise = this.#isFaultFree ? null : this.#noise;
    if (noise !== null && random() * 1000 < noise.dropPerMille) {
      return { copiesAfterMs: [], allowsReordering: false };
    }
    let delayMs = (noise?.delayMsMax ?? 0) * random();
    const duplicateDelaysMs: number[] = [];
    if (noise !== null && random() * 1000 < noise.duplicatePerMille) duplicateDelaysMs.push(0);
    for (const { fault } of matchingFaults) {
      switch (fault.kind) {
        case 'drop':
          return { copiesAfterMs: [], allowsReordering: false };
        case 'delay':
        case 'reorder':
          delayMs += fault.maxMs * random();
          break;
        case 'duplicate':
          duplicateDelaysMs.push(fault.maxMs * random());
          break;
      }
    }
    const copiesAfterMs = [delayMs, ...duplicateDelaysMs.map((ms) => delayMs + ms)];
    return { copiesAfterMs, allowsReordering: delayMs > 0 || duplicateDelaysMs.length > 0 };
  }

  async close(): Promise<void> {
    const proxies = [...this.#peerProxies.values(), ...this.#clientProxies.values()];
    await Promise.all(proxies.map((proxy) => proxy.close()));
  }
}
