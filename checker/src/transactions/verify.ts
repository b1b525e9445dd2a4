/**
 * Verifies each edge of a cycle from the recorded steps, and states its reason. It shares no logic with
 * the inference, so that one bug cannot cause a false alarm.
 */

import type { Scalar } from '../models/scalar.ts';
import { formatValue } from './text.ts';
import type { DependencyKind, MicroOperation, Transaction } from './types.ts';

/** Claims that the transaction `id` precedes the next one of the cycle. `observed` is `wr` or `process`. */
export interface Claim {
  readonly id: number;
  readonly kind: DependencyKind | 'observed';
  /** For a register's rw edge: the order that shows which version is later. */
  readonly order?: 'process' | 'realtime' | undefined;
  /** For a register's ww edge: a path from `id` to a reader of the next transaction's version. */
  readonly observers?: readonly number[];
}

export interface Records {
  readonly isList: boolean;
  /** The value that every register has before its first write. */
  readonly initial: Scalar | null;
  transaction(id: number): Transaction;
  accessorsOf(key: Scalar): readonly number[];
  /** Returns the name of a transaction, and includes it and its steps on `key` in the report. */
  name(id: number, key?: Scalar): string;
}

const readsOf = ({ steps }: Transaction, key?: Scalar): MicroOperation[] =>
  steps.filter(
    (step) => step[0] === 'r' && step[2] !== undefined && (key === undefined || step[1] === key),
  );

const writesOf = ({ steps }: Transaction, key?: Scalar): MicroOperation[] =>
  steps.filter((step) => step[0] !== 'r' && (key === undefined || step[1] === key));

const contains = ([, , result]: MicroOperation, [, , value]: MicroOperation): boolean =>
  Array.isArray(result) ? result.includes(value) : result === value;

/** Returns the register reads that precede the transaction's own write to `key`. */
function externalReads({ steps }: Transaction, key: Scalar): MicroOperation[] {
  const own = steps.filter((step) => step[1] === key && step[2] !== undefined);
  const end = own.findIndex(([action]) => action !== 'r');
  return end < 0 ? own : own.slice(0, end);
}

const describeWrite = ([action, key, value]: MicroOperation): string =>
  action === 'w'
    ? `wrote key ${key} = ${formatValue(value)}`
    : `appended ${formatValue(value)} to key ${key}`;

const describeRead = ([, key, result]: MicroOperation): string =>
  `read key ${key} = ${formatValue(result)}`;

function precedes(a: Transaction, b: Transaction, order: 'process' | 'realtime'): boolean {
  if (a.status !== 'committed' || a.completeIndex === null) return false;
  if (order === 'realtime') return a.completeIndex < (b.invokeIndex ?? -1);
  return (
    a.process !== null && a.process === b.process && a.completeIndex < (b.completeIndex ?? Infinity)
  );
}

export class Verifier {
  readonly #records: Records;

  constructor(records: Records) {
    this.#records = records;
  }

  /** Returns the verified kind and reason of an edge. Throws if the history does not support it. */
  verify(
    { id: from, kind, order, observers }: Claim,
    to: number,
  ): readonly [DependencyKind, string] {
    const kinds: readonly DependencyKind[] = kind === 'observed' ? ['wr', 'process'] : [kind];
    for (const each of this.#hasCommitted(from) ? kinds : []) {
      const reason = this.#findReason(each, from, to, order, observers);
      if (reason !== undefined) return [each, `${reason}.`];
    }
    throw new Error(
      `porcupine-ts: internal error: a ${kind} dependency could not be verified. Please report this history.`,
    );
  }

  #findReason(
    kind: DependencyKind,
    from: number,
    to: number,
    order: Claim['order'],
    observers: Claim['observers'],
  ): string | undefined {
    const { name, transaction, isList } = this.#records;
    switch (kind) {
      case 'wr':
        return this.#findPair(
          to,
          from,
          contains,
          (read, write) =>
            `${name(from, read[1])} ${describeWrite(write)}, and ${name(to, read[1])} ${describeRead(read)}`,
        );
      case 'ww':
        if (isList) return this.#findAppendOrder(from, to);
        return observers
          ? this.#findObservedOrder(from, to, observers)
          : this.#findWriteAfterRead(from, to);
      case 'rw':
        if (!isList) return this.#findOverwrite(from, to, order);
        return this.#findPair(
          from,
          to,
          (read, write) => !contains(read, write),
          (read, write) =>
            `${name(from, read[1])} ${describeRead(read)}, which lacks the ${formatValue(write[2])} that ${name(to, read[1])} appended`,
        );
      case 'process':
      case 'realtime':
        if (!precedes(transaction(from), transaction(to), kind)) return undefined;
        return kind === 'process'
          ? `One process executed ${name(from)} and later ${name(to)}`
          : `${name(from)} completed before ${name(to)} began`;
    }
  }

  #hasCommitted(id: number): boolean {
    const { transaction, accessorsOf } = this.#records;
    const { status } = transaction(id);
    const isRead = (write: MicroOperation): boolean =>
      accessorsOf(write[1]).some((reader) =>
        readsOf(transaction(reader), write[1]).some((read) => contains(read, write)),
      );
    return (
      status === 'committed' ||
      (status === 'indeterminate' && writesOf(transaction(id)).some(isRead))
    );
  }

  /** Describes the first read of `reader` and write of `writer` to one key that satisfy `matches`. */
  #findPair(
    reader: number,
    writer: number,
    matches: (read: MicroOperation, write: MicroOperation) => boolean,
    describe: (read: MicroOperation, write: MicroOperation) => string,
  ): string | undefined {
    const reading = this.#records.transaction(reader);
    for (const write of writesOf(this.#records.transaction(writer))) {
      const read = readsOf(reading, write[1]).find((each) => matches(each, write));
      if (read !== undefined) return describe(read, write);
    }
    return undefined;
  }

  #findAppendOrder(from: number, to: number): string | undefined {
    const { name, transaction, accessorsOf } = this.#records;
    for (const first of writesOf(transaction(from))) {
      const key = first[1];
      for (const second of writesOf(transaction(to), key)) {
        // A list that contains the first append shows the order, whether it contains the second or not.
        const showsOrder = ([, , list]: MicroOperation): boolean =>
          Array.isArray(list) &&
          list.includes(first[2]) &&
          !list.slice(0, list.indexOf(first[2])).includes(second[2]);
        const reader = [to, from, ...accessorsOf(key).toReversed()].find((id) =>
          readsOf(transaction(id), key).some(showsOrder),
        );
        if (reader !== undefined)
          return `${name(from, key)} ${describeWrite(first)} before ${name(to, key)} appended ${formatValue(second[2])}, as the read of ${name(reader, key)} shows`;
      }
    }
    return undefined;
  }

  #findWriteAfterRead(from: number, to: number): string | undefined {
    const { name, transaction } = this.#records;
    const { steps } = transaction(to);
    for (const first of writesOf(transaction(from))) {
      const key = first[1];
      const own = steps.filter((step) => step[1] === key);
      const read = own.findIndex((step) => step[0] === 'r' && contains(step, first));
      const second = own.find(([action], index) => action === 'w' && index > read);
      if (read >= 0 && second !== undefined)
        return `${name(from, key)} ${describeWrite(first)}, which ${name(to, key)} read before it wrote ${formatValue(second[2])}`;
    }
    return undefined;
  }

  #findObservedOrder(from: number, to: number, path: readonly number[]): string | undefined {
    const { name, transaction } = this.#records;
    const reader = path.at(-1);
    if (path[0] !== from || reader === undefined || reader === from) return undefined;
    const isOverwrite = (read: MicroOperation, write: MicroOperation): boolean =>
      contains(read, write) && writesOf(transaction(from), read[1]).length > 0;
    return this.#findPair(reader, to, isOverwrite, (read) => {
      const hops = path
        .slice(1)
        .map((id, index) => this.verify({ id: path[index] ?? from, kind: 'observed' }, id)[1]);
      const key = read[1];
      return `${hops.join(' ')} So ${name(reader, key)} had observed ${name(from, key)}, which writes key ${key}. Yet it ${describeRead(read)} from ${name(to, key)}, whose write must therefore be later`;
    });
  }

  #findOverwrite(from: number, to: number, order: Claim['order']): string | undefined {
    const { name, transaction, initial } = this.#records;
    for (const write of writesOf(transaction(to)).toReversed()) {
      const key = write[1];
      for (const read of externalReads(transaction(from), key)) {
        if (contains(read, write)) continue;
        let reason: string | undefined;
        if (read[2] === initial) reason = '';
        else if (externalReads(transaction(to), key).some((own) => contains(own, read)))
          reason = ' after reading that same value';
        else if (order === undefined) reason = this.#findObservedWriter(read, to);
        else reason = this.#findVersionOrder(read, write, order);
        if (reason !== undefined)
          return `${name(from, key)} ${describeRead(read)}, which ${name(to, key)} replaced with ${formatValue(write[2])}${reason}`;
      }
    }
    return undefined;
  }

  /** Looks for a read of `reader` from the transaction that wrote the older value. */
  #findObservedWriter(older: MicroOperation, reader: number): string | undefined {
    const { name, transaction, accessorsOf } = this.#records;
    const [, key, value] = older;
    const writer = accessorsOf(key).find(
      (id) => id !== reader && writesOf(transaction(id), key).some((own) => contains(older, own)),
    );
    if (writer === undefined) return undefined;
    return this.#findPair(
      reader,
      writer,
      contains,
      (read) =>
        `. That is the order, because ${name(reader, read[1])} ${describeRead(read)} from ${name(writer, key)}, which also ${describeWrite(['w', key, value ?? null])}`,
    );
  }

  /** Looks for a transaction that used the older value and precedes one that used the newer value. */
  #findVersionOrder(
    older: MicroOperation,
    newer: MicroOperation,
    order: 'process' | 'realtime',
  ): string | undefined {
    const { name, transaction, accessorsOf } = this.#records;
    const key = older[1];
    const ids = accessorsOf(key);
    const usersOf = (value: MicroOperation): (readonly [number, Transaction])[] =>
      ids
        .map((id) => [id, transaction(id)] as const)
        .filter(([, { steps }]) => steps.some((step) => step[1] === key && contains(step, value)));
    const later = usersOf(newer);
    for (const [first, a] of usersOf(older)) {
      const [second] = later.find(([, b]) => precedes(a, b, order)) ?? [];
      if (second !== undefined)
        return `. That is the order, because ${name(first, key)} used ${formatValue(older[2])} before ${name(second, key)} ${order === 'process' ? 'of the same process' : 'began and'} used ${formatValue(newer[2])}`;
    }
    return undefined;
  }
}
