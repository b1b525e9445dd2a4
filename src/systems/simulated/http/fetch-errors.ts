// Creates the errors with which Node's `fetch` fails.

import { codedError } from '../runtime/errors.ts';

/** The error of a request that got no response. */
export const fetchFailure = (cause: unknown): Error => new TypeError('fetch failed', { cause });

/** Imitates one of the error classes of undici, which implements Node's `fetch`. */
export const undiciError = (name: string, code: string, message: string): Error =>
  Object.assign(codedError(code, message), { name });

export const socketFailure = (message: string): Error =>
  undiciError('SocketError', 'UND_ERR_SOCKET', message);
