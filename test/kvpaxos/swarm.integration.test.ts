// Checks that generated cases find bugs in the client library, the server and the replica, and that they run
// identically over ZeroMQ.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { DEFAULT_LIMITS, generateScenario, newGenerator } from '../../src/lab/generate/generate.ts';
import { FAULT_KINDS } from '../../src/kvpaxos/testing/faults.ts';
import { STORE_CASES } from '../../src/kvpaxos/testing/generate/generator.ts';
import type { Mutant } from '../../bench/protocol-mutants/mutant.ts';
import { KVPAXOS_DIRECTORY, listMutants } from '../../bench/protocol-mutants/mutant.ts';
import { searchMutants } from '../../bench/protocol-mutants/searcher.ts';
import { expectSameOverZeromq, scenariosIn } from '../saved-scenarios.ts';
import {
  ADD_SPARE,
  holdHeartbeat,
  RESTART,
  scenarioUntil,
} from './testing/world/operator-scenarios.ts';

/** Bugs that kvpaxos has had, by the name of their scenario in `scenarios/found`. */
const OPERATOR_BUGS = {
  'settings-right-after-upgrade': [
    'the status shows a format before it is durable',
    'replica/adopt-configuration.ts',
    'replica.configuration = configuration',
    'replica.durableConfiguration = replica.configuration = configuration',
    /same-state/,
  ],
  'lease-taken-back': [
    'a lease cannot be taken back',
    'replica/election.ts',
    'leaseMsOf(requestedSettings)',
    'Infinity',
    /^liveness/,
  ],
} as const;

/** Each bug replaces the last occurrence of an expression. */
const BUGS = [
  [
    'an idle session is not replaced',
    'client/calls.ts',
    'nowMs - this.#activeAtMs',
    '0',
    /^liveness/,
  ],
  [
    'a write overtakes a commit',
    'client/calls.ts',
    'this.#waiting.size > 0 || !this.#maySendWrite()',
    "!this.#maySendWrite() || (operation.kind === 'commit' && this.#inFlight.size > 0)",
    /reordered|watch/,
  ],
  [
    'answers are matched by the text of the request',
    'client/queries.ts',
    'Object.assign({}, payload, { id })',
    '(payload)',
    /linearizable|watch/,
  ],
  [
    'closing a client reports a write in flight as failed',
    'client/calls.ts',
    "wasSent ? 'info' : 'fail'",
    "'fail'",
    /never-written|linearizable|watch/,
  ],
  [
    'a read in flight is forgotten when the session is replaced',
    'client/calls.ts',
    'this.#invoke(read)',
    'void read',
    /^liveness/,
  ],
  [
    'a leader trusts a wrong clock',
    'replica/log-time.ts',
    'isTrusted ? 0 : -aheadMs',
    '0',
    /^expired/,
  ],
  [
    'a read does not wait for an overdue key',
    'replica/log-time.ts',
    'expiryGraceMs(replica.settings)',
    'Infinity',
    /late|watch/,
  ],
  [
    'a key with a TTL never expires',
    'replica/state-machine.ts',
    'replica.timeMs + operation.ttlMs',
    '2 ** 45',
    /^expired-late/,
  ],
  [
    'a listing includes its upper bound',
    'server/pages.ts',
    'key >= to',
    'key > to',
    /linearizable/,
  ],
  [
    'a view sees later writes',
    'kv/ordered-index.ts',
    'leaf?.version === version',
    'leaf !== undefined',
    /linearizable|watch|snapshot/,
  ],
  [
    'a resumed watch skips a slot',
    'kv/changes.ts',
    '(slots[middle]?.slot ?? slot) < slot',
    '(slots[middle]?.slot ?? slot) <= slot',
    /watch|liveness/,
  ],
  [
    'an aborted transfer restores the lease',
    'replica/leader.ts',
    'leader.transferUntilMs = null',
    'Object.assign(leader, { transferUntilMs: null, isLeaseGivenUp: false })',
    /stale-read/,
  ],
  [
    'a restarted follower reuses its request IDs',
    'replica/step.ts',
    'freshLife * READ_IDS',
    '0',
    /stale-read/,
  ],
  [
    'a new member must reach the latest slot',
    'replica/catch-up.ts',
    'previous.localSlot',
    'localSlot',
    /^liveness/,
  ],
  [
    "one follower's response renews a lease",
    'replica/reads.ts',
    'sentAtMs[quorumIndex]',
    'sentAtMs[Math.min(quorumIndex, 1)]',
    /stale-read/,
  ],
  [
    'a heartbeat response counts toward the lease for all followers',
    'replica/leader.ts',
    'progress.sentAtMs = sentAtMs',
    'role.followers.forEach((each) => (each.sentAtMs = sentAtMs))',
    /stale-read/,
  ],
  [
    'a client reports an append beyond the size limit as successful',
    'client/outcome.ts',
    'canGrowValue && output === false',
    'false',
    /stale-read/,
  ],
  [
    'an append cannot reach the size limit',
    'kv/operations.ts',
    'before.length + value.length > grownUnitsMax',
    'before.length + value.length >= grownUnitsMax',
    /limits-kept/,
  ],
  [
    'the size limit ignores the appended text',
    'kv/operations.ts',
    'before.length + value.length',
    'before.length',
    /limits-kept/,
  ],
  [
    'a renewed session forgets its last sequence number',
    'replica/state-machine.ts',
    '{ last, activeMs, results }',
    '{ last: 0, activeMs, results }',
    /duplicated-append/,
  ],
  [
    'a renewed session keeps only its last result',
    'replica/state-machine.ts',
    '{ last, activeMs, results }',
    '{ last, activeMs, results: results.slice(-1) }',
    /result-kept/,
  ],
  ...Object.values(OPERATOR_BUGS),
] as const;

/** One-line mutations that only small limits, boundary values or batched reads reveal. */
const MUTATIONS = [
  ['replica/reads.ts', 'first === undefined && first.round'],
  ['replica/reads.ts', "if (!(role.kind === 'leader' && first !=="],
  ['kv/commit.ts', 'units < unitsMax'],
  ['kv/commit.ts', 'ttlMs >= 0'],
  ['client/oversized.ts', 'text.length >= valueUnitsMax'],
  ['client/oversized.ts', 'key.length >= keyUnitsMax'],
  ['kv/apply.ts', 'if (!(cachedDigest !== undefined))'],
] as const;

/**
 * For each mutant in order, a case that has caught it. These save time, and let the test reach the
 * third bug, which only about one case in 10,000 reveals.
 */
const KNOWN_CASES = [
  525, 55, 6110, 541, 77, 320, 1076, 8, 140, 1, 1, 114, 206, 2903, 83, 83, 572, 716, 716, 130, 130,
  163, 300, 496, 50, 1290, 358, 1003, 826, 100,
];

const mutantOf = (path: string, line: string): Mutant =>
  listMutants(path).find(({ name }) => name.includes(line)) as Mutant;

const signatures = new Map<string, string | null>();

function patchOf([name, path, expression, text, signature]: (typeof BUGS)[number]): Mutant {
  const start = readFileSync(join(KVPAXOS_DIRECTORY, path), 'utf8').lastIndexOf(expression);
  expect(start, name).toBeGreaterThan(0);
  return { name, path, start, end: start + expression.length, text, signature };
}

beforeAll(async () => {
  const mutants = BUGS.map(patchOf);
  mutants.push(...MUTATIONS.map(([path, line]) => mutantOf(path, line)));
  const hinted = mutants.map((mutant, nth) => ({ ...mutant, knownCase: KNOWN_CASES[nth] }));
  for await (const { mutant, as } of searchMutants(hinted, 3000)) {
    signatures.set(mutant, as);
  }
}, 600_000);

it.each(BUGS)(
  'generated cases detect the bug if %s',
  (name, _path, _expression, _text, signature) => {
    expect(signatures.get(name)).toMatch(signature);
  },
);

it.each(MUTATIONS)(
  'generated cases detect the bug if a line of %s is changed to `%s`',
  (path, line) => {
    expect(signatures.get(mutantOf(path, line).name)).toBeTypeOf('string');
  },
);

it('cases with listings, watches and broken connections have the same trace over ZeroMQ', async () => {
  const generator = newGenerator({
    ...DEFAULT_LIMITS,
    replicas: 3,
    faults: FAULT_KINDS,
    ...STORE_CASES,
  });
  const scenarios = Array.from({ length: 600 }, (_, index) =>
    generateScenario(generator, 52, index),
  ).filter((scenario) =>
    ['list-entries', 'watch-keys', 'disconnects', 'crash'].every((word) =>
      JSON.stringify(scenario).includes(word),
    ),
  );
  expect(scenarios.length).toBeGreaterThan(3);
  await expectSameOverZeromq('kvpaxos', scenarios.slice(0, 4));
});

it('the saved findings about settings fail when their bugs are restored', async () => {
  const found = scenariosIn('found').map(([, scenario]) => scenario);
  const saved = Object.keys(OPERATOR_BUGS).flatMap((name) =>
    found.filter((each) => each.name === name),
  );
  const mutants = Object.values(OPERATOR_BUGS).map(patchOf);
  const cases = [];
  for await (const result of searchMutants(mutants, saved.length, saved)) cases.push(result.found);
  expect(cases).toEqual([1, 2]);
});

it('a message held across a restart and a change under load have the same trace over ZeroMQ', async () => {
  const faults = [holdHeartbeat('end'), RESTART, ADD_SPARE];
  const fields = { cluster: { spares: 1 }, faults, operatorProgress: { writers: 4 } };
  await expectSameOverZeromq('kvpaxos', [scenarioUntil(300, fields)]);
});
