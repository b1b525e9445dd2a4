import { describe, expect, it } from 'vitest';
import { clientId, replicaId } from '../../../../src/systems/kvpaxos/protocol/ids.ts';
import { addStrayKey } from '../../../../src/systems/kvpaxos/testing/stray-key.ts';
import { isolate, replicaOf, restart, sendRequest } from './small-cluster.ts';
import {
  COMPACTING,
  disputed,
  outOfService,
  readStray,
  runOnly,
  startCluster,
  wrong,
} from './disputes.ts';

describe('recomputing a contested state while replica 1 is away', () => {
  function damaged(wrongId: number) {
    const started = startCluster(3, COMPACTING);
    started.cluster.route = isolate(1);
    addStrayKey(replicaOf(started.cluster, wrongId).store);
    return started;
  }

  it.each([0, 2])('makes the wrong replica %i concede, and the other one serve', (wrongId) => {
    const { cluster, runForASecond } = damaged(wrongId);
    runForASecond();
    for (const id of [0, 2]) restart(cluster, id);
    runOnly(cluster, 0, 2);
    expect(readStray(cluster, 2 - wrongId, 'here')).toMatchObject({ kind: 'reply', result: null });
    runOnly(cluster, 0, 1, 2);
    expect([wrong(cluster), outOfService(cluster)]).toEqual([[wrongId], [wrongId]]);
  });

  it('does not let a replica that has conceded become the only voter', () => {
    const { cluster, runForASecond } = damaged(2);
    runForASecond();
    const change = { kind: 'set', voters: [replicaId(2)] } as const;
    sendRequest(cluster, 0, { kind: 'change', client: clientId(7), request: 2, change });
    expect(cluster.replies.at(-1)).toMatchObject({
      reason: expect.stringContaining('diverged') as string,
    });
  });

  it('decides nothing if the oldest snapshot is already wrong', () => {
    const { cluster, runForASecond } = damaged(2);
    cluster.route = (envelope) => ('state' in envelope.message ? null : isolate(1)(envelope));
    runForASecond();
    restart(cluster, 2);
    runOnly(cluster, 0, 2);
    expect(outOfService(cluster)).toEqual([]);
    expect(readStray(cluster, 0, 'here')?.kind).toBe('redirect');
  });

  it('waits longer in a large store', () => {
    const { cluster, runForASecond } = damaged(2);
    replicaOf(cluster, 2).store.units += 100_000_000;
    runForASecond();
    expect([disputed(cluster), outOfService(cluster)]).toEqual([[2], []]);
    runOnly(cluster, 0, 2);
    expect(outOfService(cluster)).toEqual([2]);
  });
});

it('a concession does not confirm a copy of the wrong state', () => {
  const { cluster, runForASecond } = startCluster(3, COMPACTING);
  addStrayKey(replicaOf(cluster, 0).store);
  cluster.route = (envelope) =>
    replicaOf(cluster, 0).log.base < 8 ? isolate(1)(envelope) : envelope;
  runForASecond();
  runOnly(cluster, 0, 1, 2);
  expect(replicaOf(cluster, 1).copy?.source).toBe(0);
  for (const select of [wrong, outOfService]) expect(select(cluster)).toEqual([0, 1]);
  expect(readStray(cluster, 2, 'here')).toMatchObject({ kind: 'reply', result: null });
});
