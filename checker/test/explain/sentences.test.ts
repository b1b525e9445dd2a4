/**
 * Tests the reasons that classifiers give, and that they report nothing without proof. Completed
 * operations are passed as the core, and pending ones as the other operations.
 */

import { describe, expect, it } from 'vitest';
import { explain, models } from '../../src/index.ts';
import { formatOperation } from '../../src/explain/format-operation.ts';
import type { CoreView } from '../../src/explain/view.ts';
import type { Model, Operation } from '../../src/index.ts';
import { parseKv } from '../notation.ts';

type Classification = ReturnType<NonNullable<Model<unknown, unknown, unknown>['classify']>>;

function classify<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
): Classification {
  const view: CoreView<I, O> = {
    initial: model.init(),
    core: operations.flatMap((operation, id) =>
      operation.return === null ? [] : [{ ...operation, id }],
    ),
    others: operations.filter((operation) => operation.return === null),
    recorded: operations,
    failed: [],
    tell: (operation) => formatOperation(model, operation, String),
    goOn: () => true,
  };
  return model.classify?.(view);
}

/** Returns the classifier's reason why two reads conflict, or undefined if it finds no conflict. */
function explainReadConflict(
  others: string,
  firstValue: string,
  secondValue: string,
): string | undefined {
  const gets = `y: get x -> ${firstValue} [0,999]; z: get x -> ${secondValue} [0,999]`;
  return classify(models.kv, parseKv(`${others}; ${gets}`))?.sentences.at(-1);
}

/** Formats each input as a pending operation of a separate client. */
function pending(inputs: readonly string[]): string {
  return inputs.map((input, index) => `p${index}: ${input} [${index},?]`).join('; ');
}

const LETTERS = Array.from('abcdefghijklmnopqrstu');
const onlyAppends = (sharedValue: string): string =>
  `Both values contain "${sharedValue}", which was written once, so only appends can lie between the reads.`;

describe('two reads where neither value is a prefix of the other', () => {
  it('reports a conflict if the key is append-only', () => {
    const reason = explainReadConflict(pending(['append x 1', 'append x 2']), '12', '21');
    expect(reason).toBe('The key is only ever appended to.');
  });

  it('cites a unique put that both reads contain', () => {
    const others = ['append x 2', 'append x 3'];
    expect(explainReadConflict(pending([...others, 'put x 1']), '123', '132')).toBe(
      onlyAppends('1'),
    );
  });

  it('cites a put rather than an earlier append when both reads contain both values', () => {
    const others = ['append x 2', 'put x 1', 'append x 3', 'append x 4'];
    expect(explainReadConflict(pending(others), '123', '124')).toBe(onlyAppends('1'));
  });

  it('cites the earliest append that both reads contain', () => {
    const others = ['put x 0', 'append x 2', 'append x 3', 'append x 4', 'append x 5'];
    expect(explainReadConflict(pending(others), '234', '235')).toBe(onlyAppends('2'));
  });

  it('cites a unique append rather than a repeated one', () => {
    const others = [
      'put x 0',
      'append x 2',
      'append x 2',
      'append x 3',
      'append x 4',
      'append x 5',
    ];
    expect(explainReadConflict(pending(others), '234', '235')).toBe(onlyAppends('3'));
  });

  it('finds the write that both reads contain among many unrelated puts', () => {
    const puts = LETTERS.map((letter) => `put x ${letter}`);
    const others = [...puts, 'put x 1', 'append x 2', 'append x 3'];
    expect(explainReadConflict(pending(others), '123', '132')).toBe(onlyAppends('1'));
  });

  it('finds the write that both reads contain among many appends that only one contains', () => {
    const appends = LETTERS.map((letter) => `append x ${letter}`);
    const others = pending([...appends, 'put x 0', 'append x 1', 'append x 2']);
    expect(explainReadConflict(others, `1${LETTERS.join('')}`, '12')).toBe(onlyAppends('1'));
  });

  it('reports no conflict if the two values need not have any write in common', () => {
    const others = ['delete x', 'append x 3', 'append x 2', 'append x 12'];
    expect(explainReadConflict(pending(others), '32', '12')).toBeUndefined();
    expect(explainReadConflict(pending(others), '12', '32')).toBeUndefined();
  });

  it('reports nothing if a delete may lie between the reads', () => {
    const others = ['delete x', 'append x 3', 'append x 2'];
    expect(explainReadConflict(pending(others), '3', '2')).toBeUndefined();
  });

  it('examines at most 20 writes when looking for a unique write that both reads contain', () => {
    const withRepeatedAppends = (count: number): string[] =>
      Array.from({ length: count }, () => 'append x 2').concat(
        ...['put x 0', 'append x 1', 'append x 3', 'append x 4'],
      );
    expect(explainReadConflict(pending(withRepeatedAppends(19)), '213', '214')).toBe(
      onlyAppends('1'),
    );
    expect(explainReadConflict(pending(withRepeatedAppends(20)), '213', '214')).toBeUndefined();
  });
});

describe('the queue classifier', () => {
  const enq = (value: number) => ({ kind: 'enq', value }) as const;
  const deq = { kind: 'deq' } as const;

  function classifyQueue(...operations: readonly Operation<unknown, unknown>[]): Classification {
    return classify(models.queue as Model<unknown, unknown, unknown>, operations);
  }

  function operationAt(input: unknown, output: unknown, call: number): Operation<unknown, unknown> {
    return { process: call, input, output, call, return: call + 1 };
  }

  const reordered = [
    operationAt(enq(1), null, 0),
    operationAt(enq(2), null, 2),
    operationAt(enq(3), null, 4),
    operationAt(deq, 3, 6),
  ];
  const firstSentence =
    `process 6's "deq -> 3" [6, 7] returned 3, although process 0's "enq 1" [0, 1] and ` +
    `process 2's "enq 2" [2, 3] had returned before any call that enqueued 3.`;

  it('names every enqueue that a dequeue skipped', () => {
    expect(classifyQueue(...reordered)).toEqual({
      anomaly: 'queue-reordering',
      sentences: [firstSentence, 'At least one earlier item must still have been in the queue.'],
    });
  });

  it('names the later dequeue that returned a skipped item', () => {
    expect(classifyQueue(...reordered, operationAt(deq, 2, 8))).toEqual({
      anomaly: 'queue-reordering',
      sentences: [
        firstSentence,
        `process 6's "deq -> 3" [6, 7] had returned before process 8's "deq -> 2" [8, 9] was ` +
          `called, which returned 2.`,
      ],
    });
  });

  it('reports nothing if an earlier enqueue of the same value explains the dequeue', () => {
    const duplicateEnqueues = [
      operationAt(enq(2), null, 0),
      operationAt(enq(1), null, 2),
      operationAt(enq(2), null, 4),
      operationAt(deq, 2, 6),
    ];
    expect(classifyQueue(...duplicateEnqueues)).toBeUndefined();
    expect(classifyQueue(...duplicateEnqueues.slice(1))).toMatchObject({ anomaly: 'lost-value' });
  });
});

it('explains that reads cannot alternate between two values that were each written once', () => {
  const read = { kind: 'read' } as const;
  const operations = [
    { process: 0, input: { kind: 'write', value: 1 }, output: null, call: 0, return: 9 },
    { process: 1, input: { kind: 'write', value: 2 }, output: null, call: 1, return: 9 },
    { process: 2, input: read, output: 1, call: 2, return: 3 },
    { process: 3, input: read, output: 2, call: 2, return: 3 },
    { process: 4, input: read, output: 1, call: 5, return: 6 },
    { process: 5, input: read, output: 2, call: 5, return: 6 },
  ] as const;
  const { sentences } = explain(models.register, operations);
  expect(sentences[0]).toBe(
    'There was only one period in which the value was 1, and only one in which the value was 2.',
  );
});

it('does not deny an add that returned before an impossible count but is outside the core', () => {
  const { sentences } = explain(models.counter, [
    { process: 0, input: { kind: 'add', amount: 10 }, output: null, call: 0, return: 1 },
    { process: 1, input: { kind: 'read' }, output: 7, call: 2, return: 3 },
  ]);
  expect(sentences[1]).toBe(
    'Whichever earlier and concurrent adds took effect, the count must be between 0 and 10 and cannot be 7.',
  );
});
