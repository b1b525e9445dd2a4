// Confirms without linlab that purged messages return on a NATS follower after it is killed.
// Requires nats-server.
//
// SYNC=2m        A control that uses the default `sync_interval` in place of `always`.
// BY_SEQUENCE=1  A control that purges the same messages by sequence number in place of `keep`.

import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'nats';
import {
  HOST,
  NODE_IDS,
  conclude,
  createDirectory,
  findPorts,
  kill,
  retry,
  start,
} from './support.mjs';

const { SYNC = 'always', BY_SEQUENCE } = process.env;
const NO_MESSAGE_FOUND = 10_037;

const ports = await findPorts(3 * NODE_IDS.length);
const nodes = NODE_IDS.map((id) => {
  const [client, route, monitor] = ports.slice(3 * id).map((port) => `${HOST}:${port}`);
  return { name: `n${id}`, dir: createDirectory(), client, route, monitor };
});

function startServer({ name, dir, client, route, monitor }) {
  const routes = nodes.map((node) => `"nats://${node.route}"`);
  const config = `server_name: ${name}
    listen: ${client}
    http: ${monitor}
    jetstream { store_dir: "${dir}", sync_interval: "${SYNC}" }
    cluster { name: test, listen: ${route}, routes: [${routes.join()}] }`;
  writeFileSync(`${dir}/nats.conf`, config);
  return start('nats-server', ['-c', `${dir}/nats.conf`]);
}

async function request(subject, body = {}) {
  const connection = await connect({ servers: nodes[0].client, reconnect: false });
  try {
    const response = await connection.request(subject, JSON.stringify(body), { timeout: 3000 });
    const { error, ...result } = response.json();
    if (error && error.err_code !== NO_MESSAGE_FOUND) throw new Error(error.description);
    return result;
  } finally {
    await connection.close();
  }
}

const streamApi = (action, body) => request(`$JS.API.STREAM.${action}.S`, body);

async function countMessages({ monitor }) {
  const response = await fetch(`http://${monitor}/jsz`);
  return (await response.json()).messages;
}

async function printCounts(moment) {
  const counts = await retry(() => Promise.all(nodes.map(countMessages)));
  console.log(`Messages on each node ${moment}: ${counts.join(', ')}`);
}

const servers = nodes.map(startServer);
await retry(() => streamApi('CREATE', { name: 'S', subjects: ['log'], num_replicas: 3 }));
for (let message = 1; message <= 5; message++) await request('log', message);
await streamApi('PURGE', BY_SEQUENCE ? { seq: 5 } : { keep: 1 });
await request('log', 6);
await sleep(1500);
await printCounts('after the purge');

const { cluster } = await streamApi('INFO');
const follower = nodes.findIndex(({ name }) => name !== cluster.leader);
const { name } = nodes[follower];
await kill(servers[follower]);
startServer(nodes[follower]);
await sleep(5000);
await printCounts(`after a restart of ${name}`);

// The leader answers reads, so make the restarted node the leader.
await retry(async () => {
  if ((await streamApi('INFO')).cluster.leader === name) return;
  await streamApi('LEADER.STEPDOWN', { placement: { preferred: name } });
  await sleep(1000);
  throw new Error(`${name} has not become the leader.`);
});
const { message } = await retry(() => streamApi('MSG.GET', { seq: 1 }));
conclude(message ? 'A client reads the purged message 1.' : 'Message 1 stays purged.', !!message);
