// Parses and sends the client and operator requests of a transcript.

import { assert } from '../../../src/base/assert.ts';
import type { KvOperation } from '../../../src/kvpaxos/kv/operation.ts';
import type { Change } from '../../../src/kvpaxos/protocol/configuration.ts';
import { clientId, replicaId, sessionAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { ClientMessage, ReadMode } from '../../../src/kvpaxos/protocol/message.ts';
import type { ClientState, ScriptedCluster } from './cluster.ts';
import { feed } from './cluster.ts';
import type { Tokens } from './parse.ts';
import { actorOf, parseNumber } from './parse.ts';

const OPERATOR = 0;

function getClientState(cluster: ScriptedCluster, client: number): ClientState {
  const existing = cluster.clients.get(client);
  if (existing !== undefined) return existing;
  const state: ClientState = {
    session: null,
    requests: 0,
    sequence: 0,
    acknowledged: 0,
    sentRequests: new Map(),
    completedSequences: new Set(),
  };
  cluster.clients.set(client, state);
  return state;
}

function parseOperation([verb = '', key = '', ...values]: Tokens): KvOperation | null {
  switch (verb) {
    case 'get':
    case 'delete':
      return { kind: verb, key };
    case 'put':
    case 'append': {
      const [value = '', times] = (values[0] ?? '').split('*');
      return { kind: verb, key, value: value.repeat(Number(times ?? 1)) };
    }
    case 'cas': {
      const [from = 'nothing', to = ''] = values;
      return { kind: 'cas', key, from: from === 'nothing' ? null : from, to };
    }
    default:
      return null;
  }
}

function parseChange([verb = '', ...rest]: Tokens): Change | null {
  const numberAt = (index: number): number => parseNumber(rest[index], 'a number');
  switch (verb) {
    case 'add':
    case 'remove':
      return { kind: verb, replica: replicaId(numberAt(0)) };
    case 'replace':
      return { kind: 'replace', remove: replicaId(numberAt(0)), add: replicaId(numberAt(1)) };
    case 'set':
      return { kind: 'set', voters: rest.map((_, index) => replicaId(numberAt(index))) };
    case 'quorums':
      return { kind: 'quorums', phase1: numberAt(0), phase2: numberAt(1) };
    case 'transfer':
      return { kind: 'transfer', to: replicaId(numberAt(0)) };
    default:
      return null;
  }
}

/** Parses a client message. A trailing `as N` overrides the sequence number of a write. */
function parseMessage(client: number, state: ClientState, tokens: Tokens): ClientMessage {
  const [verb, key = ''] = tokens;
  const sender = { client: clientId(client) };
  if (verb === 'register') return { kind: 'register', ...sender, request: 0 };
  if (verb === 'retry') {
    const original = state.sentRequests.get(parseNumber(tokens[1], 'a request number'));
    assert(original !== undefined, 'The client has sent no request with that number');
    return original;
  }
  const request = ++state.requests;
  const change = parseChange(tokens);
  if (change !== null) return { kind: 'change', ...sender, request, change };
  const operation = parseOperation(tokens);
  assert(operation !== null, `Unknown request "${tokens.join(' ')}"`);
  if (operation.kind === 'get') {
    const mode = (tokens[2] ?? 'leader') as ReadMode;
    return { kind: 'read', ...sender, request, key, mode };
  }
  const { session, acknowledged } = state;
  assert(session !== null, 'The client must register a session before it writes');
  const asIndex = tokens.indexOf('as');
  const sequence =
    asIndex === -1 ? ++state.sequence : parseNumber(tokens[asIndex + 1], 'a sequence number');
  const sessionFields = { session: sessionAt(session), sequence, acknowledged };
  return { kind: 'request', ...sender, request, ...sessionFields, operation };
}

/** Runs `request CLIENT REPLICA REQUEST...`. The client name `op` stands for the operator. */
export function sendRequest(
  cluster: ScriptedCluster,
  [clientName = '', replicaName, ...args]: Tokens,
): void {
  const client = clientName === 'op' ? OPERATOR : parseNumber(clientName, 'a client');
  const state = getClientState(cluster, client);
  const message = parseMessage(client, state, args);
  state.sentRequests.set(message.request, message);
  const title = `receives from ${clientName}: ${args.join(' ')}`;
  feed(cluster, actorOf(cluster, replicaName), title, { kind: 'client', message });
}
