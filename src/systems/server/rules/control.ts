// A control run repeats the operations of a failed run one at a time and without faults. If a rule fails
// there too, the rule itself may be wrong.

import { pairEvents } from 'linlab/porcupine/internal';
import type { Operation } from '../../../lab/run/operations.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { CallOutcome, ClientDriver, ClientEvent } from '../../shared/clients.ts';
import { runProbes } from '../../shared/probes.ts';
import { Results, wasSkipped } from '../../shared/results.ts';
import type { CompletedOperation } from '../definition.ts';
import { completedOperations } from './evaluate.ts';
import { FIRST_PROBE_PROCESS, locateProcess } from '../../../lab/scenario/size.ts';

/** An operation of the failed run. `planned` still has its `resultOf` arguments. */
interface Step {
  readonly planned: Operation;
  readonly original: CompletedOperation;
}

export interface Control {
  readonly rule: string;
  readonly steps: readonly Step[];
  /** Whether the operations that had an unknown outcome take effect. */
  readonly sendsUnknown: boolean;
  /** The nodes, by scenario index, to which the rule loses a connection before its last check. */
  readonly resets: readonly number[];
}

export function stepsOf(scenario: Scenario, history: readonly ClientEvent[]): Step[] {
  const clientOf = (process: number): number | undefined =>
    process < FIRST_PROBE_PROCESS ? locateProcess(scenario.clients, process)?.client : undefined;
  const unsent = scenario.clients.map(({ operations }) =>
    operations.map(({ operation }) => operation),
  );
  const originals = completedOperations(history).values();
  return pairEvents(history).flatMap(({ input, invokeIndex, completeIndex }) => {
    // The operations that linlab adds belong to no client.
    const queue = unsent[Number(clientOf(history[invokeIndex]?.process ?? 0))] ?? [];
    const index = queue.findIndex(({ kind }) => kind === input.kind);
    const [planned = input] = index < 0 ? [] : queue.splice(index, 1);
    if (wasSkipped(history[completeIndex ?? -1])) return [];
    return { planned, original: originals.next().value as CompletedOperation };
  });
}

/**
 * Sends the operations, and returns the list for the rule. An operation that was not acknowledged keeps
 * its status, because a rule that cannot handle that status must fail here too.
 */
export async function performControl(
  driver: ClientDriver,
  { steps, sendsUnknown }: Control,
): Promise<CompletedOperation[]> {
  const results = new Results();
  const operations = [] as CompletedOperation[];
  const startMs = driver.nowMs();
  let unpublished: { readonly endMs: number; readonly sent: CompletedOperation }[] = [];
  for (const { planned, original } of steps) {
    // A reference selects among the results that had arrived in the failed run, in the same order.
    const arrived = unpublished.filter(({ endMs }) => endMs <= original.startMs);
    unpublished = unpublished.filter((entry) => !arrived.includes(entry));
    for (const { sent } of arrived.sort((a, b) => a.endMs - b.endMs))
      results.track(sent.kind, Promise.resolve<CallOutcome>({ type: 'ok', output: sent.result }));
    await Promise.resolve();
    const { operation, skip } = results.resolve(planned);
    if (skip !== undefined) continue;
    const { status, endMs = 0 } = original;
    const { kind: _, ...args } = operation;
    const firstEvent = driver.history.length;
    const nowMs = driver.nowMs();
    if (status === 'acknowledged' || (status === 'unknown' && sendsUnknown)) {
      const afterMs = Math.max(0, startMs + original.startMs - nowMs);
      await runProbes(driver, [() => operation], { nodes: 1, afterMs, shouldRetry: () => false });
    }
    const [sent] = completedOperations(driver.history.slice(firstEvent));
    if (status !== 'acknowledged' || sent === undefined) {
      const end = status === 'failed' && { endMs: nowMs };
      operations.push({ ...original, args, startMs: sent?.startMs ?? nowMs, ...end });
      continue;
    }
    operations.push(sent);
    if (sent.status === 'acknowledged') unpublished.push({ endMs, sent });
  }
  return operations;
}
