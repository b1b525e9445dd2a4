/** Turns lists of calls into plans in which each reference names a call that has already returned. */

import type { Call, Plan, PlannedCall } from './plan.ts';
import { FINAL_CLIENT, FIXED_SETUP, SETUP_CLIENT, clientLetter } from './plan.ts';
import type { Reference } from './references.ts';
import { mapReferences, referencesIn } from './references.ts';

export interface CallLists {
  readonly setup?: readonly Call[];
  readonly clients: readonly (readonly Call[])[];
  readonly last?: readonly Call[];
}

/** Returns the `nth` call of a method whose result is needed, or null if the search may not call it. */
export type Producer = (method: string, nth: number) => Call | null;

const callsTo = (method: string, calls: readonly PlannedCall[]): PlannedCall[] =>
  calls.filter(({ call }) => call[0] === method);

function bind(call: Call, earlier: readonly PlannedCall[]): Call {
  if (referencesIn(call).length === 0) return call;
  return mapReferences(call, ({ $result, path, nth = -1 }): Reference => {
    const candidates = callsTo($result, earlier);
    return { $result, path, nth, call: (candidates.at(nth) ?? candidates.at(-1))?.id ?? '' };
  });
}

/** Numbers the calls of the `setup` option. They precede every run, and are not part of its plan. */
export function planFixedSetup(calls: readonly Call[] = []): readonly PlannedCall[] {
  const planned: PlannedCall[] = [];
  for (const [index, call] of calls.entries())
    planned.push({
      id: FIXED_SETUP + (index + 1),
      client: SETUP_CLIENT,
      call: bind(call, planned),
    });
  return planned;
}

/**
 * A client sees the results of the setup and of its own calls, and a final call sees all results. A
 * missing producer joins the setup.
 */
export function planWorkflow(
  fixed: readonly PlannedCall[],
  { setup = [], clients, last = [] }: CallLists,
  produce: Producer,
): Plan {
  const planned: PlannedCall[] = [];
  const of = (client: string): PlannedCall[] => planned.filter((each) => each.client === client);
  const ofClients = (): PlannedCall[] => clients.flatMap((_, index) => of(clientLetter(index)));
  const visibleTo = (client: string): PlannedCall[] => [
    ...fixed,
    ...of(SETUP_CLIENT),
    ...(client === FINAL_CLIENT ? ofClients() : []),
    ...(client === SETUP_CLIENT ? [] : of(client)),
  ];
  function add(client: string, call: Call, dependents: readonly string[] = []): void {
    const references = referencesIn(call);
    for (const { $result, nth = 0 } of references) {
      if (dependents.includes($result)) continue;
      for (let n = callsTo($result, visibleTo(client)).length; n <= Math.max(0, nth); n++) {
        const producer = produce($result, n);
        if (producer !== null) add(SETUP_CLIENT, producer, [...dependents, $result]);
      }
    }
    const bound = references.length === 0 ? call : bind(call, visibleTo(client));
    planned.push({ id: client + (of(client).length + 1), client, call: bound });
  }
  for (const call of setup) add(SETUP_CLIENT, call);
  for (const [index, calls] of clients.entries())
    for (const call of calls) add(clientLetter(index), call);
  for (const call of last) add(FINAL_CLIENT, call);
  return { calls: [...of(SETUP_CLIENT), ...ofClients()], last: of(FINAL_CLIENT), order: [] };
}

/** Removes the calls that depend on a call which is no longer in the list. */
export function withoutOrphans(calls: readonly PlannedCall[]): PlannedCall[] {
  const kept: PlannedCall[] = [];
  const isBound = ({ call = '' }: Reference): boolean =>
    call.startsWith(FIXED_SETUP) || kept.some(({ id }) => id === call);
  for (const each of calls) if (referencesIn(each.call).every(isBound)) kept.push(each);
  return kept;
}

/** Follows a renumbering of the calls. */
export const renameReferences = (call: Call, ids: ReadonlyMap<string, string>): Call =>
  mapReferences(call, ({ $result, path, call: id = '' }): Reference => ({
    $result,
    path,
    call: ids.get(id) ?? id,
  }));
