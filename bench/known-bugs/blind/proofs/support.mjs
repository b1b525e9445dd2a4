// The proofs use no part of linlab. Each takes the name of a change as its argument.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

export const change = process.argv[2].replace(/^\w+-/, '');

/** Sends the outcome to the runner. `findViolation` returns a description, or nothing. */
export async function prove(findViolation) {
  const message = await findViolation();
  process.send({ outcome: message ? { name: 'ProofError', message } : null }, () => process.exit());
}

/** Forwards TCP traffic. `onRequest` and `onResponse` may delay a chunk, or return 'cut'. */
export async function proxyTo(address) {
  const url = new URL(address);
  const { port, hostname } = url;
  const proxy = {};
  async function forward(from, to, hook) {
    from.setNoDelay().on('error', () => {});
    for await (const chunk of from) {
      if ((await proxy[hook]?.(String(chunk))) === 'cut') return;
      to.write(chunk);
    }
  }
  const server = createServer((client) => {
    const upstream = connect(port, hostname);
    const close = () => [client, upstream].map((socket) => socket.destroy());
    forward(client, upstream, 'onRequest').then(close, close);
    forward(upstream, client, 'onResponse').then(close, close);
  });
  await once(server.listen(0, hostname), 'listening');
  url.port = server.address().port;
  return Object.assign(proxy, { url: url.href });
}

/** Runs `second` before each request of `first` in turn, and compares with both serial orders. */
export async function interleave(proxy, setUp, [first, second], observe) {
  await setUp();
  const forward = { first: await first(), second: await second(), state: await observe() };
  await setUp();
  const backward = { second: await second(), first: await first(), state: await observe() };
  for (let position = 0; ; position++) {
    await setUp();
    let requests = 0;
    let pending;
    proxy.onRequest = async () => {
      if (requests++ === position)
        await Promise.race([(pending = second().catch(String)), sleep(300)]);
    };
    const result = await first().catch(String);
    if (!pending) return null;
    const actual = { first: result, second: await pending, state: await observe() };
    if (![forward, backward].some((serial) => isDeepStrictEqual(serial, actual)))
      return `No serial order gives ${JSON.stringify(actual)}`;
  }
}

export function start(args, env) {
  const child = spawn(process.execPath, args, { env, stdio: 'inherit' });
  process.on('exit', () => child.kill('SIGKILL'));
  return child;
}

/** Returns once the server is healthy or has exited. A failed request returns null. */
export async function serve(args, env) {
  const probe = createServer();
  await once(probe.listen(0), 'listening');
  const { port } = probe.address();
  await once(probe.close(), 'close');
  const child = start(args, { ...env, PORT: port });
  const exited = once(child, 'exit');
  const url = `http://127.0.0.1:${port}`;
  const headers = { 'content-type': 'application/json' };
  const request = (method, path, body) =>
    fetch(url + path, { method, headers, body: JSON.stringify(body) })
      .then((response) => (response.ok ? response.json() : null))
      .catch(() => null);
  while (child.exitCode === null && !(await request('GET', '/health'))) await sleep(100);
  return { child, exited, url, request };
}
