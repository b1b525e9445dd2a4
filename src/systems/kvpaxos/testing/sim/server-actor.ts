// Runs the server's I/O-free service in the simulator, with the batching that sockets provide.

import { replicaId } from '../../protocol/ids.ts';
import type { ClientMessage, PeerMessage } from '../../protocol/message.ts';
import type { Effect } from '../../replica/io.ts';
import type { Replica } from '../../replica/replica.ts';
import { coalesceMessages } from '../../server/coalesce.ts';
import { isServiceQuery, ReplicaService } from '../../server/service.ts';
import { FIRST_QUERY_ID } from '../library-ids.ts';
import type { ScheduledAction } from '../world/action.ts';

/** Coalesces the messages to each peer, and sends them in place of the last of them. */
function coalesceSends(effects: Effect[]): Effect[] {
  const byPeer = new Map<number, { readonly messages: PeerMessage[]; last: Effect }>();
  let [hasSeveral, hasTransfer] = [false, false];
  for (const effect of effects) {
    if (effect.kind !== 'send') continue;
    const messages = byPeer.get(effect.to)?.messages ?? [];
    if (messages.push(effect.message) > 1) hasSeveral = true;
    if (effect.message.kind === 'transfer') hasTransfer = true;
    byPeer.set(effect.to, { messages, last: effect });
  }
  // An invariant checks that a leadership transfer is sent before it is confirmed.
  if (!hasSeveral || hasTransfer) return effects;
  return effects.flatMap((effect): Effect[] => {
    if (effect.kind !== 'send') return [effect];
    const { messages = [], last } = byPeer.get(effect.to) ?? {};
    return effect === last
      ? coalesceMessages(messages).map((message) => ({ ...effect, message }))
      : [];
  });
}

/** Keeps the IDs of different replicas and incarnations apart, also in their low 20 bits. */
const idBaseOf = (replica: number, incarnation: number): number =>
  (incarnation * 37 + replica) * 2 ** 10;

export class ServerActor {
  readonly #replica: Replica;
  readonly #service: ReplicaService;
  /** Client messages that wait for the others that arrive at the same time. */
  #batch: ClientMessage[] = [];
  #effects: Effect[] = [];
  #clockMs = 0;

  constructor(replica: Replica, incarnation: number) {
    this.#replica = replica;
    this.#service = new ReplicaService(replica, idBaseOf(replica.id, incarnation), {
      nowMs: () => this.#clockMs,
      perform: (effect) => this.#effects.push(effect),
    });
  }

  step({
    input,
    link,
    clockMs,
    hasMore,
  }: ScheduledAction & { readonly kind: 'replica' }): Effect[] {
    this.#effects = [];
    this.#clockMs = clockMs;
    if (link !== null) this.#service.onPeerDisconnected(replicaId(link.peer));
    else if (input.kind === 'message') this.#service.onPeerMessage(input.from, input.message);
    else if (input.kind !== 'client') this.#service.onInput(input);
    else if (input.message.kind === 'read' && input.message.request >= FIRST_QUERY_ID)
      this.#query(input.message);
    else this.#batch.push(input.message);
    if (!hasMore) {
      if (this.#batch.length > 0) this.#service.onClientMessages(this.#batch.splice(0));
      this.#service.flush();
    }
    return coalesceSends(this.#effects);
  }

  #query({ client, request, key: question }: ClientMessage & { readonly kind: 'read' }): void {
    const respond = (answer: unknown): void => {
      const result = JSON.stringify({ question, answer });
      this.#effects.push({ kind: 'reply', message: { kind: 'reply', client, request, result } });
    };
    if (isServiceQuery(question)) this.#service.onQuery(question, respond);
    else respond({ configuration: this.#replica.configuration });
  }
}
