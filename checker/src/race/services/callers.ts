/** Uses stack traces to tell the application's code from that of Node and of database drivers. */

import { createHook, executionAsyncResource } from 'node:async_hooks';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TIMER_FRAME, callerFiles } from '../engine/clock/adopt.ts';
import { parseFrame } from '../engine/platform.ts';
import { isOwnFrame } from '../own-frame.ts';

/** These packages keep connections and timers across runs. The pause before MongoDB's retries is a call's own. */
const DRIVER =
  /^node:|node_modules[\\/](pg|pg-pool|postgres|mysql2?|mariadb|ioredis|iovalkey|@redis|@prisma|\.prisma|knex|tarn|sequelize-pool|undici|agentkeepalive|mongoose|mongodb(?!.lib.(sessions|operations)))[\\/]/;

const LIBRARY = /\bnode:|node_modules[\\/]/;

const STACK_DEPTH = 50;

/**
 * Returns whether the calling code uses real timers. That holds for a driver's timers, and for every
 * library's immediates, which only yield to the event loop.
 */
export function usesRealTimers(isImmediate: boolean): boolean {
  const file = callerFiles(usesRealTimers).find(
    (name) => !TIMER_FRAME.test(name) && !isOwnFrame(name),
  );
  return (isImmediate ? LIBRARY : DRIVER).test(file ?? '');
}

/** Returns whether the caller is a TypeScript loader, which uses another process or thread for an import. */
export const isCompiling = (): boolean =>
  callerFiles(isCompiling).some((file) => /node_modules[\\/](esbuild|tsx)[\\/]/.test(file));

interface Trace {
  readonly error: Error;
  readonly cause: Trace | undefined;
}

/** Returns the innermost application frame, and its caller in another file, such as "db.ts:4 < seats.ts:9". */
function placeOf(stack = ''): string | null {
  const lines = new Map<string, string>();
  for (const frame of stack.split('\n').slice(1)) {
    const [file, line = ''] = parseFrame(frame) ?? [];
    if (file === undefined || LIBRARY.test(frame) || isOwnFrame(frame)) continue;
    const path = relative('.', file.startsWith('file:') ? fileURLToPath(file) : file);
    if (!lines.has(path)) lines.set(path, line);
  }
  return (
    [...lines]
      .slice(0, 2)
      .map(([path, line]) => `${path}:${line}`)
      .join(' < ') || null
  );
}

/** The source lines of the events in a traced run. */
export const eventPlaces = new WeakMap<object, string | null>();

/**
 * Finds the application code that caused a request. Drivers write from callbacks, so this records
 * the stack of every asynchronous operation, which is too slow for more than one run.
 */
export class SourceTracer {
  readonly #traces = new WeakMap<object, Trace>();
  readonly #hook = createHook({
    init: (_id, _type, _trigger, resource) => void this.#traces.set(resource, this.#capture()),
  }).enable();

  currentPlace(): string | null {
    for (let trace: Trace | undefined = this.#capture(); trace !== undefined; trace = trace.cause) {
      const place = placeOf(trace.error.stack);
      if (place !== null) return place;
    }
    return null;
  }

  note(event: object): void {
    eventPlaces.set(event, this.currentPlace());
  }

  stop(): void {
    this.#hook.disable();
  }

  #capture(): Trace {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = STACK_DEPTH;
    const error = new Error();
    Error.stackTraceLimit = stackTraceLimit;
    return { error, cause: this.#traces.get(executionAsyncResource()) };
  }
}
