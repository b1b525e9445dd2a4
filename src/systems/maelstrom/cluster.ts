// The nodes, services and network of one run, and the loop that advances their time.
//
// A node receives one message at a time, and time passes only while all nodes are idle. Messages
// take at least a millisecond, so different nodes can work on the same millisecond in parallel
// without affecting the result. While any node has a timer that linlab does not control, virtual
// time follows real time instead.

import { hashInt, hashToUnitInterval, mix, mixString, newHash } from '../../base/hash.ts';
import type { LogLine } from '../../lab/run/log.ts';
import type { RunOptions } from '../../lab/run/outcome.ts';
import { clusterAllowance, StormDetector } from '../../lab/run/storm.ts';
import { HostError } from '../../lab/run/system.ts';
import type { WatchOptions } from '../../lab/run/watch.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';
import type { MaelstromDefinition } from './definition.ts';
import type { Body, Message } from './message.ts';
import { formatBody, formatMessage, isClient, typeOf } from './message.ts';
import type { LossReason } from './network.ts';
import { Network } from './network.ts';
import { Node, NodeError } from './node.ts';
import type { Sandbox } from './process-pool.ts';
import { yieldToEventLoop } from './program.ts';
import { Scheduler } from './scheduler.ts';
import type { Service } from './services.ts';
import { newServices } from './services.ts';

/** The client that sends `init` and `topology` messages. It performs no workload operations. */
const SETUP_CLIENT = `c${String(FIRST_PROBE_PROCESS - 1)}`;

/** The time limits for a node's responses to `init` and `topology`, as in Maelstrom. */
const INIT_TIMEOUT_MS = 10_000;
const SETUP_TIMEOUT_MS = 5000;

/** How far virtual time may fall behind nodes in real time, and the least time between polls of them. */
const LAG_MS_MAX = 200;
const POLL_GAP_MS = 0.5;

/** A traced run keeps at most this many log lines. */
const LOG_LINES_MAX = 20_000;

/** Thrown when a run reaches its step limit. */
export class StepLimitError extends Error {}

/** Thrown when the nodes cause a storm, or send more messages than the run can deliver. */
export class FloodError extends Error {}

export interface ClusterHooks {
  readonly countOperations: () => number;
  readonly onResponse: (message: Message) => void;
  readonly isPartitioned: (from: number, to: number) => boolean;
}

const sleep = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

const totalOf = ({ sentCounts }: Node): number =>
  [...sentCounts.values()].reduce((sum, count) => sum + count, 0);

export class Cluster {
  readonly scheduler = new Scheduler();
  readonly nodes: readonly Node[];
  readonly network: Network;
  readonly storm: StormDetector;
  readonly hash = newHash();
  readonly log: LogLine[] = [];
  /** The number of messages sent with and without a client at one end. */
  readonly messageCounts = { clients: 0, servers: 0 };
  steps = 0;
  /** Whether any node used real time, which makes the run nondeterministic. */
  usedRealTime = false;
  readonly #definition: MaelstromDefinition;
  readonly #options: RunOptions;
  readonly #hooks: ClusterHooks;
  readonly #seed: number;
  readonly #epochMs = Date.now();
  readonly #nodeByName: ReadonlyMap<string, Node>;
  readonly #services: ReadonlyMap<string, Service>;
  /** The nodes that have received a message or a timer since they were last seen idle. */
  readonly #busy = new Set<Node>();
  /** Messages that wait for a paused node to resume, or for a restarted node to become ready. */
  readonly #held = new Map<Node, Message[]>();
  /** The `performance.now()` time that corresponds to virtual time 0, while a node is in real time. */
  #realOriginMs: number | null = null;
  #polledAtMs = 0;
  #deliveries = 0;

  constructor(
    definition: MaelstromDefinition,
    sandboxes: readonly Sandbox[],
    scenario: Scenario,
    options: RunOptions,
    hooks: ClusterHooks,
  ) {
    this.#definition = definition;
    this.#options = options;
    this.#hooks = hooks;
    this.#seed = scenario.seed;
    this.nodes = sandboxes.map((sandbox, id) => new Node(id, definition.names[id] ?? '', sandbox));
    this.#nodeByName = new Map(this.nodes.map((node) => [node.name, node]));
    this.network = new Network(this.scheduler, scenario, definition, options);
    this.storm = new StormDetector(clusterAllowance(this.nodes.length));
    let draws = 0;
    this.#services = newServices((limit) =>
      Math.floor(hashToUnitInterval(scenario.seed, ++draws) * limit),
    );
  }

  /**
   * Initializes all nodes. Throws a HostError if one does not answer `init`, and a NodeError if one
   * does not answer the workload's setup message.
   */
  async start(): Promise<void> {
    try {
      for (const node of this.nodes) await this.#sendInit(node);
      await this.#untilInitialized();
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      if (this.nodes.every(({ stage }) => stage !== 'init')) throw error;
      throw new HostError('start', `node ${error.message}`);
    }
    const findLate = (): Node | undefined => this.nodes.find(({ stage }) => stage !== 'ready');
    await this.runFor(SETUP_TIMEOUT_MS, () => findLate() === undefined);
    const late = findLate();
    if (late === undefined) return;
    const type = typeOf(this.#definition.workload.setupMessage?.(this.#definition.names) ?? {});
    throw late.error('protocol-error', `did not respond to \`${type}\` with \`${type}_ok\``);
  }

  async #sendInit(node: Node): Promise<void> {
    // A restarted node gets a different seed, so that it does not generate the same random IDs
    // again. The program finishes loading first, so that its random numbers do not depend on timing.
    const seed = hashInt({ lo: this.#seed, hi: node.id + node.restarts * this.nodes.length });
    await this.#settle(node);
    node.program.prepare(seed, this.#epochMs, this.scheduler.nowMs);
    await this.#settle(node);
    const body = { type: 'init', msg_id: 1, node_id: node.name, node_ids: this.#definition.names };
    this.#write(node, { src: SETUP_CLIENT, dest: node.name, body });
  }

  async #untilInitialized(): Promise<void> {
    const realDeadlineMs = performance.now() + INIT_TIMEOUT_MS;
    for (;;) {
      await this.flush();
      const late = this.nodes.find(({ stage }) => stage === 'init');
      if (late === undefined) return;
      if (performance.now() > realDeadlineMs || this.scheduler.nowMs > INIT_TIMEOUT_MS) {
        const seconds = String(INIT_TIMEOUT_MS / 1000);
        const predicate = `did not respond to \`init\` with \`init_ok\` within ${seconds} s. Print one message per line and flush stdout after each message`;
        throw late.error('protocol-error', predicate);
      }
      if (this.#nextMs() < Infinity) await this.#step();
      else {
        // The node may be waiting for something outside the run, such as a compiler.
        await sleep(1);
        await this.#settle(late);
      }
    }
  }

  #onSetupResponse(node: Node, { type }: Body): void {
    const body = this.#definition.workload.setupMessage?.(this.#definition.names);
    if (node.stage === 'init' && type === 'init_ok') node.stage = 'initialized';
    if (node.stage === 'setup' && type === `${typeOf(body ?? {})}_ok`) this.#setReady(node);
    if (this.nodes.some(({ stage, restarts }) => stage === 'init' && restarts === 0)) return;
    for (const waiting of this.nodes.filter(({ stage }) => stage === 'initialized')) {
      waiting.stage = 'setup';
      if (body === undefined) this.#setReady(waiting);
      else this.send({ src: SETUP_CLIENT, dest: waiting.name, body: { ...body, msg_id: 2 } });
    }
  }

  #setReady(node: Node): void {
    node.stage = 'ready';
    if (this.#held.has(node)) this.scheduler.add(0, () => this.#release(node));
  }

  async runUntil(isDone: () => boolean): Promise<void> {
    while (!isDone()) await this.#step();
    await this.flush();
  }

  /** Lets `ms` milliseconds pass, or less if `isDone` returns true earlier. */
  async runFor(ms: number, isDone = (): boolean => false): Promise<void> {
    let isOver = false;
    this.scheduler.add(ms, () => void (isOver = true));
    await this.runUntil(() => isOver || isDone());
  }

  #nextMs(): number {
    let nextMs = this.scheduler.nextMs;
    for (const { isActive, alarmMs } of this.nodes)
      if (isActive) nextMs = Math.min(nextMs, alarmMs);
    return nextMs;
  }

  /** Runs the next event of the current millisecond, or else lets time pass. */
  async #step(): Promise<void> {
    const { scheduler } = this;
    const { stepsMax = Infinity, signal }: WatchOptions = this.#options;
    if (this.steps >= stepsMax || signal?.aborted === true) throw new StepLimitError();
    if (scheduler.nextMs <= scheduler.nowMs) {
      this.steps++;
      await scheduler.take()?.();
      return;
    }
    if (this.#busy.size > 0) return this.flush();
    const nextMs = this.#nextMs();
    if (nextMs === Infinity)
      throw new HostError('divergence', 'the run is stuck: no messages or timers are pending');
    if (nextMs > scheduler.nowMs) return this.#passTime(nextMs);
    for (const node of this.nodes) {
      if (!node.isActive || node.alarmMs > scheduler.nowMs) continue;
      this.steps++;
      mix(this.hash, node.id);
      node.program.wake(scheduler.nowMs);
      this.#busy.add(node);
    }
  }

  /** Advances the time to `untilMs`, or only as far as real time if a node depends on that. */
  async #passTime(untilMs: number): Promise<void> {
    const { scheduler } = this;
    const realTimeNodes = this.nodes.filter((node) => node.isActive && node.isInRealTime);
    if (realTimeNodes.length === 0) {
      scheduler.nowMs = untilMs;
      this.#realOriginMs = null;
      return;
    }
    this.usedRealTime = true;
    // After a long delay, such as a check of the history, the lost time is dropped. Otherwise requests
    // would time out before the nodes could answer them.
    const latestOriginMs = performance.now() - scheduler.nowMs;
    if (this.#realOriginMs === null || latestOriginMs - this.#realOriginMs > LAG_MS_MAX)
      this.#realOriginMs = latestOriginMs;
    const originMs = this.#realOriginMs;
    const realMs = (): number => Math.floor(performance.now() - originMs);
    if (realMs() <= scheduler.nowMs) await sleep(1);
    scheduler.nowMs = Math.min(untilMs, Math.max(scheduler.nowMs, realMs()));
    if (performance.now() - this.#polledAtMs < POLL_GAP_MS) return;
    await yieldToEventLoop();
    for (const node of realTimeNodes) this.#accept(node, node.poll());
    this.#polledAtMs = performance.now();
  }

  /** Waits for all busy nodes and sends their messages. */
  async flush(): Promise<void> {
    for (const node of this.#busy) await this.#settle(node);
  }

  async #settle(node: Node): Promise<void> {
    this.#busy.delete(node);
    this.#accept(node, await node.settle());
  }

  #accept(node: Node, messages: readonly Message[]): void {
    if (this.#options.trace === true && this.log.length < LOG_LINES_MAX)
      if (messages.length > 0 || !node.isInRealTime) this.collectLog(node);
    for (const message of messages) {
      if (message.dest === SETUP_CLIENT) this.#onSetupResponse(node, message.body);
      else this.send(message, node);
    }
    if (this.storm.violation !== null || this.messageCounts.servers > this.#messagesMax())
      throw this.#floodError();
  }

  collectLog(node: Node): void {
    this.log.push(...node.takeLog(this.scheduler.nowMs));
  }

  /**
   * Allows each operation to reach all nodes from all nodes several times, and each node to
   * exchange messages with four peers every 10 ms.
   */
  #messagesMax(): number {
    const { length } = this.nodes;
    const perOperation = Math.max(200, 4 * length ** 2);
    return 20_000 + (this.messageCounts.clients / 2) * perOperation + this.scheduler.nowMs * length;
  }

  #floodError(): FloodError {
    const node = this.nodes.reduce((most, other) =>
      totalOf(other) > totalOf(most) ? other : most,
    );
    const [type, count] = [...node.sentCounts].sort((a, b) => b[1] - a[1])[0] ?? ['', 0];
    const predicate = `floods the network: it sent ${count.toLocaleString('en')} \`${type}\` messages in ${String(this.scheduler.nowMs)} ms. Check whether it forwards or retries messages forever`;
    return new FloodError(node.describe(predicate));
  }

  /** Sends a message to a node, service or client. `sender` is absent for clients and services. */
  send(message: Message, sender?: Node): void {
    const { dest } = message;
    const from = sender?.name ?? message.src;
    const receiver = this.#nodeByName.get(dest);
    const service = this.#services.get(dest);
    const isInternal = !isClient(from) && !isClient(dest);
    this.messageCounts[isInternal ? 'servers' : 'clients']++;
    if (sender !== undefined && isInternal) {
      const type = typeOf(message.body);
      sender.sentCounts.set(type, (sender.sentCounts.get(type) ?? 0) + 1);
      this.storm.record(this.scheduler.nowMs, this.#hooks.countOperations(), type, from, dest);
      if (receiver !== undefined) sender.peerMessages++;
    }
    if (receiver !== undefined) {
      this.network.send(from, message, () => this.#deliver(sender, receiver, message));
    } else if (service !== undefined) {
      this.network.send(from, message, () => {
        const { src, body } = message;
        const response = { ...service.handle(src, body), in_reply_to: body.msg_id };
        this.send({ src: dest, dest: src, body: response as Body });
        return null;
      });
    } else if (isClient(dest)) {
      this.network.send(from, message, () => {
        this.#hooks.onResponse(message);
        return null;
      });
    } else {
      const destinations = [...this.#nodeByName.keys(), ...this.#services.keys()].join(', ');
      const text = `${from} sent a message to the unknown destination ${JSON.stringify(dest)}; expected a client or one of: ${destinations}`;
      throw new NodeError('protocol-error', text);
    }
  }

  async #deliver(sender: Node | undefined, node: Node, message: Message): Promise<LossReason> {
    if (sender !== undefined && this.#hooks.isPartitioned(sender.id, node.id)) return 'partition';
    if (node.isDown) return 'crash';
    const { src, dest, body } = message;
    const isEarly = node.stage !== 'ready' && isClient(src) && src !== SETUP_CLIENT;
    if (node.isPaused || isEarly) {
      const held = this.#held.get(node) ?? [];
      this.#held.set(node, held);
      held.push(message);
      return null;
    }
    if (this.#busy.has(node)) await this.#settle(node);
    mix(this.hash, this.scheduler.nowMs);
    mixString(this.hash, `${src} ${dest} ${typeOf(body)} ${formatBody(body)}`);
    this.#write(node, message);
    return null;
  }

  #write(node: Node, message: Message): void {
    node.program.writeLine(formatMessage(message, this.#deliveries++), this.scheduler.nowMs);
    // The run polls a node in real time instead of waiting for it.
    if (!node.isInRealTime) this.#busy.add(node);
  }

  async #release(node: Node): Promise<void> {
    const held = this.#held.get(node) ?? [];
    this.#held.delete(node);
    for (const message of held) await this.#deliver(undefined, node, message);
  }

  async crash(node: Node): Promise<void> {
    await this.flush();
    await node.crash();
  }

  async restart(node: Node): Promise<void> {
    node.restart();
    await this.#sendInit(node);
    await this.flush();
    if (node.isPaused) await node.program.pause();
  }

  async pause(node: Node): Promise<void> {
    await this.flush();
    node.isPaused = true;
    await node.program.pause();
  }

  async resume(node: Node): Promise<void> {
    node.isPaused = false;
    node.program.resume();
    if (!node.isDown) await this.#settle(node);
    await this.#release(node);
  }
}
