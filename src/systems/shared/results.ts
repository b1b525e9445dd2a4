// Supplies the values of `resultOf` arguments during a run. All clients share their results, so that
// two of them can act on the same order.

import type { Operation } from '../../lab/run/operations.ts';
import type { Reference } from '../../lab/run/references.ts';
import { fieldOf, formatReference, mapReferences, referencesIn } from '../../lab/run/references.ts';
import type { CallOutcome } from './clients.ts';
import { toJsonValue } from './clients.ts';

const RESULT_TEXT_MAX = 120;

/** Recognizes the outcome or the completion event of an operation that was never sent. */
export const wasSkipped = (completion: object = {}): boolean => 'isSkipped' in completion;

export class Results {
  readonly #acknowledged: { readonly kind: string; readonly result: unknown }[] = [];
  /** The kind of each operation in flight. */
  readonly #pending = new Map<Promise<unknown>, string>();

  /** Call this before anything else waits for `outcome`. */
  track(kind: string, outcome: Promise<CallOutcome>): void {
    this.#pending.set(outcome, kind);
    void outcome.then((ended) => {
      this.#pending.delete(outcome);
      if (ended.type === 'ok') this.#acknowledged.push({ kind, result: ended.output });
    });
  }

  /** Returns the operations in flight that may produce a result which `operation` still lacks. */
  pendingFor(operation: Operation): Promise<unknown>[] {
    const kinds = this.#missingIn(operation).map(({ $result }) => $result);
    return [...this.#pending].flatMap(([outcome, kind]) => (kinds.includes(kind) ? [outcome] : []));
  }

  /** Replaces the references. If one has no value, `skip` is the operation's outcome. */
  resolve(planned: Operation): { operation: Operation; skip?: CallOutcome } {
    const [missing] = this.#missingIn(planned);
    if (missing !== undefined) {
      const note = `not sent, because ${this.#explain(missing)}`;
      return {
        operation: mapReferences(planned, formatReference),
        skip: { type: 'fail', note, isSkipped: true },
      };
    }
    const operation = mapReferences(planned, (reference) => {
      const results = this.#candidates(planned, reference);
      const { nth = -1 } = reference;
      return toJsonValue(fieldOf(results.at(nth) ?? results.at(nth < 0 ? 0 : -1), reference));
    });
    return { operation };
  }

  /** Returns the results of one kind that have all the fields which `operation` takes from that kind. */
  #candidates(operation: Operation, { $result }: Reference): unknown[] {
    const fields = referencesIn(operation).filter((reference) => reference.$result === $result);
    return this.#acknowledged
      .filter(({ kind }) => kind === $result)
      .map(({ result }) => result)
      .filter((result) => fields.every((field) => fieldOf(result, field) !== null));
  }

  #latest({ $result }: Reference): unknown {
    return this.#acknowledged.findLast(({ kind }) => kind === $result)?.result;
  }

  #missingIn(operation: Operation): Reference[] {
    return referencesIn(operation).filter(
      (reference) =>
        fieldOf(this.#latest(reference), reference) === null &&
        this.#candidates(operation, reference).length === 0,
    );
  }

  #explain(reference: Reference): string {
    const { $result, path } = reference;
    const result = this.#latest(reference);
    if (result === undefined) return `no ${$result} operation had succeeded`;
    const text = JSON.stringify(result).slice(0, RESULT_TEXT_MAX);
    return `${$result} returned ${text}${path === '' ? '' : `, which has no \`${path}\``}`;
  }
}
