// Owns the time of a cluster. It names the current waits, publishes the long waits, and ends
// them all when a signal aborts. It never sets a timer of its own in the simulator, because each timer is
// part of a run's trace.

import { formatDuration } from '../../base/numbers.ts';
import type { NodeFile } from '../../lab/run/outcome.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Attention } from '../../lab/run/watch.ts';
import { describeStop } from '../../lab/run/watch.ts';
import type { Platform } from './platform.ts';
import type { WaitName } from './waits.ts';
import { WAITS } from './waits.ts';

/** A wait is published once it has taken this much real time, and then at this interval. */
const LONG_WAIT = { afterMs: 5000, everyMs: 1000 } as const;

interface OpenWait {
  readonly subject: string;
  readonly sinceMs: number;
  readonly limitMs: number;
  /** The real time of the first tick during the wait. */
  seenAt?: number;
}

/** The reason why `attend` has ended its work early. */
export class Interruption extends HostError {
  /** The logs and data of a cluster that was interrupted before its run. */
  nodeFiles?: readonly NodeFile[];

  constructor(message: string) {
    super('interrupted', message);
  }
}

type Clockwork = Pick<Platform, 'isSimulated' | 'nowMs' | 'startTicks' | 'nextEvent'>;

export class Waiter {
  /** Whether the cluster's work has been ended early. The rest of that work must have no effect. */
  isAbandoned = false;
  readonly #platform: Clockwork;
  /** The waits that have not ended, the latest last. */
  readonly #open = new Set<OpenWait>();
  readonly #timers = new Set<NodeJS.Timeout>();

  constructor(platform: Clockwork) {
    this.#platform = platform;
  }

  nowMs(): number {
    return this.#platform.nowMs();
  }

  /** Names a wait until the returned function is called. `node` is the node that it concerns. */
  begin(name: WaitName, limitMs: number, node?: string): () => void {
    const subject = WAITS[name].subject + (node === undefined ? '' : ` (${node})`);
    const wait = { subject, sinceMs: this.nowMs(), limitMs };
    this.#open.add(wait);
    return () => void this.#open.delete(wait);
  }

  /** Names a wait until `work` settles. Returns `work` itself, so that the order of callbacks is unchanged. */
  during<T>(name: WaitName, limitMs: number, work: Promise<T>, node?: string): Promise<T> {
    const end = this.begin(name, limitMs, node);
    work.then(end, end);
    return work;
  }

  /** Like `setTimeout`, but never calls `action` in an abandoned cluster. Returns a function that cancels it. */
  after(ms: number, action: () => void): () => void {
    if (this.isAbandoned) return () => undefined;
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      action();
    }, ms);
    this.#timers.add(timer);
    return () => {
      this.#timers.delete(timer);
      clearTimeout(timer);
    };
  }

  /** Never resolves in an abandoned cluster, which stops the caller. */
  readonly sleep = (ms: number): Promise<void> =>
    new Promise((resume) => void this.after(ms, resume));

  abandon(): void {
    this.isAbandoned = true;
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
  }

  /** The subject of the latest wait that has not ended, or null. */
  get subject(): string | null {
    return [...this.#open].at(-1)?.subject ?? null;
  }

  /**
   * Returns the result of the work that `begin` starts. If `signal` aborts first, or `inspect` returns a
   * reason, this abandons the cluster and rejects with an `Interruption`. `inspect` is called about once a
   * second, outside of any simulated process.
   */
  attend<T>(
    begin: () => Promise<T>,
    { signal, onWait }: Attention,
    inspect: () => Interruption | null = () => null,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      const publish = onWait && this.#newPublisher(onWait);
      const finish = (): void => {
        stopTicks();
        signal?.removeEventListener('abort', onAbort);
        publish?.(undefined);
      };
      const interrupt = (reason: Interruption): void => {
        finish();
        void (this.#platform.nextEvent?.() ?? Promise.resolve()).then(() => {
          // The work may have ended in the meantime.
          if (isSettled) return;
          this.abandon();
          reject(reason);
        });
      };
      const onAbort = (): void => {
        const { subject } = this;
        const waited = subject === null ? '' : `, while it waited for ${subject}`;
        interrupt(new Interruption(describeStop(signal as AbortSignal) + waited));
      };
      const stopTicks = this.#platform.startTicks(() => {
        const reason = inspect();
        if (reason === null) publish?.([...this.#open].at(-1));
        else interrupt(reason);
      });
      let isSettled = false;
      const onSettled = (): void => {
        isSettled = true;
        finish();
      };
      const work = begin();
      work.then(onSettled, onSettled);
      work.then(resolve, reject);
      if (signal?.aborted === true) onAbort();
      else signal?.addEventListener('abort', onAbort);
    });
  }

  /** The returned function takes the current wait, if there is one. */
  #newPublisher(onWait: (phrase: string | null) => void): (wait: OpenWait | undefined) => void {
    let publishedAt: number | null = null;
    return (wait) => {
      const now = wait === undefined ? 0 : performance.now();
      if (wait !== undefined && now - (wait.seenAt ??= now) >= LONG_WAIT.afterMs) {
        if (now - (publishedAt ?? -Infinity) < LONG_WAIT.everyMs) return;
        publishedAt = now;
        onWait(`waits for ${wait.subject}, ${this.#describeEnd(wait)}`);
      } else if (publishedAt !== null) {
        publishedAt = null;
        onWait(null);
      }
    };
  }

  #describeEnd({ sinceMs, limitMs }: OpenWait): string {
    const waitedMs = this.nowMs() - sinceMs;
    const [waited, limit] = [waitedMs, limitMs].map((ms) =>
      formatDuration(1000 * Math.round(ms / 1000)),
    );
    const unit = this.#platform.isSimulated ? ' of simulated time' : '';
    if (waitedMs > limitMs) return `for ${waited}${unit} so far`;
    if (this.#platform.isSimulated) return `${waited} of ${limit}${unit}`;
    const end = new Date(Date.now() + limitMs - waitedMs);
    return `for ${waited} so far, until ${end.toTimeString().slice(0, 8)}`;
  }
}
