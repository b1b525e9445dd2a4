// Sends requests for one key and records their history.

import { unreachable } from '../../src/base/assert.ts';
import type { KvClient } from '../../src/kvpaxos/runtime/client/connect.ts';
import { KvError } from '../../src/kvpaxos/runtime/client/kv-error.ts';
import type { RunOutcome } from '../../src/lab/run/outcome.ts';
import type { KvOutput } from 'linlab/porcupine';
import type { RunCheckResult } from '../../src/lab/run/check-run.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';

export type Request =
  | { readonly kind: 'get' }
  | { readonly kind: 'append' | 'put'; readonly value: string };

/** The history records only this prefix of a large value, which is enough to identify it. */
const RECORDED_PREFIX_LENGTH = 16;

async function sendRequest(client: KvClient, key: string, request: Request): Promise<KvOutput> {
  switch (request.kind) {
    case 'get':
      return client.get(key);
    case 'append':
      await client.append(key, request.value);
      return null;
    case 'put':
      await client.put(key, request.value);
      return null;
  }
  return unreachable(request);
}

export class KeyRecorder {
  readonly key: string;
  /** Writes that were acknowledged. */
  readonly acknowledged: string[] = [];
  readonly isLong: boolean;
  readonly #history: RunOutcome['history'][number][] = [];
  /** The IDs of history processes that have no pending operation and can be reused. */
  readonly #idle: number[] = [];
  #processes = 0;
  requestCount = 0;
  pendingCount = 0;

  constructor(key: string, isLong: boolean) {
    this.key = key;
    this.isLong = isLong;
  }

  #truncate(value: string): string {
    return this.isLong ? value.slice(0, RECORDED_PREFIX_LENGTH) : value;
  }

  /**
   * Sends a request and returns its result. On a `KvError`, calls `onError` and returns undefined.
   */
  async send(
    client: KvClient,
    request: Request,
    onError: (error: KvError) => void,
  ): Promise<KvOutput | undefined> {
    const { key } = this;
    const process = this.#idle.pop() ?? this.#processes++;
    this.requestCount++;
    this.pendingCount++;
    const input =
      request.kind === 'get'
        ? { kind: request.kind, key }
        : { kind: request.kind, key, value: this.#truncate(request.value) };
    this.#history.push({ process, type: 'invoke', time: performance.now(), input });
    try {
      const result = await sendRequest(client, key, request);
      const output = typeof result === 'string' ? this.#truncate(result) : result;
      this.#history.push({ process, type: 'ok', time: performance.now(), output });
      this.#idle.push(process);
      if (request.kind !== 'get') this.acknowledged.push(request.value);
      return result;
    } catch (error) {
      if (!(error instanceof KvError)) throw error;
      const type = error.code === 'fail' ? 'fail' : 'info';
      this.#history.push({ process, type, time: performance.now(), note: error.message });
      // An indeterminate operation stays pending forever, so its process ID cannot be reused.
      if (type === 'fail') this.#idle.push(process);
      onError(error);
      return undefined;
    } finally {
      this.pendingCount--;
    }
  }

  check(): RunCheckResult {
    return checkRun({ history: this.#history, failures: [] });
  }
}
