// The `process`, `console` and `globalThis` of one simulated process.

import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import { resolve } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { socketError } from './errors.ts';
import type { SimulatedProcess } from './process.ts';
import { currentProcess, refuse } from './process.ts';

export interface Globals {
  readonly process: NodeJS.Process;
  readonly console: Console;
  readonly global: object;
}

/** Thrown by `process.exit`, to stop the code that called it. */
export const EXIT = Symbol('exit');

const MEGABYTE = 2 ** 20;

/** The members that a simulated process shares with the real one. Clocks are virtual in either. */
const SHARED_MEMBERS =
  `arch platform version versions release config features execPath nextTick hrtime uptime
  getuid geteuid getgid getegid getgroups allowedNodeEnvironmentFlags binding`.split(/\s+/);

const ownGlobals = new WeakMap<SimulatedProcess, Map<PropertyKey, unknown>>();

/** Makes a name that a program assigned to `globalThis` also work as a plain identifier. */
function exposeGlobal(name: PropertyKey): void {
  const variables = (): Map<PropertyKey, unknown> | undefined => {
    const process = currentProcess();
    return process === null ? undefined : ownGlobals.get(process);
  };
  let realValue: unknown;
  Object.defineProperty(globalThis, name, {
    configurable: true,
    get: () => (variables() === undefined ? realValue : variables()?.get(name)),
    set: (value: unknown) => void (variables()?.set(name, value) ?? (realValue = value)),
  });
  exposed.add(name);
}

const exposed = new Set<PropertyKey>();

function createGlobal(owner: SimulatedProcess, initial: object): object {
  const variables = new Map<PropertyKey, unknown>(Object.entries(initial));
  ownGlobals.set(owner, variables);
  const set = (name: PropertyKey, value: unknown): boolean => {
    if (!(name in globalThis)) exposeGlobal(name);
    variables.set(name, value);
    return true;
  };
  const has = (name: PropertyKey): boolean =>
    variables.has(name) || (name in globalThis && !exposed.has(name));
  const get = (name: PropertyKey): unknown =>
    variables.has(name) ? variables.get(name) : Reflect.get(globalThis, name);
  const global = new Proxy(
    {},
    {
      get: (_, name) => get(name),
      set: (_, name, value) => set(name, value),
      has: (_, name) => has(name),
      deleteProperty: (_, name) => variables.delete(name) || true,
      // A property that cannot be changed must also exist on the proxy's target.
      defineProperty: (target, name, property) =>
        set(name, property.get === undefined ? property.value : property.get()) &&
        (property.configurable !== false || Reflect.defineProperty(target, name, property)),
      getOwnPropertyDescriptor: (target, name) =>
        Reflect.getOwnPropertyDescriptor(target, name) ??
        (has(name) ? { value: get(name), writable: true, configurable: true } : undefined),
    },
  );
  variables.set('global', global).set('globalThis', global);
  return global;
}

export interface ProgramSettings {
  readonly argv: string[];
  readonly env: NodeJS.ProcessEnv;
  /** Ends the process. */
  readonly onExit: (code: number) => void;
}

function createOutput(owner: SimulatedProcess, fd: number): Writable {
  const write = (bytes: Buffer, _: string, done: () => void): void => {
    owner.print(fd, bytes.toString());
    done();
  };
  return Object.assign(new Writable({ write }), { fd });
}

const memoryUsage = (): object => ({
  rss: 64 * MEGABYTE,
  heapTotal: 32 * MEGABYTE,
  heapUsed: 16 * MEGABYTE,
  external: 0,
  arrayBuffers: 0,
});
memoryUsage.rss = (): number => 64 * MEGABYTE;

export function createGlobals(
  owner: SimulatedProcess,
  { argv, env, onExit }: ProgramSettings,
): Globals {
  const [stdout, stderr] = [createOutput(owner, 1), createOutput(owner, 2)];
  const emitter = new EventEmitter();
  const exit = (code: unknown = Reflect.get(emitter, 'exitCode')): never => {
    const listeners = emitter.listeners('exit');
    emitter.removeAllListeners('exit');
    for (const listener of listeners) listener(Number(code ?? 0));
    onExit(Number(code ?? 0));
    throw EXIT;
  };
  const own = Object.assign(
    emitter,
    Object.fromEntries(SHARED_MEMBERS.map((name) => [name, Reflect.get(process, name)])),
    {
      [Symbol.toStringTag]: 'process',
      title: 'node',
      argv0: 'node',
      argv,
      execArgv: [],
      env: new Proxy(env, { set: (_, name, value) => Reflect.set(env, name, String(value)) }),
      pid: owner.pid,
      ppid: 1,

      stdout,
      stderr,
      stdin: Readable.from([]),
      exit,
      abort: () => exit(134),
      cwd: () => owner.cwd,
      chdir: (path: string) => void (owner.cwd = resolve(owner.cwd, path)),
      umask: () => 0o022,
      memoryUsage,
      cpuUsage: () => ({ user: 0, system: 0 }),
      constrainedMemory: () => 0,
      setSourceMapsEnabled: () => undefined,
      emitWarning: (warning: unknown) => owner.print(2, `Warning: ${String(warning)}\n`),
      dlopen: () => refuse('a native addon'),
      kill(pid: number, signal: string | number = 'SIGTERM'): boolean {
        if (pid !== owner.pid) throw socketError('ESRCH', 'kill');
        if (signal !== 0) owner.after(0, () => emitter.emit(String(signal), signal) || exit(128));
        return true;
      },
    },
  ) as unknown as NodeJS.Process;
  const console = Object.assign(
    new Console({ stdout, stderr, colorMode: false, ignoreErrors: false }),
    { Console },
  );
  return { process: own, console, global: createGlobal(owner, { process: own, console }) };
}
