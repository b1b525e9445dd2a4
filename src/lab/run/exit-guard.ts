// Keeps code under test from ending the process that owns the verdict. While a guard is active,
// `process.exit` throws.

import { executionAsyncResource } from 'node:async_hooks';
import { syncBuiltinESMExports } from 'node:module';
import { inspect } from 'node:util';
import { HostError } from './system.ts';

/** A function that saved `process.exit` earlier still calls `process.reallyExit`. */
const ENDINGS = ['exit', 'abort', 'reallyExit'] as const;

type Ending = (typeof ENDINGS)[number];
type Listener = (error: HostError) => void;

const originals = Object.fromEntries(ENDINGS.map((name) => [name, Reflect.get(process, name)]));
const replacements = new WeakSet<object>();
const listeners = new Set<Listener>();
let ownsProcess = false;
let exitCode: typeof process.exitCode;

/** A signal may end the process, unless one of linlab's own programs is handling it. */
const isAllowed = (): boolean =>
  executionAsyncResource().constructor?.name === 'Signal'
    ? !(ownsProcess && process.listenerCount('SIGINT') > 0)
    : !ownsProcess && listeners.size === 0;

function describeCall(name: Ending, code: unknown, stack: string): string {
  const call = name === 'abort' ? 'abort()' : `exit(${code === undefined ? '' : inspect(code)})`;
  const frames = stack.split('\n').filter((line) => /^\s+at (?!.*\bnode:)/.test(line));
  return `the code under test called process.${call}${frames[0]?.replace(/^\s+/, ' ') ?? ''}. Throw an error instead, because that code runs in linlab's own process`;
}

function replace(name: Ending): void {
  const previous = Reflect.get(process, name) as (code?: unknown) => never;
  const replacement = (...args: [code?: unknown]): never => {
    if (isAllowed()) return previous.apply(process, args);
    // Node's own `process.exit` has begun to shut down, which disables `process.nextTick`.
    if (name === 'reallyExit') Object.assign(process, { _exiting: false, exitCode });
    const caller = { stack: '' };
    Error.captureStackTrace(caller, replacement);
    const error = new HostError('exit', describeCall(name, args[0], String(caller.stack)));
    for (const listener of listeners) listener(error);
    throw error;
  };
  replacements.add(replacement);
  Reflect.set(process, name, replacement);
}

/** The replacements stay, because installing them is slow. A test runner may have overwritten them. */
function install(): void {
  const missing = ENDINGS.filter((name) => !replacements.has(Reflect.get(process, name) as object));
  missing.forEach(replace);
  if (missing.length > 0) syncBuiltinESMExports();
  exitCode = process.exitCode;
}

/** Guards the process until the returned function is called. `onExit` receives each error that is thrown. */
export function guardExits(onExit: Listener): () => void {
  install();
  listeners.add(onExit);
  return () => void listeners.delete(onExit);
}

/** For linlab's own programs: from now on, only `exitProcess` ends the process. */
export function claimProcess(): void {
  install();
  ownsProcess = true;
}

export function exitProcess(code: typeof process.exitCode = process.exitCode): never {
  Object.assign(process, originals);
  return process.exit(code);
}
