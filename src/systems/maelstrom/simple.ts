// The echo and unique-ids workloads, whose results can be checked without regard to operation
// order.

import { ILLEGAL, UNKNOWN } from 'linlab/porcupine';
import fc from 'fast-check';
import type { AnyModel } from '../../lab/run/operations.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import { completedOperations } from './history.ts';
import { canonicalJson } from './json.ts';
import { createWorkloadOperations } from './operations.ts';
import type { RunHistory, Workload } from './workload.ts';

const echoModel: AnyModel = {
  name: 'echo',
  init: () => null,
  step: (state, { echo }, output) =>
    output === UNKNOWN || JSON.stringify(output) === JSON.stringify(echo) ? state : ILLEGAL,
  isReadOnly: () => true,
};

export const echo: Workload = {
  model: echoModel,
  property: 'correct echoes',
  operations: createWorkloadOperations({
    echo: (nth) => fc.constant({ echo: `Please echo ${String(nth)}` }),
  }),
  request: ({ echo: text }) => ({ type: 'echo', echo: text }),
  parseReply: (_, reply) => reply.echo,
  toJepsen: ({ echo: text }, output) => ['echo', output ?? text],
  finalReads: () => [],
};

/** A model that accepts every history, for workloads that have a custom checker. */
export const acceptAllModel: AnyModel = {
  name: 'anything',
  init: () => null,
  step: (state) => state,
  isReadOnly: () => true,
};

/** Finds the first ID that was generated twice. */
function findDuplicateId(run: RunHistory): CustomViolation | null {
  const positionById = new Map<string, number>();
  const operations = completedOperations(run, 'generate');
  for (const [position, { output, node }] of operations.entries()) {
    const id = canonicalJson(output);
    const previous = operations[positionById.get(id) ?? position];
    positionById.set(id, position);
    if (previous === undefined || previous === operations[position]) continue;
    const detail =
      previous.node === node
        ? `${node} returned it twice`
        : `${previous.node} and ${node} both returned it`;
    const core = [previous.index, operations[position]?.index ?? 0];
    return { anomaly: 'duplicate-id', sentence: `The id ${id} is not unique: ${detail}.`, core };
  }
  return null;
}

export const uniqueIds: Workload = {
  model: acceptAllModel,
  property: 'unique IDs',
  operations: createWorkloadOperations({ generate: () => fc.constant({}) }),
  request: () => ({ type: 'generate' }),
  parseReply: (_, reply) => reply.id,
  toJepsen: (_, output) => ['generate', output],
  finalReads: () => [],
  findViolation: findDuplicateId,
};
