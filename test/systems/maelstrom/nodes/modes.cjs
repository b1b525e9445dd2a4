#!/usr/bin/env node
// Small nodes for several workloads. The first argument selects the behavior.
'use strict';
const { fstatSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { request, fail, handlers, node, reply, send } = require('./protocol.cjs');

const call = (dest, body) => new Promise((done) => request(dest, body, done));

/** Registers handlers that return the fields of their response. */
function serve(methods) {
  for (const [type, method] of Object.entries(methods)) {
    handlers[type] = async (message) => {
      const fields = await method(message.body, message);
      if (fields !== undefined) reply(message, { type: `${type}_ok`, ...fields });
    };
  }
}

const echo = (before) => serve({ echo: async (body) => (await before(), { echo: body.echo }) });

const values = new Set();
const setMethods = (share) => ({
  topology: () => ({}),
  broadcast: ({ message }) => (values.add(message), share(message), {}),
  share: ({ value }) => void values.add(value),
  read: () => ({ messages: values.size === 0 ? null : [...values] }),
});
const share = (value) => node.peers.forEach((peer) => send(peer, { type: 'share', value }));

const logs = {};
const committed = {};
const logMethods = {
  send: ({ key, msg }) => ({ offset: (logs[key] ??= []).push(msg) - 1 }),
  poll({ offsets }) {
    const page = ([key, from]) => {
      if (from > (logs[key]?.length ?? 0)) throw new Error('polled past the end');
      return [key, logs[key]?.slice(from, from + 2).map((msg, nth) => [from + nth, msg]) ?? null];
    };
    return { msgs: Object.fromEntries(Object.entries(offsets).map(page)) };
  },
  commit_offsets({ offsets }) {
    for (const [key, offset] of Object.entries(offsets))
      if (offset >= logs[key].length) throw new Error('committed past the end');
    Object.assign(committed, offsets);
    return {};
  },
  list_committed_offsets: () => ({ offsets: committed }),
};

let lists = {};
const readCounter = async () => (await call('seq-kv', { type: 'read', key: 'sum' })).value ?? 0;
let count = 0;

const MODES = {
  'service-in-init'() {
    const { init } = handlers;
    handlers.init = async (message) => {
      node.id = message.body.node_id;
      await call('seq-kv', { type: 'write', key: node.id, value: 0 });
      init(message);
    };
    echo(() => {});
  },
  slow: () => echo(() => sleep(1500)),
  'aborts-sleep': () =>
    echo(() => sleep(60_000, null, { signal: AbortSignal.timeout(20) }).catch(() => {})),
  'needs-pipe': () => echo(() => fstatSync(1).isFIFO() || process.exit(1)),
  'large-messages': () =>
    echo(() => call('lin-kv', { type: 'write', key: 0, value: 'é'.repeat(200_000) })),
  'reorders-fields': () =>
    echo(async () => {
      await call('lin-kv', { type: 'write', key: 0, value: { a: 1, b: 2 } });
      const swap = { type: 'cas', key: 0, from: { b: 2, a: 1 }, to: { a: 1, b: 2 } };
      if ((await call('lin-kv', swap)).type !== 'cas_ok') process.exit(1);
    }),
  untyped() {
    serve(setMethods((value) => node.peers.forEach((peer) => send(peer, { value }))));
    handlers.undefined = handlers.share;
  },
  'strict-log': () => serve(logMethods),
  'zero-for-missing-key'() {
    const registers = {};
    const perform = ([action, key, value]) => [
      action,
      key,
      (registers[key] = value ?? registers[key] ?? 0),
    ];
    serve({ txn: ({ txn }) => ({ txn: txn.map(perform) }) });
  },
  'impatient-reads': () =>
    serve({
      add: ({ delta }) => ((count += delta), {}),
      own: () => ({ value: count }),
      async read() {
        const own = (peer) => Promise.race([call(peer, { type: 'own' }), sleep(5, { value: 0 })]);
        const responses = await Promise.all(node.all.map(own));
        return { value: responses.reduce((sum, { value }) => sum + value, 0) };
      },
    }),
  'sends-once': () => serve(setMethods(share)),

  'ids-wrap': () => serve({ generate: () => ({ id: [node.id, count++ % 256] }) }),
  'ids-from-first-node': () =>
    serve({
      generate: async () => ({
        id: node.id === 'n0' ? count++ : (await call('n0', { type: 'generate' })).id,
      }),
    }),
  'gives-up': () =>
    serve(
      setMethods(async (value) => {
        for (let attempt = 0; attempt < 8; attempt++, await sleep(1000)) share(value);
      }),
    ),
  'ignores-topology': () => serve({ ...setMethods(share), topology: () => undefined }),
  'one-node-never-reads': () =>
    serve({
      ...setMethods(share),
      read: (_, message) =>
        node.id === 'n1' ? fail(message, 13, 'broken') : { messages: [...values] },
    }),
  floods: () =>
    serve({
      ...setMethods(share),
      share: ({ value }) => share(value),
    }),
  'resends-forever': () =>
    serve(
      setMethods((value) =>
        setInterval(() => {
          console.error('sharing again');
          for (let copy = 0; copy < 1000; copy++) share(value);
        }, 10),
      ),
    ),
  'stale-counter': () =>
    serve({
      async add({ delta }) {
        for (;;) {
          const from = await readCounter();
          const change = { key: 'sum', from, to: from + delta, create_if_not_exists: true };
          if ((await call('seq-kv', { type: 'cas', ...change })).type === 'cas_ok') return {};
        }
      },
      read: async () => ({ value: await readCounter() }),
    }),
  'later-pages-skip': () =>
    serve({
      ...logMethods,
      poll({ offsets }) {
        const { msgs } = logMethods.poll({ offsets });
        for (const key in msgs) if (offsets[key] > 0) msgs[key].shift();
        return { msgs };
      },
    }),
  'forgets-commits': () => serve({ ...logMethods, commit_offsets: () => ({}) }),
  'snapshot-isolation': () =>
    serve({
      async txn({ txn }, message) {
        const [snapshot, own] = [lists, {}];
        const results = txn.map(([action, key, value]) => {
          const list = own[key] ?? snapshot[key] ?? [];
          if (action === 'append') own[key] = [...list, value];
          return [action, key, action === 'r' ? list : value];
        });
        await sleep(5);
        if (Object.keys(own).some((key) => lists[key] !== snapshot[key]))
          return fail(message, 30, 'conflict');
        lists = { ...lists, ...own };
        return { txn: results };
      },
    }),
};

MODES[process.argv[2]]();
