// Simulates `node:fs` by replacing its native binding. A function with a callback calls its synchronous
// form in a later event. An asynchronous call takes effect when it completes, so a crash can come first.

import fs from 'node:fs';
import { bindingOf, replaceBinding } from '../runtime/bindings.ts';
import { argumentError } from '../runtime/errors.ts';
import { FILE_CALLS, checkArguments } from './calls.ts';
import {
  disksChangedBy,
  hasHadSlowDisk,
  holdingFile,
  prepareChange,
  whenDiskAllows,
} from './changes.ts';
import { FIRST_DESCRIPTOR, bytesOf, close, open } from './contents.ts';
import { openDirectory } from './directory.ts';
import type { Caller } from './paths.ts';
import { optionsOf } from './paths.ts';
import { replaceWatchers } from './watchers.ts';
import type { Replacement } from '../runtime/patch.ts';
import { ORIGINAL, forEachName, patch } from '../runtime/patch.ts';
import { CLIENT_MACHINE, refuse } from '../process.ts';

type Done = (error: unknown, ...results: unknown[]) => void;
type Call = (...args: unknown[]) => unknown;
type Start = (
  caller: Caller,
  args: readonly unknown[],
  done: Done,
  stack?: readonly string[],
) => void;

/** The longest durations of a sync and of any other call. */
const SYNC_MS = 2;
const CALL_MS = 0.2;

/** Their promise forms would reach native code other than the binding's functions, or take many events. */
const COMPOSITE = 'readFile writeFile appendFile truncate readdir opendir rm rmdir';
const WITH_CALLBACK = `${COMPOSITE} access chmod chown close copyFile fchmod fchown fdatasync fstat fsync ftruncate futimes lchown link lstat lutimes mkdir mkdtemp open read readlink readv realpath rename stat statfs symlink unlink utimes write writev`;
const REFUSED = 'cp cpSync glob globSync openAsBlob openAsBlobSync';

/** These calls change nothing, so no crash point needs their stack. */
const READS = /^(?:read|[lf]?stat|access|realpath|close)/;

/** The adapter may use descriptors that it opened before the run, such as its real stdout. */
const isRealDescriptor = ({ machine }: Caller, first: unknown): boolean =>
  machine.id === CLIENT_MACHINE && typeof first === 'number' && first < FIRST_DESCRIPTOR;

const stackFor = ({ machine }: Caller, name: string): readonly string[] =>
  (READS.test(name) ? undefined : machine.calls?.stack()) ?? [];

interface CallDetails {
  readonly stack?: readonly string[];
  /** The call's arguments, which show whether it has to wait for a slow disk. */
  readonly args?: readonly unknown[];
}

/** Performs a call in a later event, after the time that a call of this name takes. */
export function later(
  caller: Caller,
  name: string,
  action: () => unknown,
  done: Done,
  { stack = stackFor(caller, name), args = [] }: CallDetails = {},
): void {
  const complete = (withFile: (call: () => unknown) => unknown): void => {
    let outcome: Parameters<Done>;
    caller.callerStack = stack;
    try {
      outcome = [null, withFile(action)];
    } catch (error) {
      outcome = [error];
    }
    caller.callerStack = undefined;
    if (!caller.isDead) done(...outcome);
  };
  caller.after((0.5 + caller.jitter() / 2) * (name.endsWith('sync') ? SYNC_MS : CALL_MS), () => {
    const withFile = holdingFile(caller, args[0]);
    whenDiskAllows(caller, name, args, () => complete(withFile));
  });
}

export const promiseOf = (start: (done: Done) => void): Promise<unknown> =>
  new Promise((resolve, reject) =>
    start((error, result) => (error === null ? resolve(result) : reject(error as Error))),
  );

/** With `check`, the binding throws `CHECKED` instead of acting. With `instant`, a promise takes no time. */
let mode: 'normal' | 'check' | 'instant' = 'normal';
const CHECKED = new Error('the arguments are valid');

function inMode(wanted: typeof mode, action: () => unknown): unknown {
  mode = wanted;
  try {
    return action();
  } catch (error) {
    if (error !== CHECKED) throw error;
    return undefined;
  } finally {
    mode = 'normal';
  }
}

function openFileHandle(caller: Caller, path: string, flags: number, permissions: number): object {
  const fd = open(caller, path, flags, permissions);
  const closeSync = (): void => close(caller, fd);
  return {
    fd,
    closeSync,
    close: () => promiseOf((done) => later(caller, 'close', closeSync, done)),
    getAsyncId: () => -1,
    // Node.js 20 reads a web stream through the native handle.
    set onread(_: unknown) {
      refuse("filehandle.readableWebStream without the type 'bytes'");
    },
  };
}

function replaceFileBinding(): void {
  const binding = bindingOf<{
    kUsePromises: symbol;
    FSReqCallback: new () => object;
    statValues: Float64Array;
  }>('fs');
  const calls = { ...FILE_CALLS, openFileHandle } as unknown as Record<string, Call>;
  const replace =
    (name: string): Replacement =>
    (caller, ...args: unknown[]) => {
      if (isRealDescriptor(caller, args[0])) return ORIGINAL;
      checkArguments(name, args);
      if (mode === 'check') throw CHECKED;
      // A program can catch the error with which `process.exit` stops it.
      if (caller.isDead) throw new Error('the process has exited');
      if (args.some((argument) => argument instanceof binding.FSReqCallback))
        refuse(`fs.${name} through a reference that was saved before the simulation`);
      const call = (): unknown => {
        if (hasHadSlowDisk(caller)) prepareChange(caller, disksChangedBy(caller, name, args))();
        return calls[name]?.(caller, ...args);
      };
      if (args.includes(binding.kUsePromises))
        return promiseOf((done) =>
          mode === 'instant' ? done(null, call()) : later(caller, name, call, done, { args }),
        );
      const result = call();
      // `realpathSync` reads the most recent statistics from this array.
      if (result instanceof Float64Array) binding.statValues.set(result);
      return result;
    };
  replaceBinding(binding, (name) => `fs.${name}`, {
    ...forEachName(Object.keys(calls).join(' '), replace),
    // Only Node's module loader uses these.
    ...forEachName(
      'internalModuleReadJSON legacyMainResolve getFormatOfExtensionlessFile',
      () => () => ORIGINAL,
    ),
  });
}

/** Returns a function that throws once the `signal` option is aborted. */
function abortCheckOf({ signal }: Readonly<Record<string, unknown>>): () => void {
  return () => {
    const { aborted, reason: cause } = optionsOf(signal);
    if (aborted !== true) return;
    const error = new Error('The operation was aborted', { cause });
    throw Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
  };
}

/** Builds an asynchronous function from a synchronous one. Invalid arguments still throw at once. */
function starterOf(name: string, callSync = Reflect.get(fs, `${name}Sync`) as Call): Start {
  const { openSync } = fs;
  return (caller, args, done, stack = stackFor(caller, name)) => {
    inMode('check', () => callSync(...args));
    const writes = name === 'writeFile' || name === 'appendFile';
    const options = optionsOf(args[writes ? 2 : 1]);
    const throwIfAborted = abortCheckOf(options);
    const step = (action: () => unknown, next: Done, call = name, callArgs = args): void =>
      later(
        caller,
        call,
        () => {
          throwIfAborted();
          return action();
        },
        next,
        { stack, args: callArgs },
      );
    if (!writes) return step(() => callSync(...args), done);
    const file = args[0];
    const bytes = bytesOf(args[1] as string, options.encoding);
    if (typeof file === 'number') return step(() => callSync(file, bytes, options), done);
    // The file is opened, and possibly emptied, some time before it receives the data.
    const flag = (options.flag || (name === 'writeFile' ? 'w' : 'a')) as string;
    step(
      () => openSync(file as string, flag, options.mode as number),
      (openError, descriptor) => {
        if (openError !== null) return done(openError);
        step(
          () => callSync(descriptor, bytes, options),
          (error) => {
            caller.main.files.delete(descriptor as number);
            done(error);
          },
          name,
          [descriptor],
        );
      },
      'open',
      [file, flag],
    );
  };
}

function callbackFormOf(name: string, start = starterOf(name)): Replacement {
  const isTransfer = /^(?:read|write)v?$/.test(name);
  return (caller, ...given: unknown[]) => {
    if (isRealDescriptor(caller, given[0])) return ORIGINAL;
    if (name === 'close' && given[1] === undefined)
      given[1] = (error: unknown): void => {
        if (error !== null) throw error as Error;
      };
    const at = given.findLastIndex((argument) => typeof argument === 'function');
    const args = at < 1 ? given : given.slice(0, at);
    const done = given[at] as Done;
    if (at < 1 && name.endsWith('sync')) throw argumentError('cb', 'function', given[1]);
    // The other functions throw for a missing callback, or an earlier mistake, before they start any I/O.
    if (at < 1) return ORIGINAL;
    // `read` may omit its buffer, or pass it in an object.
    if (name === 'read' && args.length <= 2 && !ArrayBuffer.isView(args[1])) {
      if (typeof (args[1] ?? null) !== 'object') throw argumentError('options', 'object', args[1]);
      const { buffer = Buffer.alloc(2 ** 14) } = optionsOf(args[1]);
      args.splice(1, 0, buffer);
    }
    // Unlike `readSync`, it accepts a null offset.
    if (name === 'read' && args.length > 3) args[2] ??= 0;
    else if (name === 'read' && optionsOf(args[2]).offset === null)
      args[2] = { ...optionsOf(args[2]), offset: 0 };
    return start(caller, args, (error, result) => {
      if (isTransfer) done(error, result ?? 0, args[1]);
      else if (result === undefined) done(error);
      else done(error, result);
    });
  };
}

function promiseFormOf(name: string): Replacement {
  const start = starterOf(name);
  const writes = name === 'writeFile' || name === 'appendFile';
  return (caller, ...args: unknown[]) => {
    const isStream = writes && typeof args[1] !== 'string' && !ArrayBuffer.isView(args[1]);
    if (isStream || typeof args[0] === 'number' || 'fd' in Object(args[0])) return ORIGINAL;
    const stack = stackFor(caller, name);
    const begin = (): Promise<unknown> => promiseOf((done) => start(caller, args, done, stack));
    return writes ? Promise.resolve().then(begin) : begin();
  };
}

export function replaceFiles(): void {
  replaceFileBinding();
  replaceWatchers();
  const refusals = forEachName(REFUSED, (name) => () => refuse(`fs.${name}`));
  patch(fs, {
    ...refusals,
    opendirSync: (caller, path: string, options?: fs.OpenDirOptions) =>
      openDirectory(
        (action) => promiseOf((done) => later(caller, 'read', action, done)),
        path,
        options,
      ),
    exists: (caller, path: fs.PathLike, done: (isFound: boolean) => void) =>
      typeof done === 'function'
        ? void caller.after(CALL_MS, () => done(fs.existsSync(path)))
        : ORIGINAL,
  });
  patch(fs.realpath, {
    native: callbackFormOf('realpath', starterOf('realpath', fs.realpathSync.native as Call)),
  });
  patch(fs, forEachName(WITH_CALLBACK, callbackFormOf));
  const { open: openHandle } = fs.promises;
  patch(fs.promises, {
    ...refusals,
    ...forEachName(COMPOSITE, promiseFormOf),
    async open(_, ...args: Parameters<typeof openHandle>) {
      const handle = await openHandle(...args);
      const readFile = handle.readFile.bind(handle);
      // Reading a whole file is one event, so its `fstat` takes no time.
      const value = (options: never): unknown => inMode('instant', () => readFile(options));
      return Object.defineProperty(handle, 'readFile', { value, writable: true });
    },
  });
}
