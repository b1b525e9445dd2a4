// The parts that the systems of journal-server.mjs share.

import { fresh } from 'linlab';

interface Target {
  readonly url: string;
  readonly signal?: AbortSignal;
}

export async function get<T>({ url, signal }: Target, path: string): Promise<T> {
  const response = await fetch(`${url}/${path}`, { signal: signal ?? null });
  return (await response.json()) as T;
}

export const journal = (bug: string) => ({
  name: `journal-${bug}`,
  nodes: 1,
  node: {
    entry: new URL('./journal-server.mjs', import.meta.url),
    args: ({ port, dir }: { port: number; dir: string }) => [port, dir, bug],
  },
  operations: { add: { entry: fresh() } },
  perform: (node: Target, { entry }: { entry: string }) => get(node, `add/${entry}`),
  settleMs: 100,
  rules: {
    async 'no entry has zeros'({ nodes }: { nodes: readonly [Target, ...Target[]] }) {
      const entries = await get<string[]>(nodes[0], 'list');
      return entries.every((entry) => !entry.includes('\0'));
    },
  },
});
