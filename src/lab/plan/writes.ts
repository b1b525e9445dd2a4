// Guesses which steps and operations of a probe change data. The guess only orders the plan.

import { isStatementSite } from '../run/activity.ts';
import type { Operations } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import { producersOf } from '../run/references.ts';
import type { Observation, Step } from './observation.ts';
import { kindOf } from './sequences.ts';

/** The kinds of operation that start a workflow, those that continue one, and reads. */
export type KindGroups = Readonly<Record<'first' | 'next' | 'read', readonly string[]>>;

const READ = /^(?:`(?:select|begin|start|rollback|show|[hm]?get\w*)\b|GET )/i;

/** Returns whether the step sends a request that may change data. */
export function sendsWrite({ point: { stack: [site = ''] = [], reply }, request }: Step): boolean {
  if (request === undefined || reply) return false;
  return !READ.test(isStatementSite(site) ? site : request.label);
}

/** A test without a model declares no reads, so an operation whose server sent only reads counts as one. */
export function groupKinds(
  operations: Operations,
  servers: number,
  { steps }: Observation,
): KindGroups {
  const declared = readKindsOf(operations);
  const read = operations.kinds.filter((kind) => {
    const own = steps.filter(
      ({ node, phase, shape }) => node < servers && phase === 'operation' && kindOf(shape) === kind,
    );
    const writes = own.some((step) => step.point.call !== 'send' || sendsWrite(step));
    return declared.includes(kind) || (own.some(({ request }) => request) && !writes);
  });
  const writes = operations.kinds.filter((kind) => !read.includes(kind));
  const next = writes.filter((kind) => producersOf(operations.draw(kind, 0, 0)).length > 0);
  return { first: writes.filter((kind) => !next.includes(kind)), next, read };
}
