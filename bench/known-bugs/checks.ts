// Applies the checks of a definition in the random-kill loop. Each throws a `LoopError` on a violation.

import { AssertionError } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeState, SettledSystem } from 'linlab';
import { checkOperations } from 'linlab/porcupine';
import type { Definition, Deployment } from './deployment.ts';
import { LoopError } from './loop.ts';

type History = SettledSystem['operations'];

/** A loaded machine must not cause a false alarm. */
const SETTLE_MARGIN_MS = 10_000;

/** Returns false if the history has become too hard to check. */
export function checkHistory({ model }: Pick<Definition, 'model'>, history: History): boolean {
  if (model === undefined) return true;
  const operations = history
    .filter(({ status }) => status !== 'failed')
    .map(({ kind, args, result, startMs, endMs }, process) => ({
      ...{ process, input: { kind, ...args }, call: startMs },
      ...(endMs === undefined ? { return: null } : { return: endMs, output: result }),
    }));
  const { verdict } = checkOperations(model, operations, { maxStates: 300_000 });
  if (verdict !== 'violation') return verdict === 'linearizable';
  const lines = operations.map((operation) => JSON.stringify(operation));
  throw new LoopError(`The history is not linearizable:\n${lines.join('\n')}`);
}

async function checkAll<T>(
  conditions: Readonly<Record<string, (argument: T) => unknown>>,
  argument: T,
): Promise<void> {
  for (const [name, condition] of Object.entries(conditions)) {
    try {
      if ([await condition(argument)].flat().includes(false)) throw new LoopError(name);
    } catch (error) {
      throw error instanceof AssertionError ? new LoopError(`${name}: ${error.message}`) : error;
    }
  }
}

export async function watchInvariants(
  { state: read, invariants }: Definition,
  { servers, context }: Deployment,
  isOver: () => boolean,
): Promise<void> {
  const states = new Map<number, unknown>();
  while (read && invariants && !isOver()) {
    const signal = AbortSignal.timeout(300);
    const samples = servers
      .filter(({ isUp }) => isUp)
      .map(async ({ node }): Promise<NodeState<unknown>> => {
        const [state, previous] = [await read({ ...node, context, signal }), states.get(node.id)];
        states.set(node.id, state);
        return { id: node.id, state, previous };
      });
    const nodes = (await Promise.all(samples.map((sample) => sample.catch(() => [])))).flat();
    if (nodes.length > 0) await checkAll(invariants, nodes);
    await sleep(100);
  }
}

/** A rule is violated if it keeps failing with one message for longer than `settleMs`. */
export async function checkRules(
  { rules = {}, settleMs = 0 }: Definition,
  { servers, roles, context }: Deployment,
  operations: History,
): Promise<void> {
  const acknowledged = (kind: string): History =>
    operations.filter((each) => each.kind === kind && each.status === 'acknowledged');
  let last = { message: '', since: 0 };
  for (;;) {
    const signal = AbortSignal.timeout(60_000);
    const nodes = servers.map(({ node }) => ({ ...node, context, signal }));
    const system: unknown = { operations, acknowledged, nodes, roles, context, signal };
    try {
      return await checkAll(rules, system as SettledSystem);
    } catch (error) {
      if (String(error) !== last.message) last = { message: String(error), since: Date.now() };
      if (Date.now() - last.since > settleMs + SETTLE_MARGIN_MS) throw error;
      // Waiting costs no CPU time, but checking does.
      await sleep(1000 + (Date.now() - last.since) / 2);
    }
  }
}
