// The `process`, `console` and `globalThis` of one simulated process.

import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import { resolve } from 'node:path/posix';
import process from 'node:process';
import { Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { loadAddon } from '../loader/addons.ts';
import { refusingExports } from '../loader/builtins.ts';
import { createEnv, watchEnvReplacement } from './environment-variables.ts';
import type { EndingHandlers } from './endings.ts';
import { createEndings } from './endings.ts';
import { createGlobalObject } from './global-object.ts';
import { HEAP_BYTES } from './heap.ts';
import { convertIfPath } from '../fs/host-paths.ts';
import { LINUX_PROCESS } from './linux.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import fs from 'node:fs';
import { parseEnv } from 'node:util';
import { outside } from '../world.ts';
import { bindingOf } from './bindings.ts';
import { watchObject } from './watched-objects.ts';

export interface Globals {
  readonly process: NodeJS.Process;
  readonly console: Console;
  readonly global: object;
}

const MEGABYTE = 2 ** 20;

/** The members that a simulated process shares with the real one. Clocks are virtual in either. */
const SHARED_MEMBERS =
  `arch version versions release config features execPath nextTick hrtime uptime
  getuid geteuid getgid getegid getgroups allowedNodeEnvironmentFlags debugPort ref unref hasUncaughtExceptionCaptureCallback`.split(
    /\s+/,
  );

export interface ProgramSettings extends EndingHandlers {
  readonly argv: string[];
  readonly env: NodeJS.ProcessEnv;
}

function createOutput(owner: SimulatedProcess, fd: number): Writable {
  // A character may be split between two writes.
  const decoder = new StringDecoder();
  const write = (bytes: Buffer, _: string, done: () => void): void => {
    owner.print(fd, decoder.write(bytes));
    done();
  };
  return Object.assign(new Writable({ write }), { fd });
}

const memoryUsage = (): object => ({
  rss: 64 * MEGABYTE,
  heapTotal: HEAP_BYTES.total,
  heapUsed: HEAP_BYTES.used,
  external: 0,
  arrayBuffers: 0,
});
memoryUsage.rss = (): number => 64 * MEGABYTE;

/** A process that `fork` did not start lacks these functions. */
const ABSENT = /^(?:send|_send|disconnect|_disconnect)$/;

/** Libraries read the report to detect the C library. */
let report: object | undefined;

/** The members that describe a machine without load. */
const MEASUREMENTS = {
  memoryUsage,
  cpuUsage: () => ({ user: 0, system: 0 }),
  resourceUsage: () =>
    Object.fromEntries(Object.keys(process.resourceUsage()).map((name) => [name, 0])),
  constrainedMemory: () => 0,
  availableMemory: () => 2 ** 32,
  getActiveResourcesInfo: () => [],
  _getActiveHandles: () => [],
  _getActiveRequests: () => [],
  setSourceMapsEnabled: () => undefined,
};

function getReport(): object {
  const { excludeNetwork } = Object(process.report);
  // The network section makes reverse DNS queries.
  Object.assign(process.report, { excludeNetwork: true });
  report ??= outside(() => process.report.getReport());
  Object.assign(process.report, { excludeNetwork });
  return structuredClone(report);
}

function sharedBinding(name: string): object {
  const binding = bindingOf<object>(name);
  watchObject(`process.binding('${name}')`, () => binding);
  return binding;
}

/** Returns the members of `process` that do not depend on the program. Any other function is refused. */
function commonMembers(): object {
  watchObject('process', () =>
    Object.fromEntries(SHARED_MEMBERS.map((name) => [name, Reflect.get(process, name)])),
  );
  watchObject('process measurements', () => MEASUREMENTS);
  const functions = Object.keys(process).filter(
    (name) =>
      typeof Object.getOwnPropertyDescriptor(process, name)?.value === 'function' &&
      !ABSENT.test(name) &&
      !(name in EventEmitter.prototype),
  );
  return {
    ...Object.fromEntries(functions.map((name) => [name, () => refuse(`process.${name}`)])),
    ...Object.fromEntries(SHARED_MEMBERS.map((name) => [name, Reflect.get(process, name)])),
    ...LINUX_PROCESS,
    ...MEASUREMENTS,
    report: { getReport, writeReport: () => refuse('process.report.writeReport') },
    binding: (name: string): unknown =>
      /^(?:buffer|config|constants|natives|util|uv)$/.test(name)
        ? outside(() => sharedBinding(name))
        : refusingExports((member) => `process.binding('${name}').${member}`),
  };
}

const createEmitWarning =
  (owner: SimulatedProcess, events: EventEmitter) =>
  (cause: string | Error, options?: string | NodeJS.EmitWarningOptions, code?: string): void => {
    const { type: name = 'Warning', ...details } =
      typeof options === 'string' ? { type: options, code } : { ...options };
    const warning =
      typeof cause === 'string' ? Object.assign(new Error(cause), { name }, details) : cause;
    owner.print(2, `${String(warning)}\n`);
    process.nextTick(() => events.emit('warning', warning));
  };

export function createGlobals(
  owner: SimulatedProcess,
  { argv, env, ...handlers }: ProgramSettings,
): Globals {
  const stdout = createOutput(owner, 1);
  const stderr = createOutput(owner, 2);
  const emitter = new EventEmitter();
  const own: NodeJS.Process = Object.assign(emitter, commonMembers(), {
    [Symbol.toStringTag]: 'process',
    title: 'node',
    argv0: 'node',
    argv,
    execArgv: [],
    env: createEnv(owner, env),
    pid: owner.main.pid,
    ppid: 1,
    stdout,
    stderr,
    stdin: Readable.from([]),
    ...createEndings(owner, emitter, handlers),
    umask(mask: number | string = owner.main.umask): number {
      const previous = owner.main.umask;
      owner.main.umask = (typeof mask === 'string' ? Number.parseInt(mask, 8) : mask) & 0o777;
      return previous;
    },
    cwd: () => owner.cwd,
    chdir: (path: string) => void (owner.cwd = resolve(owner.cwd, convertIfPath(path))),
    loadEnvFile: (path = '.env') =>
      void Object.assign(own.env, parseEnv(fs.readFileSync(path, 'utf8')), { ...env }),
    emitWarning: createEmitWarning(owner, emitter),
    dlopen: (module: { exports: unknown }, file: string) =>
      void (module.exports = loadAddon(owner, file)),
  }) as unknown as NodeJS.Process;
  watchEnvReplacement(own);
  const console = Object.assign(
    new Console({ stdout, stderr, colorMode: false, ignoreErrors: false }),
    { Console },
  );
  return {
    process: own,
    console,
    global: createGlobalObject(owner, { process: own, console }, true),
  };
}
