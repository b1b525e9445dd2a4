// Runs the clients of a scenario and records their history. The host supplies the clock and performs
// the operations. The driver uses callbacks, so that it adds no delay of its own in virtual time.

import { createHash } from 'node:crypto';
import type { HistoryEvent } from 'linlab/porcupine';
import { exactNumber } from 'linlab/porcupine/internal/text';
import type { Operation } from '../../lab/run/operations.ts';
import type { PlannedOperation, Scenario } from '../../lab/scenario/scenario.ts';
import { processStride } from '../../lab/scenario/size.ts';

export type ClientEvent = HistoryEvent<Operation, unknown>;

/** `node` is the scenario index of the node that responded, if the host knows it. */
export type CallOutcome =
  | {
      readonly type: 'ok';
      readonly output: unknown;
      readonly note?: string;
      readonly node?: number;
    }
  | {
      readonly type: 'fail' | 'info';
      readonly note: string;
      readonly node?: number;
      /** Present if the operation was never sent. */
      readonly isSkipped?: true;
    };

/** A sequence of operations that run one at a time, as one process in the history. */
export interface Lane {
  /** The index of the scenario's client, or a higher number for a client that linlab adds. */
  readonly client: number;
  /** The scenario index of the node that the lane contacts first. */
  readonly node: number;
  readonly firstProcess: number;
  /**
   * After an indeterminate outcome, the process ID grows by this amount, because the operation may
   * still be in flight.
   */
  readonly stride: number;
  /** Whether each operation is sent only once, at its own time, and only to `node`. Default: `false`. */
  readonly isOneShot?: boolean;
  /** Whether a refused operation fails at once, and does not move on to another node. Default: `false`. */
  readonly staysAtNode?: boolean;
  /** Whether the lane stops once the other lanes and the host's schedule have ended. Default: `false`. */
  readonly isBackground?: boolean;
  /** Yields each operation, and receives its outcome. */
  readonly operations: Iterator<PlannedOperation, unknown, CallOutcome>;
}

export interface Call {
  readonly lane: Lane;
  readonly process: number;
  readonly planned: PlannedOperation;
  readonly operation: Operation;
  readonly isFirst: boolean;
}

export interface ClientHost {
  /** Whether all faults with a fixed time have ended. Default: `false`. */
  readonly hasScheduleEnded?: boolean;
  nowMs(): number;
  /**
   * Calls `start` when the operation is due, with a node if that replaces the lane's. For a one-shot lane, it
   * may call `omit` instead, which leaves no trace in the history.
   */
  schedule(call: Call, start: (node?: number) => void, omit?: () => void): void;
  /** Returns the operation with the arguments that `perform` would send now. Default: the planned ones. */
  resolve?(call: Call): Operation;
  /** Performs the operation and calls `complete` once. */
  perform(call: Call, complete: (outcome: CallOutcome) => void): void;
  /** Replaces `perform` for an operation that the driver has failed, because too many writes are open. */
  onSkip?(call: Call): void;
  /** If an operation has no effect, an indeterminate outcome is recorded as a definite failure. */
  isReadOnly?(operation: Operation): boolean;
}

export function lanesOf({ clients, replicas }: Pick<Scenario, 'clients' | 'replicas'>): Lane[] {
  const stride = processStride(clients);
  let process = 0;
  return clients.flatMap(
    (
      { operations: planned, firstReplica, pipeline = 1, oneShot = false, background = false },
      client,
    ) => {
      // The lanes of one client share its operations.
      const operations = planned.values();
      const node = firstReplica ?? client % replicas;
      return Array.from({ length: pipeline }, () => ({
        client,
        node,
        firstProcess: process++,
        stride,
        isOneShot: oneShot,
        isBackground: background && !oneShot,
        operations,
      }));
    },
  );
}

const sentTo = (call: Call, node: number | undefined): Call =>
  node === undefined ? call : { ...call, lane: { ...call.lane, node } };

const TOO_MANY_OPEN: CallOutcome = {
  type: 'fail',
  note: 'not sent, because too many writes had no response',
  isSkipped: true,
};

/** Equal results of at least this many characters share their memory within a run. */
const SHARED_LENGTH_MIN = 100_000;

const isLong = (output: unknown): output is string =>
  typeof output === 'string' && output.length >= SHARED_LENGTH_MIN;

/** Replaces each long result with its digest, so that a trace hash need not serialize every copy. */
export function withDigests(history: readonly ClientEvent[]): ClientEvent[] {
  const digests = new Map<string, string>();
  return history.map((event) => {
    if (event.type !== 'ok' || !isLong(event.output)) return event;
    const { output } = event;
    if (!digests.has(output))
      digests.set(output, createHash('sha256').update(output).digest('hex'));
    return { ...event, output: digests.get(output) };
  });
}

export class ClientDriver {
  readonly history: ClientEvent[] = [];
  /** The node that responded to each operation, in invocation order. */
  readonly responders: (number | null)[] = [];
  /** The number of lanes that have not finished. */
  activeCount = 0;
  /**
   * When the remaining probes of a node start to wait together: after an attempt that has outlasted their
   * deadline, or after the last attempt of a probe. The latter leaves the traces of prompt runs unchanged.
   */
  probesTogether: 'never' | 'after-attempt' | 'after-probe' = 'never';
  readonly #host: ClientHost;
  readonly #longResults = new Map<string, string>();
  /** The number of one-shot writes that are pending or indeterminate. */
  #openWrites = 0;
  #backgroundCount = 0;

  constructor(host: ClientHost) {
    this.#host = host;
  }

  nowMs(): number {
    return this.#host.nowMs();
  }

  /** Starts the scenario's clients. Resolves when all their operations have ended. */
  run(scenario: Pick<Scenario, 'clients' | 'replicas' | 'openWritesMax'>): Promise<void> {
    return this.runLanes(lanesOf(scenario), scenario.openWritesMax);
  }

  async runLanes(lanes: readonly Lane[], openWritesMax = Infinity): Promise<void> {
    this.activeCount += lanes.length;
    this.#backgroundCount += lanes.filter(({ isBackground }) => isBackground).length;
    await Promise.all(
      lanes.map(
        (lane) =>
          new Promise<void>((done) =>
            lane.isOneShot
              ? this.#sendEach(lane, openWritesMax, done)
              : this.#next(lane, this.#usableProcess(lane), null, done),
          ),
      ),
    );
  }

  /** Skips the process IDs that an earlier lane has left with an indeterminate operation. */
  #usableProcess({ firstProcess, stride }: Lane): number {
    const retired = new Set(
      this.history.filter(({ type }) => type === 'info').map((event) => event.process),
    );
    let process = firstProcess;
    while (retired.has(process)) process += stride;
    return process;
  }

  #next(lane: Lane, process: number, last: CallOutcome | null, done: () => void): void {
    const next = last === null ? lane.operations.next() : lane.operations.next(last);
    if (
      next.done === true ||
      (this.activeCount === this.#backgroundCount && this.#host.hasScheduleEnded)
    ) {
      if (lane.isBackground) this.#backgroundCount--;
      this.activeCount--;
      return done();
    }
    const planned = next.value;
    const operation = planned.operation;
    const call = { lane, process, planned, operation, isFirst: last === null };
    this.#host.schedule(call, (node) => {
      const complete = this.#record(call);
      this.#host.perform(sentTo(call, node), (outcome) =>
        this.#next(
          lane,
          complete(outcome) === 'info' ? process + lane.stride : process,
          outcome,
          done,
        ),
      );
    });
  }

  /** Sends each operation of a one-shot lane from the first of its processes that is free. */
  #sendEach(lane: Lane, openWritesMax: number, done: () => void): void {
    const host = this.#host;
    const busy = new Set<number>();
    let unfinished = 1;
    const finishOne = (): void => {
      if (--unfinished > 0) return;
      this.activeCount--;
      done();
    };
    const send = (due: Call): void => {
      let { process } = due;
      while (busy.has(process)) process += lane.stride;
      busy.add(process);
      // Hosts keep a connection for each `firstProcess`.
      const call = { ...due, process, lane: { ...due.lane, firstProcess: process } };
      const writes = Number(host.isReadOnly?.(call.operation) !== true);
      const complete = this.#record(call);
      const end = (outcome: CallOutcome): void => {
        if (complete(outcome) !== 'info') {
          busy.delete(process);
          this.#openWrites -= writes;
        }
        finishOne();
      };
      this.#openWrites += writes;
      if (this.#openWrites <= openWritesMax) return host.perform(call, end);
      end(TOO_MANY_OPEN);
      host.onSkip?.(call);
    };
    for (let next = lane.operations.next(); next.done !== true; next = lane.operations.next()) {
      const planned = next.value;
      const operation = next.value.operation;
      const due = { lane, process: lane.firstProcess, planned, operation, isFirst: true };
      unfinished++;
      host.schedule(due, (node) => send(sentTo(due, node)), finishOne);
    }
    finishOne();
  }

  /** Each read of a large value returns a new copy, and shrinking keeps several runs in memory. */
  #shared(output: unknown): unknown {
    if (!isLong(output)) return output;
    if (!this.#longResults.has(output)) this.#longResults.set(output, output);
    return this.#longResults.get(output);
  }

  /** Records an invocation. The returned function records its outcome, and returns the event's type. */
  #record(call: Call): (outcome: CallOutcome) => CallOutcome['type'] {
    const host = this.#host;
    const { process } = call;
    const position = this.responders.push(null) - 1;
    const input = host.resolve?.(call) ?? call.operation;
    this.history.push({ process, type: 'invoke', time: host.nowMs(), input });
    return (outcome) => {
      const time = host.nowMs();
      const type =
        outcome.type === 'info' && host.isReadOnly?.(input) === true ? 'fail' : outcome.type;
      const result = outcome.type === 'ok' && { output: this.#shared(outcome.output) };
      const note = outcome.note !== undefined && { note: outcome.note };
      const event = { process, type, time, ...result, ...note };
      // The field is not enumerable, because saved trace hashes cover the history's JSON.
      if ('isSkipped' in outcome) Object.defineProperty(event, 'isSkipped', { value: true });
      this.history.push(event);
      this.responders[position] = outcome.node ?? null;
      return type;
    };
  }
}

/** A BigInt becomes a number. If that would round it, it becomes the tagged string that a history file gives. */
const withoutBigInt = (_key: string, value: unknown): unknown =>
  typeof value === 'bigint' ? exactNumber(String(value)) : value;

/** Converts a result to the form that it has in a JSON file. `undefined` becomes null. Throws a TypeError if it has none. */
export function toJsonValue(result: unknown): unknown {
  if (typeof result === 'function' || typeof result === 'symbol')
    throw new TypeError(`the result must be a JSON value, but is a ${typeof result}`);
  if (typeof result !== 'object' || result === null) return withoutBigInt('', result ?? null);
  return JSON.parse(JSON.stringify(result, withoutBigInt)) as unknown;
}

/** Measures the real time since the start of a run. */
export class RunClock {
  readonly #startedMs = performance.now();

  readonly nowMs = (): number => this.msAt(performance.now());

  /** Converts a `performance.now()` timestamp, and rounds it to 1 µs for readability. */
  msAt(ms: number): number {
    return Math.round((ms - this.#startedMs) * 1000) / 1000;
  }
}
