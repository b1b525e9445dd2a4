// The JSON control protocol between the lockstep controller and its workers. Commands are sent as
// an array. Each report is one line, followed by a separate line of effects so that they can be
// compared as text before parsing.

import { isRecord } from './json.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { ScheduledAction } from '../world/action.ts';

/** The name prefix of the temporary directory that holds a worker's bundle. */
export const BUNDLE_DIRECTORY_PREFIX = 'linlab-lockstep-';

/** An action as sent to a worker. The input is omitted if a frame on the data socket carries it. */
type WithoutPayload<G> = G extends { readonly input: unknown }
  ? Omit<G, 'input' | 'payloadHash'> & { readonly input: G['input'] | null }
  : G;
export type WireAction = WithoutPayload<Exclude<ScheduledAction, { readonly kind: 'kill' }>>;

/**
 * Flips one bit of one frame as it is sent, to test that divergence from the simulator is detected.
 */
export interface Tamper {
  readonly from: string;
  readonly to: string;
  readonly linkSeq: number;
  /** Offset of the byte from the start of the message. Negative offsets address the header. */
  readonly byte: number;
  /** The bit to flip. Default: `0`, the least significant bit. */
  readonly bit?: number;
}

/** The frames on one link with sequence numbers from `base` (inclusive) to `next` (exclusive). */
export interface LinkRange {
  readonly to: string;
  readonly base: number;
  readonly next: number;
}

export type ControlCommand =
  /** Connects to another worker. */
  | { readonly kind: 'peer'; readonly id: string; readonly endpoint: string }
  /** Disconnects from a worker that has exited. */
  | { readonly kind: 'gone'; readonly id: string }
  /**
   * Starts a run. `hosts` lists the worker ID of each replica, and `clients` is the worker that
   * runs all clients.
   */
  | {
      readonly kind: 'begin';
      readonly run: number;
      /** Total number of replicas, including non-voters. */
      readonly replicas: number;
      readonly settings: Settings;
      /** The wire format of client requests and replies. */
      readonly clientFormat: Format;
      readonly hosts: readonly string[];
      readonly clients: string;
      /**
       * How long a worker waits for a message that is known to have been sent, before reporting the
       * message as missing.
       */
      readonly frameWaitMs: number;
      readonly tamper: Tamper | null;
    }
  /** Announces that a replica has moved to another worker. */
  | {
      readonly kind: 'route';
      readonly run: number;
      readonly replica: number;
      readonly host: string;
    }
  | {
      readonly kind: 'grant';
      readonly run: number;
      readonly serial: number;
      readonly grant: WireAction;
    }
  /**
   * Announces that all commands before serial number `upTo` have completed, so the frame for
   * command `upTo` has been sent.
   */
  | { readonly kind: 'due'; readonly upTo: number }
  /** Requests a response once all the listed frames are in the worker's mailbox. */
  | {
      readonly kind: 'await-frames';
      readonly run: number;
      readonly serial: number;
      readonly from: string;
      readonly fromIncarnation: number;
      readonly links: readonly LinkRange[];
    };

/** A worker's report of an action's result. */
export interface Ack {
  readonly kind: 'ack';
  readonly serial: number;
  /**
   * The kind of the action's result, or an error: `undecodable` if the message could not be
   * decoded, `missing` if the frame never arrived, and `failed` if the worker could not perform the
   * action.
   */
  readonly outcome:
    | 'replica'
    | 'client'
    | 'thrown'
    | 'digest'
    | 'undecodable'
    | 'missing'
    | 'failed';
  readonly digest: string | null;
  readonly detail: string | null;
  /** Hash of the received message bytes, or null if the input did not arrive in a frame. */
  readonly inputHash: number | null;
  /** Number of frames that the worker has failed to decode since it started. */
  readonly undecodable: number;
}

export type Report =
  | { readonly kind: 'hello'; readonly endpoint: string }
  /** The worker failed to initialize. */
  | { readonly kind: 'unfit'; readonly code: string; readonly message: string }
  | { readonly kind: 'parked'; readonly serial: number }
  | Ack;

const OUTCOMES: ReadonlySet<unknown> = new Set<Ack['outcome']>([
  'replica',
  'client',
  'thrown',
  'digest',
  'undecodable',
  'missing',
  'failed',
]);

const isTextOrNull = (value: unknown): boolean => value === null || typeof value === 'string';

function isReport(value: unknown): value is Report {
  if (!isRecord(value)) return false;
  switch (value['kind']) {
    case 'hello':
      return typeof value['endpoint'] === 'string';
    case 'unfit':
      return typeof value['code'] === 'string' && typeof value['message'] === 'string';
    case 'parked':
      return typeof value['serial'] === 'number';
    case 'ack':
      return (
        typeof value['serial'] === 'number' &&
        OUTCOMES.has(value['outcome']) &&
        isTextOrNull(value['digest']) &&
        isTextOrNull(value['detail']) &&
        (value['inputHash'] === null || typeof value['inputHash'] === 'number') &&
        typeof value['undecodable'] === 'number'
      );
    default:
      return false;
  }
}

/** Parses a worker's report. Returns null if it is malformed. */
export function parseReport(text: string): Report | null {
  try {
    const value: unknown = JSON.parse(text);
    return isReport(value) ? value : null;
  } catch {
    return null;
  }
}
