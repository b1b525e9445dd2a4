/** Tracks whether the results of a test with services could have revealed a race. */

import { isDeepStrictEqual, types } from 'node:util';
import { operationsOf } from '../../index.ts';
import type { GeneratedValues } from './generated-values.ts';
import type { Ignored } from './ignored.ts';
import { FINAL_CLIENT, FIXED_SETUP } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import { keyOf } from './sequential-model.ts';

/** Returns the 4xx status of an HTTP response, or null for any other result. */
export function rejectionOf(output: unknown): number | null {
  if (output === 401 || output === 403 || output === 404) return output;
  const { statusCode, status = statusCode } = Object(output) as Record<string, unknown>;
  return typeof status === 'number' && status >= 400 && status < 500 ? status : null;
}

const ACKNOWLEDGMENT = /^(|ok|created|accepted|success|20\d)$/i;

/** Returns whether a result says only that the call succeeded, as `undefined` and status 204 do. */
function isAcknowledgment(output: unknown, depth = 2): boolean {
  if (typeof output !== 'object' || output === null)
    return ACKNOWLEDGMENT.test(String(output ?? ''));
  if (depth === 0 || Symbol.iterator in output || types.isDate(output)) return false;
  return Object.entries(output).every(([name, value]) => {
    if (name === 'ok' || name === 'success') return value === true || value === 1;
    // A field such as `balance: 200` is no status.
    return (
      (typeof value !== 'number' || /status|code/i.test(name)) && isAcknowledgment(value, depth - 1)
    );
  });
}

export class Observations {
  hasWritten = false;
  hasLedServer = false;
  readonly #values: GeneratedValues | null;
  readonly #ignored: Ignored;
  /** The methods for which two calls with the same arguments had different results. */
  readonly varied = new Set<string>();
  readonly #firstResults = new Map<string, unknown>();
  /** For each method of the concurrent clients, its 4xx status, or null if it had any other result. */
  readonly #rejections = new Map<string, number | null>();

  constructor(values: GeneratedValues | null, ignored: Ignored) {
    this.#values = values;
    this.#ignored = ignored;
  }

  get hasVaried(): boolean {
    return this.varied.size > 0;
  }

  get hasOnlyAcknowledgments(): boolean {
    return (
      !this.hasVaried &&
      [...this.#firstResults.values()].every((output) => isAcknowledgment(output))
    );
  }

  /** The methods of the concurrent clients whose results never varied. */
  get constantMethods(): string[] {
    return [...this.#rejections.keys()].filter((method) => !this.varied.has(method));
  }

  addRun({ history, hasWritten, hasLedServer }: Run): void {
    this.hasLedServer ||= hasLedServer;
    this.hasWritten ||= hasWritten;
    const latest = new Map<string, unknown>();
    for (const operation of operationsOf(history)) {
      if (operation.return === null) continue;
      const { id, call, client } = operation.input.plannedCall;
      if (id.startsWith(FIXED_SETUP)) continue;
      const [[method], key] = [call, keyOf(call)];
      const output = this.#ignored.omitFrom(method, operation.output);
      if (!this.#firstResults.has(key)) this.#firstResults.set(key, output);
      const first = this.#firstResults.get(key);
      // A generated value reveals a race only if calls can share it, as in a find-or-create method.
      const isShared = latest.has(key) && isDeepStrictEqual(latest.get(key), output);
      const isAlike =
        isDeepStrictEqual(first, output) ||
        (!isShared && this.#values?.isAlike(method, first, output));
      if (!isAlike) this.varied.add(method);
      latest.set(key, output);
      if (client !== FINAL_CLIENT && this.#rejections.get(method) !== null)
        this.#rejections.set(method, rejectionOf(output));
    }
  }

  /** Describes each method that has only been rejected. */
  get rejections(): string[] {
    return [...this.#rejections].flatMap(([method, status]) =>
      status === null
        ? []
        : [`${method} returned only client errors, such as HTTP status ${status}`],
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
