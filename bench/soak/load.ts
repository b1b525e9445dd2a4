// The soak test's open-loop load: requests start at a fixed rate regardless of responses. Most go
// to "pages", keys that receive 100 appends and reads each. Appending keeps every acknowledged
// write readable. Linearizability can be checked per key (Herlihy and Wing, 1990), so each page's
// history is checked as soon as the page is full.

import { setTimeout as wait } from 'node:timers/promises';
import type { KvClient } from '../../src/kvpaxos/runtime/client/connect.ts';
import type { KvError } from '../../src/kvpaxos/runtime/client/kv-error.ts';
import type { Request } from './key-recorder.ts';
import { KeyRecorder } from './key-recorder.ts';

/** The number of keys ("pages") that receive appends at the same time. */
const OPEN_PAGES = 4;
const PAGE_REQUESTS = 100;

/** One in this many requests goes to a key with a large value, to make logs and snapshots grow. */
const LARGE_VALUE_INTERVAL = 50;
const LARGE_VALUE_KEYS = 16;
const LARGE_VALUE_LENGTH = 1 << 16;

interface RequestTiming {
  /** The scheduled start time, from which latency is measured. */
  readonly dueMs: number;
  /** Null while the request is pending. */
  endedMs: number | null;
}

export interface Tally {
  requests: number;
  /** The number of requests that ended in an error. */
  failedRequests: number;
  /**
   * The number of keys with a linearizable history. The next two fields count the other verdicts.
   */
  linearizable: number;
  violations: number;
  undecided: number;
  /** The number of acknowledged writes. */
  acknowledged: number;
  /** The number of acknowledged writes that could not be read back. */
  lost: number;
}

export class Load {
  readonly tally: Tally = {
    requests: 0,
    failedRequests: 0,
    linearizable: 0,
    violations: 0,
    undecided: 0,
    acknowledged: 0,
    lost: 0,
  };
  readonly startMs = performance.now();
  readonly #clients: readonly KvClient[];
  readonly #log: (line: string) => void;
  readonly #timings: RequestTiming[] = [];
  readonly #recorders = new Map<string, KeyRecorder>();
  /** The values that each key must contain when it is read back. */
  readonly #expectedValues = new Map<string, readonly string[]>();
  readonly #pending = new Set<Promise<void>>();
  /** The keys that have received all their requests and are still stored, oldest first. */
  readonly #pages: string[] = [];
  readonly #pagesMax: number;
  #isStopped = false;

  constructor(clients: readonly KvClient[], log: (line: string) => void, pagesMax = Infinity) {
    this.#pagesMax = pagesMax;
    this.#clients = clients;
    this.#log = log;
  }

  #client(index: number): KvClient {
    const client = this.#clients[index % this.#clients.length];
    if (client === undefined) throw new Error('The load needs at least one client');
    return client;
  }

  readonly #onError = ({ message }: KvError): void => {
    this.tally.failedRequests++;
    this.#log(`request failed: ${message}`);
  };

  /** Sends `rate` requests per second until `finish()` is called. */
  async run(rate: number): Promise<void> {
    for (let index = 0; !this.#isStopped; index++) {
      const dueMs = this.startMs + (index * 1000) / rate;
      const earlyMs = dueMs - performance.now();
      if (earlyMs > 1) await wait(earlyMs);
      const request = this.#sendRequest(index, dueMs);
      this.#pending.add(request);
      void request.finally(() => this.#pending.delete(request));
    }
  }

  #recorderFor(key: string, isLong: boolean): KeyRecorder {
    const recorder = this.#recorders.get(key) ?? new KeyRecorder(key, isLong);
    this.#recorders.set(key, recorder);
    return recorder;
  }

  async #sendRequest(index: number, dueMs: number): Promise<void> {
    const isLong = index % LARGE_VALUE_INTERVAL === 0;
    // Exclude large-value requests from the count. Otherwise, some keys would never receive their
    // full number of requests.
    const pageRequestIndex = index - Math.ceil(index / LARGE_VALUE_INTERVAL);
    const page =
      Math.floor(pageRequestIndex / (OPEN_PAGES * PAGE_REQUESTS)) * OPEN_PAGES +
      (pageRequestIndex % OPEN_PAGES);
    const key = isLong
      ? `long-${String((index / LARGE_VALUE_INTERVAL) % LARGE_VALUE_KEYS)}`
      : `page-${String(page)}`;
    const recorder = this.#recorderFor(key, isLong);
    const value = `<${String(index)}>`;
    const isRead = Math.floor(index / OPEN_PAGES) % 4 === 0;
    const write: Request = isLong
      ? { kind: 'put', value: value.padEnd(LARGE_VALUE_LENGTH, 'x') }
      : { kind: 'append', value };
    this.tally.requests++;
    const client = this.#client(index);
    const timing: RequestTiming = { dueMs, endedMs: null };
    this.#timings.push(timing);
    await recorder.send(client, isRead ? { kind: 'get' } : write, this.#onError);
    timing.endedMs = performance.now();
    const isFull = !isLong && recorder.requestCount >= PAGE_REQUESTS;
    if (!isFull || recorder.pendingCount > 0) return;
    await this.#close(recorder);
    this.#pages.push(key);
    await this.#evictOldestPage();
  }

  /**
   * If too many completed keys are stored, verifies the oldest key's writes and deletes that key.
   */
  async #evictOldestPage(): Promise<void> {
    const key = this.#pages.length > this.#pagesMax ? this.#pages.shift() : undefined;
    if (key === undefined) return;
    await this.#countLost(key);
    this.#expectedValues.delete(key);
    await this.#client(0).delete(key).catch(this.#onError);
  }

  /** Reads a key's final value and checks its history. The key must receive no more writes. */
  async #close(recorder: KeyRecorder): Promise<void> {
    const { key, acknowledged, isLong } = recorder;
    const value = await recorder.send(this.#client(0), { kind: 'get' }, this.#onError);
    this.#recorders.delete(key);
    this.tally.acknowledged += acknowledged.length;
    // Puts overwrite each other, so only the final value of a large-value key must survive.
    this.#expectedValues.set(key, isLong && typeof value === 'string' ? [value] : acknowledged);
    const { verdict, explanation } = recorder.check();
    if (verdict === 'linearizable') this.tally.linearizable++;
    else {
      if (verdict === 'violation') this.tally.violations++;
      else this.tally.undecided++;
      this.#log(`${key}: ${explanation}`);
    }
  }

  /**
   * Returns the latencies of requests scheduled in the interval. Pending requests count with their
   * wait so far.
   */
  latencies(fromMs: number, toMs: number): number[] {
    const nowMs = performance.now();
    // Search backward, because scanning an hour of requests would delay the load.
    const first = this.#timings.findLastIndex(({ dueMs }) => dueMs < fromMs) + 1;
    return this.#timings
      .slice(first)
      .filter(({ dueMs }) => dueMs < toMs)
      .map(({ dueMs, endedMs }) => (endedMs ?? nowMs) - dueMs);
  }

  /** Stops sending requests, waits for pending ones and checks the remaining histories. */
  async finish(): Promise<void> {
    this.#isStopped = true;
    while (this.#pending.size > 0) await Promise.all(this.#pending);
    for (const recorder of this.#recorders.values()) await this.#close(recorder);
  }

  async countKeys(): Promise<number> {
    let count = 0;
    for await (const _ of this.#client(0).entries()) count++;
    return count;
  }

  /** Reads back all acknowledged writes and counts the lost ones. */
  async readBack(): Promise<void> {
    for (const key of this.#expectedValues.keys()) await this.#countLost(key);
  }

  async #countLost(key: string): Promise<void> {
    const value = await this.#client(0).get(key).catch(String);
    const lost = (this.#expectedValues.get(key) ?? []).filter(
      (write) => value?.includes(write) !== true,
    );
    this.tally.lost += lost.length;
    if (lost.length > 0)
      this.#log(
        `${key} is missing the writes ${lost.join(', ').slice(0, 200)}: ${(value ?? 'absent').slice(0, 200)}`,
      );
  }
}
