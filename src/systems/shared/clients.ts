// Runs the clients of a scenario and records their history. The host supplies the clock and performs
// the operations. The driver uses callbacks, so that it adds no delay of its own in virtual time.

import type { HistoryEvent } from 'linlab/porcupine';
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
  nowMs(): number;
  /** Calls `start` when the operation is due. */
  schedule(call: Call, start: () => void): void;
  /** Returns the operation with the arguments that `perform` would send now. Default: the planned ones. */
  resolve?(operation: Operation): Operation;
  /** Performs the operation and calls `complete` once. */
  perform(call: Call, complete: (outcome: CallOutcome) => void): void;
  /** If an operation has no effect, an indeterminate outcome is recorded as a definite failure. */
  isReadOnly?(operation: Operation): boolean;
}

export function lanesOf({ clients, replicas }: Pick<Scenario, 'clients' | 'replicas'>): Lane[] {
  const stride = processStride(clients);
  let process = 0;
  return clients.flatMap(({ operations: planned, firstReplica, pipeline = 1 }, client) => {
    // The lanes of one client share its operations.
    const operations = planned.values();
    const node = firstReplica ?? client % replicas;
    return Array.from({ length: pipeline }, () => ({
      client,
      node,
      firstProcess: process++,
      stride,
      operations,
    }));
  });
}

export class ClientDriver {
  readonly history: ClientEvent[] = [];
  /** The node that responded to each operation, in invocation order. */
  readonly responders: (number | null)[] = [];
  /** The number of lanes that have not finished. */
  activeCount = 0;
  readonly #host: ClientHost;

  constructor(host: ClientHost) {
    this.#host = host;
  }

  nowMs(): number {
    return this.#host.nowMs();
  }

  /** Starts the scenario's clients. Resolves when all their operations have ended. */
  run(scenario: Pick<Scenario, 'clients' | 'replicas'>): Promise<void> {
    return this.runLanes(lanesOf(scenario));
  }

  async runLanes(lanes: readonly Lane[]): Promise<void> {
    this.activeCount += lanes.length;
    await Promise.all(
      lanes.map(
        (lane) =>
          new Promise<void>((done) => this.#next(lane, this.#usableProcess(lane), null, done)),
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
    if (next.done === true) {
      this.activeCount--;
      return done();
    }
    const [host, planned] = [this.#host, next.value];
    const operation = planned.operation as Operation;
    const call = { lane, process, planned, operation, isFirst: last === null };
    host.schedule(call, () => {
      const position = this.responders.push(null) - 1;
      const input = host.resolve?.(operation) ?? operation;
      this.history.push({ process, type: 'invoke', time: host.nowMs(), input });
      host.perform(call, (outcome) => {
        const time = host.nowMs();
        const type =
          outcome.type === 'info' && host.isReadOnly?.(input) === true ? 'fail' : outcome.type;
        const result = outcome.type === 'ok' && { output: outcome.output };
        const note = outcome.note !== undefined && { note: outcome.note };
        const event = { process, type, time, ...result, ...note };
        // The field is not enumerable, because saved trace hashes cover the history's JSON.
        if ('isSkipped' in outcome) Object.defineProperty(event, 'isSkipped', { value: true });
        this.history.push(event);
        this.responders[position] = outcome.node ?? null;
        this.#next(lane, type === 'info' ? process + lane.stride : process, outcome, done);
      });
    });
  }
}

/** Converts a result to the form that it has in a JSON file. `undefined` becomes null. */
export function toJsonValue(result: unknown): unknown {
  if (typeof result !== 'object' || result === null) return result ?? null;
  return JSON.parse(JSON.stringify(result)) as unknown;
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
