// The entry point of a lockstep worker, which hosts either one replica or all clients. It opens the
// sockets and executes the controller's commands until the controller exits.

import { rmSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { Dealer, Pull, Push } from 'zeromq';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { ActorProcess } from './actor-process.ts';
import {
  newActorProcess,
  onFrames,
  handleRunCommand,
  onTick,
  isWaitingForFrames,
} from './actor-process.ts';
import type { ControlCommand, Report } from './control.ts';
import { BUNDLE_DIRECTORY_PREFIX } from './control.ts';
import { bufferFrame } from './mailbox.ts';
import { createBatcher, OutQueue } from './out-queue.ts';

const TICK_MS = 100;

/**
 * Makes V8 optimize only long-running code, because injected crashes limit the lifetime of
 * workers. The flag is set at run time: on the command line it would make Node recompile its built-in
 * modules. Node 24 does not support the flag and prints an error.
 */
const OPTIMIZE_LATE = '--interrupt-budget=2000000';

const UNLIMITED = { linger: 0, sendHighWaterMark: 0 } as const;

interface Peer {
  readonly socket: Push;
  readonly post: (frame: Uint8Array) => void;
}

class LockstepProcess {
  readonly #control: Dealer;
  readonly #reportQueue: OutQueue<string>;
  /** Reports wait here until all commands are done, because each message wakes the controller. */
  readonly #reports: string[] = [];
  readonly #data = new Pull({ linger: 0, receiveHighWaterMark: 0 });
  readonly #peers = new Map<string, Peer>();
  readonly #actors: ActorProcess;
  #isReading = false;

  constructor(id: string, controlEndpoint: string, code: ProtocolRules) {
    this.#control = new Dealer({ ...UNLIMITED, routingId: id, receiveHighWaterMark: 0 });
    this.#control.connect(controlEndpoint);
    this.#reportQueue = new OutQueue<string>(this.#control, () => process.exit(1));
    this.#actors = newActorProcess(code, {
      post: (host, bytes) => this.#peers.get(host)?.post(bytes),
      report: (report, effects) => this.#report(report, effects),
    });
  }

  #report(report: Report, effects: string): void {
    this.#reports.push(JSON.stringify(report), effects);
  }

  #flushReports(): void {
    if (this.#reports.length > 0) this.#reportQueue.push(this.#reports.splice(0).join('\n'));
  }

  async serve(): Promise<void> {
    try {
      await this.#data.bind('tcp://127.0.0.1:*');
    } catch (error) {
      this.#report({ kind: 'unfit', code: 'port', message: String(error) }, '');
      return this.#flushReports();
    }
    setInterval(() => {
      onTick(this.#actors, performance.now());
      // A frame that never arrives must not hold back the reports of earlier steps.
      this.#flushReports();
    }, TICK_MS);
    this.#report({ kind: 'hello', endpoint: this.#data.lastEndpoint ?? '' }, '');
    this.#flushReports();
    await this.#readCommands();
  }

  async #readCommands(): Promise<void> {
    for await (const [text] of this.#control) {
      for (const command of JSON.parse(String(text)) as ControlCommand[]) this.#onCommand(command);
      if (!isWaitingForFrames(this.#actors)) this.#flushReports();
    }
  }

  /**
   * Reads from the data socket for as long as a command is waiting for a frame. Other frames stay
   * in the socket's unbounded queue, which avoids waking the process before they are needed.
   */
  async #readFrames(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    while (isWaitingForFrames(this.#actors)) {
      for (const bytes of await this.#data.receive()) bufferFrame(this.#actors.mailbox, bytes);
      onFrames(this.#actors);
    }
    this.#isReading = false;
    this.#flushReports();
  }

  #onCommand(command: ControlCommand): void {
    switch (command.kind) {
      case 'peer':
        this.#connect(command.id, command.endpoint);
        return;
      case 'gone':
        this.#peers.get(command.id)?.socket.close();
        this.#peers.delete(command.id);
        return;
      case 'begin':
      case 'route':
      case 'grant':
      case 'due':
      case 'await-frames':
        handleRunCommand(this.#actors, command, performance.now());
        if (isWaitingForFrames(this.#actors)) void this.#readFrames();
        return;
    }
  }

  #connect(id: string, endpoint: string): void {
    const socket = new Push(UNLIMITED);
    socket.connect(endpoint);
    // Ignore send errors. The peer may have exited, and frames to a crashed replica are expected to
    // be lost.
    const queue = new OutQueue<Uint8Array[]>(socket, () => undefined);
    this.#peers.set(id, { socket, post: createBatcher((frames) => queue.push(frames)) });
  }
}

/** Deletes the bundle directory, which the exited parent can no longer clean up, and exits. */
function cleanUpAndExit(): void {
  const directory = dirname(process.argv[1] ?? '');
  if (basename(directory).startsWith(BUNDLE_DIRECTORY_PREFIX)) {
    rmSync(directory, { recursive: true, force: true });
  }
  process.exit(0);
}

/** Makes this process exit when its parent exits for any reason. */
function exitWithParent(): void {
  process.on('SIGINT', () => undefined);
  process.stdin.on('end', cleanUpAndExit);
  process.stdin.on('error', cleanUpAndExit);
  process.stdin.resume();
}

/**
 * Starts the worker, which runs until its controller exits. The command-line arguments are the
 * worker ID and the control endpoint.
 */
export function serveLockstep(code: ProtocolRules): void {
  const [id, controlEndpoint] = process.argv.slice(2);
  if (id === undefined || controlEndpoint === undefined)
    throw new Error(
      'missing worker ID or control endpoint: this program must be started by the zeromq host',
    );
  exitWithParent();
  if (process.versions.node.startsWith('20.')) setFlagsFromString(OPTIMIZE_LATE);
  new LockstepProcess(id, controlEndpoint, code).serve().catch((error: unknown) => {
    console.error(error);
    process.exit(1);
  });
}
