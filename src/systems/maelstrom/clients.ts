// Runs the clients of a scenario and records their history. Each client sends its operations in
// order, always to the same node.

import type { Operation } from '../../lab/run/operations.ts';
import type { PlannedOperation, Scenario } from '../../lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';
import type { Call, CallOutcome, Lane } from '../shared/clients.ts';
import { ClientDriver, lanesOf } from '../shared/clients.ts';
import type { MaelstromDefinition } from './definition.ts';
import { formatJson } from './json.ts';
import type { Body, Message } from './message.ts';
import { typeOf } from './message.ts';
import type { Scheduler } from './scheduler.ts';
import { ERROR } from './services.ts';
import type { ClientState } from './workload.ts';
import { isDefiniteError } from './workload.ts';

/** The default timeout for one request, as in Maelstrom. */
const TIMEOUT_MS = 5000;

/**
 * Nodes may need to elect a leader after the faults are healed, so a final read has a longer
 * timeout. It is sent again if it fails, but never if it returns a result.
 */
const FINAL_READ_TIMEOUT_MS = 5000;
const FINAL_READ_ATTEMPTS = 3;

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

type Requests<Result = void> = Generator<PlannedOperation, Result, CallOutcome>;

export class Clients {
  readonly driver: ClientDriver;
  /**
   * Describes the first malformed response, without a final period. Null if all responses were
   * valid.
   */
  protocolError: string | null = null;
  /** For each node that did not answer a final read, a description of the failure. */
  readonly finalReadFailures: string[] = [];
  readonly #definition: MaelstromDefinition;
  readonly #scheduler: Scheduler;
  readonly #send: (message: Message) => void;
  readonly #replyHandlers = new Map<string, (body: Body) => void>();
  readonly #nodes = new Map<number, number>();
  /** The state of each process of a one-shot client. */
  readonly #states = new Map<number, ClientState | undefined>();
  /** The operation of each one-shot call, with the arguments from its state. */
  readonly #requests = new WeakMap<Call, Operation>();
  #lastMessageId = 0;

  constructor(
    definition: MaelstromDefinition,
    scheduler: Scheduler,
    send: (message: Message) => void,
    onResponse: () => void,
  ) {
    this.#definition = definition;
    this.#scheduler = scheduler;
    this.#send = send;
    this.driver = new ClientDriver({
      nowMs: () => scheduler.nowMs,
      isReadOnly: (operation) => definition.workload.operations.isReadOnly(operation),
      schedule: ({ planned }, start) => scheduler.add(planned.afterMs, start),
      resolve: (call) => this.#prepare(call),
      perform: (call, complete) => {
        const operation = this.#requests.get(call) ?? call.operation;
        this.#invoke({ ...call, operation }, (outcome) => {
          if (outcome.type === 'ok')
            this.#states.get(call.process)?.observe(operation, outcome.output);
          onResponse();
          complete(outcome);
        });
      },
    });
  }

  #prepare(call: Call): Operation {
    const { lane, process, operation } = call;
    if (!lane.isOneShot) return operation;
    const state = this.#states.get(process) ?? this.#definition.workload.newClient?.();
    const prepared = state?.prepare(operation) ?? operation;
    this.#states.set(process, state);
    this.#requests.set(call, prepared);
    return prepared;
  }

  nodeOf(process: number): string {
    return this.#definition.names[this.#nodes.get(process) ?? 0] ?? '';
  }

  receive({ dest, body }: Message): void {
    const key = `${dest} ${String(body.in_reply_to)}`;
    const onReply = this.#replyHandlers.get(key);
    this.#replyHandlers.delete(key);
    onReply?.(body);
  }

  /** Starts the scenario's clients. They invoke no operation after the virtual time `untilMs`. */
  start({ clients, openWritesMax }: Scenario, untilMs: number): void {
    const lanes = lanesOf({ clients, replicas: this.#definition.names.length });
    void this.driver.runLanes(
      lanes.map((lane) =>
        lane.isOneShot ? lane : { ...lane, operations: this.#plannedRequests(lane, untilMs) },
      ),
      openWritesMax,
    );
  }

  *#plannedRequests({ operations }: Lane, untilMs: number): Requests {
    const state = this.#definition.workload.newClient?.();
    for (let next = operations.next(); next.done !== true; next = operations.next()) {
      const { afterMs, operation } = next.value;
      if (this.#scheduler.nowMs + afterMs > untilMs) return;
      yield* request(state, operation, afterMs);
    }
  }

  /** Sends the reads to every node from a new client. Call this after all faults are healed. */
  startFinalReads(reads: readonly Operation[]): void {
    const { names } = this.#definition;
    const lanes = names.map((name, node): Lane => {
      const firstProcess = FIRST_PROBE_PROCESS + node;
      const operations = this.#finalRequests(name, reads);
      return { client: firstProcess, node, firstProcess, stride: names.length, operations };
    });
    void this.driver.runLanes(lanes);
  }

  *#finalRequests(node: string, reads: readonly Operation[]): Requests {
    const { workload } = this.#definition;
    const state = workload.newClient?.();
    // A correct node cannot return more pages than there are operations.
    let pagesLeft = this.driver.history.length;
    for (const read of reads) {
      for (let failures = 0, hasMore = true; hasMore;) {
        const { outcome, isPartial } = yield* request(state, read, 0);
        hasMore = outcome.type !== 'ok' || (isPartial && pagesLeft-- > 0);
        if (outcome.type === 'ok' || ++failures < FINAL_READ_ATTEMPTS) continue;
        const type = typeOf(workload.request(read));
        this.finalReadFailures.push(`${node} did not answer the final ${type} (${outcome.note})`);
        return;
      }
    }
  }

  #invoke(call: Call, complete: PendingCall['complete']): void {
    const { names, workload, settings } = this.#definition;
    const node = call.lane.node % names.length;
    const isFinal = call.process >= FIRST_PROBE_PROCESS;
    const timeoutMs = Math.max(
      workload.timeoutMs ?? TIMEOUT_MS,
      isFinal ? FINAL_READ_TIMEOUT_MS : 0,
    );
    // A retry would hide a failure from the availability check.
    const retryUntilMs =
      settings.availability === null && !call.lane.isOneShot
        ? this.#scheduler.nowMs + RETRY_WINDOW_MS
        : 0;
    this.#nodes.set(call.process, node);
    this.#sendRequest({ ...call, node, timeoutMs, retryUntilMs, complete });
  }

  #sendRequest(call: PendingCall): void {
    const { process, operation, timeoutMs } = call;
    const src = `c${String(process)}`;
    const body = { ...this.#definition.workload.request(operation), msg_id: ++this.#lastMessageId };
    const key = `${src} ${String(body.msg_id)}`;
    this.#replyHandlers.set(key, (reply) => this.#handleReply(call, typeOf(body), reply));
    this.#scheduler.add(timeoutMs, () => {
      if (!this.#replyHandlers.delete(key)) return;
      call.complete({ type: 'info', note: 'no answer' });
    });
    this.#send({ src, dest: this.nodeOf(process), body });
  }

  #handleReply(call: PendingCall, type: string, reply: Body): void {
    const { operation, retryUntilMs, node, complete } = call;
    const { workload } = this.#definition;
    if (reply.type === 'error') {
      const resultsByCode = workload.errors?.(operation) ?? {};
      // Go's library omits the code 0.
      const code = Number(reply.code ?? 0);
      if (code in resultsByCode) return complete({ type: 'ok', output: resultsByCode[code], node });
      const canRetry = this.#scheduler.nowMs + RETRY_DELAY_MS < retryUntilMs;
      if (code === ERROR.unavailable && canRetry) {
        this.#scheduler.add(RETRY_DELAY_MS, () => this.#sendRequest(call));
        return;
      }
      const note = `error ${String(code)}: ${String(reply.text ?? '')}`;
      complete({ type: isDefiniteError(reply) ? 'fail' : 'info', note, node });
      return;
    }
    const output = workload.parseReply(operation, reply);
    if (reply.type === `${type}_ok` && output !== undefined) {
      complete({ type: 'ok', output, node });
      return;
    }
    const description = `${this.nodeOf(call.process)} answers ${type} with ${formatJson(reply)}`;
    this.protocolError ??= `${description}, which is not a valid ${type}_ok response for this workload`;
    complete({ type: 'info', note: description, node });
  }
}

function* request(
  state: ClientState | undefined,
  planned: Operation,
  afterMs: number,
): Requests<{ outcome: CallOutcome; isPartial: boolean }> {
  const operation = state?.prepare(planned) ?? planned;
  const outcome = yield { afterMs, operation: operation };
  const isPartial = outcome.type === 'ok' && state?.observe(operation, outcome.output) === true;
  return { outcome, isPartial };
}
