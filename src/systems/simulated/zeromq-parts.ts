// The options, errors and blocking calls of simulated ZeroMQ sockets.

import { DEFAULT_KEEP_ALIVE_MS } from './connection.ts';
import { refuse } from './process.ts';

/** The numbers of the socket options that the simulator uses, from zmq.h. */
export const OPTION = {
  routingId: 5,
  subscribe: 6,
  unsubscribe: 7,
  type: 16,
  reconnectInterval: 18,
  sendHighWaterMark: 23,
  receiveTimeout: 27,
  sendTimeout: 28,
  lastEndpoint: 32,
  mandatory: 33,
  tcpKeepalive: 34,
  tcpKeepaliveIdle: 36,
  immediate: 39,
  relaxed: 53,
  connectRoutingId: 61,
  heartbeatInterval: 75,
} as const;

const DEFAULTS: Readonly<Record<number, number>> = {
  [OPTION.reconnectInterval]: 100,
  [OPTION.sendHighWaterMark]: 1000,
  [OPTION.receiveTimeout]: -1,
  [OPTION.sendTimeout]: -1,
};

/** Options that affect message delivery and that the simulator does not implement. */
const REFUSED: Readonly<Record<number, string>> = {
  44: 'authentication',
  45: 'authentication',
  47: 'encryption',
  50: 'encryption',
  51: 'probeRouter',
  54: 'conflate',
};

export const zeromqError = (
  code: string,
  message = 'Operation cannot be accomplished in current state',
): Error => Object.assign(new Error(message), { code });

export class Options {
  protected readonly values = new Map<number, unknown>();
  protected topics: Buffer[] = [];

  protected numberOf(option: number): number {
    return Number(this.values.get(option) ?? DEFAULTS[option] ?? 0);
  }

  static {
    function set(this: Options, option: number, value: unknown): void {
      if (option in REFUSED && Boolean(value)) refuse(`ZeroMQ ${REFUSED[option] ?? ''}`);
      const topic = (): Buffer => Buffer.from((value ?? '') as string);
      if (option === OPTION.subscribe) this.topics.push(topic());
      else if (option !== OPTION.unsubscribe) this.values.set(option, value);
      else
        this.topics = this.topics.filter(
          (_, at) => at !== this.topics.findIndex((own) => own.equals(topic())),
        );
    }
    for (const type of ['Bool', 'Int32', 'Uint32', 'Int64', 'Uint64', 'String']) {
      const fallback = type === 'Bool' ? false : type === 'String' ? null : 0;
      Object.assign(this.prototype, {
        [`set${type}Option`]: set,
        [`get${type}Option`](this: Options, option: number): unknown {
          return this.values.get(option) ?? DEFAULTS[option] ?? fallback;
        },
      });
    }
  }
}

/** The one pending `send` or `receive` of a socket. */
export class Waiter<T> {
  #pending: {
    resolve(value: T): void;
    reject(error: Error): void;
    timer: NodeJS.Timeout | undefined;
  } | null = null;

  get isWaiting(): boolean {
    return this.#pending !== null;
  }

  /** A negative timeout waits forever. */
  wait(timeoutMs: number): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = timeoutMs > 0 ? setTimeout(() => this.abort(), timeoutMs) : undefined;
      this.#pending = { resolve, reject, timer };
      if (timeoutMs === 0) this.abort();
    });
  }

  /** Completes the pending call with the result of `take`. Returns false if there is none. */
  resolve(take: () => T): boolean {
    const pending = this.#end();
    pending?.resolve(take());
    return pending !== null;
  }

  abort(): void {
    this.#end()?.reject(zeromqError('EAGAIN', 'Operation was not possible or timed out'));
  }

  #end(): { resolve(value: T): void; reject(error: Error): void } | null {
    const pending = this.#pending;
    this.#pending = null;
    clearTimeout(pending?.timer);
    return pending;
  }
}

/** Returns the time after which a socket with these options probes an idle connection, or null. */
export function keepAliveMsOf(values: ReadonlyMap<number, unknown>): number | null {
  const positive = (option: number): number => Math.max(0, Number(values.get(option) ?? 0));
  const tcpMs = 1000 * positive(OPTION.tcpKeepaliveIdle) || DEFAULT_KEEP_ALIVE_MS;
  return positive(OPTION.heartbeatInterval) || (positive(OPTION.tcpKeepalive) > 0 ? tcpMs : null);
}
