// The fair queue of a ZeroMQ socket. As in libzmq, the peers take turns, and a peer that is found without
// a message gives its place to the last one.

export class FairQueue<Peer, Message> {
  readonly #queues = new Map<Peer, Message[]>();
  readonly #active: Peer[] = [];
  #turn = 0;

  /** A new peer gets a place even without a message. */
  add(peer: Peer, ...messages: Message[]): void {
    if (this.#queues.get(peer)?.push(...messages) !== undefined) return;
    this.#queues.set(peer, messages);
    this.#active.push(peer);
  }

  has(peer: Peer): boolean {
    return this.#queues.has(peer);
  }

  #nextQueue(): Message[] | undefined {
    while (this.#active.length > 0) {
      const peer = this.#active[this.#turn] as Peer;
      const queue = this.#queues.get(peer);
      if (queue?.length) return queue;
      this.#queues.delete(peer);
      this.#active.copyWithin(this.#turn, -1).pop();
      if (this.#turn === this.#active.length) this.#turn = 0;
    }
    return undefined;
  }

  peek(): Message | undefined {
    return this.#nextQueue()?.[0];
  }

  shift(): Message | undefined {
    const message = this.#nextQueue()?.shift();
    this.#turn = (this.#turn + 1) % (this.#active.length || 1);
    return message;
  }

  discard(peer: Peer): void {
    this.#queues.get(peer)?.splice(0);
  }
}
