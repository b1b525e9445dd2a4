// The broadcast and g-set workloads. Every acknowledged value must eventually reach every node.

import type { Operation } from '../../lab/run/operations.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { CompletedOperation } from './history.ts';
import { completedOperations, possiblyAppliedOperations } from './history.ts';
import { createWorkloadOperations } from './operations.ts';
import { acceptAllModel } from './simple.ts';
import type { RunHistory, Workload } from './workload.ts';

/** The operation and field names that a set workload uses in its messages. */
interface SetProtocol {
  /** The operation that adds an element. `element` is the name of its argument. */
  readonly addKind: string;
  readonly element: string;
  /** The field of a read response that holds the elements. */
  readonly elements: string;
}

const toJson = (value: unknown): string => JSON.stringify(value);

const elementsIn = ({ output }: CompletedOperation): readonly string[] =>
  (output as readonly unknown[]).map(toJson);

/** Finds the first read that returns a value that no client added. */
function findUnexpectedValue(
  run: RunHistory,
  { addKind, element }: SetProtocol,
): CustomViolation | null {
  const addedValues = new Set(
    possiblyAppliedOperations(run, addKind).map((input) => toJson(input[element])),
  );
  for (const read of completedOperations(run, 'read')) {
    const value = elementsIn(read).find((candidate) => !addedValues.has(candidate));
    if (value === undefined) continue;
    const sentence = `${read.node} returned ${value}, which no client had sent.`;
    return { anomaly: 'invented-value', sentence, core: [read.index] };
  }
  return null;
}

/** Finds the first value that was acknowledged or read but is missing from a node's final read. */
function findLostValue(run: RunHistory, { addKind, element }: SetProtocol): CustomViolation | null {
  const reads = completedOperations(run, 'read');
  const acknowledged = completedOperations(run, addKind).map((addition) => {
    const value = toJson(addition.input[element]);
    return { value, evidenceIndex: addition.index, why: `was acknowledged by ${addition.node}` };
  });
  const returned = reads.flatMap((read) =>
    elementsIn(read).map((value) => {
      return { value, evidenceIndex: read.index, why: `was returned by ${read.node}` };
    }),
  );
  for (const finalRead of reads.filter(({ process }) => run.isFinalReader(process))) {
    const finalValues = new Set(elementsIn(finalRead));
    const missing = [...acknowledged, ...returned].find(({ value }) => !finalValues.has(value));
    if (missing === undefined) continue;
    const { value, why, evidenceIndex } = missing;
    const hadValue = reads.some(
      (read) => read.node === finalRead.node && elementsIn(read).includes(value),
    );
    const problem = hadValue ? 'lost it' : 'never returned it';
    const sentence = `Value ${value} ${why}, but ${finalRead.node} ${problem}.`;
    return { anomaly: 'lost-value', sentence, core: [evidenceIndex, finalRead.index] };
  }
  return null;
}

function setWorkload(protocol: SetProtocol): Workload {
  const { addKind, element, elements } = protocol;
  return {
    model: acceptAllModel,
    property: 'eventual consistency',
    operations: createWorkloadOperations(
      { [addKind]: (_, nth) => ({ [element]: nth }), read: () => ({}) },
      ['read'],
    ),
    request: ({ kind, ...args }: Operation) => ({ type: kind, ...args }),
    parseReply({ kind }, reply) {
      if (kind === addKind) return null;
      const values = reply[elements];
      return Array.isArray(values) ? values : undefined;
    },
    finalReads: () => [{ kind: 'read' }],
    findViolation: (run) => findUnexpectedValue(run, protocol) ?? findLostValue(run, protocol),
  };
}

/**
 * Builds Maelstrom's default topology: a square grid in which each node has at most four neighbors.
 */
function gridTopology(nodes: readonly string[]): Readonly<Record<string, readonly string[]>> {
  const side = Math.ceil(Math.sqrt(nodes.length));
  return Object.fromEntries(
    nodes.map((node, index) => {
      const isFirst = index % side === 0;
      const isLast = index % side === side - 1;
      const neighbors = [
        index + side,
        index - side,
        isLast ? -1 : index + 1,
        isFirst ? -1 : index - 1,
      ];
      return [node, neighbors.flatMap((neighbor) => nodes[neighbor] ?? [])];
    }),
  );
}

export const gSet = setWorkload({ addKind: 'add', element: 'element', elements: 'value' });

export const broadcast: Workload = {
  ...setWorkload({ addKind: 'broadcast', element: 'message', elements: 'messages' }),
  setupMessage: (nodes) => ({ type: 'topology', topology: gridTopology(nodes) }),
};
