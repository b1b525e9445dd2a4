/**
 * Schedules the asynchronous file operations in listed directories, and waits for all others. It
 * replaces the native functions behind `node:fs`, so it also reaches the functions that a library
 * saved on import, and the single steps of `readFile` and `writeFile`.
 */

import { fstatSync, realpathSync } from 'node:fs';
import { types } from 'node:util';
import type { Access } from '../engine/pending-event.ts';
import { findFile, nameWithin } from '../engine/platform.ts';
import type { Replacements } from '../engine/replacements.ts';
import type { Method } from '../engine/values.ts';
import { currentWorld, outsideSimulation } from '../engine/world.ts';
import type { Host } from './host.ts';
import { isFenced } from '../../wire/sender.ts';
import type { DirectorySettings } from './options.ts';

/** Starts an operation, which calls `done` with an error or null, followed by its results. */
type Start = (done: Method) => void;

interface Target {
  readonly service: DirectorySettings;
  readonly name: string;
}

/** For each native function, its name in reports and the number of leading arguments that are paths. */
const OPERATIONS: Readonly<Record<string, readonly [label: string, paths: number]>> = {
  ...Object.fromEntries(
    'access open read ftruncate rmdir mkdir mkdtemp readdir stat lstat readlink unlink chmod utimes futimes lutimes'
      .split(' ')
      .map((name) => [name, [name, 1]]),
  ),
  ...Object.fromEntries(['rename', 'link', 'symlink', 'copyFile'].map((name) => [name, [name, 2]])),
  ...Object.fromEntries(
    ['writeBuffer', 'writeBuffers', 'writeString'].map((name) => [name, ['write', 1]]),
  ),
  openFileHandle: ['open', 1],
  readBuffers: ['read', 1],
  // The order of these operations does not matter to other clients, so they are only waited for.
  ...Object.fromEntries(
    'close fstat fsync fdatasync realpath statfs fchmod chown fchown lchown readdirRecursive'
      .split(' ')
      .map((name) => [name, [name, 0]]),
  ),
};

/** Recent versions of Node read or write a small file in one native job. */
const JOBS = { ReadFileJob: 'readFile', WriteFileJob: 'writeFile' } as const;

const WRITE_FLAGS = 0b11;

/** Describes a request's data, or with an argument, its result. */
type Describe = (result?: unknown) => string;

const PREVIEW_BYTES = 400;

function preview(data: unknown, offset = 0, length = PREVIEW_BYTES): string {
  if (typeof data === 'string') return data.slice(0, PREVIEW_BYTES);
  if (!types.isArrayBufferView(data)) return '';
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  return bytes.toString('utf8', offset, offset + Math.min(length, PREVIEW_BYTES)) || 'nothing';
}

const describeJob: Describe = (result) => (result === undefined ? '' : preview(result) || 'OK');

function realPath(path: string): string {
  try {
    return outsideSimulation(() => realpathSync.native(path));
  } catch {
    return path;
  }
}

function accessOf(label: string, targets: readonly Target[], details: string): Access {
  const names = /dir|^rm/.test(label) ? ['*'] : targets.map(({ name }) => name);
  const isRead = /^(read|\w?stat|access)/.test(label) || (label === 'open' && details === '');
  return isRead ? { reads: names, writes: [] } : { reads: [], writes: names };
}

export class Files {
  /** The number of operations in progress. */
  runningCount = 0;
  readonly #host: Host;
  readonly #directories: readonly DirectorySettings[];
  readonly #descriptors = new Map<unknown, Target>();
  /** The files that were opened outside a run, by device, inode and creation time. */
  readonly #openFiles = new Map<string, Target | undefined>();

  constructor(host: Host, directories: readonly DirectorySettings[]) {
    this.#host = host;
    this.#directories = directories;
  }

  install(replacements: Replacements): void {
    const files = this;
    const binding = (Reflect.get(process, 'binding') as Method)('fs') as Record<string, Method>;
    for (const name of Object.keys(OPERATIONS).filter((key) => key in binding))
      replacements.replace(
        binding,
        name,
        (native) =>
          (...args) =>
            this.#call(binding, native, name, args),
      );
    for (const [name, label] of Object.entries(JOBS).filter(([key]) => key in binding)) {
      const prototype = binding[name]?.prototype as { run: Method };
      replacements.replace(
        prototype,
        'run',
        (native) =>
          function (this: { ondone: Method }, path) {
            if (currentWorld() === undefined) return native.call(this, path);
            const start: Start = (done) => {
              this.ondone = done;
              const error = native.call(this, path);
              if (error !== undefined) done(error);
            };
            return files.#schedule(label, [path], describeJob, start, this.ondone.bind(this));
          },
      );
    }
  }

  #call(binding: Record<string, unknown>, native: Method, name: string, args: unknown[]): unknown {
    const request = args.find(
      (arg): arg is { oncomplete: Method } => arg instanceof (binding['FSReqCallback'] as Method),
    );
    const usesPromise = args.includes(binding['kUsePromises']);
    const call = (): unknown => Reflect.apply(native, binding, args);
    if (name === 'close') this.#descriptors.delete(args[0]);
    if (currentWorld() === undefined) return call();
    const [label = name, pathCount = 0] = OPERATIONS[name] ?? [];
    const remember = (result: unknown): unknown => {
      if (label !== 'open') return result;
      const descriptor = typeof result === 'number' ? result : Reflect.get(Object(result), 'fd');
      const target = this.#targetOf(args[0]);
      if (target === undefined) this.#descriptors.delete(descriptor);
      else this.#descriptors.set(descriptor, target);
      return result;
    };
    if (request === undefined && !usesPromise) return remember(call());
    const [, data, offset] = args;
    const isWriting = label === 'open' && (Number(data) & WRITE_FLAGS) !== 0;
    const describe: Describe = (result) => {
      if (label === 'read' && result !== undefined)
        return preview(data, Number(offset), Number(result));
      if (result !== undefined) return 'OK';
      return label === 'write' ? preview(data) : isWriting ? 'for writing' : '';
    };
    const schedule = (start: Start, finish: Method): void =>
      this.#schedule(label, args.slice(0, pathCount), describe, start, (error, ...results) => {
        if (!error) remember(results[0]);
        return finish(error, ...results);
      });
    if (request === undefined)
      return new Promise((fulfill, reject) =>
        schedule(
          (done) => void (call() as Promise<unknown>).then((result) => done(null, result), done),
          (error, result) => (error ? reject(error) : fulfill(result)),
        ),
      );
    return schedule((done) => {
      request.oncomplete = done;
      call();
    }, request.oncomplete.bind(request));
  }

  #targetOf(pathOrDescriptor: unknown): Target | undefined {
    if (this.#directories.length === 0) return undefined;
    if (typeof pathOrDescriptor === 'number')
      return this.#descriptors.get(pathOrDescriptor) ?? this.#findOpenFile(pathOrDescriptor);
    for (const service of this.#directories) {
      // Libraries resolve symbolic links, such as the temporary directory on macOS.
      for (const root of [service.path, realPath(service.path)]) {
        const name = nameWithin(root, String(pathOrDescriptor));
        if (name !== null) return { service, name };
      }
    }
    return undefined;
  }

  #findOpenFile(descriptor: number): Target | undefined {
    try {
      const file = fstatSync(descriptor, { bigint: true });
      const id = `${file.dev} ${file.ino} ${file.birthtimeNs}`;
      if (file.isFile() && !this.#openFiles.has(id)) {
        const [found] = this.#directories.flatMap(
          ({ path }) => findFile(realPath(path), file) ?? [],
        );
        this.#openFiles.set(id, found === undefined ? undefined : this.#targetOf(found));
      }
      return this.#openFiles.get(id);
    } catch {
      // The operation itself reports an invalid descriptor.
      return undefined;
    }
  }

  #schedule(
    label: string,
    paths: readonly unknown[],
    describe: Describe,
    start: Start,
    finish: Method,
  ): void {
    const host = this.#host;
    const targets = paths.flatMap((path) => this.#targetOf(path) ?? []);
    const service = targets[0]?.service;
    if (service === undefined) return this.#execute(start, finish);
    const origin = host.captureOrigin();
    const respond: Method = (error, ...results) => {
      // Node reuses one array for the results of all `stat` calls.
      const copies = results.map((result) =>
        types.isFloat64Array(result) || types.isBigInt64Array(result) ? result.slice() : result,
      );
      const success = error ? '' : describe(results[0] ?? null);
      const text = `⇒ ${error ? String(Reflect.get(Object(error), 'code')) : success}`;
      const fire = (): void => void origin.run(() => finish(error, ...copies));
      host.offer({
        service,
        origin,
        kind: 'answer',
        label: `${label}=`,
        describe: () => [text],
        fire,
      });
    };
    const text = `${label} ${targets.map(({ name }) => name).join(' ')} ${describe()}`;
    const fire = (): void => {
      if (isFenced(origin) && label !== 'close')
        respond(Object.assign(new Error('the instance crashed'), { code: 'EIO' }));
      else this.#execute(start, respond);
    };
    host.offer({
      service,
      origin,
      kind: 'question',
      label: `${label}?`,
      access: accessOf(label, targets, describe()),
      describe: () => [text],
      fire,
    });
  }

  #execute(start: Start, finish: Method): void {
    this.runningCount++;
    const done: Method = (...results) => {
      this.runningCount--;
      this.#host.wake();
      return finish(...results);
    };
    try {
      start(done);
    } catch (error) {
      done(error);
    }
  }
}
