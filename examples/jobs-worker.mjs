// A worker for jobs-server.mjs. Its bug is that it acknowledges a job before it has run it.

import { setTimeout as sleep } from 'node:timers/promises';

const ACK_FIRST = true;
const [queue] = process.argv.slice(2);

async function call(path) {
  const signal = AbortSignal.timeout(1000);
  return (await fetch(`${queue}/${path}`, { method: 'POST', signal })).json();
}

async function runNextJob() {
  const id = await call('take');
  if (id === null) return false;
  if (ACK_FIRST) await call(`ack/${id}`);
  await sleep(20);
  await call(`record/${id}`);
  if (!ACK_FIRST) await call(`ack/${id}`);
  return true;
}

for (let idleMs = 0; ; await sleep(idleMs)) {
  const hasWorked = await runNextJob().catch(() => false);
  idleMs = hasWorked ? 0 : Math.min(2 * idleMs + 10, 5000);
}
