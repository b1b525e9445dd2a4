// Maelstrom's built-in services: three key-value stores with different consistency guarantees, and
// a timestamp oracle. Their random choices derive from the scenario's seed, so runs are
// reproducible.

import { canonicalJson, formatJson } from './json.ts';
import type { Body } from './message.ts';

/** Returns a random integer in [0, limit). */
export type RandomInt = (limit: number) => number;

export interface Service {
  handle(client: string, body: Body): Body;
}

/** The error codes of the Maelstrom protocol. */
export const ERROR = {
  timeout: 0,
  nodeNotFound: 1,
  notSupported: 10,
  unavailable: 11,
  malformed: 12,
  crash: 13,
  abort: 14,
  noKey: 20,
  keyExists: 21,
  precondition: 22,
  conflict: 30,
} as const;

const error = (code: number, text: string): Body => ({ type: 'error', code, text });

interface RequestResult {
  readonly body: Body;
  /** The key's new value, if the request changes it. */
  readonly written?: { readonly value: unknown };
}

/** Applies a request to the value of its key, which is undefined if the key does not exist. */
function perform(current: unknown, request: Body): RequestResult {
  const { type, value = null, from, to = null } = request;
  const missing = { body: error(ERROR.noKey, 'key does not exist') };
  if (type === 'write') return { body: { type: 'write_ok' }, written: { value } };
  if (type === 'read')
    return current === undefined ? missing : { body: { type: 'read_ok', value: current } };
  if (type !== 'cas') return { body: error(ERROR.notSupported, `there is no ${String(type)}`) };
  if (current === undefined && request.create_if_not_exists !== true) return missing;
  if (current === undefined || canonicalJson(current) === canonicalJson(from))
    return { body: { type: 'cas_ok' }, written: { value: to } };
  const text = `current value ${formatJson(current)} is not ${formatJson(from)}`;
  return { body: error(ERROR.precondition, text) };
}

class LinearizableStore implements Service {
  readonly #values = new Map<string, unknown>();

  handle(_: string, request: Body): Body {
    const key = canonicalJson(request.key);
    const { body, written } = perform(this.#values.get(key), request);
    if (written !== undefined) this.#values.set(key, written.value);
    return body;
  }
}

interface TimestampedValue {
  readonly value: unknown;
  readonly time: number;
}

/** The number of recent states that stale reads can observe. */
const STATES_KEPT = 32;

/**
 * A sequentially consistent store. A request that changes nothing may observe any recent state that
 * is at least as new as the last state its client observed.
 */
class SequentialStore implements Service {
  readonly #randomInt: RandomInt;
  /** The recent values of each key, oldest first. */
  readonly #versions = new Map<string, readonly TimestampedValue[]>();
  readonly #timeByClient = new Map<string, number>();
  #time = 0;

  constructor(randomInt: RandomInt) {
    this.#randomInt = randomInt;
  }

  handle(client: string, request: Body): Body {
    const key = canonicalJson(request.key);
    const versions = this.#versions.get(key) ?? [];
    const oldest = Math.max(this.#time - STATES_KEPT + 1, this.#timeByClient.get(client) ?? 0);
    const observed = oldest + this.#randomInt(this.#time - oldest + 1);
    const stale = perform(versions.findLast(({ time }) => time <= observed)?.value, request);
    if (stale.written === undefined) {
      this.#timeByClient.set(client, observed);
      return stale.body;
    }
    // Writes always apply to the newest state.
    const { body, written } = perform(versions.at(-1)?.value, request);
    this.#timeByClient.set(client, ++this.#time);
    if (written !== undefined)
      this.#versions.set(key, [...versions.slice(-STATES_KEPT), { ...written, time: this.#time }]);
    return body;
  }
}

/** A store with two replicas that synchronize at random times. The latest write wins a conflict. */
class LastWriteWinsStore implements Service {
  readonly #randomInt: RandomInt;
  readonly #synchronized = new Map<string, unknown>();
  /** The writes since the last synchronization, oldest first. */
  readonly #recent: { replica: number; key: string; value: unknown }[] = [];

  constructor(randomInt: RandomInt) {
    this.#randomInt = randomInt;
  }

  handle(_: string, request: Body): Body {
    if (this.#randomInt(2) === 0)
      for (const { key, value } of this.#recent.splice(0)) this.#synchronized.set(key, value);
    const replica = this.#randomInt(2);
    const key = canonicalJson(request.key);
    const local = this.#recent.findLast((write) => write.replica === replica && write.key === key);
    const current = local === undefined ? this.#synchronized.get(key) : local.value;
    const { body, written } = perform(current, request);
    if (written !== undefined) this.#recent.push({ replica, key, ...written });
    return body;
  }
}

class TimestampOracle implements Service {
  #last = 0;

  handle(_: string, { type }: Body): Body {
    if (type !== 'ts') return error(ERROR.notSupported, `there is no ${String(type)}`);
    return { type: 'ts_ok', ts: this.#last++ };
  }
}

/** Creates all services in their initial state, keyed by name. */
export function newServices(randomInt: RandomInt): ReadonlyMap<string, Service> {
  return new Map<string, Service>([
    ['lin-kv', new LinearizableStore()],
    ['seq-kv', new SequentialStore(randomInt)],
    ['lww-kv', new LastWriteWinsStore(randomInt)],
    ['lin-tso', new TimestampOracle()],
  ]);
}
