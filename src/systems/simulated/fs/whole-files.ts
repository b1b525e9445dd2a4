// Splits the asynchronous `readFile`, `writeFile` and `appendFile` into the calls that Node.js makes.
// Node.js looks at an abort signal only between those calls. Its own functions cannot run here, because
// recent versions pass the path to a native job that cannot be replaced.

import fs from 'node:fs';
import { bindingOf } from '../runtime/bindings.ts';
import { afterPoolQueue, threadPoolOf } from '../runtime/thread-pool.ts';
import { bytesOf } from './contents.ts';
import { tryOr } from './disk.ts';
import type { Caller, Path } from './paths.ts';
import { locate, optionsOf } from './paths.ts';
import type { Done } from './requests.ts';
import { abortErrorOf, later, onThread, stackFor } from './requests.ts';

type File = Path | number;
type Options = Readonly<Record<string, unknown>>;

/** Node.js reads this much with one call. Its promise forms also write at most this much. */
const CHUNK_BYTES = 512 * 1024;

/** Node.js throws for a larger file. */
const READ_BYTES_MAX = 2 ** 31 - 1;

let hasWriteJobs: boolean | undefined;

/** Closing takes no time, but has to wait for a thread. */
const closingFirst =
  (caller: Caller, descriptor: number, done: Done): Done =>
  (...outcome) =>
    afterPoolQueue(caller, () => {
      caller.main.files.delete(descriptor);
      done(...outcome);
    });

interface Write {
  readonly caller: Caller;
  readonly stack: readonly string[];
  readonly bytes: Buffer;
  readonly chunkBytes: number;
  readonly options: Options;
  readonly request: typeof later;
}

function writeFrom(write: Write, descriptor: number, offset: number, done: Done): void {
  const { caller, stack, bytes, chunkBytes, options, request } = write;
  const aborted = abortErrorOf(options.signal);
  if (aborted !== null) return done(aborted);
  const details = { stack, args: [descriptor] };
  const chunk = bytes.subarray(offset, offset + chunkBytes);
  const next: Done = (error) => {
    if (error !== null) done(error);
    else if (offset + chunk.length < bytes.length)
      writeFrom(write, descriptor, offset + chunk.length, done);
    else if (options.flush !== true) done(null);
    else request(caller, 'fsync', () => fs.fsyncSync(descriptor), done, details);
  };
  request(caller, 'write', () => fs.writeFileSync(descriptor, chunk), next, details);
}

/** The file is opened, and possibly emptied, some time before it receives the data. */
function openFor(write: Write, path: Path, done: Done, use: (descriptor: number) => void): void {
  const { caller, stack, options, request } = write;
  request(
    caller,
    'open',
    () => fs.openSync(path, options.flag as string, options.mode as number),
    (error, descriptor) => (error === null ? use(descriptor as number) : done(error)),
    { stack, args: [path, options.flag] },
  );
}

/** Recent versions of Node.js open, write and close on one thread, and report an abort only afterward. */
function writeInOneJob(given: Write, path: Path, done: Done): void {
  const { caller, options } = given;
  const write = { ...given, options: { ...options, signal: null }, request: onThread };
  threadPoolOf(caller).submit(caller, (release) => {
    const finish: Done = (error) => {
      release();
      done(error ?? abortErrorOf(options.signal));
    };
    openFor(write, path, finish, (descriptor) =>
      writeFrom(write, descriptor, 0, (error) => {
        caller.main.files.delete(descriptor);
        finish(error);
      }),
    );
  });
}

/** The arguments must be valid. */
export function writeWholeFile(
  caller: Caller,
  name: string,
  [file, data, given]: readonly unknown[],
  done: Done,
  isPromise: boolean,
): void {
  const flag = optionsOf(given).flag || (name === 'writeFile' ? 'w' : 'a');
  const { encoding, mode, flush, signal } = optionsOf(given);
  const write: Write = {
    caller,
    stack: stackFor(caller, name),
    bytes: bytesOf(data as string, encoding),
    chunkBytes: isPromise ? CHUNK_BYTES : Infinity,
    options: { flag, mode, flush, signal },
    request: later,
  };
  const aborted = abortErrorOf(signal);
  if (aborted !== null) return done(aborted);
  if (typeof file === 'number') return writeFrom(write, file, 0, done);
  hasWriteJobs ??= 'WriteFileJob' in bindingOf<object>('fs');
  if (hasWriteJobs && flush !== true && write.bytes.length <= write.chunkBytes)
    return writeInOneJob(write, file as Path, done);
  openFor(write, file as Path, done, (descriptor) =>
    writeFrom(write, descriptor, 0, closingFirst(caller, descriptor, done)),
  );
}

const sizeOf = (caller: Caller, file: File): number =>
  (typeof file === 'number'
    ? caller.main.files.get(file)
    : tryOr(undefined, () => locate(caller, file, ''))
  )?.inode?.content.size ?? 0;

/** Another call can change the file between two chunks. */
function readChunks(
  caller: Caller,
  descriptor: number,
  { signal, encoding }: Options,
  done: Done,
): void {
  const bytes = Buffer.alloc(sizeOf(caller, descriptor));
  const readFrom = (offset: number): void => {
    const aborted = abortErrorOf(signal);
    if (aborted !== null) return done(aborted);
    const chunk = bytes.subarray(offset, offset + CHUNK_BYTES);
    const next: Done = (error, count) => {
      if (error !== null) return done(error);
      const end = offset + Number(count);
      if (end > offset && end < bytes.length) return readFrom(end);
      const all = bytes.subarray(0, end);
      done(null, encoding && encoding !== 'buffer' ? all.toString(encoding as never) : all);
    };
    later(caller, 'read', () => fs.readSync(descriptor, chunk), next);
  };
  readFrom(0);
}

/** The arguments must be valid. A file of at most one chunk is read in one event. */
export function readWholeFile(caller: Caller, args: readonly unknown[], done: Done): void {
  const file = args[0] as File;
  const options = optionsOf(args[1]);
  const aborted = abortErrorOf(options.signal);
  if (aborted !== null) return done(aborted);
  const begin = (): unknown => {
    const size = sizeOf(caller, file);
    if (size <= CHUNK_BYTES || size > READ_BYTES_MAX || options.buffer !== undefined)
      return fs.readFileSync(file, args[1] as never);
    return typeof file === 'number' ? file : fs.openSync(file, (options.flag || 'r') as string);
  };
  later(caller, 'readFile', begin, (error, result) => {
    if (typeof result === 'number')
      return readChunks(
        caller,
        result,
        options,
        result === file ? done : closingFirst(caller, result, done),
      );
    const failure = error ?? abortErrorOf(options.signal);
    if (failure === null) done(null, result);
    else done(failure);
  });
}
