// Generates the restarts with which an operator moves replicas to new addresses.

import type { Fault } from '../../../lab/faults/fault.ts';
import type { Dice } from '../../../lab/generate/dice.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import { isFullStack } from '../full-stack.ts';
import { clusterSize } from '../../../lab/scenario/size.ts';

/** Moves one replica, or several in turn. */
export function moves(scenario: Scenario, { random, oneOf }: Dice): Fault[] {
  // Only the client library has addresses.
  if (!isFullStack(scenario)) return [];
  const size = clusterSize(scenario);
  const fromMs = Math.floor(random() * 600);
  const first = Math.floor(random() * size);
  const gapMs = oneOf(70, 250);
  const forMs = oneOf(10, 60);
  return Array.from({ length: oneOf(1, 2, size, size + 1) }, (_, turn): Fault => {
    return { kind: 'move', target: (first + turn) % size, atMs: fromMs + turn * gapMs, forMs };
  });
}
