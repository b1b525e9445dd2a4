/** Uses stack traces to tell the application's code from that of Node and of database drivers. */

import { createHook, executionAsyncResource } from 'node:async_hooks';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TIMER_FRAME, callerFiles } from '../engine/clock/adopt.ts';
import { parseFrame } from '../engine/platform.ts';
import { isOwnFrame } from '../own-frame.ts';
import {
  DRIVER,
  INFRASTRUCTURE_FRAME,
  QUERY_BUILDER,
  TYPESCRIPT_LOADER,
} from '../libraries/packages.ts';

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
  callerFiles(isCompiling).some((file) => TYPESCRIPT_LOADER.test(file));

interface Trace {
  readonly error: Error;
  readonly cause: Trace | undefined;
}

export interface Places {
  /** The innermost application frame, and its caller in another file, such as "db.ts:4 < seats.ts:9". */
  readonly place: string | null;
  /** The same for the library that sent a statement on behalf of the application. */
  readonly libraryPlace: string | null;
}

type Frame = readonly [file: string, line: string];

function framesOf({ stack = '' }: Error): Frame[] {
  return stack
    .split('\n')
    .slice(1)
    .flatMap((frame) => {
      const [file, line = ''] = parseFrame(frame) ?? [];
      if (file === undefined || isOwnFrame(frame)) return [];
      if ([DRIVER, QUERY_BUILDER, INFRASTRUCTURE_FRAME].some((each) => each.test(file))) return [];
      return [[file.startsWith('file:') ? fileURLToPath(file) : file, line] as const];
    });
}

const formatFrames = (frames: readonly Frame[]): string | null =>
  frames
    .filter(([file], index) => frames.findIndex(([other]) => other === file) === index)
    .slice(0, 2)
    .map(([file, line]) => `${relative('.', file).replace(/.*node_modules[\\/]/, '')}:${line}`)
    .join(' < ') || null;

/** The source lines of the events in a traced run. */
export const eventPlaces = new WeakMap<object, Places>();

/**
 * Finds the application code that caused a request. Drivers write from callbacks, so this records
 * the stack of every asynchronous operation, which is too slow for more than one run.
 */
export class SourceTracer {
  readonly #traces = new WeakMap<object, Trace>();
  readonly #hook = createHook({
    init: (_id, _type, _trigger, resource) => void this.#traces.set(resource, this.#capture()),
  }).enable();

  currentPlaces(): Places {
    const frames: Frame[] = [];
    const isApplication = ([file]: Frame): boolean => !LIBRARY.test(file);
    for (let trace: Trace | undefined = this.#capture(); trace !== undefined; trace = trace.cause) {
      const added = framesOf(trace.error);
      frames.push(...added);
      if (added.some(isApplication)) break;
    }
    const end = frames.findIndex(isApplication);
    return {
      place: formatFrames(frames.filter(isApplication)),
      libraryPlace: formatFrames(frames.slice(0, end < 0 ? STACK_DEPTH : end)),
    };
  }

  note(event: object): void {
    eventPlaces.set(event, this.currentPlaces());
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
