// The socket-independent logic of a worker. It follows the scripts of a group of runs at once, so
// that their frames share packets.

import type { Writer } from '../../../base/bytes.ts';
import { copyWrittenBytes, newWriter } from '../../../base/bytes.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { FollowCommand, Report } from './control.ts';
import { Follower } from './follower.ts';
import { Mailbox } from './mailbox.ts';
import type { Script } from './script.ts';

/** The worker's outgoing connections. */
interface WorkerTransport {
  post(worker: string, packet: Uint8Array): void;
  report(report: Report): void;
}

export class ActorProcess {
  readonly mailbox = new Mailbox();
  readonly #code: ProtocolRules;
  readonly #transport: WorkerTransport;
  readonly #packets: Writer[] = [];
  #command: FollowCommand | null = null;
  #followers = new Map<number, Follower>();
  readonly #unfinished = new Set<Follower>();
  #hasAdvanced = false;

  constructor(code: ProtocolRules, transport: WorkerTransport) {
    this.#code = code;
    this.#transport = transport;
  }

  /** Takes new scripts, and forgets the runs that they do not continue. */
  follow(command: FollowCommand, scripts: readonly (Script | null)[]): void {
    const earlier = this.#followers;
    this.#command = command;
    this.#followers = new Map();
    this.#unfinished.clear();
    this.mailbox.discardBefore(command.firstRun);
    this.#packets.splice(0, Infinity, ...command.workers.map(() => newWriter()));
    for (const [offset, script] of scripts.entries()) {
      if (script === null) continue;
      const run = command.firstRun + offset;
      const follower =
        earlier.get(run)?.resume(script) ??
        new Follower(run, script, this.#code, this.mailbox.inboxOf(run), this.#packets);
      this.#followers.set(run, follower);
      this.#unfinished.add(follower);
    }
  }

  /** Takes the steps whose frames have arrived. Returns false if `mustPause` interrupted that. */
  advance(mustPause: () => boolean): boolean {
    const command = this.#command;
    if (command === null) return true;
    const isBlocked = this.#takeSteps(mustPause);
    this.#packets.forEach((packet, role) => {
      if (packet.length === 0) return;
      this.#transport.post(command.workers[role] ?? '', copyWrittenBytes(packet));
      packet.length = 0;
    });
    if (this.#unfinished.size === 0) this.#finish(command);
    return isBlocked;
  }

  #takeSteps(mustPause: () => boolean): boolean {
    for (const follower of this.#unfinished) {
      while (follower.step()) {
        this.#hasAdvanced = true;
        if (mustPause()) return false;
      }
      if (follower.isFinished) this.#unfinished.delete(follower);
    }
    return true;
  }

  #finish({ serial }: FollowCommand): void {
    const { mailbox } = this;
    const mismatches = [...this.#followers.values()].flatMap(({ mismatch }) => mismatch ?? []);
    mailbox.undecodable += mismatches.filter(({ result }) => result.kind === 'undecodable').length;
    this.#command = null;
    this.#transport.report({ kind: 'done', serial, mismatches, undecodable: mailbox.undecodable });
  }

  /** Ends the scripts that still wait for a frame. */
  giveUp(): void {
    for (const follower of this.#unfinished) if (!follower.isFinished) follower.giveUp();
  }

  /** Tells the controller that this worker is alive. Call it every `TICK_MS`. */
  tick(): void {
    if (this.#command === null) return;
    const { serial } = this.#command;
    this.#transport.report({ kind: this.#hasAdvanced ? 'working' : 'waiting', serial });
    this.#hasAdvanced = false;
  }
}
