/** Extracts from a sequential run the rows that each call used, and the earlier calls that changed them. */

import { pairEvents } from '../../../internal/index.ts';
import { UNKNOWN_ACCESS } from '../../engine/access.ts';
import type { PendingEvent } from '../../engine/pending-event.ts';
import type { Call, PlannedCall } from '../../engine/plan.ts';
import { FIXED_SETUP } from '../../engine/plan.ts';
import { mapReferences, referencesIn } from '../../engine/references.ts';
import type { Run } from '../../engine/run.ts';
import type { Message } from '../../services/host.ts';
import { eventMessages } from '../../services/message-text.ts';
import { hasSucceeded } from '../coverage.ts';
import { kindOf } from '../directed/paths.ts';
import { responseTo } from '../directed/pauses.ts';
import type { RowAccess } from './rows.ts';
import { controlOf, feeds, rowAccess } from './rows.ts';

export interface Use extends RowAccess {
  /** The name of the request without its owner. */
  readonly name: string;
  /** The accesses of the open transaction or WATCH, up to and including this one. */
  readonly held: readonly RowAccess[];
  /** The rough number of rows in the response. */
  readonly size: number;
}

export interface Trace extends PlannedCall {
  readonly uses: readonly Use[];
  /** The uses that changed data, including those of the workers before the next call. */
  readonly changes: readonly Use[];
  /** It is equal for calls with the same kinds of requests, changes and result. */
  readonly path: string;
  readonly causes: readonly Trace[];
  /** Whether the call only reads, and from one snapshot. */
  readonly isSnapshot: boolean;
}

/** The search does not distinguish larger responses. */
const SIZE_MAX = 3;

const messageOf = (turn?: PendingEvent): Message | undefined => turn && eventMessages.get(turn);

export function usesOf(turns: readonly PendingEvent[]): Use[] {
  const byName = new Map(turns.map((turn) => [turn.name, turn]));
  const transactions = new Map<string, Use[]>();
  const undone = new Set<Use>();
  const uses: Use[] = [];
  for (const turn of turns.filter(({ kind }) => kind === 'question')) {
    const { access = UNKNOWN_ACCESS, of, owner } = turn;
    const content = messageOf(turn)?.content;
    const { begins, rollsBack, endsWatch, isEmpty } = controlOf(content);
    if (begins && !transactions.has(of)) transactions.set(of, []);
    if (access.ends === true && rollsBack)
      for (const use of transactions.get(of) ?? []) undone.add(use);
    if (access.ends === true || endsWatch) transactions.delete(of);
    const response = messageOf(byName.get(responseTo(turn.name)))?.summarize?.();
    const rows = rowAccess(access, content, response);
    if (rows.tables.length === 0 || isEmpty) continue;
    const size = Math.min(SIZE_MAX, response?.count ?? 0);
    const open = transactions.get(of);
    const held = [...[...transactions.values()].flat(), ...(open === undefined ? [] : [rows])];
    const use = { ...rows, name: turn.name.slice(owner.length + 1), held, size };
    open?.push(use);
    uses.push(use);
  }
  return uses.map((use) => (undone.has(use) ? { ...use, changed: [] } : use));
}

export const refersTo = ({ call }: PlannedCall, { id }: PlannedCall): boolean =>
  referencesIn(call).some((reference) => reference.call === id);

export const readsFrom = (uses: readonly Use[], { changes }: Trace): boolean =>
  changes.some((change) => uses.some((use) => feeds(change, use)));

export function tracesOf({ history, trace, tracePositions }: Run): Trace[] {
  const traces: Trace[] = [];
  for (const { input, invokeIndex, completeIndex } of pairEvents(history)) {
    const { plannedCall } = input;
    const { id, call } = plannedCall;
    if (id.startsWith(FIXED_SETUP) || completeIndex === null) continue;
    const turns = trace
      .slice(tracePositions[invokeIndex], tracePositions[completeIndex + 1])
      .map(({ turn }) => turn);
    const own = turns.filter(({ owner }) => owner === id);
    const uses = usesOf(own);
    const writes = uses.filter(({ changed }) => changed.length > 0);
    const jobs = writes.length === 0 ? [] : usesOf(turns.filter(({ owner }) => owner !== id));
    const end = history[completeIndex];
    // Repetitions of a request would give a loop a new path for each length.
    const kinds = uses.map(({ name, kind }) => name.replace(/\*(?!2$)\d+$/, '') + kind);
    traces.push({
      ...plannedCall,
      uses,
      changes: [...writes, ...jobs.filter(({ changed }) => changed.length > 0)],
      path: [call[0], hasSucceeded(end), kindOf(end?.output), ...new Set(kinds)].join(' '),
      // A call without requests may have changed memory.
      causes: traces.filter(
        (each) => each.uses.length === 0 || readsFrom(uses, each) || refersTo(plannedCall, each),
      ),
      isSnapshot:
        writes.length === 0 &&
        own.some((turn) => controlOf(messageOf(turn)?.content).takesSnapshot),
    });
  }
  return traces;
}

/** Returns those of `traces` that `roots` need, directly or through others among them. */
export function causesOf(roots: readonly Trace[], traces: readonly Trace[]): Trace[] {
  const needed = new Set(roots);
  for (const { causes } of needed)
    for (const cause of causes) if (traces.includes(cause)) needed.add(cause);
  return traces.filter((each) => needed.has(each));
}

/** Returns calls for a new plan, whose references count their producers among `fixed` and `traces`. */
export function callsOf(traces: readonly PlannedCall[], fixed: readonly PlannedCall[]): Call[] {
  return traces.map(({ call }) => {
    if (referencesIn(call).length === 0) return call;
    return mapReferences(call, ({ $result, path, call: producer }) => {
      const producers = [...fixed, ...traces].filter((each) => each.call[0] === $result);
      return { $result, path, nth: producers.findIndex(({ id }) => id === producer) };
    });
  });
}
