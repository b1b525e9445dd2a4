/** Represents and encodes Redis commands. */

import type { Request } from './protocol.ts';

export interface RedisRequest extends Request {
  /** The command's name in lower case. */
  readonly name: string;
  readonly argumentCount: number;
  readonly mayBlock?: boolean;
  database(): string;
  /** The keys that the command may create, or whose expiry it may set or read. */
  readonly keys: readonly string[];
  /** The numeric arguments, one of which may be a time to live. */
  readonly numbers: readonly number[];
}

export const toUtf8 = (latin1: string): string => Buffer.from(latin1, 'latin1').toString();

export const encodeCommand = (...words: readonly string[]): Buffer =>
  Buffer.from(
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`,
    'latin1',
  );
