/**
 * Detects real I/O (sockets, files, threads) in the object under test. The scheduler cannot control
 * such I/O, so it can cause apparent deadlocks and non-reproducible failures.
 */

import { createHook } from 'node:async_hooks';
import { isOwnFrame } from '../own-frame.ts';
import { SETUP_OWNER, currentWorld } from './world.ts';

/** Matches the `node:async_hooks` resource types that are not I/O operations. */
const NON_IO_RESOURCE =
  /^(PROMISE|Timeout|Immediate|TickObject|Microtask|FILEHANDLE|AsyncContext|Async\w*Resource|bound-)/;

const UNKNOWN_LOCATION = 'an unknown location';

/** The stack depth to capture. It must reach past Node's internal frames. */
const STACK_DEPTH = 50;

/** An I/O operation that the code under test started outside the scheduler's control. */
export interface RealIo {
  /**
   * The `async_hooks` resource type, such as `FSREQPROMISE`, `TCPCONNECTWRAP` or `PBKDF2REQUEST`.
   */
  readonly type: string;
  /**
   * The source location that started the I/O: the first stack frame outside Node and the scheduler.
   */
  readonly place: string;
}

export class RealWorkError extends TypeError {
  constructor({ type, place }: RealIo) {
    super(
      `race: the object does real I/O (${type}, at ${place}), which the scheduler cannot control. List its database, server or directory in \`services\`. Or pass the dependency that does the I/O, not the whole object, through \`slow(dependency, { real: true })\`, or replace it with a fake wrapped in \`slow(fake)\`.`,
    );
  }
}

/**
 * Calls `run` and returns the real I/O operations that code in virtual time started meanwhile. I/O
 * started while creating the object is ignored.
 */
export async function detectRealIo(run: () => Promise<unknown>): Promise<readonly RealIo[]> {
  const operations: RealIo[] = [];
  const hook = createHook({
    init(_, type) {
      const world = NON_IO_RESOURCE.test(type) ? undefined : currentWorld();
      if (world !== undefined && world.owner !== SETUP_OWNER)
        operations.push({ type, place: findUserFrame(new Error().stack) });
    },
  });
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = STACK_DEPTH;
  hook.enable();
  try {
    await run();
  } finally {
    hook.disable();
    Error.stackTraceLimit = stackTraceLimit;
  }
  // Prefer operations with a known location. I/O left over from an earlier run is reported too, but
  // has no useful stack.
  const locatedOperations = operations.filter(({ place }) => place !== UNKNOWN_LOCATION);
  return locatedOperations.length > 0 ? locatedOperations : operations;
}

function findUserFrame(stack = ''): string {
  const lines = stack.split('\n').slice(1);
  const isInternal = (line: string): boolean =>
    /node:|AsyncHook\.init|\(<anonymous>\)/.test(line) || isOwnFrame(line);
  const userFrame = lines.find((line) => !isInternal(line));
  return userFrame?.trim().replace(/^at /, '') ?? UNKNOWN_LOCATION;
}
