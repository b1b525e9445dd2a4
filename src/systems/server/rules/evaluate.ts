// Calls one rule of a definition, and classifies its result.

import { setMaxListeners } from 'node:events';
import { inspect, types } from 'node:util';
import { pairEvents } from 'linlab/porcupine/internal';
import type { ClientEvent } from '../../shared/clients.ts';
import { toJsonValue } from '../../shared/clients.ts';
import { assertionMessage, isPassingResult, toOneLine } from '../../shared/state-checks.ts';
import { wasSkipped } from '../../shared/results.ts';
import type { Cluster } from '../cluster.ts';
import type { Connections } from '../connections.ts';
import { formatError } from '../connections.ts';
import type { CompletedOperation, ProcessDefinition, SettledSystem } from '../definition.ts';
import type { AwaitCheck } from './await-check.ts';
import { userPlacesIn } from './user-places.ts';

/** Identifies the connections of the rules. Clients have non-negative numbers. */
const OWNER = -2;

/** A rule may make a request for each operation. */
const MS_PER_OPERATION = 1000;

const STATUSES = { ok: 'acknowledged', fail: 'failed', info: 'unknown', open: 'unknown' } as const;

export interface RuleResult {
  /** An `error` may come from the system or from the rule. A `mistake` is always the rule's. */
  readonly status: 'holds' | 'violated' | 'error' | 'mistake';
  readonly message: string;
  /** Whether the rule holds only because `undefined` counts as a pass. */
  readonly isUndefined?: boolean;
  /** The `file:line` at which the rule threw an error. */
  readonly place?: string | undefined;
}

export interface Rule {
  readonly name: string;
  readonly check: (system: SettledSystem) => unknown;
  readonly awaits: AwaitCheck;
}

export interface RuleTarget {
  readonly definition: ProcessDefinition;
  readonly cluster: Cluster;
  readonly connections: Connections;
}

/** Lists the operations that the clients sent. */
export function completedOperations(history: readonly ClientEvent[]): CompletedOperation[] {
  return pairEvents(history).flatMap(({ input, outcome, invokeIndex, completeIndex }) => {
    const { kind, ...args } = input;
    const status = STATUSES[outcome];
    const { output: result, note: error = '', time = 0 } = history[completeIndex ?? -1] ?? {};
    if (wasSkipped(history[completeIndex ?? -1])) return [];
    const details = outcome === 'ok' ? { result } : { error };
    const startMs = history[invokeIndex]?.time ?? 0;
    return [
      { kind, args, status, ...details, startMs, ...(status !== 'unknown' && { endMs: time }) },
    ];
  });
}

function settledSystem(
  { definition, cluster }: RuleTarget,
  operations: readonly CompletedOperation[],
  nodes: readonly unknown[],
  signal: AbortSignal,
): SettledSystem {
  const { kinds } = definition.operations;
  const roles = Object.keys(definition.roles ?? {}).map((name) => [
    name,
    cluster.nodes.filter(({ role }) => role === name).map(({ address }) => address),
  ]);
  const acknowledged = (kind: string): CompletedOperation[] => {
    if (!kinds.includes(kind))
      throw new TypeError(`\`acknowledged\` takes one of ${kinds.join(', ')}, but got ${kind}`);
    return operations.filter((each) => each.kind === kind && each.status === 'acknowledged');
  };
  const { context } = cluster.shared;
  const parts = { operations, acknowledged, nodes, context, signal };
  return { ...parts, roles: Object.fromEntries(roles) as unknown } as SettledSystem;
}

/** A rule may end with `Promise.all` over its checks. */
function judgeResult(result: unknown): RuleResult {
  const results = [result].flat(Infinity);
  // In a list of booleans, `undefined` usually comes from `?.` on a missing item.
  if (results.includes(true) && results.includes(undefined) && !results.includes(false))
    return {
      status: 'mistake',
      message: 'it returned a list with both true and undefined. Return a boolean for every item',
    };
  if (results.every(isPassingResult))
    return { status: 'holds', message: '', isUndefined: results.includes(undefined) };
  if (results.every((each) => each === false || isPassingResult(each)))
    return { status: 'violated', message: 'it returned false' };
  const text = inspect(result, { depth: 0, breakLength: Infinity, maxArrayLength: 3 });
  const message = results.some(types.isPromise)
    ? 'it returned a list of promises. Pass the list to `Promise.all`'
    : `it returned ${toOneLine(text)}, which is not a verdict. Return true or false, or check the value with an assertion and return nothing`;
  return { status: 'mistake', message };
}

async function runAssertions(check: () => unknown): Promise<RuleResult> {
  try {
    return judgeResult(await check());
  } catch (error) {
    const message = assertionMessage(error);
    if (message === null) throw error;
    return { status: 'violated', message };
  }
}

/** Never rejects. */
export async function evaluateRule(
  target: RuleTarget,
  { check, awaits }: Rule,
  operations: readonly CompletedOperation[],
): Promise<RuleResult> {
  const { cluster, connections } = target;
  const timeoutMs = cluster.waits.rule + MS_PER_OPERATION * operations.length;
  const signal = AbortSignal.timeout(timeoutMs);
  setMaxListeners(0, signal);
  // A rule that sorts or edits its input must not change the history.
  const copies = toJsonValue(operations) as CompletedOperation[];
  // The calls are nested, so that an error closes the connections to all nodes.
  const withNodes = (nodes: readonly unknown[]): Promise<RuleResult> => {
    const next = cluster.nodes[nodes.length];
    return next?.role === null
      ? connections.use(OWNER, next, signal, (node) => withNodes([...nodes, node]))
      : runAssertions(() =>
          awaits.start(() => check(settledSystem(target, copies, nodes, signal))),
        );
  };
  const result = await withNodes([]).catch((error: unknown): RuleResult => {
    if (signal.aborted)
      return { status: 'error', message: `it did not return within ${String(timeoutMs)} ms` };
    const [place] = userPlacesIn(String(Object(error).stack));
    return { status: 'error', message: toOneLine(formatError(error)), place };
  });
  await awaits.end(result.status === 'holds');
  return result;
}
