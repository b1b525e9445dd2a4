// The operations of planned cases. One client performs them in sequence, so a case that keeps only the
// first few repeats the run in which a point was seen, up to that point.

import { sample, seeds, shuffled } from '../generate/draw.ts';
import type { Operation, Operations } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import { mapReferences, producersOf } from '../run/references.ts';
import type { ClientPlan, PlannedOperation } from '../scenario/scenario.ts';
import type { Entity } from './entities.ts';

/** The pause before each operation. */
export const TURN_MS = 40;

/** Each kind of write is drawn this often, to find up to `SHAPES_MAX` of its shapes. */
const DRAWS = 12;
const SHAPES_MAX = 3;

/** A probe repeats each workflow this often, with other arguments. */
const WORKFLOW_ROUNDS = 2;

/** Numbers the `fresh()` values of later operations, apart from those of the first rounds. */
const FIRST_VALUE = { followUp: 400, witness: 700 } as const;

/** Keeps the `fresh()` values of different workflows apart. */
const VALUES_PER_TURN = 100;

/** Operations of one kind with the same flags usually run the same code. */
export const shapeOf = (operation: Operation): string =>
  [
    operation.kind,
    ...Object.values(operation).filter((value) => typeof value === 'boolean'),
  ].join();

export const kindOf = (shape: string): string => shape.split(',')[0] ?? '';

const stepOf = (operation: Operation, afterMs = TURN_MS): PlannedOperation => ({
  afterMs,
  operation: operation,
});

const onKeyOf = (model: Operation | undefined, operation: Operation): Operation =>
  typeof operation['key'] === 'string' && typeof model?.['key'] === 'string'
    ? { ...operation, key: model['key'] }
    : operation;

/** Without an entity, the operation refers to the latest results. */
const onEntity = (operation: Operation, entity?: Entity): Operation =>
  mapReferences(operation, (reference) => ({
    ...reference,
    nth: entity?.positions[reference.$result] ?? -1,
  }));

/** The kinds of write of a workflow that starts at `atMs`, and one that follows it after `rivalMs`. */
interface Contest {
  readonly workflow: readonly string[];
  readonly atMs: number;
  readonly rival: string;
  readonly rivalMs: number;
}

export class OperationSequences {
  /** The number of kinds of write. A workflow has at most this many steps. */
  readonly roundLength: number;
  readonly #operations: Operations;
  readonly #seed: number;
  readonly #readKinds: readonly string[];
  readonly #writeKinds: readonly string[];

  constructor(operations: Operations, seed: number) {
    this.#operations = operations;
    this.#seed = seed;
    this.#readKinds = readKindsOf(operations);
    this.#writeKinds = operations.kinds.filter((kind) => !this.#readKinds.includes(kind));
    this.roundLength = this.#writeKinds.length;
  }

  /** Returns the same sequences with other arguments. */
  variant(nth: number): OperationSequences {
    return new OperationSequences(this.#operations, sample(seeds, this.#seed, nth));
  }

  /** Returns the steps of a probe in the order in which they may claim a point. */
  inOrderOfClaim<Step>(steps: readonly Step[]): readonly Step[] {
    // The first occurrence gives the shortest case, but would give every point the same workflow.
    return this.#operations.hasWorkflows ? sample(shuffled(steps), this.#seed) : steps;
  }

  /** Gives the clients' operations the arguments of these sequences. */
  withOwnArguments(clients: readonly ClientPlan[]): ClientPlan[] {
    let nth = 0;
    const redrawn = (step: PlannedOperation): PlannedOperation => ({
      ...step,
      operation: onEntity(this.#operations.draw(step.operation.kind, this.#seed, nth++)),
    });
    return clients.map((client) => ({ ...client, operations: client.operations.map(redrawn) }));
  }

  isRead(shape: string): boolean {
    return this.#readKinds.includes(kindOf(shape));
  }

  /** Returns one seed for each shape of a kind. */
  #seedsOf(kind: string): number[] {
    const tried = Array.from({ length: DRAWS }, (_, nth) => this.#seed + DRAWS - 1 - nth);
    const byShape = new Map(
      tried.map((seed) => [shapeOf(this.#operations.draw(kind, seed, 0)), seed]),
    );
    return [...byShape.values()].sort((left, right) => left - right).slice(0, SHAPES_MAX);
  }

  /** Performs each kind of write once, in the order of the definition. */
  #round(firstValue: number, seedOf: (kind: string) => number = () => this.#seed): Operation[] {
    return this.#writeKinds.map((kind, nth) =>
      this.#operations.draw(kind, seedOf(kind), firstValue + nth),
    );
  }

  #readsOf(write: Operation | undefined): Operation[] {
    return this.#readKinds.map((kind) =>
      onKeyOf(write, this.#operations.draw(kind, this.#seed, 0)),
    );
  }

  /** The arguments of a workflow decide which code its jobs run. Other writes overwrite the first round. */
  #seedAt(round: number): number {
    return this.#seed + (this.#operations.hasWorkflows || round > 1 ? round * DRAWS : 0);
  }

  /** The first round leaves data that a fault could lose. The others cover each shape of write. */
  basic(): PlannedOperation[] {
    const byKind = new Map(this.#writeKinds.map((kind) => [kind, this.#seedsOf(kind)]));
    const shapes = Math.max(0, ...[...byKind.values()].map((list) => list.length));
    const length = 1 + Math.max(shapes, this.#operations.hasWorkflows ? WORKFLOW_ROUNDS : 0);
    const writes = Array.from({ length }).flatMap((_, round) =>
      this.#round(round * this.roundLength, (kind) => {
        const own = byKind.get(kind) ?? [];
        return (own.length > 1 ? own[round - 1] : undefined) ?? this.#seedAt(round);
      }),
    );
    // A later step, such as a cancellation, may prevent the background work of every workflow.
    const producers = writes.flatMap((write) => producersOf(write));
    writes.push(
      ...this.#round(writes.length, () => this.#seedAt(length)).filter(({ kind }) =>
        producers.includes(kind),
      ),
    );
    return [...writes, ...this.#readsOf(writes.at(-1))].map((operation) => stepOf(operation));
  }

  /**
   * Returns one round of writes with values of its own, which starts at `atMs`. Its workflows end with
   * the write of the shape `struck`, because a later step, such as a cancellation, could hide the damage.
   */
  turnOfSweep(turn: number, atMs: number, struck: string | null): PlannedOperation[] {
    const last = struck === null ? -1 : this.#writeKinds.indexOf(kindOf(struck));
    return this.#round(turn * this.roundLength, () => this.#seed + turn)
      .filter((write, nth) => last < 0 || nth <= last || producersOf(write).length === 0)
      .map((operation, nth) => stepOf(operation, nth === 0 ? atMs : TURN_MS));
  }

  /** Returns the writes of one workflow with values of its own, and then that of its rival. */
  contestedTurn(turn: number, { workflow, atMs, rival, rivalMs }: Contest): PlannedOperation[] {
    const seed = this.#seed + turn;
    const firstValue = turn * VALUES_PER_TURN;
    const writes = workflow.map((kind, nth) =>
      onEntity(this.#operations.draw(kind, seed, firstValue + nth)),
    );
    const next = this.#continuationOf(writes, rival, seed, firstValue + writes.length);
    return [
      ...writes.map((write, nth) => stepOf(write, nth === 0 ? atMs : 0)),
      stepOf(onEntity(next), rivalMs),
    ];
  }

  /**
   * A step that repeats the arguments of its workflow may change nothing, so it gets other ones. A write
   * without a reference can reach the same data only through equal arguments, so it keeps the seed.
   */
  #continuationOf(
    earlier: readonly Operation[],
    kind: string,
    seed: number,
    value: number,
  ): Operation {
    const first = this.#operations.draw(kind, seed, value);
    if (producersOf(first).length === 0) return first;
    const used = earlier.flatMap((write) => Object.values(write));
    const isNew = ({ kind: _, ...rest }: Operation): boolean =>
      Object.values(rest).every((argument) => !used.includes(argument));
    const draws = Array.from({ length: DRAWS }, (_, nth) =>
      this.#operations.draw(kind, seed + nth, value),
    );
    return draws.find(isNew) ?? first;
  }

  /** Returns at least `count` writes. Two rounds share their arguments, so that data is overwritten. */
  manyWrites(count: number): PlannedOperation[] {
    return Array.from({ length: Math.ceil(count / Math.max(1, this.roundLength)) })
      .flatMap((_, round) => this.#round(round * this.roundLength, () => this.#seed + (round >> 1)))
      .map((operation) => stepOf(operation));
  }

  /**
   * Returns operations that start after `afterMs`, and use the key of the last of `earlier`. They read
   * first, so that their writes cannot hide a loss.
   */
  followUp(
    earlier: readonly PlannedOperation[],
    afterMs: number,
    firstValue: number = FIRST_VALUE.followUp,
  ): PlannedOperation[] {
    const last = earlier.at(-1)?.operation;
    const writes = this.#round(firstValue).map((write) =>
      last && this.#operations.mayShareKey?.(write.kind, last) === false
        ? write
        : onKeyOf(last, write),
    );
    return [...this.#readsOf(last), ...writes].map((operation, nth) =>
      stepOf(operation, nth === 0 ? Math.ceil(afterMs) : TURN_MS),
    );
  }

  /** Returns one write that is likely to leave data: it needs no earlier data, and stores a value if any does. */
  lastingWrite(): PlannedOperation[] {
    const independent = this.#round(0).filter((write) => producersOf(write).length === 0);
    const storing = independent.filter(({ kind }) => {
      const { written, expected } = this.#operations.valueArguments?.(kind) ?? {};
      return written !== undefined && expected === undefined;
    });
    return [...storing, ...independent].slice(0, 1).map((write) => stepOf(write));
  }

  /** Returns operations that reveal a loss of `earlier`. Where the final reads do, a write could hide it. */
  witnessOf(earlier: readonly PlannedOperation[]): PlannedOperation[] {
    return this.#readKinds.length > 0 ? [] : this.followUp(earlier, 0);
  }

  /**
   * Adds a client that works without pauses from `atMs`. It first continues the workflow of `entity`, or
   * else the latest one, and then starts its own.
   */
  withRival(
    clients: readonly ClientPlan[],
    firstReplica: number,
    atMs: number,
    entity?: Entity,
  ): ClientPlan[] {
    const own = this.followUp(clients[0]?.operations ?? [], 0, FIRST_VALUE.witness);
    const continued = this.#round(FIRST_VALUE.witness + this.roundLength)
      .filter((write) => producersOf(write).length > 0)
      .map((write) => stepOf(onEntity(write, entity)));
    const operations = [...continued, ...own].map((step, nth) => ({
      ...step,
      afterMs: nth === 0 ? Math.ceil(atMs) + 1 : 0,
    }));
    return [...clients, { firstReplica, operations }];
  }

  /** Adds a client that follows up on the first one at `atMs`. */
  withWitness(clients: readonly ClientPlan[], firstReplica: number, atMs: number): ClientPlan[] {
    return [
      ...clients,
      {
        firstReplica,
        operations: this.followUp(clients[0]?.operations ?? [], atMs, FIRST_VALUE.witness),
      },
    ];
  }
}
