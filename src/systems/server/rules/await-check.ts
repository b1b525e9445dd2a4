// Detects a forgotten `await` in a rule: a promise that the rule has started and that nothing waits for.
// A call only counts its unfinished promises. If there are any, the next call records their stacks.

import type { SettlingHost } from '../../eventual/final-wait.ts';
import type { SeenPromise } from './promises.ts';
import { PromiseLog } from './promises.ts';
import { userPlacesIn } from './user-places.ts';

/** An abandoned promise gets at least this long to show that it was a request. */
const GRACE_MS = 1000;

type Outcome = 'pending' | 'empty' | 'value' | 'error';

/** Returns a function that tells a promise's state. A rejection no longer counts as unhandled. */
function observe(promise: Promise<unknown>): () => Outcome {
  let outcome: Outcome = 'pending';
  try {
    // A subclass may send its query when its own `then` is called.
    void Promise.prototype.then.call(
      promise,
      (value) => (outcome = value === undefined ? 'empty' : 'value'),
      () => (outcome = 'error'),
    );
  } catch {
    // The constructor of this subclass does not support `then`.
    outcome = 'empty';
  }
  return () => outcome;
}

/** A promise that was pending when a call ended, or that had been rejected without a handler. */
interface Unfinished extends Pick<SeenPromise, 'expression' | 'hasUserFrame'> {
  readonly isAbandoned: boolean;
  readonly outcome: () => Outcome;
}

async function findUnfinished({ promises }: PromiseLog): Promise<Unfinished[]> {
  const observed = promises.map((seen) => ({
    expression: seen.expression,
    hasUserFrame: seen.hasUserFrame,
    isHandled: seen.hasChild,
    isAbandoned: seen.hasUserFrame && seen.expression?.isUsed === false,
    outcome: observe(seen.promise),
  }));
  // The handlers of promises that have already settled run first.
  await Promise.resolve();
  return observed.filter(
    ({ outcome, isHandled }) => outcome() === 'pending' || (outcome() === 'error' && !isHandled),
  );
}

const describe = ({ expression }: Unfinished): string =>
  `nothing awaits the promise from ${userPlacesIn(expression?.stack ?? '').join(', called from ')}. Add \`await\`, and give async callbacks to \`Promise.all(list.map(...))\``;

export class AwaitCheck {
  /** Set this before a call that can end the wait. */
  isDecisive = false;
  /** Describes a promise that the latest call abandoned when it failed. It may explain the failure. */
  abandonedPromise: string | null = null;
  readonly #host: Pick<SettlingHost, 'kind' | 'nowMs'>;
  #log: PromiseLog | null = null;
  /** Null before the first call. */
  #latest: { readonly holds: boolean; readonly unfinished: number } | null = null;
  /** The most unfinished promises in a successful call with stacks. */
  #explained = 0;
  /** The unfinished promises of each successful call that abandoned one. */
  readonly #suspects: Unfinished[][] = [];
  #graceEndMs: number | undefined;

  constructor(host: Pick<SettlingHost, 'kind' | 'nowMs'>) {
    this.#host = host;
  }

  get #needsStacks(): boolean {
    const { holds = true, unfinished = 0 } = this.#latest ?? {};
    return holds ? unfinished > this.#explained : this.isDecisive;
  }

  /** Whether another call or more time could still reveal a mistake. */
  get isOpen(): boolean {
    const isPending = ({ isAbandoned, outcome }: Unfinished): boolean =>
      isAbandoned && outcome() === 'pending';
    const isEarly = this.#host.nowMs() < (this.#graceEndMs ?? 0);
    return this.#needsStacks || (isEarly && this.#suspects.flat().some(isPending));
  }

  /**
   * Describes a promise that a successful call abandoned, if a result or an error arrived unchecked.
   * Work without a result, such as `pool.end()`, cannot change a verdict.
   */
  get mistake(): string | null {
    const isUnchecked = ({ outcome, hasUserFrame, isAbandoned }: Unfinished): boolean =>
      outcome() === 'value' ? hasUserFrame : outcome() === 'error' && isAbandoned;
    const call = this.#suspects.find((unfinished) => unfinished.some(isUnchecked));
    const culprit = call?.find(({ isAbandoned }) => isAbandoned);
    return culprit ? `it returned before its work had finished: ${describe(culprit)}` : null;
  }

  start<T>(call: () => T): T {
    // Counting slows the simulator, so it skips the calls between the first and the last. On real
    // processes, an abandoned check that fails unobserved would end linlab.
    const isSuspect = this.#needsStacks || this.#suspects.length > 0;
    if (this.#latest && !this.isDecisive && !isSuspect && this.#host.kind === 'sim') return call();
    this.#log = new PromiseLog(this.#needsStacks);
    return this.#log.open(call);
  }

  /** Call this when the rule has returned, thrown or timed out. */
  async end(holds: boolean): Promise<void> {
    const log = this.#log;
    this.#log = null;
    this.abandonedPromise = null;
    log?.close();
    const unfinished = log ? await findUnfinished(log) : [];
    this.#latest = { holds, unfinished: unfinished.length };
    if (holds && log?.hasStacks) this.#explained = Math.max(this.#explained, unfinished.length);
    const abandoned = unfinished.find(({ isAbandoned }) => isAbandoned);
    if (abandoned === undefined) return;
    if (!holds) return void (this.abandonedPromise = describe(abandoned));
    this.#suspects.push(unfinished);
    this.#graceEndMs ??= this.#host.nowMs() + GRACE_MS;
  }
}
