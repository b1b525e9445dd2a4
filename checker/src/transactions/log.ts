/**
 * Stores transactions in integer columns, in the order of their completion. A read of a list is stored
 * as a length, because it is normally a prefix of the longest read of its key.
 */

import { item } from '../base/ints.ts';
import { internValue, newNumbering } from '../base/numbering.ts';
import type { Scalar } from '../models/scalar.ts';
import { Column, PairIndex } from './columns.ts';
import type { MicroOperation, Transaction } from './types.ts';

export const STATUS = { committed: 0, indeterminate: 1, aborted: 2 } as const;
const STATUS_NAMES = ['committed', 'indeterminate', 'aborted'] as const;

/**
 * The value of a `write`, or of a register's `read`, is an index into `values`. The value of a list's
 * `read` is its length, and that of a `divergentRead` is an index into `divergentReads`.
 */
export const STEP = { write: 0, read: 1, divergentRead: 2, unknownRead: 3 } as const;

/** The value of a read of the initial version, and the marker of a missing process, event or line. */
export const NONE = -1;

/** Small integers up to a multiple of this are numbered without a `Map`. */
const EXPECTED_SIZE = 1 << 20;

export interface TransactionHeader {
  readonly process: number | string | undefined;
  readonly status: number;
  readonly invokeIndex: number;
  readonly completeIndex: number;
  readonly line: number;
}

class Dictionary<T> {
  readonly items: T[] = [];
  readonly #numbering = newNumbering(EXPECTED_SIZE);

  idOf(value: T): number {
    const id = internValue(this.#numbering, value);
    if (id === this.items.length) this.items.push(value);
    return id;
  }
}

export class TransactionLog {
  /** Null until a step has shown which workload this is. */
  isList: boolean | null = null;
  /** The result of a read of the initial version. */
  readonly initial: Scalar | null;
  readonly process = new Column();
  readonly status = new Column();
  readonly invokeIndex = new Column();
  readonly completeIndex = new Column();
  readonly line = new Column();
  /** The first step of each transaction, followed by the number of steps. */
  readonly firstStep = new Column();
  readonly stepKind = new Column();
  readonly stepKey = new Column();
  readonly stepValue = new Column();
  readonly stepOwner = new Column();
  readonly processes = new Dictionary<number | string>();
  readonly keys = new Dictionary<Scalar>();
  readonly values = new Dictionary<Scalar | null>();
  /** For each key, its longest read and the transaction that made it. */
  readonly longest: (readonly Scalar[])[] = [];
  readonly longestReader: number[] = [];
  /** The reads that neither extend the longest read nor are a prefix of it. */
  readonly divergentReads: (readonly Scalar[])[] = [];
  readonly #writes = new PairIndex(this.stepKey, this.stepValue);

  constructor(initial: Scalar | null) {
    this.initial = initial;
    this.firstStep.push(0);
  }

  get count(): number {
    return this.status.length;
  }

  /** Adds a valid transaction. Returns the earlier write step whose value it repeats, or NONE. */
  add(header: TransactionHeader, steps: readonly MicroOperation[]): number {
    const owner = this.count;
    this.process.push(header.process === undefined ? NONE : this.processes.idOf(header.process));
    this.status.push(header.status);
    this.invokeIndex.push(header.invokeIndex);
    this.completeIndex.push(header.completeIndex);
    this.line.push(header.line);
    for (const step of steps) {
      const key = this.keys.idOf(step[1]);
      if (key === this.longest.length) {
        this.longest.push([]);
        this.longestReader.push(NONE);
      }
      this.stepKey.push(key);
      this.stepOwner.push(owner);
      if (step[0] === 'r') {
        this.#addRead(key, header.status === STATUS.committed ? step[2] : undefined, owner);
        continue;
      }
      const value = this.values.idOf(step[2] as Scalar);
      const earlier = this.#writes.find(key, value);
      if (earlier !== NONE) return earlier;
      this.#addStep(STEP.write, value);
      this.#writes.add(this.stepKind.length - 1);
    }
    this.firstStep.push(this.stepKind.length);
    return NONE;
  }

  #addStep(kind: number, value: number): void {
    this.stepKind.push(kind);
    this.stepValue.push(value);
  }

  #addRead(key: number, result: MicroOperation[2], owner: number): void {
    if (result === undefined) return this.#addStep(STEP.unknownRead, NONE);
    if (result === this.initial) return this.#addStep(STEP.read, NONE);
    if (typeof result !== 'object' || result === null)
      return this.#addStep(STEP.read, this.values.idOf(result));
    const longest = item(this.longest, key);
    for (let index = Math.min(result.length, longest.length) - 1; index >= 0; index--)
      if (result[index] !== longest[index])
        return this.#addStep(STEP.divergentRead, this.divergentReads.push(result) - 1);
    if (result.length > longest.length) {
      this.longest[key] = result;
      this.longestReader[key] = owner;
    }
    this.#addStep(STEP.read, result.length);
  }

  /** Returns the step that wrote the value with the ID `value`, or NONE. */
  findWrite(key: number, value: number): number {
    return this.#writes.find(key, value);
  }

  /** Returns the transactions that have a step on `key`. */
  accessorsOf(key: Scalar): number[] {
    const id = this.keys.idOf(key);
    const owners = new Set<number>();
    for (let step = 0; step < this.stepKey.length; step++)
      if (this.stepKey.get(step) === id) owners.add(this.stepOwner.get(step));
    return [...owners];
  }

  /** Restores a step as the history recorded it. */
  step(index: number): MicroOperation {
    const kind = this.stepKind.get(index);
    const keyId = this.stepKey.get(index);
    const value = this.stepValue.get(index);
    const key = item(this.keys.items, keyId);
    if (kind === STEP.unknownRead) return ['r', key];
    if (kind === STEP.divergentRead) return ['r', key, item(this.divergentReads, value)];
    if (kind === STEP.write)
      return [this.isList ? 'append' : 'w', key, item(this.values.items, value)];
    if (this.isList) return ['r', key, item(this.longest, keyId).slice(0, Math.max(0, value))];
    return ['r', key, value === NONE ? this.initial : item(this.values.items, value)];
  }

  transaction(id: number): Transaction {
    const first = this.firstStep.get(id);
    const orNull = (column: Column): number | null =>
      column.get(id) === NONE ? null : column.get(id);
    return {
      process: this.processes.items[this.process.get(id)] ?? null,
      status: item(STATUS_NAMES, this.status.get(id)),
      steps: Array.from({ length: this.firstStep.get(id + 1) - first }, (_, index) =>
        this.step(first + index),
      ),
      invokeIndex: orNull(this.invokeIndex),
      completeIndex: orNull(this.completeIndex),
      line: orNull(this.line),
    };
  }
}
