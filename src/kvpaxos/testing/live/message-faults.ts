// Drops, delays, duplicates and reorders whole ZeroMQ messages, for a scenario's faults and noise.

import { hashToUnitInterval, mixInt } from '../../../base/hash.ts';
import type { LinkFault } from '../../../lab/faults/fault.ts';
import type { Noise } from '../../../lab/scenario/scenario.ts';
import { affectsLink } from '../../../systems/server/network.ts';
import type { DeliveryPlan, FlowPolicy } from '../../../systems/shared/relay.ts';
import { IMMEDIATE_DELIVERY } from '../../../systems/shared/relay.ts';
import { ZmtpSplitter } from './zmtp.ts';

/** A replica's ID, or null for the clients. */
export type Party = number | null;

interface ActiveFault {
  readonly fault: LinkFault;
  readonly target: number;
  /** The number of messages that the fault may still affect. */
  remaining: number;
}

const LOST: DeliveryPlan = { copiesAfterMs: [], allowsReordering: false };

export class MessageFaults {
  /** The random drops, delays and duplicates that affect every link. */
  noise: Noise | null = null;
  readonly #seed: number;
  readonly #faults = new Set<ActiveFault>();
  /** The number of messages on each link, so that its traffic does not change the faults of another. */
  readonly #counts = new Map<number, number>();

  constructor(seed: number) {
    this.#seed = seed;
  }

  /** Starts a fault, and returns a function that ends it. `target` matters only for a fault with `only`. */
  begin(fault: LinkFault, target: number): () => void {
    const active = { fault, target, remaining: fault.most ?? Infinity };
    this.#faults.add(active);
    return () => void this.#faults.delete(active);
  }

  /** Returns the policy for one direction of a new connection. It never disturbs the handshake. */
  readonly newPlanner = (from: Party, to: Party): FlowPolicy['plan'] => {
    const splitter = new ZmtpSplitter();
    return (chunk) =>
      splitter.push(chunk).map(({ bytes, isMessage }) => ({
        bytes,
        ...(isMessage ? this.#planMessage(from, to) : IMMEDIATE_DELIVERY),
      }));
  };

  #planMessage(from: Party, to: Party): DeliveryPlan {
    const link = mixInt(mixInt(this.#seed, from ?? -1), to ?? -1);
    const nth = this.#counts.get(link) ?? 0;
    this.#counts.set(link, nth + 1);
    let draws = 0;
    const random = (): number => hashToUnitInterval(mixInt(link, nth), draws++);
    const happens = (perMille = 0): boolean => random() * 1000 < perMille;
    const striking = [...this.#faults].filter(
      ({ fault, target, remaining }) =>
        remaining > 0 && affectsLink(fault, target, from, to) && happens(fault.perMille),
    );
    for (const active of striking) active.remaining--;
    if (happens(this.noise?.dropPerMille)) return LOST;
    let delayMs = (this.noise?.delayMsMax ?? 0) * random();
    const duplicatesAfterMs = happens(this.noise?.duplicatePerMille) ? [0] : [];
    for (const { fault } of striking) {
      if (fault.kind === 'drop') return LOST;
      if (fault.kind === 'duplicate') duplicatesAfterMs.push(fault.maxMs * random());
      else delayMs += fault.maxMs * random();
    }
    const copiesAfterMs = [delayMs, ...duplicatesAfterMs.map((ms) => delayMs + ms)];
    return { copiesAfterMs, allowsReordering: delayMs > 0 || duplicatesAfterMs.length > 0 };
  }
}
