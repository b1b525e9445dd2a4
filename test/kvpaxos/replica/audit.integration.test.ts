// Checks that each invariant on a replica's internal state detects a one-line mutation that clients
// cannot observe.

import { beforeAll, expect, it } from 'vitest';
import type { Mutant } from '../../../bench/protocol-mutants/mutant.ts';
import { listMutants } from '../../../bench/protocol-mutants/mutant.ts';
import { searchMutants } from '../../../bench/protocol-mutants/searcher.ts';

const MUTATIONS = [
  ['books-right', 'paxos/acceptor.ts', 'if (previous !== undefined) ;'],
  ['books-right', 'replica/state-machine.ts', 'if (session !== null) return;'],
  ['limits-kept', 'kv/commit.ts', 'key.length >= keyUnitsMax'],
  ['answer-owed', 'replica/reads.ts', 'if (read.id === id) ;'],
  ['answer-owed', 'replica/requests.ts', "if (role.kind !== 'leader') return true;"],
  ['answer-owed', 'replica/requests.ts', "mode !== 'here' &&"],
  ['books-right', 'replica/learn.ts', 'acceptor.lost !== 0 ?'],
  ['gets-on', 'replica/learn.ts', 'if (rules.isDecidedAs(accepted.ballot, ballot)) ;'],
  ['gets-on', 'paxos/proposer.ts', 'voters.length + candidate.promises.size'],
  ['reign-ends', 'replica/campaign.ts', 'if (replica.leader === replica.id) ;'],
  ['leader-stays', 'replica/election.ts', "=== 'leader' && nowMs"],
  ['snapshot-whole', 'replica/salvage.ts', 'while (replica.pendingSnapshot === null)'],
  ['change-as-asked', 'replica/membership.ts', 'if (!(voter !== undefined)) return voter;'],
  ['change-as-asked', 'replica/membership.ts', '?.life !== voter.life'],
  ['change-as-asked', 'replica/membership.ts', "change.kind === 'replace' || change.remove"],
  ['change-as-asked', 'replica/membership.ts', 'changeRequester.client === client'],
  ['reign-ends', 'replica/settings.ts', 'NEWEST_FORMAT && isBusy'],
  ['gets-on', 'replica/election.ts', "reason === 'refused-during-lease'"],
  ['snapshot-whole', 'replica/snapshots.ts', 'if (state === null) return true;'],
  ['liveness', 'replica/snapshots.ts', 'if (step.replica.incoming !== null) return false;'],
  // Clients have no invariants, so their bugs appear as liveness failures.
  ['liveness', 'kv/commit.ts', 'if (!(units <= unitsMax))'],
  ['liveness', 'client/session.ts', 'if (sequence !== null) return;'],
  ['liveness', 'client/session.ts', 'if (!(sequence === session.acknowledged + 1))'],
  ['liveness', 'client/session.ts', 'return from !== pending.sentTo ? onRedirect'],
] as const;

/** For each mutant in order, a case that has caught it. These only save time. */
const KNOWN_CASES = [
  3, 6, 6, 2, 3, 8, 416, 2, 311, 4, 3, 0, 146, 16, 109, 23, 69, 28, 1, 1, 2, 2, 88, 3,
];

const findMutant = (path: string, line: string): Mutant =>
  listMutants(path).find(({ name }) => name.includes(line)) as Mutant;

const signatureByMutant = new Map<string, string | null>();

beforeAll(async () => {
  const mutants = MUTATIONS.map(([id, path, line], nth) => ({
    ...findMutant(path, line),
    signature: new RegExp(id),
    knownCase: KNOWN_CASES[nth],
  }));
  for await (const { mutant, as } of searchMutants(mutants, 3000))
    signatureByMutant.set(mutant, as);
}, 600_000);

it.each(MUTATIONS)(
  'the %s check detects the bug when a line of %s is changed to `%s`',
  (id, path, line) => {
    expect(signatureByMutant.get(findMutant(path, line).name)).toBe(
      id === 'liveness' ? id : `invariant:${id}`,
    );
  },
);
