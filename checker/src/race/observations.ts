/** Tracks whether the results of a test with services could have revealed a race. */

import { isDeepStrictEqual } from 'node:util';
import { operationsOf } from '../index.ts';
import { FINAL_CLIENT } from './plan.ts';
import type { Run } from './run.ts';
import { keyOf } from './sequential-model.ts';

/** Returns the 4xx status of an HTTP response, or null for any other result. */
function rejectionOf(output: unknown): number | null {
  if (output === 401 || output === 403 || output === 404) return output;
  const { statusCode, status = statusCode } = Object(output) as Record<string, unknown>;
  return typeof status === 'number' && status >= 400 && status < 500 ? status : null;
}

type IsAlike = (method: string, left: unknown, right: unknown) => boolean;

export class Observations {
  /** Whether two calls with the same arguments had different results. */
  hasVaried = false;
  hasWritten = false;
  hasLedServer = false;
  readonly #isAlike: IsAlike;
  readonly #firstResults = new Map<string, unknown>();
  /** For each method of the concurrent clients, its 4xx status, or null if it had any other result. */
  readonly #rejections = new Map<string, number | null>();

  constructor(isAlike: IsAlike = (_, left, right) => isDeepStrictEqual(left, right)) {
    this.#isAlike = isAlike;
  }

  addRun({ history, hasWritten, hasLedServer }: Run): void {
    this.hasLedServer ||= hasLedServer;
    this.hasWritten ||= hasWritten;
    const latest = new Map<string, unknown>();
    for (const operation of operationsOf(history)) {
      if (operation.return === null) continue;
      const { call, client } = operation.input.plannedCall;
      const [[method], key, { output }] = [call, keyOf(call), operation];
      if (!this.#firstResults.has(key)) this.#firstResults.set(key, output);
      const first = this.#firstResults.get(key);
      // A generated value reveals a race only if calls can share it, as in a find-or-create method.
      const isShared = latest.has(key) && isDeepStrictEqual(latest.get(key), output);
      this.hasVaried ||= isShared
        ? !isDeepStrictEqual(first, output)
        : !this.#isAlike(method, first, output);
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
