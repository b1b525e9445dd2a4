// The entry point of a lockstep worker, which hosts either one replica or all clients. It opens the
// sockets and executes the controller's commands until the controller exits.

import { rmSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { Dealer, Pull, Push } from 'zeromq';
import type { ProtocolRules } from '../protocol-rules.ts';
import { tuneV8 } from '../../../platform/tune-v8.ts';
import { ActorProcess } from './actor-process.ts';
import type { ControlCommand, Report } from './control.ts';
import { BUNDLE_DIRECTORY_PREFIX, TICK_MS } from './control.ts';
import { OutQueue } from './out-queue.ts';
import type { Script } from './script.ts';

const UNLIMITED = { linger: 0, sendHighWaterMark: 0 } as const;

interface Peer {
  readonly socket: Push;
  readonly queue: OutQueue<Uint8Array>;
}

class LockstepProcess {
  readonly #control: Dealer;
  readonly #reportQueue: OutQueue<string>;
  readonly #data = new Pull({ linger: 0, receiveHighWaterMark: 0 });
  readonly #peers = new Map<string, Peer>();
  readonly #actors: ActorProcess;
  #isScheduled = false;

  constructor(id: string, controlEndpoint: string, code: ProtocolRules) {
    this.#control = new Dealer({ ...UNLIMITED, routingId: id, receiveHighWaterMark: 0 });
    this.#control.connect(controlEndpoint);
    this.#reportQueue = new OutQueue<string>(this.#control, () => process.exit(1));
    this.#actors = new ActorProcess(code, {
      post: (worker, packet) => this.#peers.get(worker)?.queue.push(packet),
      report: (report) => this.#report(report),
    });
  }

  #report(report: Report): void {
    this.#reportQueue.push(JSON.stringify(report));
  }

  async serve(): Promise<void> {
    try {
      await this.#data.bind('tcp://127.0.0.1:*');
    } catch (error) {
      return this.#report({ kind: 'unfit', code: 'port', message: String(error) });
    }
    setInterval(() => this.#actors.tick(), TICK_MS);
    this.#report({ kind: 'hello', endpoint: this.#data.lastEndpoint ?? '' });
    await Promise.all([this.#readCommands(), this.#readPackets()]);
  }

  async #readCommands(): Promise<void> {
    for await (const [command, scripts] of this.#control) {
      this.#onCommand(JSON.parse(String(command)) as ControlCommand, String(scripts));
      this.#scheduleSteps();
    }
  }

  async #readPackets(): Promise<void> {
    for (;;) {
      for (const packet of await this.#data.receive()) this.#actors.mailbox.receive(packet);
      this.#scheduleSteps();
    }
  }

  /** Takes steps after all waiting packets have been read, and pauses to let ticks through. */
  #scheduleSteps(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      const pauseAtMs = Date.now() + TICK_MS;
      if (!this.#actors.advance(() => Date.now() > pauseAtMs)) this.#scheduleSteps();
    });
  }

  #onCommand(command: ControlCommand, scripts: string): void {
    switch (command.kind) {
      case 'peer':
        this.#connect(command.id, command.endpoint);
        return;
      case 'gone':
        this.#peers.get(command.id)?.socket.close();
        this.#peers.delete(command.id);
        return;
      case 'follow':
        this.#actors.follow(command, JSON.parse(scripts) as (Script | null)[]);
        return;
      case 'give-up':
        this.#actors.giveUp();
        return;
    }
  }

  #connect(id: string, endpoint: string): void {
    const socket = new Push(UNLIMITED);
    socket.connect(endpoint);
    // Ignore send errors. The peer may have exited, and frames to a crashed replica are expected to
    // be lost.
    this.#peers.set(id, { socket, queue: new OutQueue<Uint8Array>(socket, () => undefined) });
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
  tuneV8();
  new LockstepProcess(id, controlEndpoint, code).serve().catch((error: unknown) => {
    console.error(error);
    process.exit(1);
  });
}
