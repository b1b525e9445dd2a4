// Creates errors that look like those of Node.js's system calls.

import { constants } from 'node:os';
import { getSystemErrorMap } from 'node:util';

export type ErrorCode = keyof typeof constants.errno;

const errnoOf = (code: ErrorCode): number => -(constants.errno[code] ?? 0);

export function fileError(code: ErrorCode, syscall: string, path?: string): Error {
  const description = getSystemErrorMap().get(errnoOf(code))?.[1] ?? '';
  const message = `${code}: ${description}, ${syscall}${path === undefined ? '' : ` '${path}'`}`;
  const fields = { errno: errnoOf(code), code, syscall, ...(path === undefined ? {} : { path }) };
  return Object.assign(new Error(message), fields);
}

export function socketError(
  code: ErrorCode,
  syscall: string,
  address?: string,
  port?: number,
): Error {
  const target = [address, port].filter((part) => part !== undefined).join(':');
  const fields = {
    errno: errnoOf(code),
    code,
    syscall,
    ...(target === '' ? {} : { address, port }),
  };
  return Object.assign(new Error(`${syscall} ${code} ${target}`.trim()), fields);
}

/** Converts a port to a number, or throws as Node.js does. */
export function toPort(port: unknown, lowest = 0): number {
  const number = String(port).trim() === '' ? NaN : Number(port);
  if (Number.isInteger(number) && number >= lowest && number < 2 ** 16) return number;
  const message = `Port should be >= ${String(lowest)} and < 65536. Received ${String(port)}.`;
  throw Object.assign(new RangeError(message), { code: 'ERR_SOCKET_BAD_PORT' });
}
