// Each node dials every other node, and sends lines of JSON over that connection. The receiver
// answers each chunk with a byte, so that the sender can notice a dead connection.

import { connect, createServer } from 'node:net';

const REDIAL_MS = 50;
const SILENCE_MS = 1000;
const BACKLOG_BYTES = 1 << 22;

export class Link {
  #address;
  #socket = null;
  #dialedAt = -Infinity;
  #unansweredSince = null;

  constructor(address) {
    this.#address = address;
  }

  /** Drops the message if the peer is unreachable or the connection is congested. */
  send(message) {
    const now = performance.now();
    if (now - (this.#unansweredSince ?? now) > SILENCE_MS) this.#hangUp();
    if (!this.#socket && now - this.#dialedAt >= REDIAL_MS) this.#dial(now);
    if (!this.#socket || this.#socket.writableLength > BACKLOG_BYTES) return;
    this.#unansweredSince ??= now;
    this.#socket.write(`${JSON.stringify(message)}\n`);
  }

  #dial(now) {
    const socket = connect({ ...this.#address, noDelay: true });
    this.#socket = socket;
    this.#dialedAt = now;
    socket.on('data', () => (this.#unansweredSince = null));
    socket.on('error', () => {});
    socket.on('close', () => {
      if (this.#socket === socket) this.#hangUp();
    });
  }

  #hangUp() {
    this.#socket.destroy();
    this.#socket = null;
    this.#unansweredSince = null;
  }
}

export function createPeerServer(receive) {
  return createServer({ noDelay: true }, (socket) => {
    let partial = '';
    socket.setEncoding('utf8').on('error', () => {});
    socket.on('data', (chunk) => {
      socket.write('.');
      const lines = (partial + chunk).split('\n');
      partial = lines.pop();
      for (const line of lines) receive(JSON.parse(line));
    });
  });
}
