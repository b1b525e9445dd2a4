// Tests a Raft store whose membership changes. Four nodes run from the start: three voters and a spare.

import type { CustomFault, FaultTools, NodeAddress, NodeState, SystemUnderTest } from 'linlab';
import { defineSystem, fc, fresh, Refused } from 'linlab';
import { kvModel } from 'linlab/porcupine';
import type { Result } from './machine.ts';
import type { NodeStatus, OperatorRequest } from './server.ts';

type Nodes = readonly NodeAddress[];
type LeaderStatus = NodeStatus & { readonly id: number };

const VOTERS = 3;
const OPERATOR_TIMEOUT_MS = 100;
const OPERATOR_ATTEMPTS = 4;
const OPERATOR_PAUSE_MS = 25;

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

const post = (url: string, body: object, signal: AbortSignal): Promise<Response> =>
  fetch(url, { method: 'POST', body: JSON.stringify(body), signal });

async function fetchStatus(url: string, signal: AbortSignal): Promise<NodeStatus> {
  const response = await fetch(url, { signal });
  return response.json() as Promise<NodeStatus>;
}

async function findLeader(nodes: Nodes): Promise<LeaderStatus | undefined> {
  const states = await Promise.all(
    nodes.map(({ url }) =>
      fetchStatus(url, AbortSignal.timeout(OPERATOR_TIMEOUT_MS)).catch(() => null),
    ),
  );
  const leaders = states.flatMap((state, id) => (state?.role === 'leader' ? { id, ...state } : []));
  return leaders.toSorted((left, right) => right.term - left.term)[0];
}

// The operator

async function statusCodeOf(response: Response): Promise<number> {
  await response.text();
  return response.status;
}

/** Asks every node, so that an outdated leader gets the request too. Resolves to whether one accepted it. */
async function ask(nodes: Nodes, kind: OperatorRequest['kind'], id: number): Promise<boolean> {
  for (let attempt = 0; attempt < OPERATOR_ATTEMPTS; attempt++) {
    const body: OperatorRequest = { kind, id, notAfter: Date.now() + OPERATOR_TIMEOUT_MS };
    const codes = await Promise.all(
      nodes.map(({ url }) =>
        post(url, body, AbortSignal.timeout(OPERATOR_TIMEOUT_MS)).then(statusCodeOf, () => 0),
      ),
    );
    if (codes.includes(202)) return true;
    if (codes.includes(400)) return false;
    await sleep(OPERATOR_PAUSE_MS);
  }
  return false;
}

/** Adds the first node after `after` that is not a member. */
async function addSpare(nodes: Nodes, { config }: NodeStatus, after: number): Promise<boolean> {
  const members = [...config.voters, ...config.learners];
  const ids = nodes.map((_, nth) => (after + 1 + nth) % nodes.length);
  const spare = ids.find((id) => !members.includes(id));
  return spare !== undefined && ask(nodes, 'add', spare);
}

/** Takes one step, and throws until enough voters are committed. */
async function restoreVoters({ node, nodes }: FaultTools<Tickets>): Promise<void> {
  const leader = await findLeader(nodes);
  if (!leader?.isSettled) throw new Error('no leader');
  const { index, voters } = leader.config;
  if (voters.length >= VOTERS && index <= leader.commit) return;
  if (voters.length < VOTERS) await addSpare(nodes, leader, node.id);
  throw new Error('fewer than three voters');
}

function requireAccepted(isAccepted: boolean): void {
  if (!isAccepted) throw new Error('no leader accepted the request');
}

const customFaults: Record<string, CustomFault<Tickets>> = {
  transfer: {
    mayOverlap: true,
    apply: async ({ node, nodes }) => requireAccepted(await ask(nodes, 'transfer', node.id)),
  },
  resize: {
    mayOverlap: true,
    async apply({ node, nodes }) {
      const leader = await findLeader(nodes);
      if (!leader) return requireAccepted(false);
      const isLarge = leader.config.voters.length > VOTERS;
      const change = isLarge ? ask(nodes, 'remove', node.id) : addSpare(nodes, leader, node.id);
      requireAccepted(await change);
    },
  },
  leave: {
    mayOverlap: true,
    apply: async ({ node, nodes }) => requireAccepted(await ask(nodes, 'remove', node.id)),
    undo: restoreVoters,
  },
  'scale-in': {
    mayOverlap: true,
    async apply({ node, nodes }) {
      const accepted: boolean[] = [];
      for (const { id } of nodes) if (id !== node.id) accepted.push(await ask(nodes, 'remove', id));
      requireAccepted(accepted.includes(true));
    },
    undo: restoreVoters,
  },
};

// The clients

/** Every attempt of a write uses the same ticket, so that the store applies it once. */
interface Ticket {
  readonly session: number;
  readonly seq: number;
}

interface Tickets {
  readonly idle: Ticket[];
  readonly byWrite: Map<string, Ticket>;
}

interface Connection {
  readonly url: string;
  readonly signal: AbortSignal;
  readonly context: Tickets;
}

async function request<T>({ url, signal }: Connection, body: object): Promise<T> {
  const response = await post(url, body, signal);
  const result = (await response.json()) as T;
  if (response.status === 421) throw new Refused('not the leader');
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return result;
}

async function register(node: Connection): Promise<Ticket> {
  const { session } = await request<{ session: number }>(node, { kind: 'register' });
  return { session, seq: 1 };
}

async function write(node: Connection, operation: { key: string; value: string }): Promise<null> {
  const { idle, byWrite } = node.context;
  const name = `${operation.key}/${operation.value}`;
  for (;;) {
    const earlier = byWrite.get(name);
    const ticket = earlier ?? idle.pop() ?? (await register(node));
    byWrite.set(name, ticket);
    const sent = request<Result>(node, { ...operation, ...ticket });
    const { expired } = await sent.catch((error: unknown) => {
      const isUnused = error instanceof Refused && !earlier && byWrite.has(name);
      if (isUnused) {
        byWrite.delete(name);
        idle.push(ticket);
      }
      throw error;
    });
    if (!expired) {
      idle.push({ ...ticket, seq: ticket.seq + 1 });
      return null;
    }
    if (earlier) throw new Error('the session has expired, so the outcome is unknown');
    byWrite.delete(name);
  }
}

// The checks

const everyPair =
  (holds: (a: NodeStatus, b: NodeStatus) => boolean) =>
  (nodes: readonly NodeState<NodeStatus>[]): boolean =>
    nodes.every((a, nth) => nodes.slice(nth + 1).every((b) => holds(a.state, b.state)));

const hasCommittedConfig = ({ config, commit }: NodeStatus): boolean => config.index <= commit;

const key = fc.constantFrom('x', 'y');

/** `entry` is `server.ts`, or its copy in a changed store. */
export const systemAt = (entry: URL): SystemUnderTest =>
  defineSystem({
    name: 'members',
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() }, append: { key, value: fresh() } },
    nodes: 4,
    spares: 1,
    toleratedFailures: 1,
    nodesDownMax: 4,
    ports: ['http', 'peer'],
    node: {
      entry,
      args({ id, dir, ports, nodes }) {
        const peers = nodes.map((peer) => `tcp://${peer.host}:${peer.ports['peer']}`);
        return [id, dir, ports['http'] as number, ports['peer'] as number, peers.join(), '[0,1,2]'];
      },
    },
    setup: (): Tickets => ({ idle: [], byWrite: new Map() }),
    retries: 3,
    async perform(node, operation) {
      if (operation.kind !== 'get') return write(node, operation);
      const { value } = await request<{ value: string | null }>(node, operation);
      return value;
    },
    failoverMs: 500,
    leader: async (nodes) => (await findLeader(nodes))?.id ?? null,
    customFaults,
    state: ({ url, signal }) => fetchStatus(url, signal),
    invariants: {
      'one leader per term': everyPair(
        (a, b) => a.role !== 'leader' || b.role !== 'leader' || a.term !== b.term,
      ),
      'the term never falls': (nodes) =>
        nodes.every(({ state, previous = state }) => state.term >= previous.term),
      'same index, same data': everyPair((a, b) => a.commit !== b.commit || a.data === b.data),
      'same index, same voters': everyPair((a, b) => {
        const isComparable = a.commit === b.commit && [a, b].every(hasCommittedConfig);
        return !isComparable || a.config.voters.join() === b.config.voters.join();
      }),
    },
    sometimes: {
      'a snapshot begins to arrive': /receives snapshot/,
      'a follower installs a snapshot': /installed snapshot/,
      'a follower truncates its log': /truncates its log/,
      'a configuration is proposed': /proposes voters/,
      'a leader hands over': /hands over/,
    },
    progressWithinMs: 10_000,
  });

export const system = systemAt(new URL('./server.ts', import.meta.url));
