// Each invariant of a replica's inside finds a changed line of the store's source that no client notices.

import { expect, it } from 'vitest';
import type { Mutant } from '../../../bench/protocol-mutants/mutant.ts';
import { mutantsOf, search } from '../../../bench/protocol-mutants/mutant.ts';

it.each([
  ['ends-as-asked', 'replica/execute.ts', 'if (value !== null) ;'],
  ['ends-as-asked', 'replica/execute.ts', 'replica.timeMs - commit.ttlMs'],
  ['changes-told', 'kv/changes.ts', '?? slot) <= slot'],
  ['range-is-state', 'replica/view.ts', 'key <= to'],
  ['range-is-state', 'replica/view.ts', 'keysWritten(command.operation)) ;'],
  ['books-right', 'paxos/acceptor.ts', 'if (before !== undefined) ;'],
  ['books-right', 'replica/execute.ts', 'if (session !== null) break;'],
  ['limits-kept', 'kv/commit.ts', 'key.length >= keyUnitsMax'],
  ['answer-owed', 'replica/reads.ts', 'if (read.id === id) ;'],
  ['answer-owed', 'replica/requests.ts', "if (role.kind !== 'leader') return true;"],
])('%s finds %s with `%s`', async (id, path, line) => {
  const mutant = mutantsOf(path).find(({ name }) => name.includes(line)) as Mutant;
  expect(await search(mutant, 500)).toMatchObject({ as: `invariant:${id}` });
});
