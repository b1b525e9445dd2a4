// Tests the Raft store in raft-server.mjs, in the simulator or with --host live. The store has no
// planted bug. To see a finding, remove one of the safety checks in raft-node.mjs.

import { defineSystem, fc, fresh, Refused } from 'linlab';
import { kvModel } from 'linlab/porcupine';

interface Status {
  role: 'follower' | 'candidate' | 'leader';
  term: number;
  votedFor: number | null;
  commitIndex: number;
  digest: string;
}

async function fetchStatus(url: string, signal: AbortSignal): Promise<Status> {
  const response = await fetch(`${url}/status`, { signal });
  return (await response.json()) as Status;
}

const key = fc.constantFrom('x', 'y');

export const system = defineSystem({
  name: 'raft',
  model: kvModel,
  // A later read shows whether an append was lost, repeated or reordered.
  operations: { get: { key }, put: { key, value: fresh() }, append: { key, value: fresh() } },
  nodes: 3,
  toleratedFailures: 1,
  ports: ['http', 'peer'],
  node: {
    entry: new URL('./raft-server.mjs', import.meta.url),
    args: ({ id, port, ports, dir, nodes }) => [
      id,
      port,
      String(ports['peer']),
      dir,
      ...nodes.map((node) => `tcp://${node.host}:${String(node.ports['peer'])}`),
    ],
  },

  retries: 3,
  async perform({ url, signal }, operation) {
    // A retry has the same arguments, and no other write to the key has this value.
    const requestId = operation.kind === 'get' ? null : `${operation.key}/${operation.value}`;
    const body = JSON.stringify({ ...operation, requestId });
    const response = await fetch(url, { method: 'POST', body, signal });
    if (response.status === 421) throw new Refused('not the leader');
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return response.json();
  },

  // An election starts after at most 300 ms.
  failoverMs: 400,
  async leader(nodes) {
    // A deposed leader may still claim the role, so the highest term decides.
    const terms = await Promise.all(
      nodes.map(async ({ url }) => {
        const status = await fetchStatus(url, AbortSignal.timeout(100)).catch(() => null);
        return status?.role === 'leader' ? status.term : -1;
      }),
    );
    return nodes[terms.indexOf(Math.max(0, ...terms))]?.id ?? null;
  },

  state: ({ url, signal }) => fetchStatus(url, signal),
  // Each condition holds even for states that were sampled at different moments.
  invariants: {
    'one leader per term': (nodes) => {
      const leaders = nodes.filter(({ state }) => state.role === 'leader');
      return new Set(leaders.map(({ state }) => state.term)).size === leaders.length;
    },
    'the term never falls': (nodes) =>
      nodes.every(({ state, previous = state }) => state.term >= previous.term),
    'a vote lasts for its term': (nodes) =>
      nodes.every(({ state, previous }) => {
        if (previous?.term !== state.term || previous.votedFor === null) return true;
        return state.votedFor === previous.votedFor;
      }),
    'same index, same data': (nodes) =>
      nodes.every(({ state: a }) =>
        nodes.every(({ state: b }) => a.commitIndex !== b.commitIndex || a.digest === b.digest),
      ),
  },
  sometimes: { 'a follower installs a snapshot': /installed a snapshot/ },
  progressWithinMs: 10_000,
});
