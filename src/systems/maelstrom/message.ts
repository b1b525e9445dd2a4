// Messages as Maelstrom's nodes say and hear them, one JSON object a line.

import { printable } from 'linlab/porcupine';

export interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: unknown;
}

export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

export const isClient = (name: string): boolean => name.startsWith('c');

/** Numbers of messages change when others go: whatever names a message leaves them out. */
const NUMBERS: ReadonlySet<string> = new Set(['msg_id', 'in_reply_to']);

/** A node that passes on a client's message has its number inside. */
const unnumbered = (name: string, value: unknown): unknown =>
  NUMBERS.has(name) ? undefined : value;

/** What a message says beside its type: `key 0, value 3`. */
export function contentOf(body: Body): string {
  return Object.entries(body)
    .filter(([name]) => name !== 'type' && !NUMBERS.has(name))
    .map(([name, value]) => `${name} ${JSON.stringify(value, unnumbered)}`)
    .join(', ');
}

const LINE_MAX = 200;

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

/** What is wrong with something that a node says, a sentence without an end; null for a message. */
function problemWith(said: unknown): string | null {
  if (!isObject(said)) return 'which is not a JSON object';
  if (typeof said.src !== 'string') return 'which has no `src`';
  if (typeof said.dest !== 'string') return 'which has no `dest`';
  if (!isObject(said.body)) return 'which has no `body`';
  return typeof said.body.type === 'string' ? null : 'whose body has no `type`';
}

/** The message in a line that a node has printed, or what is wrong with it. */
export function readMessage(line: string): Message | string {
  const said = parsed(line);
  const problem = problemWith(said);
  if (problem === null) return said as Message;
  const shown = printable(line.length > LINE_MAX ? `${line.slice(0, LINE_MAX)}…` : line);
  return `printed a line on its standard output ${problem}: ${shown}`;
}
