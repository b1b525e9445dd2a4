/** Evaluates the user's `invariant` at the end of a run. */

import type { HistoryEvent } from '../../index.ts';
import { pairEvents } from '../../index.ts';
import { formatValue } from './format-value.ts';
import type { Call, PlannedCall } from './plan.ts';
import { runOption } from './settle.ts';
import type { CompletedCall } from '../types.ts';
import { isPlain, isReference } from './values.ts';
import type { World } from './world.ts';

type RunEvent = HistoryEvent<
  { readonly plannedCall: PlannedCall; readonly resolved?: Call },
  unknown
>;

export type Invariant = (object: never, calls: readonly CompletedCall[]) => unknown;

const STATUSES = { fail: 'refused', info: 'unknown', open: 'unknown' } as const;

const completedCalls = (history: readonly RunEvent[]): CompletedCall[] =>
  pairEvents(history).map(({ input, completeIndex, outcome }) => {
    const [method, ...args] = input.resolved ?? input.plannedCall.call;
    const { output } = history[completeIndex ?? -1] ?? {};
    const error: unknown = isReference(output) ? Reflect.get(output, 'throws') : undefined;
    const hasThrown = typeof error === 'string' && history[completeIndex ?? -1]?.note === error;
    const status = outcome === 'ok' ? (hasThrown ? 'threw' : 'returned') : STATUSES[outcome];
    return { method, args, status, ...(hasThrown ? { error } : { result: output }) };
  });

/** Returns why the invariant does not hold, or null if it does. */
export async function checkInvariant(
  invariant: Invariant,
  world: World,
  object: object,
  history: readonly RunEvent[],
): Promise<string | null> {
  const calls = completedCalls(history);
  const check = (current: object): unknown => invariant(current as never, calls);
  const outcome = await runOption(
    world,
    'invariant',
    () => world.services?.deployment?.objectOf(0).then(check) ?? check(object),
  );
  if (outcome.status === 'rejected') return String(outcome.reason);
  const { value } = outcome;
  if (value === false) return 'it returned false';
  // Some of Chai's assertions return an object for chaining.
  const isAssertion = isReference(value) && !isPlain(value) && '__flags' in value;
  if (value === true || value === undefined || isAssertion) return null;
  throw new TypeError(
    `race: \`invariant\` must return true, false or nothing, but returned ${formatValue(value)}. Compare the value, or use an assertion.`,
  );
}
