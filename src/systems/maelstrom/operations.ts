// Builds the operation generator of a Maelstrom workload. The operations have only the arguments
// that Maelstrom defines, so they are not shrunk.

import type { Arbitrary } from '../../lab/generate/draw.ts';
import { sample } from '../../lab/generate/draw.ts';
import type { Operation, Operations } from '../../lab/run/operations.ts';

type Arguments = Readonly<Record<string, unknown>>;

/** Generates an operation's arguments, given the operation's index in the scenario. */
type ArgumentGenerator = (nth: number) => Arbitrary<Arguments>;

export function createWorkloadOperations(
  generators: Readonly<Record<string, ArgumentGenerator>>,
  readOnlyKinds: readonly string[] = ['get'],
): Operations {
  const kinds = Object.keys(generators);
  const draw = (kind: string, seed: number, nth: number): Operation => {
    const args = generators[kind]?.(nth);
    return { kind, ...(args && sample(args, seed)) };
  };
  return {
    kinds,
    draw,
    simpler: () => [],
    problemWith({ kind, ...args }) {
      if (!kinds.includes(kind)) {
        return `unknown operation ${JSON.stringify(kind)} (expected one of: ${kinds.join(', ')})`;
      }
      const { kind: _, ...requiredArgs } = draw(kind, 0, 0);
      const missing = Object.keys(requiredArgs).filter((name) => !(name in args));
      return missing.length === 0 ? null : `${kind} is missing arguments: ${missing.join(', ')}`;
    },
    isReadOnly: ({ kind }) => readOnlyKinds.includes(kind),
  };
}
