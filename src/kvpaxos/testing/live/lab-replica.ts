// Controls one replica process in a live run. The process can be killed, paused, and restarted on
// the same data directory.

import { createInterface } from 'node:readline';
import { HostError } from '../../../lab/run/system.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import type { BoundEndpoints } from '../../runtime/replica-server.ts';
import type { ReplicaReport } from './process-main.ts';
import type { ReplicaProcessPool } from './process-pool.ts';
import type { Child } from '../../../platform/child.ts';
import type { Readable } from 'node:stream';

/** Time allowed for a process to start listening. */
const START_TIMEOUT_MS = 20_000;

export interface LabReplicaOptions {
  readonly id: number;
  readonly spares: ReplicaProcessPool;
  readonly configFile: string;
  readonly onListening: (listening: BoundEndpoints) => void;
  /** Called when the process exits without having been killed by linlab. */
  readonly onUnexpectedExit: (detail: string) => void;
}

export class LabReplica {
  readonly id: number;
  readonly #options: LabReplicaOptions;
  #child: Child | null = null;
  #exited: Promise<void> = Promise.resolve();
  /**
   * The ballot in which the replica last reported being the leader, or null if it is not the
   * leader.
   */
  leaderBallot: Ballot | null = null;
  /** The ballot of the replica's latest term as leader. Kept after it steps down or restarts. */
  lastLeaderBallot: Ballot | null = null;
  /** The number of times that the replica has reported becoming leader. */
  terms = 0;
  #isPaused = false;

  constructor(options: LabReplicaOptions) {
    this.id = options.id;
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#child !== null && !this.#isPaused;
  }

  get pid(): number | undefined {
    return this.#child?.pid ?? undefined;
  }

  /** Starts the process and resolves when it is listening. Rejects with `HostError`. */
  async start(): Promise<void> {
    const { spares, configFile } = this.#options;
    const child = spares.take();
    this.#child = child;
    this.#exited = child.ended;
    child.process.stdin?.write(`${configFile}\n`);
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(() => {
        const message = `replica ${String(this.id)} did not start listening within ${String(START_TIMEOUT_MS)} ms`;
        reject(new HostError('timeout', message));
      }, START_TIMEOUT_MS);
      const cancelTimer = (): void => clearTimeout(timer);
      createInterface(child.process.stdout as Readable).on('line', (line) => {
        this.#onReport(child, JSON.parse(line) as ReplicaReport, () => {
          cancelTimer();
          resolve();
        });
      });
      void this.#exited.then(() => {
        cancelTimer();
        if (child.startError)
          return reject(new HostError('process-died', child.startError.message, child.startError));
        this.#onExit(child);
        // An exit before the process starts listening is treated like any other crash.
        resolve();
      });
    });
  }

  /**
   * Starts another process on the data directory, kills it, and returns whether it managed to open
   * the directory. Rejects with `HostError` if the process exits with an error that does not match
   * `expectedError`.
   */
  async canAnotherProcessOpen(expectedError: RegExp): Promise<boolean> {
    const exitMessages: string[] = [];
    const onUnexpectedExit = (detail: string): void => void exitMessages.push(detail);
    const other = new LabReplica({
      ...this.#options,
      onListening: () => undefined,
      onUnexpectedExit,
    });
    try {
      await other.start();
    } finally {
      await other.kill();
    }
    const [exitMessage] = exitMessages;
    if (exitMessage === undefined || expectedError.test(exitMessage))
      return exitMessage === undefined;
    throw new HostError(
      'process-died',
      `replica ${String(this.id)} failed unexpectedly when started in a new process: ${exitMessage}`,
    );
  }

  #onReport(child: Child, report: ReplicaReport, onListening: () => void): void {
    if (child !== this.#child) return;
    switch (report.kind) {
      case 'listening':
        this.#options.onListening(report);
        onListening();
        return;
      case 'lead':
        this.leaderBallot = report.ballot;
        if (report.ballot === null) return;
        this.lastLeaderBallot = report.ballot;
        this.terms++;
        return;
    }
  }

  #onExit(child: Child): void {
    if (child !== this.#child) return;
    this.#child = null;
    this.leaderBallot = null;
    this.#options.onUnexpectedExit(
      `its process exited ${String(child.exit)}: ${child.output.slice(-4000).trim()}`,
    );
  }

  /** Sends SIGKILL and resolves when the process has exited. */
  async kill(): Promise<void> {
    const child = this.#child;
    // Clear the reference first, so that the exit is not reported as unexpected.
    this.#child = null;
    this.leaderBallot = null;
    this.#isPaused = false;
    await child?.kill();
    await this.#exited;
  }

  pause(): void {
    this.#isPaused = true;
    void this.#child?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#child?.resume();
  }
}
