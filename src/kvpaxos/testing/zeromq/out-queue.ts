// A send queue for a ZeroMQ socket, which rejects a send while another is in progress. Queuing all
// outgoing messages means that a step never waits for the network.

/** The sending side of a ZeroMQ socket. */
interface Sender<Parts> {
  send(parts: Parts): Promise<void>;
}

export class OutQueue<Parts> {
  readonly #socket: Sender<Parts>;
  readonly #onError: (error: unknown, parts: Parts) => void;
  readonly #queue: Parts[] = [];
  #busy = false;

  constructor(socket: Sender<Parts>, onError: (error: unknown, parts: Parts) => void) {
    this.#socket = socket;
    this.#onError = onError;
  }

  /** Queues a message. Sending starts immediately if the socket is idle. */
  push(parts: Parts): void {
    this.#queue.push(parts);
    if (!this.#busy) void this.#drain();
  }

  async #drain(): Promise<void> {
    this.#busy = true;
    for (let parts = this.#queue.shift(); parts !== undefined; parts = this.#queue.shift()) {
      try {
        await this.#socket.send(parts);
      } catch (error) {
        this.#onError(error, parts);
      }
    }
    this.#busy = false;
  }
}
