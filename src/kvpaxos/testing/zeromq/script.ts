// A script lists the steps that one worker takes in one run, each with a hash of its result in the
// simulator. It contains no network messages: a worker receives those from its peers, as frames.
// The exception is a held message that was sent to a process that has since been killed.

import type { Writer } from '../../../base/bytes.ts';
import { hashInt, mix, mixString } from '../../../base/hash.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { Message } from '../../protocol/message.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { ActionResult, ScheduledAction } from '../world/action.ts';
import {
  foldDigest,
  foldEffect,
  foldSessionEffect,
  newTraceHash,
  payloadHash,
} from '../world/trace-hash.ts';
import { canonicalJson } from './json.ts';
import { CLIENT_FORMAT } from '../../protocol/configuration.ts';

export type WorkerAction = Exclude<ScheduledAction, { readonly kind: 'kill' }>;
export type InputAction = Exclude<WorkerAction, { readonly kind: 'digest' }>;

/** A worker plays one role: it runs either all clients or one replica. */
export const CLIENTS_ROLE = 0;
export const replicaRole = (replica: number): number => replica + 1;
export const roleName = (role: number): string =>
  role === CLIENTS_ROLE ? 'clients' : `r${String(role - 1)}`;

/**
 * `order` numbers the steps of the whole run, and the step's own frames are numbered from
 * `firstFrame`. An action is given as JSON, or as its differences from the actor's previous one.
 */
export type ScriptStep =
  | readonly [order: number, hash: number, firstFrame: number, action: string]
  | readonly [
      order: number,
      hash: number,
      firstFrame: number,
      inputOrFrame: InputAction['input'] | number,
      sender: number,
      clockMs: number,
      sessionOrHasMore: number,
    ];

/** Flips one bit of one frame as it is sent, to test that the damage is detected. */
export interface Tamper {
  readonly frame: number;
  /** Offset of the byte from the start of the message. Negative offsets address the header. */
  readonly byte: number;
  /** The bit to flip. Default: `0`, the least significant bit. */
  readonly bit?: number;
}

/** The settings that all scripts of a run share. */
export interface RunSetup {
  /** Total number of replicas, including non-voters. */
  readonly replicas: number;
  readonly settings: Settings;
  /** Whether a crash kills the replica's process, and its state is compared after every step. */
  readonly isThorough: boolean;
  readonly tamper: Tamper | null;
}

export interface Script {
  readonly setup: RunSetup;
  readonly steps: readonly ScriptStep[];
  /**
   * The script ends only when the worker has received this many frames of the run. Killing a
   * sender then loses none of them.
   */
  readonly frames: number;
}

/** Receives a message that a step sends. `payload` is valid only during the call. */
type OnFrame = (role: number, hash: number, payload: Writer) => void;

const STEP = newTraceHash();
const PAYLOAD = newTraceHash();

/** Hashes the steps of one role in one run, and encodes the messages that they send. */
export class StepHasher {
  readonly #setup: RunSetup;
  readonly #onFrame: OnFrame;
  /** The wire format that the replica currently writes. */
  #format: Format = 1;

  constructor(setup: RunSetup, onFrame: OnFrame) {
    this.#setup = setup;
    this.#onFrame = onFrame;
  }

  #send(role: number, message: Message, format: Format): void {
    const hash = payloadHash(PAYLOAD, message, format);
    mix(STEP.hash, hash);
    this.#onFrame(role, hash, PAYLOAD.scratch);
  }

  /** Must be called when the replica starts. */
  restart(): void {
    this.#format = 1;
  }

  /** `inputHash` is the hash of the frame that the step received, or 0. */
  hash(inputHash: number, result: ActionResult): number {
    const { hash } = STEP;
    const { isThorough } = this.#setup;
    hash.lo = inputHash;
    hash.hi = 1;
    if (result.kind === 'replica') {
      for (const effect of result.effects) {
        foldEffect(STEP, effect);
        const { kind } = effect;
        if (kind === 'send') this.#send(replicaRole(effect.to), effect.message, this.#format);
        else if (kind === 'reply') this.#send(CLIENTS_ROLE, effect.message, CLIENT_FORMAT);
        else if (kind === 'configure') this.#format = effect.configuration.format;
      }
      foldDigest(STEP, result.digest);
    } else if (result.kind === 'client') {
      for (const effect of result.effects) {
        foldSessionEffect(STEP, effect);
        if (effect.kind !== 'send') continue;
        const { to, message } = effect;
        this.#send(replicaRole(to), message, CLIENT_FORMAT);
      }
    } else mixString(hash, JSON.stringify(result));
    // The JSON also covers the fields that no encoding includes.
    if (isThorough) mixString(hash, canonicalJson(result));
    return hashInt(hash);
  }
}
