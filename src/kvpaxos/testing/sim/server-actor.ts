// Runs the server's I/O-free service in the simulator, with the batching that sockets provide.

import { replicaId } from '../../protocol/ids.ts';
import type { ClientMessage, PeerMessage } from '../../protocol/message.ts';
import type { Effect } from '../../replica/io.ts';
import type { Replica } from '../../replica/replica.ts';
import { canMerge, coalesceMessages } from '../../server/coalesce.ts';
import { isServiceQuery, ReplicaService } from '../../server/service.ts';
import { FIRST_QUERY_ID } from '../library-ids.ts';
import type { ScheduledAction } from '../world/action.ts';

type SendEffect = Effect & { readonly kind: 'send' };

/**
 * Coalesces each run of messages to a peer, and sends the result in place of the run's last message.
 * Other messages stay in place, because invariants take the order of sends as the order of votes.
 */
function coalesceSends(effects: Effect[]): Effect[] {
  if (effects.length < 2) return effects;
  const openRuns: ({ readonly messages: PeerMessage[]; last: SendEffect } | undefined)[] = [];
  let merged: Map<Effect, readonly PeerMessage[]> | undefined;
  for (const effect of effects) {
    if (effect.kind !== 'send') continue;
    const run = openRuns[effect.to];
    if (run !== undefined && canMerge(run.last.message, effect.message)) {
      run.messages.push(effect.message);
      (merged ??= new Map()).set(run.last, []).set(effect, run.messages);
      run.last = effect;
    } else openRuns[effect.to] = { messages: [effect.message], last: effect };
  }
  if (merged === undefined) return effects;
  return effects.flatMap((effect): Effect[] => {
    const messages = merged.get(effect);
    if (effect.kind !== 'send' || messages === undefined) return [effect];
    return coalesceMessages(messages).map((message) => ({ ...effect, message }));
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
