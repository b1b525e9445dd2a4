// Creates errors that look like those of Node.js's system calls and argument checks.

import { constants } from 'node:os';
import { getSystemErrorMap, inspect } from 'node:util';

export type ErrorCode = keyof typeof constants.errno;

const DESCRIPTIONS = getSystemErrorMap();

const NUMBERS = new Map([...DESCRIPTIONS].map(([errno, [code]]) => [code, errno]));

/** Returns libuv's number, which on Windows is not the system's. */
export const errnoOf = (code: ErrorCode): number => NUMBERS.get(code) ?? -constants.errno[code];

export function fileError(code: ErrorCode, syscall: string, path?: string, dest?: string): Error {
  const paths = Object.entries({ path, dest }).filter(([, text]) => text !== undefined);
  const shown = paths.map(([, text = '']) => ` '${text}'`).join(' ->');
  const message = `${code}: ${DESCRIPTIONS.get(errnoOf(code))?.[1] ?? ''}, ${syscall}${shown}`;
  const fields = { errno: errnoOf(code), code, syscall, ...Object.fromEntries(paths) };
  return Object.assign(new Error(message), fields);
}

export const socketError = (code: ErrorCode, syscall: string): Error =>
  Object.assign(new Error(`${syscall} ${code}`), { errno: errnoOf(code), code, syscall });

/** As in Node.js, the error's text includes its code. */
export const codedError = (code: string, message: string, type = Error): Error =>
  Object.defineProperty(Object.assign(new type(message), { code }), 'toString', {
    value: () => `${type.name} [${code}]: ${message}`,
    writable: true,
    configurable: true,
  });

export function argumentError(name: string, type: string, value: unknown): Error {
  const received =
    value === null || value === undefined
      ? String(value)
      : typeof value === 'object'
        ? `an instance of ${value.constructor?.name}`
        : `type ${typeof value} (${inspect(value)})`;
  const message = `The "${name}" argument must be of type ${type}. Received ${received}`;
  return codedError('ERR_INVALID_ARG_TYPE', message, TypeError);
}

/** Throws unless the value is an integer from `least` to `most`. */
export function requireInteger(name: string, value: unknown, most: number, least = 0): void {
  if (typeof value !== 'number') throw argumentError(name, 'number', value);
  if (Number.isInteger(value) && value >= least && value <= most) return;
  const range = Number.isInteger(value)
    ? `>= ${String(least)} && <= ${String(most)}`
    : 'an integer';
  const message = `The value of "${name}" is out of range. It must be ${range}. Received ${String(value)}`;
  throw codedError('ERR_OUT_OF_RANGE', message, RangeError);
}
