/** Evaluates the user's `invariant` at the end of a run. */

import { readFileSync } from 'node:fs';
import type { HistoryEvent } from '../../index.ts';
import { pairEvents } from '../../internal/index.ts';
import { formatValue } from './format-value.ts';
import type { Call, PlannedCall } from './plan.ts';
import { isOwnFrame } from '../own-frame.ts';
import { parseFrame } from './platform.ts';
import { wholeResultOf } from './results.ts';
import { runOption } from './settle.ts';
import type { CompletedCall } from '../types.ts';
import { isPlain, isReference } from './values.ts';
import type { World } from './world.ts';

type RunEvent = HistoryEvent<
  { readonly plannedCall: PlannedCall; readonly resolved?: Call },
  unknown
>;

export type Invariant = (object: never, calls: readonly CompletedCall[]) => unknown;

const ASSERTION_LENGTH_MAX = 120;

const STATUSES = { fail: 'refused', info: 'unknown', open: 'unknown' } as const;

const completedCalls = (history: readonly RunEvent[]): CompletedCall[] =>
  pairEvents(history).map(({ input, completeIndex, outcome }) => {
    const [method, ...args] = input.resolved ?? input.plannedCall.call;
    const { output } = history[completeIndex ?? -1] ?? {};
    const error: unknown = isReference(output) ? Reflect.get(output, 'throws') : undefined;
    const hasThrown = typeof error === 'string' && history[completeIndex ?? -1]?.note === error;
    const status = outcome === 'ok' ? (hasThrown ? 'threw' : 'returned') : STATUSES[outcome];
    return { method, args, status, ...(hasThrown ? { error } : { result: wholeResultOf(output) }) };
  });

export const RETURNED_FALSE = 'it returned false';

/** Returns the line of the test's code that threw an error, or an empty string if it is unknown. */
function findAssertion(error: unknown): string {
  for (const frame of String(Object(error).stack).split('\n')) {
    if (!/^\s+at /.test(frame) || /node_modules|node:/.test(frame) || isOwnFrame(frame)) continue;
    const [file, line] = parseFrame(frame) ?? [];
    if (file === undefined) continue;
    try {
      const code = readFileSync(file.startsWith('file:') ? new URL(file) : file, 'utf8');
      return code.split('\n')[Number(line) - 1]?.trim().slice(0, ASSERTION_LENGTH_MAX) ?? '';
    } catch {
      // Evaluated code has no file.
    }
  }
  return '';
}

/** Returns why the invariant does not hold, or null if it does. */
export async function checkInvariant(
  invariant: Invariant,
  world: World,
  object: object,
  history: readonly RunEvent[],
): Promise<{ readonly message: string; readonly assertion?: string } | null> {
  const calls = completedCalls(history);
  const check = (current: object): unknown => invariant(current as never, calls);
  const outcome = await runOption(
    world,
    'invariant',
    () => world.services?.deployment?.objectOf(0).then(check) ?? check(object),
  );
  if (outcome.status === 'rejected')
    return { message: String(outcome.reason), assertion: findAssertion(outcome.reason) };
  const { value } = outcome;
  if (value === false) return { message: RETURNED_FALSE };
  // Some of Chai's assertions return an object for chaining.
  const isAssertion = isReference(value) && !isPlain(value) && '__flags' in value;
  if (value === true || value === undefined || isAssertion) return null;
  throw new TypeError(
    `race: \`invariant\` must return true, false or nothing, but returned ${formatValue(value)}. Compare the value, or use an assertion.`,
  );
}
