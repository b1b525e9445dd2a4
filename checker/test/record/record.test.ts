/** Tests how the history recorder handles results, errors and overlapping calls. */

import { describe, expect, it } from 'vitest';
import { checkEvents, kvModel, registerModel } from '../../src/index.ts';
import { pairEvents } from '../../src/history.ts';
import type { KvInput, KvOutput, RegisterInput } from '../../src/index.ts';
import type { RegisterOutput } from '../../src/models/register.ts';
import { record } from '../../src/record/index.ts';

const READ = { kind: 'read' } as const;
const write = (value: number): RegisterInput => ({ kind: 'write', value });

/** Creates a promise together with functions that settle it. */
function createDeferred<T>(): {
  readonly promise: Promise<T>;
  fulfill(value: T): void;
  fail(error: Error): void;
} {
  let fulfill: (value: T) => void = () => undefined;
  let fail: (error: Error) => void = () => undefined;
  const promise = new Promise<T>((resolve, reject) => {
    fulfill = resolve;
    fail = reject;
  });
  return { promise, fulfill, fail };
}

describe('record', () => {
  it('records events in order and returns each result to the caller', async () => {
    let time = 0;
    const recorder = record<null, RegisterInput, RegisterOutput>(null, { now: () => time++ });
    const deferred = createDeferred<null>();
    const writing = recorder.call(7, write(1), () => deferred.promise);
    expect(await recorder.call(8, READ, () => 1)).toBe(1);
    deferred.fulfill(null);
    await writing;
    expect(recorder.history).toEqual([
      { process: 0, type: 'invoke', time: 0, input: write(1) },
      { process: 1, type: 'invoke', time: 1, input: READ },
      { process: 1, type: 'ok', time: 2, output: 1 },
      { process: 0, type: 'ok', time: 3, output: null },
    ]);
    expect(checkEvents(registerModel, recorder.history).verdict).toBe('linearizable');
  });

  it('records calls with different result types, including void', async () => {
    const cells = new Map<string, string>();
    const store = {
      get: async (key: string): Promise<string | null> => cells.get(key) ?? null,
      set: async (key: string, value: string): Promise<void> => void cells.set(key, value),
    };
    const recorder = record<typeof store, KvInput, KvOutput>(store);
    const perform = (input: KvInput): Promise<unknown> =>
      recorder.call(0, input, (target) =>
        input.kind === 'put' ? target.set(input.key, input.value) : target.get(input.key),
      );
    await perform({ kind: 'put', key: 'x', value: '1' });
    expect(await perform({ kind: 'get', key: 'x' })).toBe('1');
    expect(checkEvents(kvModel, recorder.history).verdict).toBe('linearizable');
  });

  it('records an error as indeterminate and gives the client a new process ID', async () => {
    const recorder = record<null, RegisterInput, RegisterOutput>(null);
    const broken = recorder.call(0, write(1), () => Promise.reject(new Error('lost')));
    await expect(broken).rejects.toThrow('lost');
    await recorder.call(0, READ, () => 1);
    expect(pairEvents(recorder.history)).toMatchObject([
      { process: 0, outcome: 'info' },
      { process: 1, outcome: 'ok' },
    ]);
    expect(recorder.history[1]?.note).toBe('Error: lost');
    expect(checkEvents(registerModel, recorder.history).verdict).toBe('linearizable');
  });

  it('records a failure and keeps the process ID when hadNoEffect accepts the error', async () => {
    const hadNoEffect = (error: unknown): boolean => String(error).includes('refused');
    const recorder = record<null, RegisterInput, RegisterOutput>(null, { hadNoEffect });
    const refused = recorder.call(0, write(1), () => Promise.reject(new Error('refused')));
    await expect(refused).rejects.toThrow('refused');
    await recorder.call(0, READ, () => 1);
    expect(recorder.history.map(({ process, type }) => `${process} ${type}`)).toEqual([
      '0 invoke',
      '0 fail',
      '0 invoke',
      '0 ok',
    ]);
    expect(checkEvents(registerModel, recorder.history).verdict).toBe('violation');
  });

  it('rejects a second concurrent operation of one process without recording it', async () => {
    const recorder = record<null, RegisterInput, RegisterOutput>(null);
    const deferred = createDeferred<null>();
    const first = recorder.call(3, write(1), () => deferred.promise);
    await expect(recorder.call(3, READ, () => 1)).rejects.toThrow(
      'process 3 already has an operation in progress',
    );
    expect(recorder.history).toHaveLength(1);
    deferred.fail(new Error('gone'));
    await expect(first).rejects.toThrow('gone');
  });

  it('records an error that is thrown synchronously', async () => {
    const recorder = record<null, RegisterInput, RegisterOutput>(null);
    const thrown = recorder.call(0, READ, () => {
      throw new Error('at once');
    });
    await expect(thrown).rejects.toThrow('at once');
    expect(recorder.history.at(-1)).toMatchObject({ type: 'info', note: 'Error: at once' });
  });
});
