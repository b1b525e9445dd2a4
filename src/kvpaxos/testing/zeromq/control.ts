// The JSON control protocol between the controller and its workers.

import type { ActionResult } from '../world/action.ts';
import { isRecord } from './json.ts';

/** The name prefix of the temporary directory that holds a worker's bundle. */
export const BUNDLE_DIRECTORY_PREFIX = 'linlab-lockstep-';

/** The interval at which a worker reports while it has scripts to follow. */
export const TICK_MS = 100;

/**
 * Starts or continues consecutive runs. The message has a second part: an array with the worker's
 * script for each run, or null where the run lacks its role.
 */
export interface FollowCommand {
  readonly kind: 'follow';
  readonly serial: number;
  readonly firstRun: number;
  /** The worker ID of each role. */
  readonly workers: readonly string[];
}

export type ControlCommand =
  | FollowCommand
  /** Connects to another worker. */
  | { readonly kind: 'peer'; readonly id: string; readonly endpoint: string }
  /** Disconnects from a worker that has exited. */
  | { readonly kind: 'gone'; readonly id: string }
  /** Announces that all unfinished workers are waiting, so the awaited frames are lost. */
  | { readonly kind: 'give-up' };

/** The first step of a script that did not give the simulator's result. */
export interface Mismatch {
  readonly run: number;
  readonly order: number;
  readonly result:
    | ActionResult
    /** The worker could not decode the message, or could not perform the action. */
    | { readonly kind: 'undecodable' | 'failed'; readonly detail: string }
    /** The frame never arrived. */
    | { readonly kind: 'missing' };
  /** Hash of the received message bytes, or null if the input did not arrive in a frame. */
  readonly inputHash: number | null;
}

export type Report =
  | { readonly kind: 'hello'; readonly endpoint: string }
  /** The worker failed to initialize. */
  | { readonly kind: 'unfit'; readonly code: string; readonly message: string }
  /** Tells whether the worker has taken a step since its last report. */
  | { readonly kind: 'working' | 'waiting'; readonly serial: number }
  | {
      readonly kind: 'done';
      readonly serial: number;
      readonly mismatches: readonly Mismatch[];
      /** Number of frames that the worker has failed to decode since it started. */
      readonly undecodable: number;
    };

function isReport(value: unknown): value is Report {
  if (!isRecord(value)) return false;
  switch (value['kind']) {
    case 'hello':
      return typeof value['endpoint'] === 'string';
    case 'unfit':
      return typeof value['code'] === 'string' && typeof value['message'] === 'string';
    case 'working':
    case 'waiting':
      return typeof value['serial'] === 'number';
    case 'done':
      return (
        typeof value['serial'] === 'number' &&
        Array.isArray(value['mismatches']) &&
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
