// A program that contacts a server outside its cluster never runs on real processes by linlab's advice.

// @module-tag own-process

import { once } from 'node:events';
import type { AddressInfo, ListenOptions } from 'node:net';
import { createServer } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { describeConfirmed } from '../../../src/cli/output/format.ts';
import { runCampaign } from '../../../src/index.ts';
import { addressIn } from '../../../src/systems/simulated/net/outside.ts';
import { programWith } from './programs.ts';

async function startServer(options: ListenOptions = { port: 0, host: '127.0.0.1' }) {
  const onConnection = vi.fn((socket) => socket.destroy());
  const server = createServer(onConnection).listen(options);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { port, url: `https://app:secret@127.0.0.1:${port}`, onConnection };
}

const CONNECT =
  "require('net').connect(new URL(process.env.DB).port, '127.0.0.1').on('error', () => {})";

it.each([
  CONNECT,
  `${CONNECT}; new BroadcastChannel('a')`,
  "require('https').get(process.env.DB)",
  "require('tls').connect(+new URL(process.env.DB).port, '127.0.0.1')",
  'fetch(new URL(process.env.DB).origin)',
])('the refusal of %s names the address and its variable', async (call) => {
  const { port, url, onConnection } = await startServer();
  const { system } = programWith(`process.env.DB = '${url}'; ${call}`);
  const error = await system.start('sim').catch(String);
  expect(error).toContain(
    `n0 uses a server outside the cluster at 127.0.0.1:${port}. The address probably comes from DB, which the program set itself`,
  );
  expect(error).not.toMatch(/--host live|secret/);
  expect(onConnection).not.toHaveBeenCalled();
});

it('the refusal tells a variable of the definition from an inherited one', async () => {
  const { url } = await startServer();
  await expect(programWith(CONNECT, { DB: url }).system.start('sim')).rejects.toThrow(
    'DB, which the definition sets',
  );
  vi.stubEnv('DB', url);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(programWith(CONNECT).system.start('sim')).rejects.toThrow(
    "DB, which is set in linlab's own environment",
  );
});

it('a Unix socket is outside the cluster only if a real one exists', async () => {
  const { cwd, system } = programWith(
    "require('net').connect(__dirname + '/db').on('error', () => {})",
  );
  await (await system.start('sim')).stop();
  await startServer({ path: `${cwd}/db` });
  await expect(system.start('sim')).rejects.toThrow(`outside the cluster at ${cwd}/db`);
});

it.each([
  [['https://db:1/a', { method: 'GET' }]],
  [[1, 'db']],
  [[[{ host: 'db', port: '1' }, null]]],
])('the arguments %j name an address', (args) => {
  expect(addressIn(args)).toEqual({ host: 'db', port: 1 });
});

it('a finding is not confirmed if background work would contact the server', async () => {
  const { port, url } = await startServer();
  const { system } = programWith(
    `const handle = () => 'wrong'; setTimeout(() => ${CONNECT}, 9000)`,
    { DB: url },
  );
  const start = vi.fn(system.start);
  const { findings } = await runCampaign({
    system: { ...system, start },
    seed: 1,
    casesMax: 5,
    findingsMax: 1,
  });
  const text = findings.map(describeConfirmed).join();
  expect(text).toContain(`outside the cluster at 127.0.0.1:${port}`);
  expect(text).not.toContain('--host live');
  expect(start.mock.calls.map(([host]) => host)).not.toContain('live');
});
