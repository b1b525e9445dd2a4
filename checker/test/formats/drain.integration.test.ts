/** Checks drains against executions of a queue in which clients interleave and time out. */

// @module-tag sampled

import { expect, it } from 'vitest';
import { createRandomInt } from '../generate/random.ts';
import { runs } from '../../../test/support/runs.ts';
import { call, verdictOf } from '../../../test/support/history-text.ts';

/** Returns the events, and the elements that remain. A drain takes one element at a time. */
function execute(seed: number, hasTimeouts: boolean): { text: string; queue: number[] } {
  const random = createRandomInt(seed);
  const queue: number[] = [];
  let text = '';
  function* operation(id: number): Generator<void> {
    const f = ['enqueue', 'enqueue', 'enqueue', 'dequeue', 'drain'][random(5)];
    const log = (type: string, value: unknown = f === 'enqueue' ? id : 'nil'): void => {
      text += `{:process ${id} :type :${type} :f :${f} :value ${String(value)}}\n`;
    };
    const isLost = hasTimeouts && random(4) === 0;
    yield log('invoke');
    if (isLost) yield log('info');
    if (isLost && random(2) === 0) return;
    const taken: unknown[] = [];
    if (f === 'enqueue') queue.push(id);
    else if (f === 'dequeue') taken.push(queue.shift());
    else while (queue.length > 0) yield void taken.push(queue.shift());
    yield;
    if (!isLost) log('ok', f === 'drain' ? `[${taken.join(' ')}]` : taken[0]);
  }
  const waiting = Array.from({ length: 9 }, (_, id) => operation(id));
  while (waiting.length > 0) {
    const index = random(Math.min(3, waiting.length));
    if (waiting[index]?.next().done) waiting.splice(index, 1);
  }
  return { text, queue };
}

const drain = (elements: readonly number[]): string =>
  call(99, 'drain', 'nil', `[${elements.join(' ')}]`);

it('accepts every execution of a correct queue', () => {
  for (let seed = 0; seed < runs(3000); seed++) {
    const { text, queue } = execute(seed, true);
    expect(verdictOf(text + drain(queue)), text).toBe('linearizable');
  }
});

it('finds any acknowledged element that the last drain lacks', () => {
  for (let seed = 0; seed < runs(3000); seed++) {
    const { text, queue } = execute(seed, false);
    for (const index of queue.keys())
      expect(verdictOf(text + drain(queue.toSpliced(index, 1))), text).toBe('violation');
  }
});
