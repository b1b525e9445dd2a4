// A pool of node processes. Every run needs nodes in their initial state, and process startup
// dominates the cost of a run. The pool therefore reloads programs in place when possible, and
// otherwise starts processes ahead of time. It always terminates the processes that it started.

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Watchdog } from '../../platform/watchdog.ts';
import { createPipeSource } from './output-pipe.ts';
import { rememberEnvFiles } from '../shared/env-files.ts';
import type { Command } from './program.ts';
import { BusyError, Program, yieldToEventLoop } from './program.ts';

type StartProgram = (path: string, seed: number) => Program;

/** A node's process and its working directory, which survives restarts. */
export class Sandbox {
  program: Program;
  readonly path: string;
  /** Whether the program has been reloaded in its process. */
  isReused = false;
  readonly #node: number;
  readonly #start: StartProgram;
  readonly #onRestart: () => void;
  #restarts = 0;

  constructor(path: string, node: number, start: StartProgram, onRestart: () => void) {
    this.path = path;
    this.#node = node;
    this.#start = start;
    this.#onRestart = onRestart;
    this.program = start(path, this.#seed);
  }

  /**
   * The seed differs for each node and restart, so that random IDs generated while loading do not
   * collide.
   */
  get #seed(): number {
    return this.#restarts * 2 ** 16 + this.#node;
  }

  /** Starts a new process in the same directory. */
  restart(): void {
    this.#restarts++;
    this.program = this.#start(this.path, this.#seed);
    this.#onRestart();
  }

  /**
   * Empties the directory and reloads the program in the same process. Returns whether the reload
   * succeeded.
   */
  async reload(): Promise<boolean> {
    const { program, path } = this;
    // The virtual clock's preload script implements reloading, so a process without that script
    // cannot reload.
    if (!program.hasPreload) return false;
    for (const name of readdirSync(path)) rmSync(join(path, name), { recursive: true });
    this.isReused = true;
    this.#restarts = 0;
    program.reload(this.#seed);
    try {
      await program.settle();
    } catch (error) {
      if (error instanceof BusyError) return false;
      throw error;
    }
    // Yield to the event loop, so that a pending exit event is delivered.
    await yieldToEventLoop();
    return program.group !== null;
  }
}

export class ProcessPool {
  readonly #command: Command;
  readonly #directory = mkdtempSync(join(tmpdir(), 'linlab-maelstrom-'));
  readonly #watchdog = new Watchdog(this.#directory);
  readonly #openPipe = createPipeSource(this.#directory);
  readonly #sandboxes = new Set<Sandbox>();
  #ready: Sandbox[] = [];
  #count = 0;
  /** Whether processes may be reused between runs. */
  #canReuse = true;
  /** Only a program with virtual time may wait for its run, because no timer fires meanwhile. */
  #canStartEarly = false;

  constructor(command: Command) {
    this.#command = command;
    rememberEnvFiles([command.file, ...command.args]);
  }

  /** Returns `size` sandboxes. If reuse is disabled, may also start the processes for the next run. */
  take(size: number): readonly Sandbox[] {
    this.#fill(size);
    const taken = this.#ready.splice(0, size);
    if (!this.#canReuse && this.#canStartEarly) this.#fill(size);
    return taken;
  }

  #fill(size: number): void {
    while (this.#ready.length < size) this.#ready.push(this.#createSandbox(this.#ready.length));
  }

  /** Stops reusing processes. Needed for programs that behave differently after a reload. */
  disableReuse(): void {
    this.#canReuse = false;
  }

  /** Returns `size` sandboxes with newly started processes. */
  takeNew(size: number): readonly Sandbox[] {
    return Array.from({ length: size }, (_, node) => this.#createSandbox(node));
  }

  #createSandbox(node: number): Sandbox {
    const onChange = (): void => this.#updateWatchdog();
    const start: StartProgram = (path, seed) =>
      new Program(this.#command, path, seed, this.#openPipe(), onChange);
    const sandbox = new Sandbox(
      join(this.#directory, String(this.#count++)),
      node,
      start,
      onChange,
    );
    this.#sandboxes.add(sandbox);
    this.#updateWatchdog();
    return sandbox;
  }

  #updateWatchdog(): void {
    const groups = [...this.#sandboxes].map(({ program }) => program.group);
    this.#watchdog.track(groups.filter((group) => group !== null));
  }

  /**
   * Reloads as many sandboxes as the next run needs and destroys the rest. Sandboxes are reused
   * only if `isComplete` is true, meaning that the run finished and all nodes are idle.
   */
  async release(sandboxes: readonly Sandbox[], isComplete: boolean): Promise<void> {
    if (isComplete) this.#canStartEarly = sandboxes.every(({ program }) => program.hasPreload);
    for (const sandbox of sandboxes) {
      if (!isComplete || !this.#canReuse || this.#ready.length >= sandboxes.length) continue;
      if (await sandbox.reload()) this.#ready.push(sandbox);
      else this.#canReuse = false;
    }
    await this.#destroy(sandboxes.filter((sandbox) => !this.#ready.includes(sandbox)));
  }

  /** Kills the sandboxes' processes and deletes their files. */
  async #destroy(sandboxes: readonly Sandbox[]): Promise<void> {
    await Promise.all(sandboxes.map(({ program }) => program.kill()));
    for (const sandbox of sandboxes) {
      this.#sandboxes.delete(sandbox);
      for (const extension of ['', '.err', '.clock']) {
        rmSync(sandbox.path + extension, { recursive: true, force: true, maxRetries: 5 });
      }
    }
  }

  async stop(): Promise<void> {
    await this.#destroy([...this.#sandboxes]);
    await this.#watchdog.finish();
  }
}
