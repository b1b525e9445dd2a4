// Real processes and TCP proxies on the loopback interface, for the confirmations without linlab.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export const HOST = '127.0.0.1';
export const NODE_IDS = [0, 1, 2];

const root = mkdtempSync(join(tmpdir(), 'confirm-'));
const children = [];

process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(root, { recursive: true, force: true, maxRetries: 5 });
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
// Exit code 1 is reserved for a confirmed bug.
process.on('uncaughtException', (error) => {
  console.error(error);
  process.exit(2);
});

/** Prints the observation, and exits with code 1 if it shows the bug. */
export function conclude(observation, showsBug) {
  console.log(observation);
  process.exit(showsBug ? 1 : 0);
}

/** Creates a directory that is removed when the script exits. */
export const createDirectory = () => mkdtempSync(join(root, 'node-'));

/** Starts a process that is killed when the script exits. Its `errors` property collects stderr. */
export function start(program, args, env = {}) {
  const child = spawn(program, args.map(String), {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { ...process.env, ...env },
  });
  child.errors = '';
  child.stderr.on('data', (text) => (child.errors += text));
  children.push(child);
  return child;
}

export async function kill(child) {
  child.kill('SIGKILL');
  await once(child, 'exit');
}

async function listen(server) {
  await once(server.listen(0, HOST), 'listening');
  return server.address().port;
}

/** Returns `count` different ports that are free. */
export async function findPorts(count) {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(servers.map(listen));
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

/** Starts a proxy to `targetPort`. It can hold data in both directions, or reset its connections. */
export async function startProxy(targetPort) {
  const sockets = new Set();
  let heldWrites = null;

  function forward(from, to) {
    sockets.add(from);
    from.on('data', (data) => {
      if (heldWrites) heldWrites.push(() => to.write(data));
      else to.write(data);
    });
    from.on('error', () => {}); // A `close` event follows.
    from.on('close', () => to.destroy());
  }

  const server = createServer((client) => {
    const target = connect(targetPort, HOST);
    forward(client, target);
    forward(target, client);
  });
  return {
    url: `http://${HOST}:${await listen(server)}`,
    hold() {
      heldWrites ??= [];
    },
    release() {
      for (const write of heldWrites ?? []) write();
      heldWrites = null;
    },
    reset() {
      for (const socket of sockets) socket.destroy();
      sockets.clear();
    },
  };
}

export async function post(port, path, body = {}, timeoutMs = 3000) {
  const response = await fetch(`http://${HOST}:${port}/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(timeoutMs),
  });
  if (!response.ok) throw new Error(`HTTP ${response.status} ${await response.text()}`);
  return response.json();
}

/** Repeats `attempt` until it succeeds, for at most a minute. */
export async function retry(attempt) {
  const deadline = Date.now() + 60_000;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > deadline) throw error;
      await sleep(100);
    }
  }
}
