// Runs the clients of a scenario and records their history. Each client sends its operations in
// order, always to the same node.

import type { Operation } from '../../lab/run/operations.ts';
import { FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';
import type { Scheduler } from './scheduler.ts';
import type { Body, Message } from './message.ts';
import { ERROR } from './services.ts';
import type { Workload } from './workload.ts';
import type { Call, CallOutcome } from '../shared/clients.ts';
import { isDefiniteError } from './workload.ts';
import { ClientDriver } from '../shared/clients.ts';
import { runProbes } from '../shared/probes.ts';

/** The timeout for one request, as in Maelstrom. */
const TIMEOUT_MS = 1000;

/**
 * Final reads have a longer timeout, because nodes may need to elect a leader after the faults are
 * healed.
 */
const FINAL_READ_TIMEOUT_MS = 10_000;

/** The delay between retries while a node reports that it is temporarily unavailable. */
const RETRY_DELAY_MS = 100;
const RETRY_WINDOW_MS = 5_000;

interface PendingCall extends Call {
  readonly node: number;
  readonly timeoutMs: number;
  /** The virtual time after which requests to an unavailable node are no longer retried. */
  readonly retryUntilMs: number;
  readonly complete: (outcome: CallOutcome) => void;
}

const clientName = (process: number): string => `c${String(process)}`;

export class Clients {
  readonly driver: ClientDriver;
  /**
   * Describes the first malformed response, without a final period. Null if all responses were
   * valid.
   */
  protocolError: string | null = null;
  readonly #workload: Workload;
  readonly #scheduler: Scheduler;
  readonly #nodeCount: number;
  readonly #send: (message: Message) => void;
  readonly #replyHandlers = new Map<string, (body: Body) => void>();
  readonly #nodes = new Map<number, number>();
  #lastMessageId = 0;

  constructor(
    workload: Workload,
    scheduler: Scheduler,
    nodeCount: number,
    send: (message: Message) => void,
    onResponse: () => void,
  ) {
    this.#workload = workload;
    this.#scheduler = scheduler;
    this.#nodeCount = nodeCount;
    this.#send = send;
    this.driver = new ClientDriver({
      nowMs: () => scheduler.nowMs,
      isReadOnly: (operation) => workload.operations.isReadOnly(operation),
      schedule: ({ process, planned }, start) =>
        process >= FIRST_PROBE_PROCESS ? start() : scheduler.add(planned.afterMs, start),
      perform: (call, complete) =>
        this.#invoke(call, (outcome) => {
          onResponse();
          complete(outcome);
        }),
    });
  }

  nodeOf(process: number): number {
    return this.#nodes.get(process) ?? 0;
  }

  receive({ dest, body }: Message): void {
    const key = `${dest} ${String(body.in_reply_to)}`;
    const onReply = this.#replyHandlers.get(key);
    this.#replyHandlers.delete(key);
    onReply?.(body);
  }

  /** Sends each operation to every node from a new client. Call this after all faults are healed. */
  startFinalReads(operations: readonly Operation[]): void {
    const probes = operations.map((operation) => () => operation);
    void runProbes(this.driver, probes, { nodes: this.#nodeCount, shouldRetry: () => false });
  }

  #invoke(call: Call, complete: PendingCall['complete']): void {
    const node = call.lane.node % this.#nodeCount;
    const timeoutMs = call.process >= FIRST_PROBE_PROCESS ? FINAL_READ_TIMEOUT_MS : TIMEOUT_MS;
    const retryUntilMs = this.#scheduler.nowMs + Math.max(timeoutMs, RETRY_WINDOW_MS);
    this.#nodes.set(call.process, node);
    this.#sendRequest({ ...call, node, timeoutMs, retryUntilMs, complete });
  }

  #sendRequest(call: PendingCall): void {
    const { process, node, operation, timeoutMs } = call;
    const src = clientName(process);
    const body = { ...this.#workload.request(operation), msg_id: ++this.#lastMessageId };
    const key = `${src} ${String(body.msg_id)}`;
    this.#replyHandlers.set(key, (reply) => this.#handleReply(call, body, reply));
    this.#scheduler.add(timeoutMs, () => {
      if (!this.#replyHandlers.delete(key)) return;
      call.complete({ type: 'info', note: 'no answer' });
    });
    this.#send({ src, dest: `n${String(node)}`, body });
  }

  #handleReply(call: PendingCall, { type }: Body, reply: Body): void {
    const { operation, retryUntilMs, node, complete } = call;
    if (reply.type === 'error') {
      const resultsByCode = this.#workload.errors?.(operation) ?? {};
      const code = Number(reply.code);
      if (code in resultsByCode) return complete({ type: 'ok', output: resultsByCode[code], node });
      const canRetry = this.#scheduler.nowMs + RETRY_DELAY_MS < retryUntilMs;
      if (code === ERROR.unavailable && canRetry) {
        this.#scheduler.add(RETRY_DELAY_MS, () => this.#sendRequest(call));
        return;
      }
      const note = `error ${String(reply.code)}: ${String(reply.text ?? '')}`;
      complete({ type: isDefiniteError(reply) ? 'fail' : 'info', note, node });
      return;
    }
    const output = this.#workload.parseReply(operation, reply);
    if (reply.type === `${type}_ok` && output !== undefined) {
      complete({ type: 'ok', output, node });
      return;
    }
    const description = `n${String(node)} answers ${type} with ${JSON.stringify(reply)}`;
    this.protocolError ??= `${description}, which is not a valid ${type}_ok response for this workload`;
    complete({ type: 'info', note: description, node });
  }
}
