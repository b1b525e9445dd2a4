// Runs one replica as a Maelstrom node. Each message is a line of JSON that the test harness
// delivers. lin-kv clients may contact any node, and the node keeps one kvpaxos session per client.

import { unreachable } from '../../../base/assert.ts';
import { CORRECT_RULES } from '../../paxos/rules.ts';
import { DEFAULT_SESSION_TIMING } from '../../client/timing.ts';
import type { ReplicaId } from '../../protocol/ids.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { ClientReply, Message } from '../../protocol/message.ts';
import type { Effect, Input, TimerName } from '../../replica/io.ts';
import type { Replica } from '../../replica/replica.ts';
import { newReplica } from '../../replica/replica.ts';
import { step } from '../../replica/step.ts';
import type { Disk } from '../../storage/disk.ts';
import { LiveClient } from '../client/live-client.ts';
import { nowMs } from '../clock.ts';
import { LIVE_SETTINGS } from '../config.ts';
import { nextAcceptorGeneration, randomRequestIdBase } from '../startup-ids.ts';
import { isClientMessage, isReply } from '../../replica/inputs.ts';
import { Timers } from '../timers.ts';
import { openDisk } from './disk.ts';
import type { Body } from './lin-kv.ts';
import { toLinKvResponse, parseLinKvRequest } from './lin-kv.ts';

interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

interface Init extends Body {
  readonly node_id: string;
  readonly node_ids: readonly string[];
}

export interface NodeOptions {
  /** The data directory, or null to keep data in memory. */
  readonly dir: string | null;
  /** Writes one line of output. */
  readonly writeLine: (line: string) => void;
  /** Called when the node hits a fatal error. */
  readonly onFatalError: (reason: string) => void;
}

/** A replica that has learned the cluster's members from Maelstrom's `init` message. */
class Member {
  readonly #names: readonly string[];
  readonly #replica: Replica;
  readonly #options: NodeOptions;
  readonly #timers = new Timers<TimerName>((timer) => this.#step({ kind: 'timer', timer }));
  /** Sessions keyed by Maelstrom client name. */
  readonly #sessions = new Map<string, LiveClient>();
  /** Maps each kvpaxos client ID to the node that holds its session, for routing replies. */
  readonly #replyRoutes = new Map<number, ReplicaId>();
  #lastId = 0;
  #disk: Disk | null = null;
  #close: () => Promise<void> = () => Promise.resolve();

  constructor({ node_id, node_ids }: Init, options: NodeOptions) {
    this.#names = node_ids;
    this.#options = options;
    const ids = node_ids.map((_, id) => replicaId(id));
    const ownId = replicaId(node_ids.indexOf(node_id));
    this.#replica = newReplica(ownId, ids, CORRECT_RULES, LIVE_SETTINGS);
    this.#replica.isWatched = false;
  }

  async start(): Promise<void> {
    const { dir } = this.#options;
    const { id } = this.#replica;
    const report = (event: Input): void => this.#step(event);
    const { disk, recovery, close } = await openDisk(dir, id, this.#names.length, report);
    const generation = await nextAcceptorGeneration(recovery);
    this.#disk = disk;
    this.#close = close;
    const { contents } = recovery;
    this.#step({
      kind: 'start',
      disk: contents,
      freshLife: generation,
      namesAfter: randomRequestIdBase(),
    });
  }

  async stop(): Promise<void> {
    this.#disk = null;
    this.#timers.cancelAll();
    for (const session of this.#sessions.values()) session.close();
    await this.#close();
  }

  handleMessage({ src, body }: Envelope): void {
    const from = this.#names.indexOf(src);
    if (from < 0) void this.#serve(src, body);
    else this.#receive(replicaId(from), { ...body, kind: body.type } as unknown as Message);
  }

  async #serve(client: string, body: Body): Promise<void> {
    const operation = parseLinKvRequest(body);
    const response =
      'type' in operation
        ? operation
        : toLinKvResponse(body, await this.#sessionOf(client).invoke(operation));
    this.#writeMessage(client, { ...response, in_reply_to: body.msg_id ?? 0 });
  }

  #sessionOf(client: string): LiveClient {
    const { id } = this.#replica;
    const session =
      this.#sessions.get(client) ??
      new LiveClient({
        replicas: this.#names.length,
        firstReplica: id,
        timing: DEFAULT_SESSION_TIMING,
        send: (to, message) => this.#send(to, message),
      });
    this.#sessions.set(client, session);
    return session;
  }

  #receive(from: ReplicaId, message: Message): void {
    if (isReply(message)) {
      for (const session of this.#sessions.values()) session.core.onReply(from, message);
    } else if (isClientMessage(message)) {
      this.#replyRoutes.set(message.client, from);
      this.#step({ kind: 'client', message });
    } else {
      this.#step({ kind: 'message', from, message });
    }
  }

  #send(to: ReplicaId, message: Message): void {
    const { id } = this.#replica;
    // Deliver local messages asynchronously, because the sender is still in the middle of a step.
    if (to === id) setImmediate(() => this.#receive(id, message));
    else this.#writeMessage(this.#names[to] ?? '', { ...message, type: message.kind });
  }

  #reply(message: ClientReply): void {
    const to = this.#replyRoutes.get(message.client);
    if (to !== undefined) this.#send(to, message);
  }

  #writeMessage(dest: string, content: Body): void {
    const src = this.#names[this.#replica.id] ?? '';
    const body = { ...content, msg_id: ++this.#lastId };
    this.#options.writeLine(JSON.stringify({ src, dest, body }));
  }

  #step(input: Input): void {
    if (this.#disk === null) return;
    for (const effect of step(this.#replica, input, nowMs())) this.#perform(effect);
  }

  #perform(effect: Effect): void {
    switch (effect.kind) {
      case 'persist':
      case 'rewrite':
      case 'save-snapshot':
        this.#disk?.write(effect);
        return;
      case 'send':
        this.#send(effect.to, effect.message);
        return;
      case 'reply':
        this.#reply(effect.message);
        return;
      case 'timer':
        this.#timers.set(effect.timer, effect.afterMs, effect.jitterMs);
        return;
      case 'configure':
        this.#disk?.useFormat(effect.configuration.format);
        return;
      case 'halt':
        this.#options.onFatalError(effect.reason);
        return;
      case 'self':
      case 'live':
      case 'lead':
      case 'follow':
      case 'decide':
      case 'apply':
      case 'install':
      case 'mark':
        return;
    }
    unreachable(effect);
  }
}

/** Parses a line of input. Returns null if it is not a Maelstrom message. */
function parseEnvelope(text: string): Envelope | null {
  try {
    const line = JSON.parse(text) as Partial<Envelope> | null;
    return typeof line?.body?.type === 'string' ? (line as Envelope) : null;
  } catch {
    return null;
  }
}

export class MaelstromNode {
  readonly #options: NodeOptions;
  #member: Member | null = null;
  #initialization: Promise<void> = Promise.resolve();

  constructor(options: NodeOptions) {
    this.#options = options;
  }

  /** Handles one line of input. */
  handleLine(text: string): void {
    const line = parseEnvelope(text);
    if (line === null) {
      this.#options.onFatalError(
        `received a line that is not a Maelstrom message: ${text.slice(0, 80)}`,
      );
    } else if (line.body.type === 'init') {
      this.#initialization = this.#initialize(line as Envelope & { readonly body: Init });
    } else this.#member?.handleMessage(line);
  }

  async #initialize({ src, body }: Envelope & { readonly body: Init }): Promise<void> {
    const member = new Member(body, this.#options);
    try {
      await member.start();
    } catch (error) {
      this.#options.onFatalError(error instanceof Error ? error.message : String(error));
      return;
    }
    this.#member = member;
    const response = { type: 'init_ok', in_reply_to: body.msg_id };
    this.#options.writeLine(JSON.stringify({ src: body.node_id, dest: src, body: response }));
  }

  async stop(): Promise<void> {
    // Wait for initialization. Otherwise a replica that is still opening its directory would keep
    // running.
    await this.#initialization;
    await this.#member?.stop();
  }
}
