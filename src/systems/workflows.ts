// Validates, generates and shrinks the `resultOf` arguments of a definition.

import type { Arbitrary } from '../lab/generate/draw.ts';
import { composite, oneOf, sample } from '../lab/generate/draw.ts';
import type { Operation, Operations } from '../lab/run/operations.ts';
import {
  formatReference,
  mapReferences,
  producersOf,
  referencesIn,
} from '../lab/run/references.ts';

/** A reference may be optional, or an item of a list, so one sample may lack it. */
const SAMPLES = 32;

/** Most steps use the latest result, whose background work is probably still in progress. */
const POSITION = oneOf(-1, -1, -1, -1, -2, -2, -3, 0);

/**
 * Different fields come from one result, such as an ID and its token. A repeated field gets a position
 * of its own, as the two accounts of a transfer do.
 */
const withPositions = (operation: Operation): Arbitrary<Operation> =>
  composite((draw) => {
    const counts = new Map<string, number>();
    const positions: number[] = [];
    return mapReferences(operation, (reference) => {
      const count = counts.get(formatReference(reference)) ?? 0;
      counts.set(formatReference(reference), count + 1);
      return { ...reference, nth: (positions[count] ??= draw(POSITION)) };
    });
  });

/** A saved step with an outdated reference would never be sent, and its failure would look fixed. */
function findOutdatedReference(saved: Operation, operations: Operations): string | null {
  const rest = new Map(referencesIn(saved).map((each) => [formatReference(each), each]));
  for (let seed = 0; seed < SAMPLES ** 2 && rest.size > 0; seed++)
    for (const reference of referencesIn(operations.draw(saved.kind, seed, 0)))
      rest.delete(formatReference(reference));
  const [outdated] = rest.values();
  return outdated === undefined
    ? null
    : `${saved.kind} uses resultOf('${outdated.$result}', '${outdated.path}'), but its definition does not. Update \`$result\` and \`path\``;
}

function findUnreachableKinds(samples: readonly Operation[], kinds: readonly string[]): string[] {
  const rest = kinds.filter((kind) =>
    samples.every(
      (each) => each.kind !== kind || producersOf(each).some((name) => kinds.includes(name)),
    ),
  );
  return rest.length === kinds.length ? rest : findUnreachableKinds(samples, rest);
}

/** Returns `operations` itself if none of them uses `resultOf`. Calls `fail` if one could never run. */
export function withWorkflows(operations: Operations, fail: (text: string) => never): Operations {
  const { kinds } = operations;
  const samples = kinds.flatMap((kind) =>
    Array.from({ length: SAMPLES }, (_, seed) => operations.draw(kind, seed, 0)),
  );
  if (referencesIn(samples).length === 0) return operations;
  for (const operation of samples) {
    const unknown = producersOf(operation).find((kind) => !kinds.includes(kind));
    if (unknown !== undefined)
      fail(
        `${operation.kind} uses resultOf('${unknown}'), but the operations are: ${kinds.join(', ')}`,
      );
  }
  const unreachable = findUnreachableKinds(samples, kinds);
  if (unreachable.length > 0)
    fail(
      `${unreachable.join(', ')} can never run, because the \`resultOf\` arguments form a cycle. Make one of them optional with fc.option()`,
    );
  return {
    ...operations,
    hasWorkflows: true,
    draw: (kind, seed, nth) => sample(withPositions(operations.draw(kind, seed, nth)), seed),
    *simpler(operation) {
      if (referencesIn(operation).some(({ nth = -1 }) => nth !== -1))
        yield mapReferences(operation, (reference) => ({ ...reference, nth: -1 }));
      yield* operations.simpler(operation);
    },
    problemWith: (operation) =>
      operations.problemWith(operation) ?? findOutdatedReference(operation, operations),
  };
}
