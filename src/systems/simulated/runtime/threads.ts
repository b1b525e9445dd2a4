// Simulates `node:worker_threads`. A thread has its own modules and globals, and takes turns with the
// other threads between callbacks. It stops and pauses together with its process.

import { EventEmitter, once } from 'node:events';
import { resolve } from 'node:path/posix';
import process from 'node:process';
import workerThreads from 'node:worker_threads';
import { applyTimeZone } from './environment-variables.ts';
import type { Globals } from './globals.ts';
import { createGlobals } from './globals.ts';
import { toPath } from '../fs/host-paths.ts';
import type { Transfer } from './message-ports.ts';
import { Port, cloneFor } from './message-ports.ts';
import { SimulatedProcess, refuse } from '../process.ts';

const STARTUP_MS = 5;
const EXIT_MS = 0.1;

/** The exports that differ between threads. */
export interface ThreadData {
  readonly parentPort: Port | null;
  readonly workerData: unknown;
  readonly threadId: number;
  readonly environmentData: Map<unknown, unknown>;
}

/** Runs a thread's main module. `source` replaces the contents of the file. */
type Run = (
  thread: SimulatedProcess,
  globals: Globals,
  data: ThreadData,
  file: string,
  source?: string,
) => void;

interface Parent {
  readonly owner: SimulatedProcess;
  readonly env: NodeJS.ProcessEnv;
  readonly run: Run;
  readonly environmentData: Map<unknown, unknown>;
}

class SimulatedWorker extends EventEmitter {
  readonly threadId: number;
  readonly #owner: SimulatedProcess;
  readonly #thread: SimulatedProcess;
  readonly #port: Port;
  readonly #resource = { hasRef: true, abandon: (): void => this.#thread.kill() };

  constructor(
    { owner, env, run, environmentData }: Parent,
    script: string | URL,
    options: workerThreads.WorkerOptions = {},
  ) {
    super();
    for (const name of ['stdin', 'stdout', 'stderr'] as const)
      if (options[name]) refuse(`the option ${name} of a worker thread`);
    if (options.execArgv?.length) refuse('the option execArgv of a worker thread');
    const source = options.eval ? String(script) : undefined;
    const file = options.eval
      ? resolve('[worker eval].cjs')
      : typeof script === 'string'
        ? resolve(toPath(script))
        : toPath(script);
    const thread = new SimulatedProcess(owner.environment, owner.machine, owner.main);
    const { port1, port2: parentPort } = Port.pair(owner, thread);
    this.#owner = owner;
    this.#thread = thread;
    this.#port = port1;
    this.threadId = ++owner.main.threads;
    const workerData = cloneFor(thread, options.workerData, options.transferList).message;
    port1.on('message', (message) => this.emit('message', message)).unref();
    owner.resources.add(this.#resource);
    thread.print = owner.print;
    thread.cwd = owner.cwd;
    thread.crash = owner.crash;
    thread.argv = [process.execPath, file, ...(options.argv ?? []).map(String)];
    const globals = createGlobals(thread, {
      argv: thread.argv,
      env: typeof options.env === 'symbol' ? env : { ...(options.env ?? env) },
      onExit: (code) => this.#end(code),
      onFatal: (error) => {
        owner.after(EXIT_MS, () => this.emit('error', error));
        this.#end(1);
      },
    });
    const { world } = owner;
    owner.machine.calls?.unobserved.add(
      'races on shared memory inside the callbacks of worker threads',
    );
    thread.onEvent = () => {
      applyTimeZone(thread);
      world.schedule(world.nowMs, null, () => {
        if (thread.isIdle) thread.after(0, () => thread.isIdle && globals.process.exit());
      });
    };
    const data = {
      parentPort,
      workerData,
      threadId: this.threadId,
      environmentData: new Map(environmentData),
    };
    owner.after(STARTUP_MS, () => this.emit('online'));
    world.schedule(world.nowMs + STARTUP_MS, thread, () =>
      run(thread, globals, data, file, source),
    );
  }

  #end(code: number): void {
    if (!this.#owner.resources.delete(this.#resource)) return;
    this.#thread.kill();
    this.#owner.after(EXIT_MS, () => this.emit('exit', code));
  }

  postMessage(value: unknown, transfer?: Transfer): void {
    this.#port.postMessage(value, transfer);
  }

  async terminate(): Promise<unknown> {
    if (this.#thread.isDead) return undefined;
    this.#end(1);
    return (await once(this, 'exit'))[0];
  }

  ref(): void {
    this.#resource.hasRef = true;
  }

  unref(): void {
    this.#resource.hasRef = false;
  }
}

for (const name of Object.getOwnPropertyNames(workerThreads.Worker.prototype))
  if (!(name in SimulatedWorker.prototype))
    Object.defineProperty(SimulatedWorker.prototype, name, {
      get: () => refuse(`${name} of a worker thread`),
    });

/** Returns the exports of `node:worker_threads`. The main thread has no `data`. */
export function threadExports(
  owner: SimulatedProcess,
  { process: { env } }: Globals,
  run: Run,
  data?: ThreadData,
): object {
  const { environmentData = new Map(), parentPort = null, threadId = 0 } = data ?? {};
  return {
    ...workerThreads,
    isMainThread: data === undefined,
    workerData: data === undefined ? null : data.workerData,
    parentPort,
    threadId,
    MessagePort: Port,
    getEnvironmentData: (key: unknown): unknown => environmentData.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void environmentData.set(key, value),
    Worker: class Worker extends SimulatedWorker {
      constructor(script: string | URL, options?: workerThreads.WorkerOptions) {
        super({ owner, env, run, environmentData }, script, options);
      }
    },
  };
}
