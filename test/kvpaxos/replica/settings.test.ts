// Settings that affect results or safety take effect only through the log.

import { describe, expect, it } from 'vitest';
import { liveRecords } from '../../../src/kvpaxos/paxos/acceptor.ts';
import { clientId, replicaId, sessionAt, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { Settings } from '../../../src/kvpaxos/protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../../../src/kvpaxos/protocol/settings.ts';
import { salvage } from '../../../src/kvpaxos/replica/salvage.ts';
import type { SmallCluster } from './small-cluster.ts';
import {
  deliverAll,
  fireTimer,
  isolate,
  newWriter,
  replicaOf,
  restart,
  sendRequest,
  smallCluster,
} from './small-cluster.ts';

const put = (key: string, value = 'v') => ({ kind: 'put', key, value }) as const;
const keysOf = ({ replicas }: SmallCluster) =>
  replicas.map(({ store }) => [...store.values.keys()].join(''));
const inEffect = ({ replicas }: SmallCluster, name: 'sessionTtlMs' | 'sessionsMax' | 'reads') =>
  replicas.map(({ clusterSettings }) => clusterSettings[name]);

function beat(cluster: SmallCluster) {
  for (let count = 0; count < 3; count++) fireTimer(cluster, 0, 'heartbeat');
}

/** One client writes a, pauses for 12 s while another client registers, and then writes `keys`. */
function usedCluster(format: 3 | 4, keys = ['b', 'c']) {
  const cluster = smallCluster(3, { format });
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  write(put('a', 'a long value'));
  cluster.nowMs += 12_000;
  newWriter(cluster, 0, true, 2);
  for (const key of keys) write(put(key));
  beat(cluster);
  return cluster;
}

function restartAll(cluster: SmallCluster, settings: Partial<Settings>) {
  for (const id of [0, 1, 2]) restart(cluster, id, settings);
  fireTimer(cluster, 0, 'election');
}

function salvageLeader(cluster: SmallCluster, settings: Partial<Settings>) {
  const { acceptor, snapshot } = replicaOf(cluster, 0);
  const disk = {
    records: liveRecords(acceptor),
    snapshot,
    compactedTo: slotAt(0),
    isDoubtful: false,
  };
  return salvage(replicaId(0), disk, slotAt(0), { ...DEFAULT_SETTINGS, ...settings });
}

describe.each([
  ['sessionTtlMs', 10_000],
  ['sessionsMax', 1],
] as const)('lowering %s', (name, value) => {
  const lower = { [name]: value };

  it('keeps every write and takes effect after a restart of all replicas', () => {
    const cluster = usedCluster(4);
    restartAll(cluster, lower);
    beat(cluster);
    expect(keysOf(cluster)).toEqual(['abc', 'abc', 'abc']);
    expect(inEffect(cluster, name)).toEqual([value, value, value]);
  });

  it('has no effect until the last voter requests it', () => {
    const cluster = usedCluster(4);
    for (const id of [0, 1]) restart(cluster, id, lower);
    fireTimer(cluster, 0, 'election');
    beat(cluster);
    expect(new Set(inEffect(cluster, name))).toEqual(new Set([DEFAULT_SETTINGS[name]]));
    restart(cluster, 2, { ...lower, reads: 'log' });
    beat(cluster);
    expect(inEffect(cluster, name)).toEqual([value, value, value]);
    expect(inEffect(cluster, 'reads')).toEqual(['index', 'index', 'index']);
  });

  it('in a restored cluster keeps every write of the old cluster', () => {
    const restored = salvageLeader(usedCluster(4), lower);
    expect(restored?.keys).toBe(3);
    expect(restored?.snapshot.header.configuration.settings).toMatchObject(lower);
  });

  it('is refused if it drops an acknowledged write from a log of format 3', () => {
    const message = `settings.${name}: ${String(value)} would drop an acknowledged write`;
    expect(() => restart(usedCluster(3), 0, lower)).toThrow(message);
    expect(() => salvageLeader(usedCluster(3), lower)).toThrow(message);
  });
});

it('a log of format 3 replays with a write whose session really had expired', () => {
  const cluster = smallCluster(3, { format: 3, settings: { sessionTtlMs: 100 } });
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  write(put('a'));
  cluster.nowMs += 200;
  write(put('b'));
  expect(cluster.replies.at(-1)?.kind).toBe('expired');
  restartAll(cluster, {});
  expect(replicaOf(cluster, 0).replayGuard?.suspects).toEqual(new Set(['sessionTtlMs']));
  beat(cluster);
  expect(keysOf(cluster)).toEqual(['a', 'a', 'a']);
  expect(replicaOf(cluster, 2).configuration).toMatchObject({
    format: 4,
    settings: { sessionTtlMs: 100 },
  });
});

it("a new cluster whose files disagree uses its first leader's settings", () => {
  const cluster = smallCluster(3);
  for (const id of [0, 1, 2]) restart(cluster, id, { sessionsMax: 5 + id });
  fireTimer(cluster, 1, 'election');
  expect(inEffect(cluster, 'sessionsMax')).toEqual([6, 6, 6]);
});

describe('a write that is retried while valueUnitsMax changes', () => {
  const fields = {
    client: clientId(1),
    session: sessionAt(1),
    request: 1,
    sequence: 1,
    acknowledged: 0,
  };
  const request = { kind: 'request', ...fields, operation: put('a', 'a long value') } as const;

  it('gets its result if it was executed under the higher limit', () => {
    const cluster = usedCluster(4, []);
    restartAll(cluster, { valueUnitsMax: 2 });
    beat(cluster);
    sendRequest(cluster, 0, request);
    sendRequest(cluster, 0, { ...request, request: 2, sequence: 2 });
    expect(cluster.replies.slice(-2).map(({ kind }) => kind)).toEqual(['reply', 'refused']);
  });

  it('is not refused for good by a replica that requests the higher limit', () => {
    const cluster = smallCluster(3, { settings: { valueUnitsMax: 2 } });
    restart(cluster, 1, { valueUnitsMax: 100 });
    sendRequest(cluster, 1, request);
    expect(cluster.replies.at(-1)?.kind).toBe('unchanged');
  });
});

describe('a voter that has not applied the change to leases', () => {
  function leasedCluster() {
    const cluster = usedCluster(4);
    restartAll(cluster, { reads: 'lease', leaseMs: 1000 });
    cluster.nowMs += 100;
    // Replica 2 gets only heartbeats, and replica 1 gets none, so the lease depends on replica 2.
    cluster.route = (envelope) =>
      envelope.to === 0 || (envelope.to === 2) === (envelope.message.kind === 'heartbeat')
        ? envelope
        : null;
    beat(cluster);
    cluster.nowMs += 1000;
    fireTimer(cluster, 0, 'election');
    expect(replicaOf(cluster, 0).role.kind).toBe('leader');
    expect(inEffect(cluster, 'reads')).toEqual(['lease', 'lease', 'index']);
    cluster.route = isolate(0);
    return cluster;
  }

  it.each([
    ['while it runs', false],
    ['after a restart', true],
  ])('honors the lease that it granted %s', (_, restarts) => {
    const cluster = leasedCluster();
    if (restarts) restart(cluster, 2);
    fireTimer(cluster, 1, 'election');
    expect(replicaOf(cluster, 1).role.kind).not.toBe('leader');
    cluster.nowMs += 1000;
    fireTimer(cluster, 1, 'election');
    expect(replicaOf(cluster, 1).role.kind).toBe('leader');
  });
});

describe.each([{ leaseMs: 100 }, { reads: 'index' }] as const)(
  'a long lease that is corrected to %j',
  (corrected) => {
    function leasedCluster() {
      const cluster = smallCluster(3, { settings: { reads: 'lease', leaseMs: 2_000_000 } });
      fireTimer(cluster, 0, 'election');
      newWriter(cluster, 0, true).write(put('a'));
      for (const id of [1, 2]) restart(cluster, id, corrected);
      beat(cluster);
      return cluster;
    }

    it('ends once every voter has the new value, and blocks no later election', () => {
      const cluster = leasedCluster();
      restart(cluster, 0, corrected);
      fireTimer(cluster, 0, 'election');
      beat(cluster);
      expect(replicaOf(cluster, 2).clusterSettings).toMatchObject(corrected);
      cluster.route = isolate(0);
      fireTimer(cluster, 1, 'election');
      expect(replicaOf(cluster, 1).role.kind).toBe('leader');
    });

    it('is honored while its holder has not promised, even if it granted a pre-vote', () => {
      const cluster = leasedCluster();
      restart(cluster, 0, corrected);
      cluster.route = (envelope) =>
        envelope.message.kind === 'prepare' ? isolate(0)(envelope) : envelope;
      fireTimer(cluster, 1, 'election');
      expect(replicaOf(cluster, 1).role.kind).toBe('candidate');
    });
  },
);

it('a leader that only completes a configuration change requests no lease', () => {
  const cluster = smallCluster(3, { settings: { reads: 'lease' } });
  fireTimer(cluster, 0, 'election');
  cluster.route = (envelope) => (envelope.to === 0 ? null : envelope);
  const change = { kind: 'remove', replica: replicaId(0) } as const;
  sendRequest(cluster, 0, { kind: 'change', client: clientId(9), request: 1, change });
  const leases: unknown[] = [];
  cluster.route = (envelope) => {
    if (envelope.to === 2 && envelope.message.kind === 'heartbeat')
      leases.push(envelope.message.leaseMs);
    return deliverAll(envelope);
  };
  fireTimer(cluster, 1, 'election');
  expect(leases).toEqual([undefined, DEFAULT_SETTINGS.leaseMs]);
});
