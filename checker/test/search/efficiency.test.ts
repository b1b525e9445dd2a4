/**
 * Bounds the number of states that the general search visits, on recorded histories and on
 * histories that are intractable without a particular pruning rule.
 */

import { describe, expect, it } from 'vitest';
import { casRegisterModel } from '../../src/models/cas-register.ts';
import { checkOperations, kv, setall } from '../../src/index.ts';
import type { Model, Operation, SetAllInput } from '../../src/index.ts';
import type { SetAllOutput } from '../../src/models/setall.ts';
import { etcdLogs, kvText, recordedDir } from '../recorded.ts';
import { unpartitionedKv } from './unpartitioned-kv.ts';

function withoutFastPath<S, I, O>(model: Model<S, I, O>): Model<S, I, O> {
  const { monitor: _, ...rest } = model;
  return rest;
}

/** Builds a history of concurrent adds followed by a read that misses one element. */
function lostAddHistory(width: number): Operation<SetAllInput, SetAllOutput>[] {
  const elements = Array.from({ length: width }, (_, element) => element);
  const adds = elements.map((element): Operation<SetAllInput, SetAllOutput> => {
    return { process: element, input: { kind: 'add', element }, output: null, call: 0, return: 10 };
  });
  const read = { process: 0, input: { kind: 'read' as const }, output: elements.slice(1) };
  return [...adds, { ...read, call: 11, return: 12 }];
}

describe('the general search', () => {
  it('does not try every order of commuting adds', () => {
    const result = checkOperations(withoutFastPath(setall), lostAddHistory(40));
    expect(result.verdict).toBe('violation');
    expect(result.states).toBeLessThan(100);
  });

  it('does not try every order of identical operations', () => {
    const input = { kind: 'cas', from: 1, to: 2 } as const;
    const identicalCas = Array.from({ length: 25 }, (_, process) => {
      return { process, input, output: true, call: 0, return: 10 + process };
    });
    const { name, init, step } = casRegisterModel;
    const write = { process: 0, input: { kind: 'write', value: 1 } as const, output: null };
    const writes = Array.from({ length: 24 }, () => ({ ...write, call: 0, return: 100 }));
    const result = checkOperations({ name, init, step }, [...identicalCas, ...writes]);
    expect(result.verdict).toBe('violation');
    expect(result.states).toBeLessThan(10_000);
  });
});

if (recordedDir === null) {
  describe('recorded histories', () => {
    it.skip('skipped: no recorded histories', () => undefined);
  });
} else {
  const dir = recordedDir;
  describe('recorded histories, without fast paths', () => {
    it('decides every etcd log in fewer than 1,000 states', () => {
      const model = withoutFastPath(casRegisterModel);
      for (const { name, operations, expect: expected } of etcdLogs(dir)) {
        const { verdict, states } = checkOperations(model, operations, { maxStates: 2_000 });
        expect(`${name}: ${verdict}`).toBe(
          `${name}: ${expected === 'ok' ? 'linearizable' : 'violation'}`,
        );
        expect(states).toBeLessThan(1_000);
      }
    });

    it.each([
      ['c10-ok', 5_000],
      ['c10-bad', 5_000],
    ])('decides the key-value history %s without partitioning', (name, maxStates) => {
      const model = unpartitionedKv(kv({ initial: '' }), 'all');
      const operations = kvText(dir, `${name}.txt`);
      const { verdict } = checkOperations(model, operations, { maxStates });
      expect(verdict).toBe(name.endsWith('ok') ? 'linearizable' : 'violation');
    });
  });
}
