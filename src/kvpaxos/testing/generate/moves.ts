// Generates the restarts with which an operator moves replicas to new addresses.

import fc from 'fast-check';
import type { Fault } from '../../../lab/faults/fault.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { oneOf } from '../../../lab/generate/draw.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { isFullStack } from '../full-stack.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';
import { below, recordOf } from './choices.ts';

/** Moves one replica, or several in turn. */
export function moves(scenario: Scenario): Arbitrary<Fault[]> {
  // Only the client library has addresses.
  if (!isFullStack(scenario)) return fc.constant([]);
  const size = clusterSize(scenario);
  return recordOf({
    fromMs: below(600),
    first: below(size),
    gapMs: oneOf(70, 250),
    forMs: oneOf(10, 60),
    length: oneOf(1, 2, size, size + 1),
  }).map(({ fromMs, first, gapMs, forMs, length }) =>
    Array.from({ length }, (_, turn): Fault => {
      return { kind: 'move', target: (first + turn) % size, atMs: fromMs + turn * gapMs, forMs };
    }),
  );
}
