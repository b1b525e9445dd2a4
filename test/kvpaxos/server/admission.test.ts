// Tests admission control. A leader at its in-flight limit queues new requests so that clients need
// not resend them.

import { expect, it } from 'vitest';
import { AdmissionQueue } from '../../../src/kvpaxos/server/admission.ts';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import { clientId, replicaId, sessionAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { IN_FLIGHT_UNITS } from '../../../src/kvpaxos/protocol/limits.ts';
import type { ClientMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';
import { newReplica } from '../../../src/kvpaxos/replica/replica.ts';

function put(client: number, units = 1 << 20): ClientMessage {
  return {
    kind: 'request',
    client: clientId(client),
    request: 1,
    session: sessionAt(client),
    sequence: 1,
    acknowledged: 0,
    operation: { kind: 'put', key: 'k', value: 'x'.repeat(units) },
  };
}

const read: ClientMessage = {
  kind: 'read',
  client: clientId(99),
  request: 1,
  key: 'k',
  mode: 'leader',
};

/**
 * Creates a leader with an admission queue. Each admitted write adds to the leader's in-flight
 * size.
 */
function createLeader(): {
  replica: Replica;
  admission: AdmissionQueue;
  admittedClients: number[];
} {
  const replica = newReplica(replicaId(0), [], CORRECT_RULES);
  replica.role = { ...replica.role, kind: 'leader' } as Replica['role'];
  const admittedClients: number[] = [];
  const admission = new AdmissionQueue(replica, (message) => {
    admittedClients.push(message.client);
    if (message.kind === 'request') replica.acceptor.openUnits += 1 << 20;
  });
  return { replica, admission, admittedClients };
}

it('the admission queue drops duplicate requests and admits the rest in order as capacity frees up', () => {
  const { replica, admission, admittedClients } = createLeader();
  replica.acceptor.openUnits = IN_FLIGHT_UNITS;
  for (const client of [1, 2, 3, 1]) admission.offer(put(client));
  admission.admit();
  expect(admittedClients).toEqual([]);
  replica.acceptor.openUnits = IN_FLIGHT_UNITS - 1;
  admission.admit();
  expect(admittedClients).toEqual([1]);
  replica.acceptor.openUnits = 0;
  admission.admit();
  expect(admittedClients).toEqual([1, 2, 3]);
});

it('a new write waits behind queued writes, but a read bypasses the queue', () => {
  const { replica, admission, admittedClients } = createLeader();
  replica.acceptor.openUnits = IN_FLIGHT_UNITS;
  admission.offer(put(1));
  replica.acceptor.openUnits = 0;
  admission.offer(put(2));
  admission.offer(read);
  expect(admittedClients).toEqual([99]);
  admission.admit();
  expect(admittedClients).toEqual([99, 1, 2]);
});

it('the admission queue releases all requests when the replica loses leadership', () => {
  const { replica, admission, admittedClients } = createLeader();
  replica.acceptor.openUnits = IN_FLIGHT_UNITS;
  for (const client of [1, 2]) admission.offer(put(client));
  replica.role = { kind: 'follower' };
  admission.admit();
  expect(admittedClients).toEqual([1, 2]);
});

it('requests beyond the memory limit of the admission queue go directly to the replica', () => {
  const { replica, admission, admittedClients } = createLeader();
  replica.acceptor.openUnits = IN_FLIGHT_UNITS;
  replica.capacity = { ...replica.capacity, clientBytes: 256 << 20 };
  const largePut = put(1);
  for (let client = 1; client <= 70; client++) {
    admission.offer({ ...largePut, client: clientId(client) });
  }
  expect(admittedClients).toHaveLength(6);
});
