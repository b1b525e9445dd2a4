// The actions that the simulated environment schedules, one at a time, and their results. The `sim`
// host performs actions in this process, and the `zeromq` host performs them in child processes.

import type { Format } from '../../protocol/configuration.ts';
import type { Effect, Input } from '../../replica/io.ts';
import type { Evidence } from '../../protocol/record.ts';
import type { LinkEvent } from '../type-extensions.ts';
import type { FrameId } from './event.ts';
import type { ChangedSettings } from '../faults.ts';
import type { ClientInput, ClientEffect } from '../client-step.ts';

export type ScheduledAction =
  /** Delivers an input to a replica. A `start` input starts or restarts the replica's process. */
  | {
      readonly kind: 'replica';
      readonly step: number;
      readonly replica: number;
      readonly incarnation: number;
      readonly input: Input;
      /** The replica's local clock reading. */
      readonly clockMs: number;
      /** The newest format that the replica supports. Used only when the replica starts. */
      readonly software: Format;
      /** Overrides of the scenario's settings. Used only when the replica starts. */
      readonly changedSettings: ChangedSettings | null;
      /**
       * The network message that carries the input, if any. `payloadHash` is the hash of its bytes
       * as sent.
       */
      readonly frame: FrameId | null;
      readonly payloadHash: number;
      /** Whether to report the replica's state digest after the step. */
      readonly checkpoint: boolean;
      /**
       * Whether the next event delivers a client message to this replica at the same virtual time.
       */
      readonly hasMore: boolean;
      /** Whether the replica runs inside the server's service. */
      readonly isFullStack: boolean;
      /** If set, the replica handles this event instead of `input`. */
      readonly link: LinkEvent | null;
    }
  /** Delivers an input to a client session. The host creates the session on first use. */
  | {
      readonly kind: 'client';
      readonly step: number;
      readonly client: number;
      readonly session: number;
      readonly input: ClientInput;
      readonly firstTarget: number;
      readonly deadlineMs: number;
      readonly nowMs: number;
      /** Whether the client runs the library instead of a bare session. */
      readonly usesLibrary: boolean;
      /** The number of replicas that existed when the library connected. */
      readonly initialReplicas: number;
      /** If set, the client handles this event instead of `input`. */
      readonly link: LinkEvent | null;
      readonly frame: FrameId | null;
      readonly payloadHash: number;
    }
  /** Kills this incarnation of a replica. Messages that it has already sent stay in flight. */
  | { readonly kind: 'kill'; readonly replica: number; readonly incarnation: number }
  /** Reports a replica's state digest without stepping the replica. */
  | {
      readonly kind: 'digest';
      readonly replica: number;
      readonly incarnation: number;
      /** Set if a `diverge` fault first damages the state. */
      readonly addsStrayKey?: true;
    };

/** The result of a replica step. `digest` is null unless the action requested a checkpoint. */
export interface ReplicaResult {
  readonly kind: 'replica';
  readonly effects: readonly Effect[];
  readonly digest: string | null;
  /** The format that the replica's status shows after the step, or null if it shows none. */
  readonly statusFormat: Format | null;
  /** The evidence about the replica's state that its host must save. */
  readonly evidence?: Evidence | undefined;
}

export interface ClientResult {
  readonly kind: 'client';
  readonly effects: readonly ClientEffect[];
}

/** The result of a step in which a replica or the client library threw an exception. */
export interface ThrownResult {
  readonly kind: 'thrown';
  readonly detail: string;
}

export type ActionResult =
  | ReplicaResult
  | ClientResult
  | ThrownResult
  | { readonly kind: 'digest'; readonly digest: string }
  | { readonly kind: 'killed' };
