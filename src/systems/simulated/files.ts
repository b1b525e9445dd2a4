// Simulates the synchronous, callback and promise forms of `node:fs`. Streams use the callback form.
// An asynchronous call takes effect when it completes, so a crash can come first.

import fs from 'node:fs';
import { createInterface } from 'node:readline';
import { tryOr } from './disk.ts';
import { fileError } from './errors.ts';
import { FILE_CALLS } from './file-calls.ts';
import { FIRST_DESCRIPTOR, bytesOf } from './file-contents.ts';
import { optionsOf } from './file-paths.ts';
import type { Replacement } from './patch.ts';
import { ORIGINAL, forEachName, patch } from './patch.ts';
import type { SimulatedProcess } from './process.ts';
import { CLIENT_MACHINE, refuse } from './process.ts';

type CallName = keyof typeof FILE_CALLS;
type Done = (error: unknown, result?: unknown) => void;

/** The longest durations of a sync and of any other call. */
const SYNC_MS = 2;
const CALL_MS = 0.2;

function call(process: SimulatedProcess, name: CallName, args: readonly unknown[]): unknown {
  // A program can catch the error with which `process.exit` stops it.
  if (process.isDead) throw new Error('the process has exited');
  return (FILE_CALLS[name] as (...all: unknown[]) => unknown)(process, ...args);
}

/** The adapter may use descriptors that it opened before the run, such as its real stdout. */
const isRealDescriptor = ({ machine }: SimulatedProcess, first: unknown): boolean =>
  machine.id === CLIENT_MACHINE && typeof first === 'number' && first < FIRST_DESCRIPTOR;

/** These calls change nothing, so no crash point needs their stack. */
const READS = /^(?:read|[lf]?stat|access|realpath|close)/;

const stackFor = ({ machine }: SimulatedProcess, name: CallName): readonly string[] =>
  (READS.test(name) ? undefined : machine.calls?.stack()) ?? [];

function callLater(
  process: SimulatedProcess,
  name: CallName,
  args: readonly unknown[],
  done: Done,
  stack = stackFor(process, name),
): void {
  const [file, data, options] = args as [unknown, string, never];
  if ((name === 'writeFile' || name === 'appendFile') && typeof file !== 'number') {
    // The file is opened, and possibly emptied, some time before it receives the data.
    const { flag = name === 'writeFile' ? 'w' : 'a', mode, encoding } = optionsOf(options);
    const bytes = bytesOf(data, encoding);
    return callLater(
      process,
      'open',
      [file, flag, mode],
      (openError, descriptor) => {
        if (openError !== null) return done(openError);
        callLater(
          process,
          name,
          [descriptor, bytes, options],
          (error) => {
            process.files.delete(descriptor as number);
            done(error);
          },
          stack,
        );
      },
      stack,
    );
  }
  process.after((0.5 + process.jitter() / 2) * (name.endsWith('sync') ? SYNC_MS : CALL_MS), () => {
    let outcome: Parameters<Done>;
    process.callerStack = stack;
    try {
      outcome = [null, call(process, name, args)];
    } catch (error) {
      outcome = [error];
    }
    process.callerStack = undefined;
    if (!process.isDead) done(...outcome);
  });
}

const promiseOf = (
  process: SimulatedProcess,
  name: CallName,
  args: readonly unknown[],
  stack?: readonly string[],
): Promise<unknown> =>
  new Promise((resolve, reject) =>
    callLater(
      process,
      name,
      args,
      (error, result) => (error === null ? resolve(result) : reject(error as Error)),
      stack,
    ),
  );

/** `read` may omit its buffer, or pass it in an object. Returns the arguments after the descriptor. */
function readArguments([first, ...rest]: readonly unknown[]): unknown[] {
  if (ArrayBuffer.isView(first)) return [first, ...rest];
  return [optionsOf(first as never).buffer ?? Buffer.alloc(2 ** 14), first];
}

const TRANSFERS: Partial<Record<CallName, readonly [count: string, data: string]>> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};

/** Maps each method of a file handle to its call. */
const HANDLE_METHODS = {
  read: 'read',
  readv: 'readv',
  write: 'write',
  writev: 'writev',
  readFile: 'readFile',
  writeFile: 'writeFile',
  appendFile: 'appendFile',
  sync: 'fsync',
  datasync: 'fdatasync',
  stat: 'fstat',
  truncate: 'ftruncate',
  chmod: 'fchmod',
  chown: 'fchown',
  utimes: 'futimes',
} as const satisfies Record<string, CallName>;

function createFileHandle(process: SimulatedProcess, descriptor: number): object {
  const pending = new Set<Promise<unknown>>();
  const methods = Object.entries(HANDLE_METHODS).map(([method, name]) => {
    const invoke = async (...given: unknown[]): Promise<unknown> => {
      const args = name === 'read' ? readArguments(given) : given;
      if (handle.fd < 0) return Promise.reject(fileError('EBADF', name));
      const promise = promiseOf(process, name, [handle.fd, ...args]);
      pending.add(promise);
      const result = await promise.finally(() => pending.delete(promise));
      const [count, data = ''] = TRANSFERS[name] ?? [];
      return count === undefined ? result : { [count]: result, [data]: args[0] };
    };
    return [method, invoke] as const;
  });
  const close = async (): Promise<void> => {
    if (handle.fd < 0) return;
    handle.fd = -1;
    await Promise.allSettled(pending);
    if (process.files.has(descriptor)) await promiseOf(process, 'close', [descriptor]);
  };
  const createReadStream = (options?: object): fs.ReadStream =>
    fs.createReadStream('', { ...options, fd: descriptor });
  const handle = {
    ...Object.fromEntries(methods),
    fd: descriptor,
    close,
    [Symbol.asyncDispose]: close,
    createReadStream,
    createWriteStream: (options?: object) =>
      fs.createWriteStream('', { ...options, fd: descriptor }),
    readLines: (options?: object) =>
      createInterface({ input: createReadStream(options), crlfDelay: Infinity }),
  };
  return handle;
}

async function collect(data: unknown): Promise<unknown> {
  if (typeof data === 'string' || ArrayBuffer.isView(data)) return data;
  const parts: Buffer[] = [];
  for await (const part of data as AsyncIterable<string>) parts.push(Buffer.from(bytesOf(part)));
  return Buffer.concat(parts);
}

function formsOf(name: CallName): Record<'sync' | 'callback' | 'promise', Replacement> {
  return {
    sync: (process, ...args: unknown[]) =>
      isRealDescriptor(process, args[0]) ? ORIGINAL : call(process, name, args),
    callback(process, first: unknown, ...given: unknown[]) {
      if (isRealDescriptor(process, first)) return ORIGINAL;
      const at = given.findLastIndex((argument) => typeof argument === 'function');
      const done = (given[at] ?? (() => undefined)) as (...results: unknown[]) => void;
      const rest = at < 0 ? given : given.slice(0, at);
      const args = name === 'read' ? readArguments(rest) : rest;
      return callLater(process, name, [first, ...args], (error, result) => {
        if (name in TRANSFERS) done(error, result ?? 0, args[0]);
        else if (result === undefined) done(error);
        else done(error, result);
      });
    },
    async promise(process, first: unknown, ...rest: unknown[]) {
      const stack = stackFor(process, name);
      if (name === 'writeFile' || name === 'appendFile') rest[0] = await collect(rest[0]);
      const file = (first as { fd?: number } | null)?.fd ?? first;
      const result = await promiseOf(process, name, [file, ...rest], stack);
      return name === 'open' ? createFileHandle(process, result as number) : result;
    },
  };
}

export function replaceFiles(): void {
  const realpath = formsOf('realpath');
  patch(fs.realpath, { native: realpath.callback });
  patch(fs.realpathSync, { native: realpath.sync });
  for (const name of Object.keys(FILE_CALLS) as CallName[]) {
    const { sync, callback, promise } = formsOf(name);
    patch(fs, { [`${name}Sync`]: sync, [name]: callback });
    patch(fs.promises, { [name]: promise });
  }
  const exists = (process: SimulatedProcess, path: fs.PathLike): boolean =>
    tryOr(false, () => FILE_CALLS.realpath(process, path) !== '');
  const unsupported =
    'watch watchFile cp cpSync opendir opendirSync glob globSync openAsBlob lchown lchownSync lutimes lutimesSync mkdtempDisposable mkdtempDisposableSync';
  const refusals = forEachName(unsupported, (name) => () => refuse(`fs.${name}`));
  patch(fs.promises, refusals);
  patch(fs, {
    ...refusals,
    existsSync: exists,
    exists: (process, path: fs.PathLike, done: (isFound: boolean) => void) =>
      void process.after(CALL_MS, () => done(exists(process, path))),
  });
}
