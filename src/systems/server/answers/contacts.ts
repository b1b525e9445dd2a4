// Records whether each node has answered the latest request of the final checks. A refused request moves on
// to the next node, so the history alone would hide a node that never answers.

import { types } from 'node:util';
import { isRefusal } from '../../definition.ts';
import { ConnectFailure, formatError } from '../connections.ts';

/** The codes with which the operating system reports that a peer has not answered. */
const SILENT_CODES = ['ECONNREFUSED', 'ECONNRESET', 'ETIMEDOUT', 'EHOSTUNREACH'];

function hasCode(error: unknown, codes: readonly unknown[]): boolean {
  if (!types.isNativeError(error)) return false;
  if ('code' in error && codes.includes(error.code)) return true;
  if ('errors' in error && Array.isArray(error.errors))
    return error.errors.every((each) => hasCode(each, codes));
  return hasCode(error.cause, codes);
}

/** Returns whether the connection was refused, which means that no part of the operation was sent. */
export const isConnectionRefused = (error: unknown): boolean => hasCode(error, ['ECONNREFUSED']);

/** `unclear` covers an error that may be the node's own response. */
export type Contact =
  | { readonly result: 'answered' }
  | { readonly result: 'silent' | 'unclear'; readonly note: string };

export const ANSWERED: Contact = { result: 'answered' };

/** Classifies the error of a request. `hasTimedOut` is true if linlab has stopped waiting for it. */
export function contactOf(error: unknown, hasTimedOut: boolean): Contact {
  const cause = error instanceof ConnectFailure ? error.reason : error;
  if (isRefusal(cause)) return ANSWERED;
  const isSilent = hasTimedOut || hasCode(cause, SILENT_CODES);
  return { result: isSilent ? 'silent' : 'unclear', note: formatError(cause) };
}
