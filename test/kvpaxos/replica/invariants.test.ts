// @module-tag sampled

import { describe, expect, test } from 'vitest';
import { FAULT_KINDS } from '../../../src/kvpaxos/testing/faults.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../plain-cases.ts';
import type { Rules } from '../../../src/kvpaxos/paxos/rules.ts';
import type { Configuration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import type { Command } from '../../../src/kvpaxos/protocol/command.ts';
import { clientId, replicaId, sessionAt, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { InvariantId } from '../../../src/kvpaxos/replica/invariants.ts';
import {
  newInvariants,
  observeStep,
  observeStart,
} from '../../../src/kvpaxos/replica/invariants.ts';
import type { Effect } from '../../../src/kvpaxos/replica/io.ts';
import { runs } from '../../support/runs.ts';

const [r0, r1, r2] = [replicaId(0), replicaId(1), replicaId(2)];
const ballot = (round: number, replica = r0) => ({ round, replica });
const put = (value: string): Command => ({
  kind: 'request',
  client: clientId(0),
  request: 1,
  session: sessionAt(0),
  sequence: 1,
  acknowledged: 0,
  operation: { kind: 'put', key: 'x', value },
  timeMs: 0,
});

function accept(round: number, command: Command, slot = 0, replica = r0): Effect {
  const message: PeerMessage = {
    kind: 'accept',
    ballot: ballot(round, replica),
    entries: [{ slot: slotAt(slot), command }],
    decidedUpTo: slotAt(0),
  };
  return { kind: 'send', to: r1, message };
}

function accepted(round: number, slot = 0, replica = r0, life = 0): Effect {
  const message: PeerMessage = {
    kind: 'accepted',
    ballot: ballot(round, replica),
    life,
    slots: [slotAt(slot)],
  };
  return { kind: 'send', to: replica, message };
}

const threeVoters = firstConfiguration([r0, r1, r2]);

function lead(round: number, replica = r0, configuration: Configuration = threeVoters): Effect {
  return { kind: 'lead', ballot: ballot(round, replica), configuration };
}

const decide = (slot: number, command: Command): Effect => ({
  kind: 'decide',
  slot: slotAt(slot),
  command,
});
const apply = (slot: number, digest: number): Effect => ({
  kind: 'apply',
  slot: slotAt(slot),
  digest,
});

describe('safety invariants on scripted replica outputs', () => {
  test('the chosen-once invariant reports two quorums that accept different commands for one slot', () => {
    const monitor = newInvariants(3);
    expect(observeStep(monitor, r0, [lead(1), accept(1, put('a')), accepted(1)])).toBeNull();
    expect(observeStep(monitor, r1, [accepted(1)])).toBeNull();
    expect(
      observeStep(monitor, r2, [lead(2, r2), accept(2, put('b'), 0, r2), accepted(2, 0, r2)]),
    ).toBeNull();
    expect(observeStep(monitor, r1, [accepted(2, 0, r2)])?.id).toBe('chosen-once');
  });

  test('the chosen-once invariant allows the same command to be chosen in two ballots', () => {
    const monitor = newInvariants(3);
    observeStep(monitor, r0, [lead(1), accept(1, put('a')), accepted(1)]);
    observeStep(monitor, r1, [accepted(1)]);
    observeStep(monitor, r2, [lead(2, r2), accept(2, put('a'), 0, r2), accepted(2, 0, r2)]);
    expect(observeStep(monitor, r1, [accepted(2, 0, r2)])).toBeNull();
  });

  test('the chosen-once invariant counts the acceptances of each ballot separately', () => {
    const monitor = newInvariants(3);
    observeStep(monitor, r0, [lead(1), accept(1, put('a')), accepted(1)]);
    observeStep(monitor, r1, [lead(2, r1), accept(2, put('b'), 0, r1), accepted(2, 0, r1)]);
    expect(observeStep(monitor, r2, [accepted(2, 0, r1)])).toBeNull();
    expect(observeStep(monitor, r0, [decide(0, put('a'))])?.id).toBe('chosen-once');
  });

  test('the one-proposal-a-ballot invariant reports two different proposals for the same slot and ballot', () => {
    const monitor = newInvariants(3);
    observeStep(monitor, r0, [accept(1, put('a'))]);
    expect(observeStep(monitor, r0, [accept(1, put('b'))])?.id).toBe('one-proposal-a-ballot');
  });

  test('the promise-kept invariant reports an acceptance below a ballot that was promised before a restart', () => {
    const monitor = newInvariants(3);
    const message: PeerMessage = {
      kind: 'promise',
      ballot: ballot(5),
      life: 0,
      fromSlot: slotAt(0),
      accepted: [],
    };
    observeStep(monitor, r1, [{ kind: 'send', to: r0, message }]);
    observeStart(monitor, r1);
    expect(observeStep(monitor, r1, [accepted(4)])?.id).toBe('promise-kept');
    expect(observeStep(monitor, r2, [accepted(4)])).toBeNull();
  });

  test('the applied-past-decided invariant reports a slot that is applied while an earlier slot is undecided', () => {
    const monitor = newInvariants(3);
    expect(observeStep(monitor, r0, [decide(1, NO_OP), apply(1, 0)])?.id).toBe(
      'applied-past-decided',
    );
  });

  test('the applied-past-decided invariant reports a restarted replica that applies a slot before relearning its decision', () => {
    const monitor = newInvariants(3);
    expect(observeStep(monitor, r0, [decide(0, NO_OP), apply(0, 0)])).toBeNull();
    observeStart(monitor, r0);
    expect(observeStep(monitor, r0, [apply(0, 0)])?.id).toBe('applied-past-decided');
  });

  test('the same-state invariant reports replicas with different digests after the same slot', () => {
    const monitor = newInvariants(3);
    observeStep(monitor, r0, [decide(0, NO_OP), apply(0, 7)]);
    expect(observeStep(monitor, r1, [decide(0, NO_OP), apply(0, 7)])).toBeNull();
    expect(observeStep(monitor, r2, [decide(0, NO_OP), apply(0, 8)])?.id).toBe('same-state');
  });

  test('the chosen-once invariant ignores acceptances from an outdated acceptor generation', () => {
    const monitor = newInvariants(3);
    const nextGeneration = {
      ...threeVoters,
      voters: threeVoters.voters.map((voter) => ({ ...voter, life: 1 })),
    };
    observeStep(monitor, r0, [lead(1, r0, nextGeneration), accept(1, put('a')), accepted(1)]);
    expect(observeStep(monitor, r1, [accepted(1)])).toBeNull();
    expect(observeStep(monitor, r2, [decide(0, put('b'))])).toBeNull();
    observeStep(monitor, r0, [accepted(1, 0, r0, 1)]);
    expect(observeStep(monitor, r1, [accepted(1, 0, r0, 1)])?.id).toBe('chosen-once');
  });

  test('the promise-kept invariant ignores promises that a replica made before it rejoined as a new acceptor', () => {
    const monitor = newInvariants(3);
    expect(observeStep(monitor, r1, [accepted(5)])).toBeNull();
    expect(observeStep(monitor, r1, [{ kind: 'live', life: 1 }, accepted(4)])).toBeNull();
    expect(observeStep(monitor, r1, [accepted(3)])?.id).toBe('promise-kept');
  });

  test('the state-kept invariant reports the installation of a snapshot that is older than the applied state', () => {
    const monitor = newInvariants(3);
    const install = (slot: number, digest: number): Effect => {
      return { kind: 'install', slot: slotAt(slot), digest };
    };
    observeStep(monitor, r0, [decide(0, NO_OP), apply(0, 7), decide(1, NO_OP), apply(1, 8)]);
    expect(observeStep(monitor, r1, [install(2, 8)])).toBeNull();
    expect(observeStep(monitor, r2, [install(2, 9)])?.id).toBe('same-state');
    expect(observeStep(monitor, r0, [install(1, 7)])?.id).toBe('state-kept');
  });

  test('the one-configuration invariant reports conflicting configurations and quorums that do not intersect', () => {
    const monitor = newInvariants(3);
    const configureEffect = (configuration: Configuration): Effect => ({
      kind: 'configure',
      configuration,
    });
    const next = { ...threeVoters, number: 1 };
    expect(
      observeStep(monitor, r0, [configureEffect(threeVoters), configureEffect(next)]),
    ).toBeNull();
    expect(observeStep(monitor, r1, [configureEffect(next)])).toBeNull();
    expect(observeStep(monitor, r2, [configureEffect({ ...next, phase1: 3 })])?.id).toBe(
      'one-configuration',
    );
    const disjointQuorums = { ...threeVoters, number: 2, phase1: 1 };
    expect(observeStep(monitor, r2, [configureEffect(disjointQuorums)])?.id).toBe(
      'one-configuration',
    );
  });
});

/** Runs generated cases with the given rule overrides and returns the violated invariants. */
function violatedInvariants(rules: Partial<Rules>, wanted?: InvariantId): Set<InvariantId> {
  const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: FAULT_KINDS });
  const violations = new Set<InvariantId>();
  for (
    let index = 0;
    wanted === undefined ? index < runs(300) : index < 120 && !violations.has(wanted);
    index++
  ) {
    const code = { ...CORRECT_CODE, rules: { ...CORRECT_CODE.rules, ...rules } };
    const { failures } = simulate(generateScenario(generator, 1, index), code);
    for (const failure of failures) if (failure.kind === 'invariant') violations.add(failure.id);
  }
  return violations;
}

describe('safety invariants on generated cases', { tags: 'slow' }, () => {
  const acceptAnyBallot: Partial<Rules> = { mayPromise: () => true, mayAccept: () => true };
  // Executes every second duplicate request again, so the replicas diverge.
  let duplicateCount = 0;
  const nondeterministic: Partial<Rules> = {
    isDuplicate: (last, sequence) => sequence <= last && ++duplicateCount % 2 === 0,
    isNext: () => true,
  };
  test.each([
    ['detects an acceptor that accepts every ballot', acceptAnyBallot, 'promise-kept'],
    [
      'detects a proposer that ignores previously accepted commands',
      { chooseCommand: () => null },
      'chosen-once',
    ],
    ['detects nondeterministic execution', nondeterministic, 'same-state'],
  ] as const)('%s', (_, rules, id) => {
    expect([...violatedInvariants(rules, id)]).toContain(id);
  });

  test('the correct rules violate no safety invariant', () => {
    expect([...violatedInvariants({})]).toEqual([]);
  });
});
