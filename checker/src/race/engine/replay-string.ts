/**
 * Converts a plan to and from the one-line replay string used by the `replay` option and by saved
 * failures. Calls are JSON, and the schedule lists events by name, so that the string still applies
 * after the code has changed:
 *
 * ```text
 * [["get","y"],["get","y"]] [["put","y","2"]] @ A1:db.get=
 * ```
 *
 * The word `setup` precedes the list of setup calls, and `then` the list of final calls.
 *
 * Unlisted events run immediately. An event name may have suffixes: `/lost` injects a fault, `+300`
 * adds a delay in milliseconds, and `~2` runs the event two microtask ticks after the previous
 * event.
 */

import { isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { deepCopy } from './copy.ts';
import type { Call, Plan, PlannedCall } from './plan.ts';
import { FINAL_CLIENT, SETUP_CLIENT, clientsOf, isSetup, numberCalls, planCalls } from './plan.ts';
import type { RequestFault, Step } from './pending-event.ts';
import { isContainer } from './values.ts';
import { restoreSecrets, withPlaceholders } from '../../secrets/placeholders.ts';

const STEP =
  /^(?<name>\S+?)(?:\/(?<mishap>refused|lost|twice|crash))?(?:\+(?<late>\d+))?(?:~(?<ticks>\d+))?$/;

/**
 * The prefix for calls that JSON cannot represent, which are stored in V8's serialization format.
 */
const BINARY_PREFIX = 'v8:';

/** Returns the replay string of a plan, or null if a call argument cannot be serialized. */
export function serializePlan({ calls, last, order }: Plan): string | null {
  const clients = clientsOf(calls).map((client) => callsOf(calls, client));
  const all = [...clients, ...(last.length === 0 ? [] : [callsOf(last, FINAL_CLIENT)])];
  const parts = all.map(serializeCalls);
  if (parts.includes(null)) return null;
  const finalParts = last.length === 0 ? [] : ['then', ...parts.slice(-1)];
  const steps = order.map(serializeStep);
  return [
    ...(calls.some(isSetup) ? ['setup'] : []),
    ...parts.slice(0, clients.length),
    ...finalParts,
    ...(steps.length > 0 ? ['@', ...steps] : []),
  ].join(' ');
}

const callsOf = (calls: readonly PlannedCall[], client: string): readonly Call[] =>
  calls.filter((plannedCall) => plannedCall.client === client).map(({ call }) => call);

/** `fc.record` generates some objects without a prototype, which neither format preserves. */
function withPrototypes(calls: readonly Call[]): unknown {
  const copies = new Map<object, object>();
  const copy = deepCopy(calls, (value) => (isContainer(value) ? undefined : value), '', copies);
  for (const each of copies.values())
    if (Reflect.getPrototypeOf(each) === null) Reflect.setPrototypeOf(each, Object.prototype);
  return copy;
}

function serializeCalls(original: readonly Call[]): string | null {
  const calls = withPlaceholders(withPrototypes(original));
  try {
    const text = JSON.stringify(calls);
    if (isDeepStrictEqual(JSON.parse(text), calls)) return text;
  } catch {
    // JSON cannot represent some values, such as bigints. Fall back to V8 serialization.
  }
  try {
    const bytes = serialize(calls);
    return isDeepStrictEqual(deserialize(bytes), calls)
      ? `${BINARY_PREFIX}${bytes.toString('base64')}`
      : null;
  } catch {
    return null;
  }
}

const serializeStep = ({ name, mishap, lateMs, ticks }: Step): string =>
  [
    name,
    mishap === null ? '' : `/${mishap}`,
    lateMs === 0 ? '' : `+${lateMs}`,
    ticks === null ? '' : `~${ticks}`,
  ].join('');

/** Parses a replay string. Throws a SyntaxError if it is malformed. */
export function parsePlan(text: string): Plan {
  const separatorIndex = /\s@\s(?=[^"\]]*$)/.exec(text)?.index ?? text.length;
  const steps = text.slice(separatorIndex + 2).trim();
  const parts = splitCallLists(text.slice(0, separatorIndex));
  const thenIndex = parts.indexOf('then');
  const clients = thenIndex < 0 ? parts : parts.slice(0, thenIndex);
  if (clients.length === 0) throw replaySyntaxError(text, 'it has no calls');
  const hasSetup = clients[0] === 'setup';
  const setup = hasSetup ? parseCalls(clients[1] ?? '', text) : [];
  const lists = clients.slice(hasSetup ? 2 : 0).map((part) => parseCalls(part, text));
  return {
    calls: [...numberCalls(SETUP_CLIENT, setup), ...planCalls(lists)],
    last:
      thenIndex < 0 ? [] : numberCalls(FINAL_CLIENT, parseCalls(parts[thenIndex + 1] ?? '', text)),
    order: steps === '' ? [] : steps.split(/\s+/).map((step) => parseStep(step, text)),
  };
}

/** Splits the text at whitespace that is outside JSON arrays and strings. */
function splitCallLists(text: string): readonly string[] {
  const parts: string[] = [];
  let depth = 0;
  let from = 0;
  const tokens = /"(?:[^"\\]|\\.)*"|[[\]]|\s+/g;
  for (const { 0: token, index } of text.matchAll(tokens)) {
    if (token === '[') depth++;
    else if (token === ']') depth--;
    else if (depth === 0 && !token.startsWith('"')) {
      parts.push(text.slice(from, index));
      from = index + token.length;
    }
  }
  return [...parts, text.slice(from)].filter((part) => part !== '');
}

function parseCalls(part: string, text: string): readonly Call[] {
  let calls: unknown;
  try {
    calls = part.startsWith(BINARY_PREFIX)
      ? deserialize(Buffer.from(part.slice(BINARY_PREFIX.length), 'base64'))
      : JSON.parse(part);
  } catch (error) {
    throw replaySyntaxError(text, String(error));
  }
  const isCalls =
    Array.isArray(calls) &&
    calls.every((call) => Array.isArray(call) && typeof call[0] === 'string');
  if (!isCalls) throw replaySyntaxError(text, `${part} is not a list of calls`);
  return restoreSecrets(calls as readonly Call[]);
}

function parseStep(step: string, text: string): Step {
  const { name, mishap, late, ticks } = STEP.exec(step)?.groups ?? {};
  if (name === undefined) throw replaySyntaxError(text, `${step} is not a valid event name`);
  return {
    name,
    mishap: (mishap as RequestFault | undefined) ?? null,
    lateMs: Number(late ?? 0),
    ticks: ticks === undefined ? null : Number(ticks),
  };
}

const replaySyntaxError = (text: string, reason: string): SyntaxError =>
  new SyntaxError(
    `race: \`replay\` must be a replay string printed by a failure, but received ${JSON.stringify(text)}: ${reason}`,
  );
