import { expect, it } from 'vitest';
import { explain, models } from '../../src/index.ts';
import type { CounterInput, Operation } from '../../src/index.ts';

const concurrently = (
  ...calls: readonly (readonly [CounterInput, number | null])[]
): Operation<CounterInput, number | null>[] =>
  calls.map(([input, output], process) => ({
    process,
    input,
    output,
    call: process,
    return: 10 + process,
  }));

it('shows only the violation that the sentences describe, if a history has two', () => {
  // The counts 3 and 4 exclude each other, and the count 99 is impossible by itself.
  const operations = concurrently(
    [{ kind: 'add', amount: 3 }, null],
    [{ kind: 'add', amount: 4 }, null],
    [{ kind: 'read' }, 3],
    [{ kind: 'read' }, 4],
    [{ kind: 'read' }, 99],
  );
  expect(explain(models.counter, operations)).toMatchObject({
    anomaly: 'impossible-count',
    sentences: [expect.stringContaining('read -> 99'), expect.not.stringContaining('read ->')],
    conflict: [4],
    core: [4],
    closeUp: null,
  });
});
