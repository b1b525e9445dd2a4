// Serves clients and operators over HTTP, and talks to the peers over ZeroMQ.
// Usage: server.ts ID DIR HTTP_PORT PEER_PORT PEER_ADDRESSES FIRST_VOTERS

import { createServer } from 'node:http';
import { Pull, Push } from 'zeromq';
import type { Command, Config, Message, Respond } from './messages.ts';
import { STATUS } from './messages.ts';
import type { Role } from './raft.ts';
import { Raft } from './raft.ts';
import { Wal } from './wal.ts';

export interface NodeStatus {
  readonly role: Role;
  readonly term: number;
  readonly votedFor: number | null;
  readonly commit: number;
  readonly isSettled: boolean;
  readonly config: Config;
  readonly data: string;
}

export interface OperatorRequest {
  readonly kind: 'transfer' | 'add' | 'remove';
  readonly id: number;
  /** A request that a fault has delayed must not change the cluster after the operator has given up. */
  readonly notAfter: number;
}

type ClientRequest = Command | { readonly kind: 'get'; readonly key: string };

const [id, dir = '', httpPort, peerPort, addresses = '', voters = ''] = process.argv.slice(2);
const outboxes = new Map<number, Push>();

function outboxOf(peer: number): Push {
  const existing = outboxes.get(peer);
  if (existing) return existing;
  const outbox = new Push({
    sendTimeout: 0,
    sendHighWaterMark: 64,
    linger: 0,
    reconnectInterval: 50,
    // A peer that vanishes during the handshake would otherwise stay unreachable for 30 seconds.
    handshakeInterval: 2000,
  });
  outbox.connect(addresses.split(',')[peer] as string);
  outboxes.set(peer, outbox);
  return outbox;
}

/** A full queue drops the message, and Raft repeats it. */
function send(to: number, message: object): void {
  const sent = outboxOf(to).send(JSON.stringify(message));
  sent.catch(() => undefined);
}

const inbox = new Pull();
await inbox.bind(`tcp://127.0.0.1:${peerPort}`);
const wal = await Wal.open(dir);
const raft = new Raft(Number(id), JSON.parse(voters) as number[], wal, send);

function status(): NodeStatus {
  const { role, term, votedFor, isSettled } = raft;
  const { commit, config, machine } = raft.log;
  return { role, term, votedFor, commit, isSettled, config, data: JSON.stringify(machine.data) };
}

function operate({ kind, id: member, notAfter }: OperatorRequest): number {
  const leader = raft.asLeader;
  if (Date.now() > notAfter) return STATUS.late;
  if (leader === null) return STATUS.notLeader;
  return kind === 'transfer' ? leader.transferTo(member) : leader.change(kind, member);
}

function handle(request: ClientRequest | OperatorRequest, respond: Respond): void {
  if ('notAfter' in request) respond(operate(request));
  else if (request.kind === 'get') raft.read(request.key, respond);
  else if (raft.asLeader) raft.asLeader.write(request, respond);
  else respond(STATUS.notLeader);
}

const server = createServer((request, response) => {
  const respond: Respond = (code, body = {}) => {
    response.statusCode = code;
    response.end(JSON.stringify(body));
  };
  if (request.method === 'GET') return respond(STATUS.ok, status());
  let text = '';
  request.on('error', () => undefined);
  request.on('data', (chunk: Buffer) => (text += chunk.toString()));
  request.on('end', () => handle(JSON.parse(text) as ClientRequest | OperatorRequest, respond));
});
server.listen(Number(httpPort), '127.0.0.1');

for await (const [frame] of inbox) raft.receive(JSON.parse(String(frame)) as Message);
