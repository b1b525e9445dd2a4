// Early-warning invariants detect a protocol error before it causes a visible failure. These tests
// violate them with constructed effects and with incorrect rules, and check that the correct rules
// never violate them.

// @module-tag sampled

import { describe, expect, test } from 'vitest';
import { runs } from '../../support/runs.ts';
import { SEED } from '../../support/seed.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../../src/lab/generate/generate.ts';
import { FAULT_KINDS } from '../../../src/kvpaxos/testing/faults.ts';
import { newGenerator } from '../plain-cases.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { newKvStore, restoreEntry } from '../../../src/kvpaxos/kv/apply.ts';
import { setExpiry } from '../../../src/kvpaxos/kv/expiry.ts';
import { newSessionTable } from '../../../src/kvpaxos/kv/sessions.ts';
import type { Rules } from '../../../src/kvpaxos/paxos/rules.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import type { Change } from '../../../src/kvpaxos/protocol/configuration.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { clientId, replicaId, sessionAt, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { ClientMessage, PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { RecoveredRecord } from '../../../src/kvpaxos/protocol/record.ts';
import { initialRecords, initialSnapshot } from '../../../src/kvpaxos/replica/bootstrap.ts';
import { appliedDigest } from '../../../src/kvpaxos/replica/digest.ts';
import type { InvariantId } from '../../../src/kvpaxos/replica/invariants.ts';
import { newInvariants, observeStep } from '../../../src/kvpaxos/replica/invariants.ts';
import type { Effect, Input } from '../../../src/kvpaxos/replica/io.ts';

const [r0, r1, r2] = [replicaId(0), replicaId(1), replicaId(2)];
const ballot = { round: 1, replica: r0 };
const threeVoters = firstConfiguration([r0, r1, r2]);
const client = clientId(7);

const sendEffect = (message: PeerMessage, to = r0): Effect => ({ kind: 'send', to, message });
const accept = sendEffect(
  {
    kind: 'accept',
    ballot,
    entries: [{ slot: slotAt(0), command: NO_OP }],
    decidedUpTo: slotAt(0),
  },
  r1,
);
const accepted = sendEffect({ kind: 'accepted', ballot, life: 0, slots: [slotAt(0)] });
const leadEffect: Effect = { kind: 'lead', ballot, configuration: threeVoters };
const decideEffect: Effect = { kind: 'decide', slot: slotAt(0), command: NO_OP };
const clientInput = (message: ClientMessage): Input => ({ kind: 'client', message });

const newMonitor = () => newInvariants(3, true);

describe('early-warning invariants on scripted replica outputs', () => {
  test('the chosen-before-decided invariant reports a decision without a quorum of acceptances', () => {
    const withoutQuorum = newMonitor();
    observeStep(withoutQuorum, r0, [leadEffect, accept, accepted]);
    expect(observeStep(withoutQuorum, r0, [decideEffect])?.id).toBe('chosen-before-decided');
    const withQuorum = newMonitor();
    observeStep(withQuorum, r0, [leadEffect, accept, accepted]);
    observeStep(withQuorum, r1, [accepted]);
    expect(observeStep(withQuorum, r0, [decideEffect])).toBeNull();
    expect(observeStep(withQuorum, r2, [decideEffect])).toBeNull();
    // Any set of acceptors that intersects every phase 1 quorum suffices, even if `phase2` is
    // larger.
    const withMinimalQuorum = newMonitor();
    const largeQuorums = { ...threeVoters, phase1: 3, phase2: 3 };
    observeStep(withMinimalQuorum, r0, [
      { ...leadEffect, configuration: largeQuorums },
      accept,
      accepted,
    ]);
    expect(observeStep(withMinimalQuorum, r0, [decideEffect])).toBeNull();
  });

  test('the promise-kept invariant reports a heartbeat response for a ballot below the promised one', () => {
    const monitor = newMonitor();
    const promised = { round: 2, replica: r2 };
    const promise = { kind: 'promise', ballot: promised, life: 0, fromSlot: slotAt(0) } as const;
    const heartbeatResponse = {
      kind: 'heard',
      life: 0,
      round: 1,
      software: 3,
      decidedUpTo: slotAt(0),
    } as const;
    expect(observeStep(monitor, r1, [sendEffect({ ...promise, accepted: [] }, r2)])).toBeNull();
    expect(
      observeStep(monitor, r1, [sendEffect({ ...heartbeatResponse, ballot: promised }, r2)]),
    ).toBeNull();
    expect(observeStep(monitor, r1, [sendEffect({ ...heartbeatResponse, ballot })])?.id).toBe(
      'promise-kept',
    );
  });

  describe('the invariant that acknowledged state survives a restart (told-is-durable)', () => {
    const start = (records: readonly RecoveredRecord[], isDoubtful = false): Input => {
      const disk = { records, snapshot: null, compactedTo: slotAt(0), isDoubtful };
      return { kind: 'start', disk, freshLife: 1 };
    };
    const identityRecords = initialRecords(r1);
    const promise = { kind: 'promise', ballot } as const;
    const lost = { kind: 'lost-acceptance', slot: slotAt(0), ballot } as const;
    const compacted = { ...identityRecords[0], base: slotAt(1) } as RecoveredRecord;

    test.each([
      [
        'reports a restart that lost both the promise and the acceptance',
        identityRecords,
        'told-is-durable',
      ],
      [
        'reports a restart that kept the promise but lost the acceptance',
        [...identityRecords, promise],
        'told-is-durable',
      ],
      [
        'allows a restart in which the acceptance is marked as lost',
        [...identityRecords, lost],
        undefined,
      ],
      ['allows a restart after the accepted slot was compacted', [compacted, promise], undefined],
      ['allows a restart from an empty disk', [], undefined],
    ])('%s', (_, records, id) => {
      const monitor = newMonitor();
      observeStep(monitor, r0, [leadEffect, accept]);
      observeStep(monitor, r1, [accepted]);
      expect(observeStep(monitor, r1, [], start(records))?.id).toBe(id);
    });

    test('allows missing records after a restart if recovery reports possible data loss', () => {
      const monitor = newMonitor();
      observeStep(monitor, r1, [accepted]);
      expect(observeStep(monitor, r1, [], start(identityRecords, true))).toBeNull();
    });
  });

  test('the result-kept invariant reports a retry that gets no cached result, unless the client acknowledged that result', () => {
    const monitor = newMonitor();
    const request = (sequence: number, acknowledged: number): Input =>
      clientInput({
        kind: 'request',
        client,
        request: sequence,
        session: sessionAt(3),
        sequence,
        acknowledged,
        operation: { kind: 'delete', key: 'x' },
      });
    const duplicateEffect: Effect = { kind: 'mark', mark: 'duplicate-answered' };
    const reply: Effect = {
      kind: 'reply',
      message: { kind: 'reply', client, request: 1, result: null },
    };
    expect(observeStep(monitor, r0, [duplicateEffect, reply], request(1, 0))).toBeNull();
    expect(observeStep(monitor, r0, [duplicateEffect], request(1, 0))?.id).toBe('result-kept');
    expect(observeStep(monitor, r0, [], request(2, 1))).toBeNull();
    // The client has acknowledged request 1, so this duplicate needs no response.
    expect(observeStep(monitor, r0, [duplicateEffect], request(1, 0))).toBeNull();
  });

  describe('the invariant that a configuration change matches its request (change-as-asked)', () => {
    const changeRequest = (change: Change): Input =>
      clientInput({ kind: 'change', client, request: 1, change });
    const configureEffect: Effect = { kind: 'configure', configuration: threeVoters };
    const twoVoters = threeVoters.voters.slice(0, 2);
    const proposeConfiguration = (next: Partial<typeof threeVoters>): Effect => {
      const command = {
        kind: 'configure',
        configuration: { ...threeVoters, number: 1, ...next },
      } as const;
      const entries = [{ slot: slotAt(0), command }];
      return sendEffect({ kind: 'accept', ballot, entries, decidedUpTo: slotAt(0) }, r1);
    };
    const remove = changeRequest({ kind: 'remove', replica: r2 });
    const quorums = changeRequest({ kind: 'quorums', phase1: 3, phase2: 1 });

    test.each([
      [
        'allows a proposal that removes the requested voter',
        remove,
        { voters: twoVoters },
        undefined,
      ],
      [
        'reports a quorum change that was not requested',
        changeRequest({ kind: 'add', replica: r0 }),
        { phase2: 3 },
        'change-as-asked',
      ],
      [
        'allows a proposal with the requested quorum sizes',
        quorums,
        { phase1: 3, phase2: 1 },
        undefined,
      ],
      [
        'reports a proposal that removes the wrong voter',
        remove,
        { voters: threeVoters.voters.slice(1) },
        'change-as-asked',
      ],
      [
        'allows a proposal that only updates a voter’s generation',
        undefined,
        { voters: [...twoVoters, { replica: r2, life: 1 }] },
        undefined,
      ],
    ])('%s', (_, request, next, id) => {
      const monitor = newMonitor();
      expect(
        observeStep(monitor, r0, [leadEffect, configureEffect, proposeConfiguration(next)], request)
          ?.id,
      ).toBe(id);
    });

    test('reports a success response that is sent before the requested change takes effect', () => {
      const monitor = newMonitor();
      const changed: Effect = { kind: 'reply', message: { kind: 'changed', client, request: 1 } };
      expect(observeStep(monitor, r0, [configureEffect, changed], remove)?.id).toBe(
        'change-as-asked',
      );
      const next: Effect = {
        kind: 'configure',
        configuration: { ...threeVoters, number: 1, voters: twoVoters },
      };
      expect(observeStep(monitor, r0, [next, changed])).toBeNull();
      const transfer = changeRequest({ kind: 'transfer', to: r1 });
      expect(observeStep(monitor, r0, [changed], transfer)?.id).toBe('change-as-asked');
      expect(
        observeStep(monitor, r0, [sendEffect({ kind: 'transfer', ballot }, r1), changed]),
      ).toBeNull();
    });
  });

  test('the snapshot-whole invariant reports a snapshot with a wrong chunk count or digest', () => {
    const monitor = newMonitor();
    const snapshot = initialSnapshot(threeVoters);
    const save = (digest: number, slot = 0, chunks = 1): Effect => {
      const header = { ...snapshot.header, slot: slotAt(slot), digest, chunks };
      return { kind: 'save-snapshot', snapshot: { ...snapshot, header } };
    };
    const { digest } = snapshot.header;
    expect(observeStep(monitor, r0, [save(digest)])).toBeNull();
    expect(observeStep(monitor, r0, [save(digest, 0, 2)])?.id).toBe('snapshot-whole');
    expect(observeStep(monitor, r0, [save(digest + 1)])?.id).toBe('snapshot-whole');
    observeStep(monitor, r1, [
      decideEffect,
      { kind: 'apply', slot: slotAt(0), digest: digest + 1 },
    ]);
    expect(observeStep(monitor, r0, [save(digest, 1)])?.id).toBe('snapshot-whole');
  });

  test('the ended-is-gone invariant reports a snapshot that contains an expired key', () => {
    const store = newKvStore();
    restoreEntry(store, 'x', 'a');
    setExpiry(store.expiries, 'x', 500);
    const saveSnapshotAt = (timeMs: number): Effect => {
      const digest = appliedDigest({
        store,
        sessions: newSessionTable(),
        configuration: threeVoters,
        timeMs,
      });
      const header = { ...initialSnapshot(threeVoters).header, timeMs, digest };
      const chunk = { entries: [['x', 'a']], ends: [['x', 500]], sessions: [] } as const;
      return { kind: 'save-snapshot', snapshot: { header, chunks: [chunk] } };
    };
    expect(observeStep(newMonitor(), r0, [saveSnapshotAt(500)])).toBeNull();
    expect(observeStep(newMonitor(), r0, [saveSnapshotAt(900)])?.id).toBe('ended-is-gone');
  });

  test('a safety violation takes precedence over an early warning in the same step', () => {
    const monitor = newMonitor();
    expect(
      observeStep(monitor, r0, [decideEffect, { kind: 'apply', slot: slotAt(1), digest: 0 }])?.id,
    ).toBe('applied-past-decided');
  });
});

const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: FAULT_KINDS });

/** Runs a generated case with the given rule overrides and returns the violated invariants. */
function violatedInvariants(index: number, rules: Partial<Rules> = {}): InvariantId[] {
  const code = {
    ...CORRECT_CODE,
    rules: { ...CORRECT_CODE.rules, ...rules },
    checksEarlyWarnings: true,
  };
  const { failures } = simulate(generateScenario(generator, SEED, index), code, { hash: false });
  return failures.flatMap((failure) => (failure.kind === 'invariant' ? [failure.id] : []));
}

describe('early-warning invariants on generated cases', { tags: 'slow' }, () => {
  test.each([
    [
      'detects a leader that decides without a quorum',
      { isPhase2Quorum: () => true },
      'chosen-before-decided',
    ],
    ['detects a promise that is not persisted', { promiseRecords: () => [] }, 'told-is-durable'],
    [
      'detects a session that loses cached results',
      { resultAgain: () => undefined },
      'result-kept',
    ],
    [
      'detects a snapshot that omits the sessions',
      { snapshotSessions: () => [] },
      'snapshot-whole',
    ],
  ] as const)('%s', (_, rules, id) => {
    const indices = Array.from({ length: 1000 }, (_, index) => index);
    expect(indices.some((index) => violatedInvariants(index, rules).includes(id))).toBe(true);
  });

  test('the correct rules violate no early-warning invariant', () => {
    for (let index = 0; index < runs(1000); index++) expect(violatedInvariants(index)).toEqual([]);
  });
});
