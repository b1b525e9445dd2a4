// Executes one scenario on Maelstrom nodes and records the history. Messages are delivered one at a
// time. After each delivery, the run waits until the receiver is idle and schedules the messages
// that the receiver sent.

import { hashHex, hashInt, mix, mixString, newHash, hashToUnitInterval } from '../../base/hash.ts';
import type { Operation } from '../../lab/run/operations.ts';
import { HostError } from '../../lab/run/system.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';
import type { RunOptions, RunOutcome } from '../../lab/run/outcome.ts';
import { Scheduler } from './scheduler.ts';
import { Clients } from './clients.ts';
import type { MaelstromDefinition } from './definition.ts';
import { FaultInjector } from './faults.ts';
import type { Message } from './message.ts';
import { isClient } from './message.ts';
import type { LossReason } from './network.ts';
import { Network } from './network.ts';
import { SETUP_CLIENT, Node, NodeError } from './node.ts';
import type { Service } from './services.ts';
import { newServices } from './services.ts';
import type { Sandbox } from './process-pool.ts';
import type { RunHistory } from './workload.ts';
import { Triggers } from '../shared/triggers.ts';
import { propertyOf } from './workload.ts';

/**
 * Final reads are retried at this interval until the nodes converge, for as long as Maelstrom would
 * wait.
 */
const FINAL_READ_RETRY_MS = 500;
const CONVERGED_WITHIN_MS = 10_000;

/** The polling interval for nodes that run in real time. */
const REAL_TIME_POLL_MS = 1;

/** The default step limit. Useful runs stay below this limit. */
const STEPS_MAX = 20_000;

/** Thrown when a run reaches its step limit. */
class StepLimitError extends Error {}

const byAlarm = (left: Node, right: Node): number => left.alarmMs - right.alarmMs;

export class Run {
  readonly #definition: MaelstromDefinition;
  readonly #scenario: Scenario;
  readonly #scheduler = new Scheduler();
  readonly #nodes: readonly Node[];
  readonly #names: readonly string[];
  readonly #network: Network;
  readonly #services: ReadonlyMap<string, Service>;
  readonly #clients: Clients;
  readonly #faults: FaultInjector;
  readonly #hash = newHash();
  /** The number of messages that each node has sent to other nodes. */
  readonly #sentCounts: number[];
  /** Messages that arrived at a paused node. They are delivered when the node resumes. */
  readonly #heldMessages = new Map<Node, Message[]>();
  #steps = 0;
  #stepsMax = STEPS_MAX;
  #randomCount = 0;
  /** Whether any node used real time, which makes the run nondeterministic. */
  #usedRealTime = false;
  #healedMs: number | null = null;
  /** Whether the run finished normally, with all faults healed and all nodes idle. */
  isComplete = false;

  constructor(definition: MaelstromDefinition, sandboxes: readonly Sandbox[], scenario: Scenario) {
    this.#definition = definition;
    this.#scenario = scenario;
    this.#nodes = sandboxes.map((sandbox, id) => new Node(id, sandbox));
    this.#names = this.#nodes.map(({ name }) => name);
    this.#sentCounts = this.#nodes.map(() => 0);
    this.#network = new Network(this.#scheduler, scenario);
    const randomInt = (limit: number): number =>
      Math.floor(hashToUnitInterval(scenario.seed, ++this.#randomCount) * limit);
    this.#services = newServices(randomInt);
    const { workload, nodes } = definition;
    const triggers = new Triggers();
    this.#clients = new Clients(
      workload,
      this.#scheduler,
      nodes,
      (message) => this.#route(message.src, message),
      () => triggers.record({ event: 'answers' }, this.#scheduler.nowMs),
    );
    this.#faults = new FaultInjector(scenario.faults, this.#scheduler, triggers, {
      size: nodes,
      leader: () => this.#sentCounts.indexOf(Math.max(...this.#sentCounts)),
      crash: (id) => this.#node(id).crash(),
      restart: async (id) => {
        this.#node(id).restart();
        await this.#initialize([this.#node(id)]);
      },
      pause: (id) => {
        this.#node(id).isPaused = true;
        return this.#node(id).program.pause();
      },
      resume: (id) => this.#resume(this.#node(id)),
    });
  }

  #node(id: number): Node {
    return this.#nodes[id] as Node;
  }

  async execute(options: RunOptions): Promise<RunOutcome> {
    this.#stepsMax = options.stepsMax ?? STEPS_MAX;
    let violation: CustomViolation | null = null;
    try {
      await this.#initialize(this.#nodes);
      this.#sendSetupMessages();
      void this.#clients.driver.run({ ...this.#scenario, replicas: this.#nodes.length });
      await this.#runUntil(() => this.#clients.driver.activeCount === 0);
      await this.#faults.heal();
      violation = await this.#checkFinalState();
      this.isComplete = true;
    } catch (error) {
      if (error instanceof StepLimitError)
        return { ...this.#outcome(options, null), isCutShort: true };
      if (!(error instanceof NodeError)) throw error;
      violation = { anomaly: error.anomaly, sentence: error.message, core: [] };
    }
    return this.#outcome(options, violation);
  }

  /**
   * Sends `init` to all nodes before waiting for any response, because processes are slow to start.
   */
  async #initialize(nodes: readonly Node[]): Promise<void> {
    for (const node of nodes) {
      // A restarted node gets a different seed, so that it does not generate the same random IDs
      // again.
      const start = node.id + node.restarts * this.#nodes.length;
      const seed = hashInt({ lo: this.#scenario.seed, hi: start });
      await node.sendInit(this.#names, seed, this.#scheduler.nowMs);
    }
    const advanceTo = (ms: number): number =>
      (this.#scheduler.nowMs = Math.max(this.#scheduler.nowMs, ms));
    for (const node of nodes) this.#sendAll(node, await node.untilReady(advanceTo));
  }

  #sendSetupMessages(): void {
    const body = this.#definition.workload.setupMessage?.(this.#names);
    if (body === undefined) return;
    this.#names.forEach((dest, nth) => {
      this.#route(SETUP_CLIENT, { src: SETUP_CLIENT, dest, body: { ...body, msg_id: 2 + nth } });
    });
  }

  /**
   * Reads from every node after the faults are healed, retrying until the nodes converge. Returns
   * the violation found, or null.
   */
  async #checkFinalState(): Promise<CustomViolation | null> {
    const { workload } = this.#definition;
    const plannedOperations = this.#scenario.clients.flatMap(({ operations }) =>
      operations.map(({ operation }) => operation as Operation),
    );
    // Waiting for convergence cannot undo a violation that is already in the history.
    const earlyViolation = workload.findViolation?.(this.#runHistory()) ?? null;
    if (earlyViolation !== null) return earlyViolation;
    const finalReads = workload.finalReads(plannedOperations);
    const { history, responders } = this.#clients.driver;
    const before = [history.length, responders.length] as const;
    const untilMs = this.#scheduler.nowMs + CONVERGED_WITHIN_MS;
    this.#healedMs = this.#scheduler.nowMs;
    for (;;) {
      this.#clients.startFinalReads(finalReads);
      await this.#runUntil(() => this.#clients.driver.activeCount === 0);
      const violation = workload.findViolation?.(this.#runHistory()) ?? null;
      if (
        violation === null ||
        workload.needsImmediateReads === true ||
        this.#scheduler.nowMs >= untilMs
      )
        return violation;
      const retryAtMs = this.#scheduler.nowMs + FINAL_READ_RETRY_MS;
      this.#scheduler.add(FINAL_READ_RETRY_MS, () => undefined);
      await this.#runUntil(() => this.#scheduler.nowMs >= retryAtMs);
      // Keep only the last round of final reads in the history.
      [history.length, responders.length] = before;
    }
  }

  #runHistory(): RunHistory {
    return {
      history: this.#clients.driver.history,
      nodeOf: (process) => `n${String(this.#clients.nodeOf(process))}`,
      isFinalReader: (process) => process >= FIRST_PROBE_PROCESS,
    };
  }

  async #runUntil(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      if (this.#steps >= this.#stepsMax) throw new StepLimitError();
      await this.#step();
    }
  }

  /** Runs the next scheduled event or node timer. */
  async #step(): Promise<void> {
    const activeNodes = this.#nodes.filter(({ isDown, isPaused }) => !isDown && !isPaused);
    const [first] = [...activeNodes].sort(byAlarm);
    const alarmMs = first?.alarmMs ?? Infinity;
    const nextMs = Math.max(this.#scheduler.nowMs, Math.min(this.#scheduler.nextMs, alarmMs));
    if (nextMs === Infinity)
      throw new HostError('divergence', 'the run is stuck: no messages or timers are pending');
    if (await this.#pollRealTimeNodes(activeNodes, nextMs)) return;
    this.#scheduler.nowMs = nextMs;
    this.#steps++;
    if (first === undefined || this.#scheduler.nextMs <= nextMs) {
      await this.#scheduler.take()?.();
      return;
    }
    mix(this.#hash, first.id);
    first.program.wake(nextMs);
    this.#sendAll(first, await first.settle());
  }

  /**
   * Lets real time pass for nodes that do not use virtual time, up to the virtual time `untilMs`.
   * Returns true early if one of those nodes sends a message.
   */
  async #pollRealTimeNodes(activeNodes: readonly Node[], untilMs: number): Promise<boolean> {
    const startMs = performance.now();
    const fromMs = this.#scheduler.nowMs;
    for (;;) {
      const realTimeNodes = activeNodes.filter(({ wakesAtMs }) => wakesAtMs < Infinity);
      if (realTimeNodes.length === 0) return false;
      this.#usedRealTime = true;
      const elapsedMs = performance.now() - startMs;
      if (fromMs + elapsedMs >= untilMs) return false;
      await new Promise((resume) => setTimeout(resume, REAL_TIME_POLL_MS));
      for (const node of realTimeNodes) {
        const messages = await node.settle();
        if (messages.length === 0) continue;
        const nowMs = Math.floor(fromMs + performance.now() - startMs);
        this.#scheduler.nowMs = Math.max(fromMs, Math.min(nowMs, untilMs));
        this.#sendAll(node, messages);
        return true;
      }
    }
  }

  #sendAll(node: Node, messages: readonly Message[]): void {
    for (const message of messages) this.#route(node.name, message);
  }

  /**
   * Routes a message to a node, service or client. `from` is the actual sender, which may differ
   * from the message's `src`.
   */
  #route(from: string, message: Message): void {
    const { dest } = message;
    const sender = this.#names.indexOf(from);
    const receiver = this.#nodes.find(({ name }) => name === dest);
    const service = this.#services.get(dest);
    if (receiver !== undefined) {
      if (sender >= 0) this.#sentCounts[sender] = (this.#sentCounts[sender] ?? 0) + 1;
      this.#network.send(from, message, (arrived) => this.#deliver(sender, receiver, arrived));
    } else if (service !== undefined) {
      this.#network.send(from, message, ({ src, body }) => {
        const response = { ...service.handle(src, body), in_reply_to: body.msg_id };
        this.#route(dest, { src: dest, dest: src, body: response as Message['body'] });
        return null;
      });
    } else if (isClient(dest)) {
      this.#network.send(from, message, (arrived) => {
        this.#clients.receive(arrived);
        return null;
      });
    } else {
      const destinations = [...this.#names, ...this.#services.keys()].join(', ');
      const text = `${from} sent a message to the unknown destination ${JSON.stringify(dest)}; expected a client or one of: ${destinations}`;
      throw new NodeError('protocol-error', text);
    }
  }

  async #deliver(sender: number, node: Node, message: Message): Promise<LossReason> {
    if (sender >= 0 && this.#faults.isPartitioned(sender, node.id)) return 'partition';
    if (node.isDown) return 'crash';
    if (node.isPaused) {
      this.#heldMessages.set(node, [...(this.#heldMessages.get(node) ?? []), message]);
      return null;
    }
    const { src, dest, body } = message;
    const { msg_id: _, in_reply_to: __, ...content } = body;
    mixString(this.#hash, JSON.stringify([this.#scheduler.nowMs, src, dest, content]));
    node.send(message, this.#scheduler.nowMs);
    this.#sendAll(node, await node.settle());
    return null;
  }

  async #resume(node: Node): Promise<void> {
    node.isPaused = false;
    node.program.resume();
    const held = this.#heldMessages.get(node) ?? [];
    this.#heldMessages.delete(node);
    for (const message of held) await this.#deliver(-1, node, message);
  }

  #outcome({ trace, deviations }: RunOptions, violation: CustomViolation | null): RunOutcome {
    const { protocolError } = this.#clients;
    const { history, responders } = this.#clients.driver;
    const hasNoSuccess = history.length > 0 && !history.some(({ type }) => type === 'ok');
    const note = history.find((event) => event.note !== undefined)?.note ?? '';
    const reportedViolation =
      violation ??
      (protocolError === null
        ? null
        : { anomaly: 'protocol-error', sentence: `${protocolError}.`, core: [] });
    for (const event of history) mixString(this.#hash, JSON.stringify(event));
    return {
      history: history as unknown as RunOutcome['history'],
      model: this.#definition.workload.model,
      failures: [],
      nodeNames: this.#names,
      ...(this.#nodes.length > 1 ? { responders } : {}),
      ...propertyOf(this.#definition.workload),
      ...(reportedViolation === null ? {} : { complaint: reportedViolation }),
      ...(hasNoSuccess ? { undecided: `no operation succeeded: ${note}` } : {}),
      traceHash: this.#usedRealTime ? null : hashHex(this.#hash),
      steps: this.#steps,
      virtualMs: this.#healedMs ?? this.#scheduler.nowMs,
      marks: new Map(),
      reigns: null,
      faultsBegun: this.#faults.periods.length,
      faultPeriods: this.#faults.periods,
      ineffectiveFaults: this.#faults.ineffective(),
      states: null,
      trace: null,
      ...(trace === true ? { messages: this.#network.messages } : {}),
      deviations: deviations === true ? this.#network.deviations : null,
    };
  }
}
