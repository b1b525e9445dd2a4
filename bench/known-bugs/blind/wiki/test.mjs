// Each edit must appear once and keep its position, despite crashes, power loss and retries.

import { defineSystem, fc, fresh, testSystem } from 'linlab';
import assert from 'node:assert/strict';

const pages = ['home', 'news'];
const page = fc.constantFrom(...pages);

async function request(url, options) {
  const response = await fetch(url, options);
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.json();
}

const read = async ({ url }, page) => (await request(`${url}/pages/${page}`)).lines;

// Each line is unique, so it also serves as the ID of its edit.
const append = ({ url }, page, line) =>
  request(`${url}/pages/${page}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ id: line, line }),
  });

const system = defineSystem({
  name: 'wiki',
  node: {
    entry: new URL('./server.mjs', import.meta.url),
    env: ({ port, dir }) => ({ PORT: port, DATA_DIR: dir }),
  },
  operations: { append: { page, line: fresh() }, read: { page } },
  perform: (node, { kind, page, line }) =>
    kind === 'append' ? append(node, page, line) : read(node, page),
  retries: 2,
  rules: {
    async 'an acknowledged line keeps its position'({ acknowledged, nodes }) {
      for (const { args, result } of acknowledged('append')) {
        const lines = await read(nodes[0], args.page);
        assert.equal(lines[result.number - 1], args.line, `${args.line} was lost or moved`);
      }
    },
    async 'a line that was read keeps its position'({ acknowledged, nodes }) {
      for (const { args, result } of acknowledged('read')) {
        const lines = await read(nodes[0], args.page);
        for (const [index, line] of result.entries())
          assert.equal(lines[index], line, `${line} was lost or moved`);
      }
    },
    async 'each line appears once'({ nodes }) {
      for (const name of pages) {
        const lines = await read(nodes[0], name);
        for (const [index, line] of lines.entries())
          assert.equal(lines.indexOf(line), index, `${line} appears twice`);
      }
    },
  },
});

await testSystem(system);
