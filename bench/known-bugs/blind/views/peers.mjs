// Each direction between two nodes is one TCP connection that carries lines of JSON.

import { connect, createServer } from 'node:net';

const RECONNECT_MS = 100;
const CONNECT_TIMEOUT_MS = 1000;
const BACKLOG_BYTES = 1 << 20;

/** Returns a function that sends a message, or drops it if the link is down or congested. */
export function linkTo({ host, port }) {
  let socket;
  let isConnected = false;
  function open() {
    socket = connect({ host, port, noDelay: true });
    const timer = setTimeout(() => socket.destroy(), CONNECT_TIMEOUT_MS);
    socket.on('connect', () => {
      clearTimeout(timer);
      isConnected = true;
    });
    socket.on('close', () => {
      clearTimeout(timer);
      isConnected = false;
      setTimeout(open, RECONNECT_MS);
    });
    socket.on('error', () => {}).resume();
  }
  open();
  return (message) => {
    if (isConnected && socket.writableLength < BACKLOG_BYTES)
      socket.write(`${JSON.stringify(message)}\n`);
  };
}

export function createPeerServer(receive) {
  return createServer((socket) => {
    let partial = '';
    socket.setEncoding('utf8').on('error', () => {});
    socket.on('data', (chunk) => {
      const lines = (partial + chunk).split('\n');
      partial = lines.pop();
      for (const line of lines) receive(JSON.parse(line));
    });
  });
}
