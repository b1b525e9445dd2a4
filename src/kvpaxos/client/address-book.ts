// Decides at which address a client connects to each replica. Every replica lists the addresses in
// its configuration file, and the lists disagree during a rolling change. No list is known to be the
// newest, so the client keeps an address while it works, and otherwise tries the listed ones in turn.

import type { Hello } from './host.ts';

/** No method may call back into the address book before it returns. */
export interface AddressHost {
  /** Connects to a replica, in place of any earlier connection to it. */
  connect(replica: number, address: string): void;
  /** Calls `onTimer` once after `afterMs`. Replaces the replica's pending timer. */
  setTimer(replica: number, afterMs: number): void;
}

/** Each attempt gets more time, up to this multiple of the first, in case handshakes are slow. */
const SLOWDOWN_MAX = 8;

interface Entry {
  address: string;
  /** The address at which the replica last answered, or else its first known address. */
  fallback: string;
  state: 'confirmed' | 'waiting' | 'searching';
  /** The address that each replica last listed for this one. */
  readonly listed: Map<number, string>;
  /** The addresses that failed since the replica last answered, least recent first. */
  readonly failed: Set<string>;
  attempts: number;
}

/** Returns the other known address that failed least recently, if there is one. */
function nextAddress({ address, fallback, listed, failed }: Entry): string | undefined {
  const others = [...listed.values(), fallback].filter((other) => other !== address);
  return (
    others.find((other) => !failed.has(other)) ??
    [...failed].find((other) => others.includes(other))
  );
}

export class AddressBook {
  readonly #host: AddressHost;
  readonly #attemptMs: number;
  readonly #entries = new Map<number, Entry>();

  /** Connects to `replicas`. `attemptMs` is the time after which a second address is tried. */
  constructor(host: AddressHost, replicas: Hello['replicas'], attemptMs: number) {
    this.#host = host;
    this.#attemptMs = attemptMs;
    for (const { id, client } of replicas) this.#add(id, client);
  }

  /** Every known replica, with the address that is in use. */
  get replicas(): Hello['replicas'] {
    return Array.from(this.#entries, ([id, { address }]) => ({ id, client: address }));
  }

  #add(replica: number, address: string): Entry {
    const entry: Entry = {
      address,
      fallback: address,
      state: 'waiting',
      listed: new Map(),
      failed: new Set(),
      attempts: 0,
    };
    this.#entries.set(replica, entry);
    this.#host.connect(replica, address);
    return entry;
  }

  /** Handles a `hello` on the connection to `via`. Another replica may have taken over that address. */
  onHello(via: number, { replica, replicas }: Hello): void {
    if (via === replica) this.#confirm(replica);
    for (const { id, client } of replicas) {
      const entry = this.#entries.get(id) ?? this.#add(id, client);
      entry.listed.set(replica, client);
      if (entry.state === 'waiting') this.#search(id, entry);
    }
  }

  #confirm(replica: number): void {
    const entry = this.#entries.get(replica);
    if (entry === undefined) return;
    entry.state = 'confirmed';
    entry.fallback = entry.address;
    entry.attempts = 0;
    entry.failed.clear();
    // A replica that is gone for good never corrects its list.
    for (const source of entry.listed.keys())
      if (this.#entries.get(source)?.state !== 'confirmed') entry.listed.delete(source);
  }

  onDisconnected(replica: number): void {
    const entry = this.#entries.get(replica);
    if (entry?.state === 'confirmed') this.#search(replica, entry);
  }

  #search(replica: number, entry: Entry): void {
    entry.state = nextAddress(entry) === undefined ? 'waiting' : 'searching';
    if (entry.state === 'searching')
      this.#host.setTimer(replica, this.#attemptMs * Math.min(++entry.attempts, SLOWDOWN_MAX));
  }

  onTimer(replica: number): void {
    const entry = this.#entries.get(replica);
    if (entry?.state !== 'searching') return;
    const next = nextAddress(entry);
    if (next !== undefined) {
      entry.failed.delete(entry.address);
      entry.failed.add(entry.address);
      entry.address = next;
      this.#host.connect(replica, next);
    }
    this.#search(replica, entry);
  }
}
