// Parses and formats Maelstrom protocol messages, which are JSON objects, one per line.

import { printable } from 'linlab/porcupine/internal';
import { formatJson, isObject, parseJson } from './json.ts';

/** Messages between nodes may have any body, so even `type` is optional. */
export interface Body {
  readonly type?: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: unknown;
}

export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
  readonly id?: unknown;
  /** The line that a node printed. Absent if linlab created the message. */
  readonly line?: string;
}

export const isClient = (name: string): boolean => name.startsWith('c');

export const typeOf = ({ type }: Body): string => (typeof type === 'string' ? type : 'untyped');

/**
 * Message IDs shift when other messages are removed, so they are left out when identifying a
 * message.
 */
const ID_FIELDS: ReadonlySet<string> = new Set(['msg_id', 'in_reply_to']);

/** Also removes nested IDs, which appear when a node forwards a client's request. */
function omitIds(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  return ID_FIELDS.has(name) || (name === 'id' && 'dest' in this) ? undefined : value;
}

/** A replacer makes `JSON.stringify` several times slower, so it is used only where it is needed. */
function formatField(value: unknown): string {
  const text = formatJson(value);
  return /"(?:msg_id|in_reply_to|dest)"/.test(text) ? formatJson(value, omitIds) : text;
}

/** Formats a message body without its type and IDs, such as `key 0, value 3`. */
export function formatBody(body: Body): string {
  return Object.entries(body)
    .filter(([name]) => !ID_FIELDS.has(name) && (name !== 'type' || typeof body.type !== 'string'))
    .map(([name, value]) => `${name} ${formatField(value)}`)
    .join(', ');
}

/** Returns the line that a node receives: the sender's bytes, plus the `id` that Maelstrom adds. */
export function formatMessage({ src, dest, body, line, id: ownId }: Message, id: number): string {
  if (line === undefined) return formatJson({ id, src, dest, body });
  return ownId === undefined ? `{"id":${String(id)},${line.trim().slice(1)}` : line;
}

const LINE_MAX = 200;

function tryParseJson(line: string): unknown {
  try {
    return parseJson(line);
  } catch {
    return undefined;
  }
}

/**
 * Returns why a value is not a valid message, such as "which is not a JSON object", or null if it
 * is valid.
 */
function findMessageProblem(value: unknown): string | null {
  if (!isObject(value)) return 'which is not a JSON object';
  if (typeof value.src !== 'string') return 'which has no `src`';
  if (typeof value.dest !== 'string') return 'which has no `dest`';
  return 'body' in value ? null : 'which has no `body`';
}

/**
 * Parses a line of a node's output. Returns the message, or an error description if the line is
 * invalid.
 */
export function readMessage(line: string): Message | string {
  const value = tryParseJson(line);
  const problem = findMessageProblem(value);
  if (problem === null) {
    const { src, dest, body, id } = value as Message;
    return { src, dest, body: isObject(body) ? body : { body }, id, line };
  }
  const excerpt = printable(line.length > LINE_MAX ? `${line.slice(0, LINE_MAX)}…` : line);
  return `printed a line to stdout ${problem}: ${excerpt}`;
}
