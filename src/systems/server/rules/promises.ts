// Records the promises that one call of a function creates, including those of its continuations.

import { promiseHooks } from 'node:v8';
import { userPlaceOf } from './user-places.ts';

/** A library may put many frames above the user's. */
const STACK_DEPTH = 40;

/** One call or `await` in the user's code. The promises that a library creates for it belong to it. */
export interface Expression {
  readonly stack: string;
  /** Whether other code waits for one of its promises. An `await` always counts as used. */
  isUsed: boolean;
}

export interface SeenPromise {
  readonly promise: Promise<unknown>;
  readonly parent: SeenPromise | undefined;
  /** Null unless stacks are recorded. */
  readonly expression: Expression | null;
  /** False if a library created the promise in a continuation of its own. */
  readonly hasUserFrame: boolean;
  readonly isAwait: boolean;
  hasChild: boolean;
}

interface Scope {
  readonly log: PromiseLog;
  readonly seen?: SeenPromise;
}

const scopes = new WeakMap<Promise<unknown>, Scope>();
let running: Scope | undefined;

/** The hooks slow down every promise, so they are installed only while a log is open. */
const openLogs = new Set<PromiseLog>();
let removeHooks = (): void => undefined;

function onPromise(promise: Promise<unknown>, parent: Promise<unknown> | undefined): void {
  const source = parent && scopes.get(parent)?.seen;
  if (source) source.hasChild = true;
  if (running && openLogs.has(running.log)) running.log.add(promise, source, parent !== undefined);
  else if (source?.expression) source.expression.isUsed = true;
}

/** Returns the synchronous frames of the code that is creating a promise. */
function captureFrames(): string[] {
  const { stackTraceLimit } = Error;
  const holder = { stack: '' };
  Error.stackTraceLimit = STACK_DEPTH;
  Error.captureStackTrace(holder, onPromise);
  Error.stackTraceLimit = stackTraceLimit;
  const [frames = ''] = String(holder.stack).split(/\n\s+at async /, 1);
  return frames.split('\n').filter((frame) => /^\s+at (?!.*node:)/.test(frame));
}

export class PromiseLog {
  readonly promises: SeenPromise[] = [];
  readonly hasStacks: boolean;
  #latest: Expression | null = null;

  /** Stacks are slow, but only they show which promises the user's code has abandoned. */
  constructor(hasStacks: boolean) {
    this.hasStacks = hasStacks;
  }

  /** Calls `action`, and records promises until `close` is called. */
  open<T>(action: () => T): T {
    if (openLogs.size === 0)
      removeHooks = promiseHooks.createHook({
        init: onPromise,
        before: (promise) => void (running = scopes.get(promise)),
        after: () => void (running = undefined),
      }) as () => void;
    openLogs.add(this);
    running = { log: this };
    try {
      return action();
    } finally {
      running = undefined;
    }
  }

  add(promise: Promise<unknown>, parent: SeenPromise | undefined, isDerived: boolean): void {
    const frames = this.hasStacks ? captureFrames() : [];
    const userFrames = frames.filter((frame) => userPlaceOf(frame) !== null);
    const stack = userFrames.join('\n');
    const hasUserFrame = userFrames.length > 0;
    if (hasUserFrame && stack !== this.#latest?.stack) this.#latest = { stack, isUsed: false };
    const expression = hasUserFrame ? this.#latest : (running?.seen?.expression ?? null);
    // `then` has a frame of its own, and `await` has none.
    const isAwait = isDerived && hasUserFrame && frames[0] === userFrames[0];
    if (isAwait && expression) expression.isUsed = true;
    const seen = { promise, parent, expression, hasUserFrame, isAwait, hasChild: false };
    this.promises.push(seen);
    scopes.set(promise, { log: this, seen });
  }

  close(): void {
    if (openLogs.delete(this) && openLogs.size === 0) removeHooks();
    for (const { parent, expression, isAwait, hasChild } of this.promises) {
      // V8 wraps an awaited value that is not a promise, and names the async function's promise as its parent.
      const isWrapper = isAwait && hasChild;
      if (parent?.expression && parent.expression !== expression && !isWrapper)
        parent.expression.isUsed = true;
    }
  }
}
