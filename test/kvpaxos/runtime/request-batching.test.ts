// The replica server handles all requests of a frame in one step and stores logs in dense maps.
// These tests check that both optimizations behave like the simulator, which handles one request
// per step.

// @module-tag sampled

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { AdmissionQueue } from '../../../src/kvpaxos/server/admission.ts';
import { useDenseMaps } from '../../../src/kvpaxos/runtime/dense-layout.ts';
import { coalesceMessages } from '../../../src/kvpaxos/server/coalesce.ts';
import { clientId, sessionAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { IN_FLIGHT_UNITS } from '../../../src/kvpaxos/protocol/limits.ts';
import { replicaDigest } from '../../../src/kvpaxos/replica/digest.ts';
import type { Request } from '../../../src/kvpaxos/replica/step.ts';
import { stepRequests } from '../../../src/kvpaxos/replica/step.ts';
import { createClusterWithLeader, runUntilIdle } from './in-memory-cluster.ts';

const client = clientId(1);

/** Creates a cluster with a leader and one client session, which is registered in slot 1. */
function createClusterWithSession() {
  const { cluster, leader } = createClusterWithLeader();
  leader.handle({ kind: 'client', message: { kind: 'register', client, request: 0 } });
  runUntilIdle(cluster);
  return { cluster, leader };
}

function append(sequence: number, value = String(sequence)): Request {
  const operation = { kind: 'append', key: 'x', value } as const;
  const ids = { client, request: sequence, session: sessionAt(1), sequence };
  return { kind: 'request', ...ids, acknowledged: 0, operation };
}

/**
 * Generates batches of requests. 1 is the next write in sequence, 0 and -1 repeat an earlier write,
 * and 2 is a write that arrives out of order.
 */
const frames = fc.array(
  fc.record({
    choices: fc.array(fc.constantFrom(1, 1, 1, 1, 0, -1, 2, 'read' as const), { maxLength: 8 }),
    settles: fc.boolean(),
  }),
  { minLength: 1, maxLength: 6 },
);

it(
  'handling requests as a batch produces the same messages, records and replies as handling them one by one',
  { tags: 'slow' },
  () => {
    let replyCount = 0;
    fc.assert(
      fc.property(frames, (batches) => {
        const [single, batched] = [createClusterWithSession(), createClusterWithSession()];
        for (const { replica } of batched.cluster) useDenseMaps(replica);
        let [last, reads] = [0, 1000];
        for (const { choices, settles } of batches) {
          const requests = choices.map((choice): Request => {
            if (choice === 'read')
              return { kind: 'read', client, request: reads++, key: 'x', mode: 'leader' };
            return append(Math.max(1, choice === 1 ? ++last : last + choice));
          });
          for (const message of requests) single.leader.handle({ kind: 'client', message });
          batched.leader.perform(stepRequests(batched.leader.replica, requests, 1e6));
          const [expected, actual] = [single, batched].map(({ cluster, leader }) => {
            leader.flush();
            const sent = [...leader.outbox].map(([to, messages]) => [
              to,
              coalesceMessages(messages),
            ]);
            const records = [...leader.records];
            if (settles) runUntilIdle(cluster);
            const states = settles ? cluster.map(({ replica }) => replicaDigest(replica)) : [];
            return { sent, records, replies: [...leader.replies], states };
          });
          expect(actual).toEqual(expected);
        }
        replyCount += batched.leader.replies.filter(({ kind }) => kind === 'reply').length;
      }),
      { seed: 24, numRuns: 200 },
    );
    expect(replyCount).toBeGreaterThan(500);
  },
);

it('a leader proposes a batch of requests with one message per follower and one disk write', () => {
  const { leader } = createClusterWithSession();
  const effects = stepRequests(leader.replica, [append(1), append(2), append(3)], 1e6);
  expect(effects.map(({ kind }) => kind)).toEqual(['self', 'send', 'send', 'persist']);
});

it('requests are batched only if all fit within the in-flight limit and no out-of-order request is waiting', () => {
  const { leader } = createClusterWithSession();
  const admission = new AdmissionQueue(leader.replica, () => undefined);
  const half = 'x'.repeat(IN_FLIGHT_UNITS / 2);
  expect(admission.hasRoomFor([append(1, half), append(2)])).toBe(true);
  expect(admission.hasRoomFor([append(1, half), append(2, half)])).toBe(false);
  leader.handle({ kind: 'client', message: append(3) });
  expect(admission.hasRoomFor([append(1), append(2)])).toBe(false);
});
