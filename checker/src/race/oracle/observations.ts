/** Tracks whether the results of a test with services could have revealed a race. */

import { isDeepStrictEqual } from 'node:util';
import { operationsOf } from '../../index.ts';
import { FINAL_CLIENT, FIXED_SETUP } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import { rejectionOf } from '../libraries/service-results.ts';
import type { Comparer, Outcome } from './comparer.ts';
import type { Pair } from './difference.ts';
import { keyOf } from './sequential-model.ts';

/** A method keeps this many pairs of different results, because later evidence may excuse some. */
const CONTRASTS_MAX = 16;

export class Observations {
  hasWritten = false;
  hasLedServer = false;
  readonly #comparer: Comparer;
  readonly #firstResults = new Map<string, Outcome>();
  /** For each method, tests of whether two of its results still count as different. */
  readonly #contrasts = new Map<string, (() => boolean)[]>();
  #revision = 0;
  /** For each method of the concurrent clients, its 4xx status, or null if it had any other result. */
  readonly #rejections = new Map<string, number | null>();

  constructor(comparer: Comparer) {
    this.#comparer = comparer;
  }

  /** The methods for which two calls with the same arguments had different results. */
  get varied(): ReadonlySet<string> {
    const { revision } = this.#comparer.tolerance;
    for (const [method, contrasts] of revision === this.#revision ? [] : this.#contrasts) {
      while (contrasts[0]?.() === false) contrasts.shift();
      if (contrasts.length === 0) this.#contrasts.delete(method);
    }
    this.#revision = revision;
    return new Set(this.#contrasts.keys());
  }

  get hasVaried(): boolean {
    return this.varied.size > 0;
  }

  /** The methods of the concurrent clients whose results never varied. */
  get constantMethods(): string[] {
    return [...this.#rejections.keys()].filter((method) => !this.varied.has(method));
  }

  addRun({ history, hasWritten, hasLedServer, provenance }: Run): void {
    this.hasLedServer ||= hasLedServer;
    this.hasWritten ||= hasWritten;
    const latest = new Map<string, unknown>();
    for (const operation of operationsOf(history)) {
      if (operation.return === null) continue;
      const { id, call, client } = operation.input.plannedCall;
      if (id.startsWith(FIXED_SETUP)) continue;
      const [method] = call;
      const key = keyOf(call);
      const output = this.#comparer.ignored.omitFrom(method, operation.output);
      const outcome = { method, output, provenance };
      const first = this.#firstResults.get(key) ?? outcome;
      this.#firstResults.set(key, first);
      const isShared = latest.has(key) && isDeepStrictEqual(latest.get(key), output);
      const contrasts = this.#contrasts.get(method) ?? [];
      const differs = (): boolean => this.#differs(first, outcome, isShared);
      if (contrasts.length < CONTRASTS_MAX && differs())
        this.#contrasts.set(method, [...contrasts, differs]);
      latest.set(key, output);
      if (client !== FINAL_CLIENT && this.#rejections.get(method) !== null)
        this.#rejections.set(method, rejectionOf(output));
    }
  }

  /** A generated ID reveals a race only if calls can share it, as in a find-or-create method. */
  #differs(first: Outcome, second: Outcome, isShared: boolean): boolean {
    const { tolerance } = this.#comparer;
    const { mismatches, bindings } = this.#comparer.compare([first], [second]);
    if (!mismatches.every(tolerance.mayExcuse)) return true;
    const renamed = bindings.flatMap(({ from, to, pair }) => (from !== to && pair) || []);
    const isId = ({ place }: Pair): boolean =>
      (tolerance.variations.get(place.slot)?.kind ?? 'token') === 'token';
    return isShared && [...mismatches, ...renamed].some(isId);
  }

  /** The methods that have only been rejected. */
  get rejections(): (readonly [method: string, status: number])[] {
    return [...this.#rejections].flatMap(([method, status]) =>
      status === null ? [] : [[method, status] as const],
    );
  }

  /**
   * Returns whether the rejections leave nothing that was tested. A rejected request can race if it
   * writes, as a failed login does, but the test must then observe that.
   */
  isAllRejected(checksData: boolean): boolean {
    const { length } = this.rejections;
    if (length === 0) return false;
    if (length < this.#rejections.size) return !this.hasWritten && !this.hasVaried;
    return !(this.hasWritten && (this.hasVaried || checksData));
  }
}
