/**
 * Names the real input and output of an object: sockets, files, threads. A race cannot order what it does
 * not know of. Called by race.ts when a run ends in a way that such work would explain.
 */

import { createHook } from 'node:async_hooks';
import { MAKING, currentWorld } from './world.ts';

/** What node:async_hooks calls things that are no work outside. */
const OWN =
  /^(PROMISE|Timeout|Immediate|TickObject|Microtask|FILEHANDLE|AsyncContext|Async\w*Resource|bound-)/;

const UNKNOWN_PLACE = 'an unknown place';

/** Frames of a stack to look through: Node's own come first. */
const FRAMES = 50;

/** The folder of this file, as it stands in stacks. */
const HERE = new URL('.', import.meta.url).pathname;

export interface RealWork {
  /** As Node has it: `FSREQPROMISE`, `TCPCONNECTWRAP`, `PBKDF2REQUEST`. */
  readonly type: string;
  /** The first line of the stack that is not Node's. */
  readonly place: string;
}

export class RealWorkError extends TypeError {
  constructor({ type, place }: RealWork) {
    super(
      `race: the object does real input or output (${type}, at ${place}), which a race cannot order. Pass the dependency that does the I/O, not the whole object, through \`slow(dependency, { real: true })\`, or replace it with a fake behind \`slow(fake)\`.`,
    );
  }
}

/** Runs something and tells what real work was begun inside the race meanwhile. */
export async function realWorkOf(run: () => Promise<unknown>): Promise<readonly RealWork[]> {
  const found: RealWork[] = [];
  const hook = createHook({
    init(_, type) {
      const world = OWN.test(type) ? undefined : currentWorld();
      if (world !== undefined && world.owner !== MAKING)
        found.push({ type, place: placeOf(new Error().stack) });
    },
  });
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = FRAMES;
  hook.enable();
  try {
    await run();
  } finally {
    hook.disable();
    Error.stackTraceLimit = stackTraceLimit;
  }
  // What a run before has left behind goes on as well, and nobody can tell its place any more.
  const known = found.filter(({ place }) => place !== UNKNOWN_PLACE);
  return known.length > 0 ? known : found;
}

function placeOf(stack = ''): string {
  const lines = stack.split('\n').slice(1);
  // Frames of ES modules contain URLs, and frames of CommonJS modules contain paths.
  const isInternal = (line: string): boolean =>
    /node:|AsyncHook\.init|\(<anonymous>\)/.test(line) ||
    line.includes(HERE) ||
    line.includes(decodeURI(HERE));
  const own = lines.find((line) => !isInternal(line));
  return own?.trim().replace(/^at /, '') ?? UNKNOWN_PLACE;
}
