import { expect, it } from 'vitest';
import { kvpaxos } from '../../src/kvpaxos/testing/system.ts';

it('rejects a misspelled rule, which would leave the store unchanged', () => {
  const rules = { mayAccept: () => true, mayPromis: () => true };
  expect(() =>
    kvpaxos({ name: 'typo', description: 'typo', expected: 'violation', rules }),
  ).toThrow('Did you mean `mayPromise`?');
});
