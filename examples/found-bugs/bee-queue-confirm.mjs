// Confirms without linlab that a queue stops working when Redis restarts. Requires redis-server.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import Queue from 'bee-queue';

const dir = mkdtempSync(join(tmpdir(), 'bee-queue-'));
const path = join(dir, 'redis.sock');

/** Starts a private server that keeps its data, and returns a function that stops it. */
async function startRedis() {
  const args = ['--port', '0', '--unixsocket', path, '--appendonly', 'yes'];
  const server = spawn('redis-server', args, { cwd: dir, stdio: 'ignore' });
  while (!existsSync(path)) await sleep(50);
  return async () => {
    server.kill();
    await once(server, 'exit');
  };
}

let stopRedis = await startRedis();
const queue = new Queue('mail', { redis: { path } });
queue.on('error', () => {}); // Connection errors are expected while Redis is down.
await queue.ready();

async function tryCalls(moment) {
  await sleep(3000);
  console.log(`${moment}, with ${(await queue.checkHealth()).waiting} waiting:`);
  const calls = {
    save: () => queue.createJob({}).save(),
    checkStalledJobs: () => queue.checkStalledJobs(),
  };
  for (const [name, call] of Object.entries(calls)) {
    try {
      await call();
      console.log(`  ${name} succeeds`);
    } catch (error) {
      console.log(`  ${name} fails: ${error.message}`);
      process.exitCode = 1;
    }
  }
}

queue.client.stream.destroy();
await tryCalls('After a lost connection');

await stopRedis();
stopRedis = await startRedis();
await tryCalls('After a restart of Redis');

await new Queue('other', { redis: { path } }).ready().then((other) => other.close());
await tryCalls('After a new Queue has loaded the scripts');

await queue.close();
await stopRedis();
rmSync(dir, { recursive: true });
