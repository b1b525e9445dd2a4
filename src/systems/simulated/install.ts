// Redirects Node's APIs for simulated processes, and refuses those that cannot be simulated.

import asyncHooks from 'node:async_hooks';
import childProcess from 'node:child_process';
import cluster from 'node:cluster';
import crypto from 'node:crypto';
import dgram from 'node:dgram';
import http2 from 'node:http2';
import https from 'node:https';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import tls from 'node:tls';
import workerThreads from 'node:worker_threads';
import { simulatedFetch } from './fetch.ts';
import { replaceFiles } from './files.ts';
import { replaceCompression, replaceInternalTimers } from './internals.ts';
import { ORIGINAL, forEachName, patch } from './patch.ts';
import type { SimulatedProcess } from './process.ts';
import { currentProcess, refuse } from './process.ts';
import { interfacesOf, replaceSockets } from './sockets.ts';
import { UdpSocket } from './udp.ts';

/** The time that a job of the thread pool takes. */
const JOB_MS = 0.2;

const REFUSALS: readonly (readonly [
  owner: object,
  names: string,
  what: (name: string) => string,
])[] = [
  [
    childProcess,
    'spawn fork exec execFile spawnSync execSync execFileSync',
    (name) => `a child process (${name})`,
  ],
  [cluster, 'fork', () => 'a child process (cluster.fork)'],
  [workerThreads, 'Worker', () => 'a worker thread'],
  [tls, 'connect createServer', () => 'TLS'],
  [https, 'createServer request get', () => 'HTTPS'],
  [http2, 'connect createServer createSecureServer', () => 'HTTP/2'],
  [globalThis, 'WebSocket', () => 'the global WebSocket (the `ws` package works)'],
  [globalThis, 'MessageChannel BroadcastChannel', (name) => `a ${name}`],
  [workerThreads, 'MessageChannel BroadcastChannel', (name) => `a ${name}`],
  [
    Object.getPrototypeOf(crypto.subtle) as object,
    'encrypt decrypt sign verify generateKey deriveBits deriveKey wrapKey unwrapKey',
    (name) => `crypto.subtle.${name}`,
  ],
];

/** Makes each function call its synchronous form in a later event, instead of using the thread pool. */
function withoutThreadPool(
  owner: object,
  names: string,
  syncName = (name: string) => `${name}Sync`,
): void {
  const replace =
    (name: string) =>
    (process: SimulatedProcess, ...args: unknown[]) => {
      if (typeof args.at(-1) !== 'function') return ORIGINAL;
      const done = args.pop() as (error: unknown, ...results: unknown[]) => void;
      return void process.after(JOB_MS, () => {
        let result: unknown;
        try {
          result = Reflect.apply(Reflect.get(owner, syncName(name)) as () => unknown, owner, args);
        } catch (error) {
          return done(error);
        }
        done(null, ...(name === 'generateKeyPair' ? Object.values(result as object) : [result]));
      });
    };
  patch(owner, forEachName(names, replace));
}

const later = <T>(process: SimulatedProcess, compute: () => T): Promise<T> =>
  new Promise<void>((done) => process.after(JOB_MS, done)).then(compute);

function replaceBackgroundWork(): void {
  replaceCompression(JOB_MS);
  withoutThreadPool(crypto, 'pbkdf2 scrypt hkdf randomFill generateKeyPair generateKey');
  withoutThreadPool(crypto, 'sign verify', (name) => name);
  patch(Object.getPrototypeOf(crypto.subtle) as object, {
    digest: (process, algorithm: string | { name: string }, data: ArrayBuffer | Uint8Array) =>
      later(process, () => {
        const hash = crypto.createHash(
          (typeof algorithm === 'string' ? algorithm : algorithm.name).replace('-', ''),
        );
        return new Uint8Array(
          hash.update(ArrayBuffer.isView(data) ? data : new Uint8Array(data)).digest(),
        ).buffer;
      }),
  });
  const wasm = Reflect.get(globalThis, 'WebAssembly') as Record<
    'Module' | 'Instance',
    new (...args: unknown[]) => object
  >;
  patch(wasm, {
    compile: (process, bytes: unknown) => later(process, () => new wasm.Module(bytes)),
    instantiate: (process, source: unknown, imports: unknown) =>
      later(process, () => {
        if (source instanceof wasm.Module) return new wasm.Instance(source, imports);
        const module = new wasm.Module(source);
        return { module, instance: new wasm.Instance(module, imports) };
      }),
  });
}

/** Replaces Node.js state that would outlive a run or differ between runs. */
function replaceSharedState(): void {
  patch(AbortSignal, {
    any(_, signals: Iterable<AbortSignal>) {
      const controller = new AbortController();
      for (const signal of signals) {
        if (signal.aborted) controller.abort(signal.reason);
        else
          signal.addEventListener('abort', () => controller.abort(signal.reason), {
            signal: controller.signal,
          });
      }
      return controller.signal;
    },
  });
  const storages = new WeakSet<object>();
  function disableAfterRun(
    this: asyncHooks.AsyncLocalStorage<unknown>,
    { world }: SimulatedProcess,
  ): symbol {
    if (!storages.has(this))
      world.cleanups.push(
        () => storages.delete(this),
        () => this.disable(),
      );
    storages.add(this);
    return ORIGINAL;
  }
  patch(asyncHooks.AsyncLocalStorage.prototype, {
    run: disableAfterRun,
    enterWith: disableAfterRun,
  });
  patch(os, {
    hostname: ({ machine }) => machine.name,
    networkInterfaces: interfacesOf,
    uptime: ({ world }) => Math.floor(world.nowMs / 1000),
    loadavg: () => [0, 0, 0],
    freemem: () => 2 ** 32,
    totalmem: () => 2 ** 33,
    availableParallelism: () => 2,
    cpus: () =>
      [0, 1].map(() => ({
        model: 'simulated',
        speed: 1000,
        times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 },
      })),
  });
  // Node's own modules, such as `path` and `util.parseArgs`, read these from the real `process`.
  patch(process, { cwd: ({ cwd }) => cwd });
  let realArgv = process.argv;
  Object.defineProperty(process, 'argv', {
    configurable: true,
    enumerable: true,
    get: () => currentProcess()?.argv ?? realArgv,
    set: (argv: string[]) => void (realArgv = argv),
  });
}

let isInstalled = false;

/** Installs the replacements once. Outside a simulated process, they call the original functions. */
export function installReplacements(): void {
  if (isInstalled) return;
  isInstalled = true;
  // Node.js loads its `fetch` classes on first use, which would add events to the first run.
  void new Headers();
  for (const [owner, names, what] of REFUSALS)
    patch(
      owner,
      forEachName(names, (name) => () => refuse(what(name))),
    );
  replaceFiles();
  replaceSockets();
  replaceInternalTimers();
  replaceBackgroundWork();
  replaceSharedState();
  patch(globalThis, {
    fetch: (_, input: string, init?: RequestInit) => simulatedFetch(input, init),
  });
  patch(dgram, {
    createSocket: (process, _: unknown, onMessage?: () => void) =>
      new UdpSocket(process, onMessage),
  });
  syncBuiltinESMExports();
}

/**
 * Passes the uncaught errors of simulated processes to those processes, instead of to the real
 * listeners. Returns a function that undoes this.
 */
export function captureUncaughtErrors(): () => void {
  const own = Object.getOwnPropertyDescriptor(process, 'emit');
  const emit = process.emit.bind(process) as (...args: unknown[]) => boolean;
  const routed = (event: string, ...args: unknown[]): boolean => {
    const current = currentProcess();
    if (current === null || !/^(?:uncaughtException|unhandledRejection)/.test(event))
      return emit(event, ...args);
    if (event === 'unhandledRejection') current.onUncaught(args[0], args[1] as Promise<unknown>);
    else if (event === 'uncaughtException') {
      current.world.finishTicksFirst();
      current.onUncaught(args[0]);
    }
    return true;
  };
  Object.defineProperty(process, 'emit', { value: routed, configurable: true, writable: true });
  return () =>
    void (own === undefined
      ? Reflect.deleteProperty(process, 'emit')
      : Object.defineProperty(process, 'emit', own));
}

/** The kinds of asynchronous resources that reach the operating system. */
const REAL_RESOURCE =
  /^(?:Timeout|Immediate|WORKER|FSREQ\w+|FILEHANDLE\w*|STATWATCHER|MESSAGEPORT|(?!WRITE)\w+WRAP)$/;

/** Refuses real timers and I/O that the replacements missed. This is slow. Returns a function that stops it. */
export function auditRealWork(): () => void {
  const hook = asyncHooks.createHook({
    init(_, type) {
      const current = currentProcess();
      if (current === null || !REAL_RESOURCE.test(type)) return;
      try {
        refuse(/Timeout|Immediate/.test(type) ? 'a real timer' : `real I/O (${type})`);
      } catch {
        // The run has recorded the refusal, and an error in a hook would end linlab.
      }
    },
  });
  hook.enable();
  return () => void hook.disable();
}
