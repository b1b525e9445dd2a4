// The registry must be linearizable, apply each write at most once, and recover after faults.

import { Aborted, defineSystem, fc, fresh, Refused, testSystem } from 'linlab';
import { checkOperations, kvModel } from 'linlab/porcupine';
import assert from 'node:assert/strict';

const key = fc.constantFrom('x', 'y', 'z');

// Each written value is unique, so it identifies its write in all attempts.
const writeId = ({ kind, key, value, to }) => `${kind}-${key}-${value ?? to}`;

async function send({ url, signal }, operation) {
  const { kind, key, value, from, to } = operation;
  const body = JSON.stringify({ id: writeId(operation), expected: from, value: value ?? to });
  const headers = { 'content-type': 'application/json' };
  const response = await (kind === 'get'
    ? fetch(`${url}/keys/${key}`, { signal })
    : fetch(`${url}/keys/${key}/${kind}`, { method: 'POST', headers, body, signal }));
  const text = await response.text();
  if (response.status === 503) throw new Refused(text);
  if (response.status === 400) throw new Aborted(text);
  if (response.status !== 200) throw new Error(`HTTP ${response.status}: ${text}`);
  return JSON.parse(text);
}

const system = defineSystem({
  name: 'registry',
  model: kvModel,
  operations: {
    get: { key },
    put: { key, value: fresh() },
    append: { key, value: fresh() },
    cas: { key, from: fresh(), to: fresh() },
  },
  nodes: 3,
  toleratedFailures: 1,
  nodesDownMax: 3,
  ports: ['http', 'peer'],
  node: {
    entry: new URL('server.mjs', import.meta.url),
    env: ({ id, host, port, ports, dir, nodes }) => ({
      ID: id,
      HOST: host,
      PORT: port,
      PEER_PORT: ports.peer,
      PEERS: nodes.map((node) => `${node.host}:${node.ports.peer}`).join(),
      DATA_DIR: dir,
    }),
  },
  ready: '/health',
  async leader(nodes) {
    const statuses = await Promise.allSettled(
      nodes.map(async ({ url, signal }) => (await fetch(`${url}/status`, { signal })).json()),
    );
    // A replaced leader may still report that it leads, so the highest ballot decides.
    const leaders = statuses.map(({ value }) => value).filter((status) => status?.leading);
    return leaders.sort((a, b) => b.ballot - a.ballot)[0]?.id ?? null;
  },
  failoverMs: 800,
  progressWithinMs: 10_000,
  retries: { put: 2, append: 2, cas: 2 },
  // `kvModel` does not check the value that a write returns, so the rules need the whole body.
  setup: () => ({ writes: new Map() }),
  async perform(node, operation) {
    const body = await send(node, operation);
    if (operation.kind === 'get') return body.value;
    node.context.writes.set(writeId(operation), { operation, body });
    return operation.kind === 'cas' ? body.ok : null;
  },
  settleMs: 1000,
  rules: {
    'a write returns the value of its key'({ operations, context }) {
      for (const [id, { operation, body }] of context.writes) {
        const { kind, value, from, to } = operation;
        const message = `${id} returned ${JSON.stringify(body)}`;
        if (kind === 'put') assert.ok(body.ok && body.value === value, message);
        if (kind === 'append') assert.ok(body.ok && body.value?.endsWith(value), message);
        if (kind === 'cas') assert.ok(body.ok ? body.value === to : body.value !== from, message);
      }
      // The returned value counts as a read during the write.
      const history = operations.flatMap(({ kind, args, status, result, startMs, endMs }) => {
        if (status === 'failed') return [];
        const input = { kind, ...args };
        if (status === 'unknown') return [{ input, call: startMs, return: null }];
        const entry = { input, output: result ?? null, call: startMs, return: endMs };
        if (kind !== 'append' && result !== false) return [entry];
        const { body } = context.writes.get(writeId(input));
        return [entry, { ...entry, input: { kind: 'get', key: args.key }, output: body.value }];
      });
      const { verdict } = checkOperations(
        kvModel,
        history.map((entry, process) => ({ ...entry, process })),
        { maxStates: 20_000 },
      );
      assert.notEqual(verdict, 'violation', 'the values that writes return are not linearizable');
    },
    // A repetition does not change a correct registry, so a rule may send it.
    async 'a repeated write returns the same body'({ nodes, context, signal }) {
      const writes = [...context.writes.values()];
      for (const write of new Set([...writes.slice(0, 5), ...writes.slice(-5)])) {
        for (const { url } of nodes)
          write.repetition ??= await send({ url, signal }, write.operation).catch(() => undefined);
        const id = writeId(write.operation);
        assert.ok(write.repetition, `no node answered the repetition of ${id}`);
        assert.deepEqual(write.repetition, write.body, `${id} returned two different bodies`);
      }
    },
  },
});

await testSystem(system);
