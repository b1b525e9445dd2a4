// One Maelstrom node during a run. Tracks whether the node is up and exchanges messages with its
// process.

import { HostError } from '../../lab/run/system.ts';
import type { LogLine } from '../../lab/run/log.ts';
import type { Message } from './message.ts';
import { readMessage } from './message.ts';
import { describeLog, readLog } from './node-log.ts';
import type { Program } from './program.ts';
import { BusyError, yieldToEventLoop } from './program.ts';
import type { Sandbox } from './process-pool.ts';
import { originOfOutput } from '../shared/crash-origin.ts';
import type { CrashOrigin } from '../../lab/run/signature.ts';

/** A node in real time is checked for having no timer left, at an interval that doubles in this range. */
const INSPECTION_MS = { min: 5, max: 500 } as const;

/** The most log output that one step of a traced run records. */
const STEP_LOG_BYTES = 2 ** 14;

/** Ends a run because a node exited unexpectedly or violated the protocol. */
export class NodeError extends Error {
  override readonly name = 'NodeError';
  readonly anomaly: 'node-crash' | 'protocol-error';
  readonly origin: CrashOrigin | undefined;

  constructor(anomaly: NodeError['anomaly'], message: string, origin?: CrashOrigin) {
    super(message);
    this.anomaly = anomaly;
    this.origin = origin;
  }
}

/** A node answers `init`, waits for the other nodes to do so, and then answers the setup message. */
type Stage = 'init' | 'initialized' | 'setup' | 'ready';

export class Node {
  readonly id: number;
  readonly name: string;
  readonly #sandbox: Sandbox;
  stage: Stage = 'init';
  isDown = false;
  isPaused = false;
  restarts = 0;
  /** The virtual time of the node's next timer, or Infinity if it has none. */
  alarmMs = Infinity;
  /** Whether the node has a timer that linlab does not control. */
  isInRealTime = false;
  /** The number of messages that the node has sent to nodes and services, by type. */
  readonly sentCounts = new Map<string, number>();
  /** The number of messages that the node has sent to other nodes. */
  peerMessages = 0;
  #inspectedAtMs = 0;
  #inspectionMs: number = INSPECTION_MS.min;
  #logOffset = 0;

  constructor(id: number, name: string, sandbox: Sandbox) {
    this.id = id;
    this.name = name;
    this.#sandbox = sandbox;
  }

  get program(): Program {
    return this.#sandbox.program;
  }

  get isActive(): boolean {
    return !this.isDown && !this.isPaused;
  }

  /**
   * Waits until the node is idle and returns the messages it has sent. Throws a NodeError if the
   * node exited or printed an invalid message, and a HostError if it does not become idle.
   */
  async settle(): Promise<readonly Message[]> {
    try {
      await this.program.settle();
    } catch (error) {
      if (!(error instanceof BusyError)) throw error;
      throw new HostError('timeout', this.describe(error.message));
    }
    // Yield to the event loop, so that a pending exit event is delivered.
    if (this.program.group === null) await yieldToEventLoop();
    return this.#takeMessages();
  }

  /** Like `settle`, but for a node in real time, and without waiting. */
  poll(): readonly Message[] {
    const inspects = performance.now() - this.#inspectedAtMs > this.#inspectionMs;
    if (inspects) {
      this.#inspectedAtMs = performance.now();
      this.#inspectionMs = Math.min(2 * this.#inspectionMs, INSPECTION_MS.max);
    }
    return this.program.poll(inspects) || inspects ? this.#takeMessages() : [];
  }

  #takeMessages(): Message[] {
    const { exitReason, alarmMs, wakesInMs } = this.program;
    if (exitReason !== null) {
      const verb = this.stage === 'init' ? 'exited' : 'exited unexpectedly';
      throw this.error('node-crash', `${verb} ${exitReason}`);
    }
    this.alarmMs = alarmMs;
    this.isInRealTime = wakesInMs < Infinity;
    if (!this.isInRealTime) this.#inspectionMs = INSPECTION_MS.min;
    return this.program.takeLines().map((line) => {
      const message = readMessage(line);
      if (typeof message === 'string') throw this.error('protocol-error', message);
      return message;
    });
  }

  /** Completes a sentence about the node, and appends the relevant part of its log. */
  describe(predicate: string): string {
    return `${this.name} ${predicate}; ${describeLog(this.program.logPath)}`;
  }

  error(anomaly: NodeError['anomaly'], predicate: string): NodeError {
    const log = anomaly === 'node-crash' ? readLog(this.program.logPath, STEP_LOG_BYTES).text : '';
    return new NodeError(anomaly, this.describe(predicate), originOfOutput(log));
  }

  /** Returns the lines that the node has logged since the previous call. */
  takeLog(atMs: number): LogLine[] {
    const { text, end } = readLog(this.program.logPath, STEP_LOG_BYTES, this.#logOffset);
    this.#logOffset = end;
    return (text.match(/.+/g) ?? []).map((line) => ({ replica: this.id, atMs, text: line }));
  }

  async crash(): Promise<void> {
    this.isDown = true;
    await this.program.kill();
  }

  restart(): void {
    this.isDown = false;
    this.stage = 'init';
    this.restarts++;
    this.#sandbox.restart();
  }
}
