// Keeps the real nodes that confirm a simulated finding, and the callbacks of their definition, within
// their cluster's directory and ports. They may take paths that no simulated run took, so each call is checked.

import { AsyncLocalStorage } from 'node:async_hooks';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OUTSIDE_FILES } from '../../lab/run/confinement.ts';
import type { RunningSystem } from '../../lab/run/system.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Attention, WatchOptions } from '../../lab/run/watch.ts';
import type { FaultTools, ProcessDefinition } from '../server/definition.ts';
import type { Boundary } from '../server/write-guard.ts';
import { GUARD_PRELOAD, writeGuard } from '../server/write-guard.ts';

type Callback = (...args: unknown[]) => unknown;

const isPlain = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' &&
  value !== null &&
  Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;

const withGuard = (nodeOptions = ''): string =>
  `--require ${JSON.stringify(GUARD_PRELOAD)} ${nodeOptions}`;

/** The `env` of a node replaces the inherited NODE_OPTIONS, which load the guard. */
const keepingGuard = (env: unknown): unknown =>
  isPlain(env) && 'NODE_OPTIONS' in env
    ? { ...env, NODE_OPTIONS: withGuard(String(env['NODE_OPTIONS'])) }
    : env;

export class Confinement {
  readonly #optionalAddons: readonly string[];
  readonly #adapter = new AsyncLocalStorage<Boundary | undefined>();
  readonly #refused = new AbortController();
  /** The promises that the callbacks have returned, until they settle. */
  readonly #pending = new Set<Promise<unknown>>();
  /** The directory of the latest cluster. */
  #directory = '';
  #hasNamespaces = false;
  #refusal: string | null = null;

  /** `optionalAddons` lists the native addons that the program ran without in the simulator. */
  constructor(optionalAddons: readonly string[]) {
    this.#optionalAddons = optionalAddons;
  }

  get #temp(): string {
    return join(this.#directory, 'tmp');
  }

  get #refusalFile(): string {
    return join(this.#directory, 'refused');
  }

  get #ports(): string {
    return join(this.#directory, 'ports');
  }

  /** Moves the boundary to a new cluster. Nodes in network namespaces cannot reach other servers anyway. */
  enter(directory: string, ports: readonly number[], hasNamespaces: boolean): void {
    this.#directory = realpathSync(directory);
    this.#hasNamespaces = hasNamespaces;
    for (const path of [this.#temp, this.#ports]) mkdirSync(path);
    for (const port of ports) writeFileSync(join(this.#ports, String(port)), '');
  }

  /** Returns the variables of a node with the given name, in addition to those in `own`. */
  environmentFor(name: string, own: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
    return {
      ...own,
      ...Object.fromEntries(['TMPDIR', 'TMP', 'TEMP'].map((variable) => [variable, this.#temp])),
      NODE_OPTIONS: withGuard(own['NODE_OPTIONS'] ?? process.env['NODE_OPTIONS']),
      LINLAB_BOUNDARY: JSON.stringify({
        name,
        directories: [this.#directory],
        ...(!this.#hasNamespaces && { ports: this.#ports }),
        refusalFile: this.#refusalFile,
        optionalAddons: this.#optionalAddons,
      }),
    };
  }

  /** Call this when a node has exited, because a refusal ends it. */
  readRefusal(): void {
    if (existsSync(this.#refusalFile))
      this.#refuse(readFileSync(this.#refusalFile, 'utf8').split('\n')[0] ?? '');
  }

  #refuse(clause: string): void {
    this.#refusal ??= clause;
    this.#refused.abort();
  }

  /** Returns a copy of the definition whose callbacks run within the boundary. */
  confine({ model, operations, ...rest }: ProcessDefinition): ProcessDefinition {
    return { ...(this.#confineAll(rest) as typeof rest), model, operations };
  }

  #confineAll(value: unknown, key = '', owner?: object): unknown {
    if (typeof value === 'function') return this.#confineCallback(value as Callback, key, owner);
    if (key === 'env') return keepingGuard(value);
    // linlab runs a database itself, and knows the state after its `setup` by the role's identity.
    if (!isPlain(value) || typeof value['database'] === 'string') return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, each]) => [name, this.#confineAll(each, name, value)]),
    );
  }

  #confineCallback(callback: Callback, key: string, owner?: object): Callback {
    const confined: Callback = (...args) => {
      const boundary: Boundary = {
        directories: [this.#directory],
        temp: this.#temp,
        ports: this.#ports,
        onRefusal: (action) => this.#refuse(`the adapter would ${action}`),
      };
      const given = key === 'apply' || key === 'undo' ? args.map(this.#freeTools) : args;
      const result = this.#adapter.run(boundary, () => callback.apply(owner, given));
      if (result instanceof Promise) {
        const forget = (): boolean => this.#pending.delete(result);
        this.#pending.add(result);
        result.then(forget, forget);
      }
      return key === 'env' ? keepingGuard(result) : result;
    };
    return Object.assign(confined, { toString: () => String(callback) });
  }

  /** The tools of a custom fault are linlab's own code, which starts processes. */
  readonly #freeTools = (tools: unknown): unknown => {
    if (!isPlain(tools) || typeof tools['start'] !== 'function') return tools;
    const { start, stop } = tools as unknown as FaultTools;
    const free = (action: () => Promise<void>) => () => this.#adapter.run(undefined, action);
    return { ...tools, start: free(start), stop: free(stop) };
  };

  /** Ends `work` at a refusal, and rejects with it. Whatever else the nodes did then is no evidence. */
  async #attend<T>(
    signal: Attention['signal'],
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const result = work(AbortSignal.any([this.#refused.signal, ...(signal ? [signal] : [])]));
    await result.catch(() => undefined);
    this.readRefusal();
    if (this.#refusal === null) return result;
    throw new HostError(
      OUTSIDE_FILES,
      `${this.#refusal}, but a simulated test may change only the files in a node's \`dir\` and in os.tmpdir()`,
    );
  }

  /** Starts processes that use this confinement. Their start and their runs reject after a refusal. */
  async start(
    start: (attention: Attention) => Promise<RunningSystem>,
    attention: Attention,
  ): Promise<RunningSystem> {
    const release = writeGuard().enforceBoundary(() => this.#adapter.getStore());
    let running: RunningSystem | undefined;
    const stop = async (): Promise<void> => {
      await running?.stop();
      // A callback may outlast its cluster. Tracking its context any longer would slow every promise.
      void Promise.allSettled(this.#pending).then(() => {
        release();
        this.#adapter.disable();
      });
    };
    const started = await this.#attend(
      attention.signal,
      async (signal) => (running = await start({ ...attention, signal })),
    ).catch(async (error: unknown) => {
      await stop();
      throw error;
    });
    return {
      stop,
      execute: (scenario, options: WatchOptions = {}) =>
        this.#attend(options.signal, (signal) => {
          const stoppable: WatchOptions = { ...options, signal };
          return started.execute(scenario, stoppable);
        }),
    };
  }
}
