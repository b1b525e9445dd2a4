// The test has no invariants, so a bug must reach the clients.

import { defineSystem, fc, fresh, Refused } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const key = fc.constantFrom('x', 'y');
async function leader(nodes) {
  const states = await Promise.all(
    nodes.map(({ id, url }) =>
      fetch(url, { signal: AbortSignal.timeout(100) })
        .then(async (r) => ({ id, ...(await r.json()) }))
        .catch(() => ({})),
    ),
  );
  return states.filter(({ leads }) => leads).sort((a, b) => b.term - a.term)[0]?.id ?? null;
}
export const system = defineSystem({
  name: 'raft',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() }, append: { key, value: fresh() } },
  nodes: 3,
  toleratedFailures: 1,
  ports: ['http', 'peer'],
  node: {
    entry: new URL('./server.mjs', import.meta.url),
    args: ({ id, port, ports, dir, nodes }) => [
      id,
      port,
      ports.peer,
      dir,
      ...nodes.map((n) => `tcp://${n.host}:${n.ports.peer}`),
    ],
  },
  failoverMs: 400,
  retries: 3,
  leader,
  async perform({ url, signal }, operation) {
    const { refused, value } = await (
      await fetch(url, { method: 'POST', body: JSON.stringify(operation), signal })
    ).json();
    if (refused) throw new Refused('not the leader');
    return value;
  },
});
