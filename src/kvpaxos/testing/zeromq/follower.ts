// Follows the scripts of one run in a worker. A step that receives a message waits for the bytes
// from the sender's process. The first step that differs from the simulator ends the run.

import type { Writer } from '../../../base/bytes.ts';
import { DecodeError, newWriter } from '../../../base/bytes.ts';
import { decodeMessage } from '../../protocol/codec/message.ts';
import { replicaId } from '../../protocol/ids.ts';
import { isReply, toReplicaInput } from '../../replica/inputs.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import type { ActorPlan } from '../sim/simulate.ts';
import { newActors, performAction } from '../sim/simulate.ts';
import { bytesHash } from '../world/trace-hash.ts';
import type { Mismatch } from './control.ts';
import type { Inbox } from './mailbox.ts';
import type { InputAction, Script, ScriptStep, WorkerAction } from './script.ts';
import { StepHasher } from './script.ts';
import { writeFrame } from './wire.ts';

const EMPTY = newWriter(0);

/** The fields in which the consecutive actions of one actor differ. */
interface Varying {
  input: InputAction['input'];
  link: InputAction['link'];
  nowMs?: number;
  clockMs?: number;
  hasMore?: boolean;
}

function decodeInput(
  { kind }: InputAction,
  sender: number,
  payload: Uint8Array,
): InputAction['input'] {
  const message = decodeMessage(payload);
  const from = replicaId(sender);
  if (kind === 'client' && isReply(message)) return { kind: 'message', from, message };
  const input = kind === 'replica' ? toReplicaInput(from, message) : null;
  if (input !== null) return input;
  throw new DecodeError(`a ${kind} cannot receive a ${message.kind} message`, 1);
}

export class Follower {
  mismatch: Mismatch | null = null;
  readonly #run: number;
  readonly #inbox: Inbox;
  /** The next packet for each role. */
  readonly #packets: readonly Writer[];
  readonly #plan: ActorPlan;
  readonly #hasher: StepHasher;
  readonly #clientActions = new Map<number, InputAction>();
  #replicaAction: InputAction | null = null;
  #actors = newActors();
  #script: Script;
  #position = 0;
  #nextFrame = 0;

  constructor(
    run: number,
    script: Script,
    code: ProtocolRules,
    inbox: Inbox,
    packets: readonly Writer[],
  ) {
    const { setup } = script;
    this.#run = run;
    this.#script = script;
    this.#inbox = inbox;
    this.#packets = packets;
    this.#plan = { replicas: setup.replicas, settings: setup.settings, code };
    this.#hasher = new StepHasher(setup, (role, _hash, payload) => this.#send(role, payload));
  }

  /** Continues the run with the script of its next stage. */
  resume(script: Script): this {
    this.#script = script;
    this.#position = 0;
    return this;
  }

  /** Whether nothing remains to be done or awaited. */
  get isFinished(): boolean {
    const { cutoff, payloads } = this.#inbox;
    const { steps, frames } = this.#script;
    if (this.mismatch !== null) return true;
    if (this.#position === steps.length) return cutoff !== null || payloads.size >= frames;
    // Steps before another worker's mismatch still run, because one of them may be its cause.
    return cutoff !== null && (steps[this.#position] as ScriptStep)[2] > cutoff;
  }

  /** Takes the next step. Returns false if there is none, or if its frame has not arrived. */
  step(): boolean {
    const { steps } = this.#script;
    if (this.#position === steps.length || this.mismatch !== null) return false;
    const step = steps[this.#position] as ScriptStep;
    const source = step[3];
    const payload = typeof source === 'number' ? this.#inbox.payloads.get(source) : null;
    if (payload === undefined) return false;
    const inputHash = payload === null ? null : bytesHash(payload);
    this.#position++;
    this.#nextFrame = step[2];
    try {
      const action = this.#actionOf(step, payload);
      const result = performAction(this.#actors, this.#plan, action);
      if (this.#hasher.hash(inputHash ?? 0, result) !== step[1])
        this.#abandon(step, result, inputHash);
    } catch (error) {
      const kind = error instanceof DecodeError ? 'undecodable' : 'failed';
      const detail = error instanceof Error ? error.message : String(error);
      this.#abandon(step, { kind, detail }, inputHash);
    }
    return true;
  }

  /** Reports the awaited frame as missing. */
  giveUp(): void {
    const order = this.#script.steps[this.#position]?.[0] ?? Number.MAX_SAFE_INTEGER;
    this.mismatch = { run: this.#run, order, result: { kind: 'missing' }, inputHash: null };
  }

  #abandon(step: ScriptStep, result: Mismatch['result'], inputHash: number | null): void {
    const [order, , firstFrame] = step;
    this.mismatch = { run: this.#run, order, result, inputHash };
    for (const packet of this.#packets) writeFrame(packet, this.#run, firstFrame, EMPTY);
  }

  #send(role: number, payload: Writer): void {
    const frame = this.#nextFrame++;
    const packet = this.#packets[role];
    if (packet === undefined) return;
    writeFrame(packet, this.#run, frame, payload);
    const { tamper } = this.#script.setup;
    if (tamper?.frame !== frame) return;
    const offset = packet.length - payload.length + tamper.byte;
    packet.bytes[offset] = (packet.bytes[offset] ?? 0) ^ (1 << (tamper.bit ?? 0));
  }

  #parseAction(text: string): WorkerAction {
    const action = JSON.parse(text) as WorkerAction;
    if (action.kind === 'client') this.#clientActions.set(action.session, action);
    if (action.kind !== 'replica') return action;
    this.#replicaAction = action;
    if (action.input.kind === 'start') {
      // A replica that crashed without losing its process must not remember anything.
      this.#actors = newActors();
      this.#hasher.restart();
    }
    return action;
  }

  /** Updates the actor's previous action in place, which no actor keeps. */
  #actionOf(step: ScriptStep, payload: Uint8Array | null): WorkerAction {
    if (step.length === 4) return this.#parseAction(step[3]);
    const { 3: input, 4: sender, 5: clockMs, 6: sessionOrHasMore } = step;
    const action = this.#replicaAction ?? this.#clientActions.get(sessionOrHasMore);
    if (action === undefined) throw new Error('the script steps an actor that has not started');
    const varying: Varying = action;
    varying.link = null;
    varying.input =
      typeof input === 'number' ? decodeInput(action, sender, payload as Uint8Array) : input;
    if (action.kind === 'client') varying.nowMs = clockMs;
    else {
      varying.clockMs = clockMs;
      varying.hasMore = sessionOrHasMore === 1;
    }
    return action;
  }
}
