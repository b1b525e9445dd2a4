import { expect, it, onTestFinished, vi } from 'vitest';
import { kvpaxos } from '../../src/kvpaxos/testing/system.ts';

it('warns about a misspelled rule, which would leave the store unchanged', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const rules = { mayAccept: () => true, mayPromis: () => true };
  kvpaxos({ name: 'typo', description: 'typo', expected: 'violation', rules });
  expect(warn.mock.calls.map(([text]) => text)).toEqual([expect.stringContaining('`mayPromise`?')]);
});
