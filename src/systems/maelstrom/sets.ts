// The broadcast and g-set workloads. Every acknowledged value must eventually reach every node.

import fc from 'fast-check';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { CompletedOperation } from './history.ts';
import { completedOperations, possiblyAppliedOperations } from './history.ts';
import { formatJson } from './json.ts';
import { createWorkloadOperations } from './operations.ts';
import type { Settings } from './settings.ts';
import { acceptAllModel } from './simple.ts';
import { topologyOf } from './topology.ts';
import type { RunHistory, Workload } from './workload.ts';

/** The operation and field names that a set workload uses in its messages. */
interface SetProtocol {
  /** The operation that adds an element. `element` is the name of its argument. */
  readonly addKind: string;
  readonly element: string;
  /** The field of a read response that holds the elements. */
  readonly elements: string;
}

const elementsIn = ({ output }: CompletedOperation): readonly unknown[] => output as unknown[];

/** Maps each value to the first response that shows it: an acknowledgment or a read. */
function firstEvidence(
  run: RunHistory,
  { addKind, element }: SetProtocol,
): Map<unknown, CompletedOperation> {
  const evidence = new Map(
    completedOperations(run, addKind).map((add) => [add.input[element], add]),
  );
  for (const read of completedOperations(run, 'read')) {
    for (const value of elementsIn(read))
      if ((read.return ?? 0) < (evidence.get(value)?.return ?? Infinity)) evidence.set(value, read);
  }
  return evidence;
}

/** Finds a value that no client added, or a known value that is missing from a final read. */
function findViolation(run: RunHistory, protocol: SetProtocol): CustomViolation | null {
  const additions = new Map(
    possiblyAppliedOperations(run, protocol.addKind).map((add) => [
      add.input[protocol.element],
      add,
    ]),
  );
  const evidence = firstEvidence(run, protocol);
  for (const [value, { node, index }] of evidence) {
    if (additions.has(value)) continue;
    const sentence = `${node} returned ${formatJson(value)}, which no client had sent.`;
    return { anomaly: 'invented-value', sentence, core: [index] };
  }
  const reads = completedOperations(run, 'read');
  for (const finalRead of reads.filter(({ process }) => run.isFinalReader(process))) {
    const finalValues = new Set(elementsIn(finalRead));
    for (const [value, first] of evidence) {
      if (finalValues.has(value)) continue;
      const addition = additions.get(value) ?? first;
      const source = addition.return === null ? first : addition;
      const hadValue = reads.some(
        (read) => read.node === finalRead.node && elementsIn(read).includes(value),
      );
      const verb = source === addition ? 'acknowledged' : 'returned';
      const problem = hadValue ? 'lost it' : 'never returned it';
      const sentence = `Value ${formatJson(value)} was ${verb} by ${source.node}, but ${finalRead.node} ${problem}.`;
      const core = [...new Set([addition.index, source.index, finalRead.index])];
      return { anomaly: 'lost-value', sentence, core };
    }
  }
  return null;
}

/**
 * Returns Jepsen's stable latency of each value: the time from its first evidence to the invocation
 * of the last read that misses it.
 */
function stableLatencies(run: RunHistory, protocol: SetProtocol): number[] {
  const timeOf = (event: number | null): number => run.history[event ?? -1]?.time ?? 0;
  const stable = firstEvidence(run, protocol);
  const latencies: number[] = [];
  for (const read of completedOperations(run, 'read').toReversed()) {
    const values = new Set(elementsIn(read));
    for (const [value, first] of stable) {
      if (values.has(value)) continue;
      latencies.push(Math.max(0, timeOf(read.call) - timeOf(first.return)));
      stable.delete(value);
    }
  }
  return [...latencies, ...Array.from(stable, () => 0)];
}

function setWorkload(protocol: SetProtocol): Workload {
  const { addKind, element, elements } = protocol;
  return {
    model: acceptAllModel,
    property: 'eventual consistency',
    operations: createWorkloadOperations(
      { [addKind]: (nth) => fc.constant({ [element]: nth }), read: () => fc.constant({}) },
      ['read'],
    ),
    request: ({ kind, ...args }) => ({ type: kind, ...args }),
    parseReply({ kind }, reply) {
      if (kind === addKind) return null;
      // Maelstrom accepts null for an empty list, which is how Go encodes one.
      const values = reply[elements] === null ? [] : reply[elements];
      return Array.isArray(values) ? values : undefined;
    },
    isEventual: true,
    finalReads: () => [{ kind: 'read' }],
    findViolation: (run) => findViolation(run, protocol),
    stableLatencies: (run) => stableLatencies(run, protocol),
    toJepsen: (operation, output) => [operation.kind, operation[element] ?? output],
  };
}

export const gSet = setWorkload({ addKind: 'add', element: 'element', elements: 'value' });

export const broadcast = ({ topology }: Settings): Workload => ({
  ...setWorkload({ addKind: 'broadcast', element: 'message', elements: 'messages' }),
  setupMessage: (nodes) => ({ type: 'topology', topology: topologyOf(topology, nodes) }),
});
