// Tests a JetStream stream with three replicas and `sync_interval: always`. Each subject is a log:
// `add` publishes to it, `trim` purges all but its newest message, and `oldest` reads its first one.
// Requires nats-server.

import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineSystem, fresh } from 'linlab';
import { ILLEGAL, keyed, UNKNOWN } from 'linlab/porcupine';
import { connect } from 'nats';
import { key } from './define.mjs';

const NO_MESSAGE_FOUND = 10_037;

const log = {
  name: 'log',
  init: () => ({ oldest: null, newest: null }),
  isReadOnly: ({ kind }) => kind === 'oldest',
  step(state, { kind, value }, result) {
    if (kind === 'add') return { oldest: state.oldest ?? value, newest: value };
    if (kind === 'trim') return { oldest: state.newest, newest: state.newest };
    return result === UNKNOWN || result === state.oldest ? state : ILLEGAL;
  },
};

const open = ({ host, port }) =>
  connect({
    servers: `${host}:${port}`,
    reconnect: false,
    ignoreClusterUpdates: true,
    timeout: 1000,
  });

async function streamApi(client, action, body) {
  const subject = `$JS.API.STREAM.${action}.S`;
  const response = await client.request(subject, JSON.stringify(body), { timeout: 900 });
  const { error, ...result } = response.json();
  if (error && error.err_code !== NO_MESSAGE_FOUND) throw new Error(error.description);
  return result;
}

/** Creates the stream, which succeeds only after the servers have elected a leader. */
async function createStream(client) {
  const stream = { name: 'S', subjects: ['log.>'], num_replicas: 3 };
  for (let attemptsLeft = 60; ; attemptsLeft--) {
    try {
      return await streamApi(client, 'CREATE', stream);
    } catch (error) {
      if (attemptsLeft === 0) throw error;
      await sleep(300);
    }
  }
}

const routeOf = ({ host, ports }) => `${host}:${ports.route}`;

export const system = defineSystem({
  name: 'nats',
  model: keyed(log, (operation) => operation.key),
  operations: { oldest: { key }, add: { key, value: fresh() }, trim: { key } },
  nodes: 3,
  ports: ['client', 'route'],
  failoverMs: 9000,
  command({ id, host, port, ports, dir, nodes }) {
    // A server listens on its own ports, and reaches the others through their peer addresses.
    const routes = nodes
      .filter((node) => node.id !== id)
      .map((node) => `"nats://${routeOf(node)}"`);
    const config = `server_name: n${id}
      listen: ${host}:${port}
      jetstream { store_dir: "${dir}", sync_interval: always }
      cluster {
        name: test
        listen: ${routeOf({ host, ports })}
        advertise: "${routeOf(nodes[id])}"
        routes: [${routes.join()}]
      }`;
    writeFileSync(`${dir}/nats.conf`, config);
    return ['nats-server', '-c', `${dir}/nats.conf`];
  },
  ready: /Server is ready/,
  async setup([node]) {
    const client = await open(node);
    await createStream(client).finally(() => client.close());
  },
  connect: open,
  close: (client) => client.close(),
  async perform({ client }, operation) {
    const subject = `log.${operation.key}`;
    const publish = (to, data) =>
      client.jetstream().publish(to, data, { timeout: 900, retries: 1 });
    if (operation.kind === 'oldest') {
      // A deposed leader answers reads, so commit a message first.
      await publish('log.barrier', '');
      const { message } = await streamApi(client, 'MSG.GET', { seq: 1, next_by_subj: subject });
      return message ? atob(message.data) : null;
    }
    if (operation.kind === 'add') await publish(subject, operation.value);
    else await streamApi(client, 'PURGE', { filter: subject, keep: 1 });
    return null;
  },
});
