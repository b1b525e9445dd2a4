// A simulated application with a rule and `resultOf`. It loses a note at a power loss.

import { defineSystem, fresh, resultOf } from 'linlab';

const get = async (url: string): Promise<unknown> => (await fetch(url)).json();

export const notes = (mode: 'sync' | 'no-sync') =>
  defineSystem({
    name: `notes-${mode}`,
    node: {
      entry: new URL('./notes-server.mjs', import.meta.url),
      args: ({ port, dir }) => [port, dir, mode],
    },
    operations: { draft: { title: fresh() }, publish: { id: resultOf('draft', 'id') } },
    perform: ({ url }, operation) =>
      get(
        `${url}/${operation.kind}/${operation.kind === 'draft' ? operation.title : operation.id}`,
      ),
    faults: ['power-loss'],
    settleMs: 100,
    rules: {
      async 'a published note is listed'({ acknowledged, nodes }) {
        const listed = (await get(`${nodes[0].url}/list`)) as unknown[];
        return acknowledged('publish').every(({ args }) => listed.includes(args.id));
      },
    },
  });

export const system = notes('no-sync');
