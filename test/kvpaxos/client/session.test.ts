// Tests the client session state machine: replica selection, operation outcomes and session
// termination.

import { describe, expect, test } from 'vitest';
import type { Session, SessionEffect, SessionInput } from '../../../src/kvpaxos/client/session.ts';
import {
  setConnectionState,
  newSession,
  stepSession,
} from '../../../src/kvpaxos/client/session.ts';
import type { KvOperation } from '../../../src/kvpaxos/kv/operation.ts';
import { clientId, replicaId, sessionAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../../src/kvpaxos/protocol/message.ts';

const get = { kind: 'get', key: 'x' } as const;
const put = { kind: 'put', key: 'x', value: 'a' } as const;
const client = clientId(7);
const [r0, r1, r2] = [replicaId(0), replicaId(1), replicaId(2)];

function createSession(): Session {
  return newSession(client, 3, r1);
}

function invoke(request: number, operation: KvOperation): SessionInput {
  return { kind: 'invoke', request, operation, read: 'leader' };
}

function response(message: ClientReply, from = r1): SessionInput {
  return { kind: 'message', from, message };
}

const registered: ClientReply = { kind: 'registered', client, request: 0, session: sessionAt(4) };

/** Returns a registered session that has completed request 1 and has nothing in flight. */
function registeredSession(): Session {
  const session = createSession();
  stepSession(session, invoke(1, put));
  stepSession(session, response(registered));
  stepSession(session, response({ kind: 'reply', client, request: 1, result: null }));
  return session;
}

function sentMessages(effects: readonly SessionEffect[]): [number, ClientMessage][] {
  return effects.flatMap((effect): [number, ClientMessage][] =>
    effect.kind === 'send' ? [[effect.to, effect.message]] : [],
  );
}

const targets = (effects: readonly SessionEffect[]): number[] =>
  sentMessages(effects).map(([to]) => to);

function outcomes(effects: readonly SessionEffect[]): [number, string][] {
  return effects.flatMap((effect): [number, string][] =>
    effect.kind === 'complete' ? [[effect.request, effect.outcome.kind]] : [],
  );
}

function redirect(request: number, leader: number | null): ClientReply {
  const to = leader === null ? null : replicaId(leader);
  return { kind: 'redirect', client, request, leader: to };
}

describe('pending registration', () => {
  const unrelatedReplies: ClientReply[] = [
    { kind: 'reply', client, request: 0, result: null },
    { kind: 'expired', client, request: 0 },
  ];

  test.each(unrelatedReplies)(
    'ignores a $kind response while waiting for the session to be registered',
    (message) => {
      const session = createSession();
      stepSession(session, invoke(1, put));
      expect(stepSession(session, response(message))).toEqual([]);
      expect(session.isOver).toBe(false);
      const [[, request] = []] = sentMessages(stepSession(session, response(registered)));
      expect(request).toMatchObject({ kind: 'request', request: 1, operation: put });
    },
  );
});

describe('replica selection', () => {
  test('follows a redirect immediately and keeps the request number', () => {
    const session = createSession();
    expect(targets(stepSession(session, invoke(1, get)))).toEqual([1]);
    const effects = stepSession(session, response(redirect(1, 2)));
    expect(effects[0]).toMatchObject({ kind: 'send', to: 2, message: { request: 1 } });
  });

  test('waits and tries the next replica when a redirect names no leader', () => {
    const session = createSession();
    stepSession(session, invoke(1, get));
    const effects = stepSession(session, response(redirect(1, null)));
    expect(effects).toEqual([{ kind: 'timer', timer: 'retry', request: 1, afterMs: 50 }]);
    const retryEffects = stepSession(session, { kind: 'timer', timer: 'retry', request: 1 });
    expect(targets(retryEffects)).toEqual([2]);
  });

  test('waits and retries the same replica after a busy response', () => {
    const session = createSession();
    stepSession(session, invoke(1, get));
    const effects = stepSession(session, response({ kind: 'busy', client, request: 1 }));
    expect(effects).toEqual([{ kind: 'timer', timer: 'retry', request: 1, afterMs: 50 }]);
    const retryEffects = stepSession(session, { kind: 'timer', timer: 'retry', request: 1 });
    expect(targets(retryEffects)).toEqual([1]);
  });

  test('stops following redirects when two replicas redirect to each other', () => {
    const session = createSession();
    stepSession(session, invoke(1, get));
    let from = 1;
    let sent = 0;
    for (let round = 0; round < 20; round++) {
      const effects = stepSession(session, response(redirect(1, 3 - from), replicaId(from)));
      const [to] = targets(effects);
      if (to === undefined) break;
      sent++;
      from = to;
    }
    expect(sent).toBe(3);
  });

  test('does not follow a redirect to a disconnected replica until it reconnects', () => {
    const session = createSession();
    expect(targets(stepSession(session, invoke(1, get)))).toEqual([1]);
    expect(targets(setConnectionState(session, r1, false))).toEqual([2]);
    const waiting = stepSession(session, response(redirect(1, 1), r2));
    expect(waiting).toEqual([{ kind: 'timer', timer: 'retry', request: 1, afterMs: 50 }]);
    expect(targets(stepSession(session, { kind: 'timer', timer: 'retry', request: 1 }))).toEqual([
      0,
    ]);
    expect(targets(setConnectionState(session, r1, true))).toEqual([]);
    expect(targets(stepSession(session, response(redirect(1, 1), r0)))).toEqual([1]);
  });

  test('does not switch back to a disconnected replica when its response arrives late', () => {
    const session = createSession();
    stepSession(session, invoke(1, get));
    setConnectionState(session, r1, false);
    stepSession(session, response({ kind: 'reply', client, request: 1, result: null }));
    expect(targets(stepSession(session, invoke(2, get)))).toEqual([2]);
  });

  test('retries the same replica when no other is connected', () => {
    const session = createSession();
    stepSession(session, invoke(1, get));
    for (const replica of [r0, r2]) setConnectionState(session, replica, false);
    stepSession(session, response(redirect(1, null)));
    expect(targets(stepSession(session, { kind: 'timer', timer: 'retry', request: 1 }))).toEqual([
      1,
    ]);
  });

  test('still sends the request when all replicas are disconnected', () => {
    const session = createSession();
    stepSession(session, invoke(1, get));
    for (const replica of [r0, r2]) setConnectionState(session, replica, false);
    expect(targets(setConnectionState(session, r1, false))).toHaveLength(1);
  });

  test('switches back to a replica that responds after the request was retried elsewhere', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, get));
    const retryEffects = stepSession(session, { kind: 'timer', timer: 'retry', request: 2 });
    expect(targets(retryEffects)).not.toEqual([r1]);
    stepSession(session, response({ kind: 'reply', client, request: 2, result: null }, r1));
    expect(targets(stepSession(session, invoke(3, put)))).toEqual([r1]);
  });

  test('passes the current replica on to the next session when the session expires', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, put));
    const effects = stepSession(session, response({ kind: 'expired', client, request: 2 }));
    expect(effects.at(-1)).toEqual({ kind: 'over', target: r1 });
  });

  test('does not treat a replica as the leader because it served a follower read', () => {
    const session = registeredSession();
    stepSession(session, { kind: 'invoke', request: 2, operation: get, read: 'here' });
    stepSession(session, { kind: 'timer', timer: 'retry', request: 2 });
    const previousTarget = session.target;
    stepSession(session, response({ kind: 'reply', client, request: 2, result: null }, r1));
    expect(session.target).toBe(previousTarget);
  });
});

describe('operation outcomes', () => {
  test('reports a sent write as indeterminate when it times out', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, put));
    stepSession(session, { kind: 'timer', timer: 'retry', request: 2 });
    const effects = stepSession(session, { kind: 'timer', timer: 'deadline', request: 2 });
    expect(effects[0]).toEqual({
      kind: 'complete',
      request: 2,
      outcome: { kind: 'info', reason: 'timed out' },
    });
  });

  test('reports a write as indeterminate after busy responses, because an earlier attempt may still succeed', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, put));
    // The first attempt is still in flight when the second and third receive busy responses.
    for (const from of [r2, r2]) {
      stepSession(session, { kind: 'timer', timer: 'retry', request: 2 });
      const effects = stepSession(session, response({ kind: 'busy', client, request: 2 }, from));
      expect(effects).toEqual([{ kind: 'timer', timer: 'retry', request: 2, afterMs: 50 }]);
    }
    const effects = stepSession(session, { kind: 'timer', timer: 'deadline', request: 2 });
    expect(outcomes(effects)).toEqual([[2, 'info']]);
    expect(effects.at(-1)).toMatchObject({ kind: 'over' });
  });

  test('reports an append that returned false as failed and consumes its sequence number', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, { kind: 'append', key: 'x', value: 'a' }));
    const reply: ClientReply = { kind: 'reply', client, request: 2, result: false };
    expect(outcomes(stepSession(session, response(reply)))).toEqual([[2, 'fail']]);
    const [[, next] = []] = sentMessages(stepSession(session, invoke(3, put)));
    expect(next).toMatchObject({ sequence: 3, acknowledged: 2 });
  });

  test('reports a write as failed when it times out before the session is registered', () => {
    const session = createSession();
    stepSession(session, invoke(1, put));
    const effects = stepSession(session, { kind: 'timer', timer: 'deadline', request: 1 });
    expect(outcomes(effects)).toEqual([[1, 'fail']]);
  });

  test('an operation that is too large fails without being sent', () => {
    const value = 'v'.repeat((1 << 20) + 1);
    const effects = stepSession(createSession(), invoke(1, { kind: 'put', key: 'x', value }));
    expect(effects).toMatchObject([{ kind: 'complete', outcome: { kind: 'fail' } }]);
    const key = 'k'.repeat((1 << 16) + 1);
    const longKeyEffects = stepSession(createSession(), invoke(1, { kind: 'get', key }));
    expect(longKeyEffects).toMatchObject([{ kind: 'complete', outcome: { kind: 'fail' } }]);
  });

  test('reports a rejected write as failed only once no other attempt can take effect', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, put));
    const message: ClientReply = { kind: 'refused', client, request: 2, reason: 'too long' };
    expect(outcomes(stepSession(session, response(message)))).toEqual([]);
    const canceled: ClientReply = { kind: 'reply', client, request: 2, result: false };
    expect(outcomes(stepSession(session, response(canceled)))).toEqual([[2, 'fail']]);
  });

  test('ignores a duplicate response to an earlier request', () => {
    const session = createSession();
    stepSession(session, invoke(1, get));
    const reply: ClientReply = { kind: 'reply', client, request: 1, result: 'a' };
    expect(stepSession(session, response(reply))).toHaveLength(1);
    stepSession(session, invoke(2, get));
    expect(stepSession(session, response(reply))).toEqual([]);
  });

  test('an unsuccessful cas is ok with output false', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, { kind: 'cas', key: 'x', from: 'a', to: 'b' }));
    const reply: ClientReply = { kind: 'reply', client, request: 2, result: false };
    expect(stepSession(session, response(reply))).toEqual([
      { kind: 'complete', request: 2, outcome: { kind: 'ok', output: false } },
    ]);
  });
});

describe('registration', () => {
  test('registers before the first write and sends the session ID with that write', () => {
    const session = createSession();
    expect(sentMessages(stepSession(session, invoke(1, put)))).toEqual([
      [1, { kind: 'register', client, request: 0 }],
    ]);
    expect(sentMessages(stepSession(session, response(registered)))).toEqual([
      [
        1,
        {
          kind: 'request',
          client,
          session: 4,
          request: 1,
          sequence: 1,
          acknowledged: 0,
          operation: put,
        },
      ],
    ]);
  });

  test('sends a read without registering a session', () => {
    expect(sentMessages(stepSession(createSession(), invoke(1, get)))).toEqual([
      [1, { kind: 'read', client, request: 1, key: 'x', mode: 'leader' }],
    ]);
  });

  test('registers only once for several concurrent writes', () => {
    const session = createSession();
    stepSession(session, invoke(1, put));
    expect(sentMessages(stepSession(session, invoke(2, put)))).toEqual([]);
    const messages = sentMessages(stepSession(session, response(registered))).map(
      ([, message]) => message,
    );
    expect(messages).toMatchObject([
      { request: 1, sequence: 1 },
      { request: 2, sequence: 2 },
    ]);
    expect(stepSession(session, response(registered, r2))).toEqual([]);
  });
});

describe('pipelined requests', () => {
  function acknowledgedBy(effects: readonly SessionEffect[]): number[] {
    return sentMessages(effects).flatMap(([, message]) =>
      message.kind === 'request' ? [message.acknowledged] : [],
    );
  }

  test('acknowledges responses only up to the first write that is still pending', () => {
    const session = registeredSession();
    for (const request of [2, 3, 4]) stepSession(session, invoke(request, put));
    const reply = (request: number): ClientReply => ({
      kind: 'reply',
      client,
      request,
      result: null,
    });
    stepSession(session, response(reply(3)));
    expect(acknowledgedBy(stepSession(session, invoke(5, put)))).toEqual([1]);
    stepSession(session, response(reply(2)));
    expect(acknowledgedBy(stepSession(session, invoke(6, put)))).toEqual([3]);
  });

  test('ends the session and reports all pending writes as indeterminate when one times out', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, put));
    stepSession(session, invoke(3, put));
    const effects = stepSession(session, { kind: 'timer', timer: 'deadline', request: 2 });
    expect(outcomes(effects)).toEqual([
      [2, 'info'],
      [3, 'info'],
    ]);
    expect(effects.at(-1)).toMatchObject({ kind: 'over' });
    expect(() => stepSession(session, invoke(4, get))).toThrow('the session has ended');
  });

  test('keeps pending writes active when a read times out', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, get));
    stepSession(session, invoke(3, put));
    const effects = stepSession(session, { kind: 'timer', timer: 'deadline', request: 2 });
    expect(outcomes(effects)).toEqual([[2, 'info']]);
    const reply: ClientReply = { kind: 'reply', client, request: 3, result: null };
    expect(outcomes(stepSession(session, response(reply, r0)))).toEqual([[3, 'ok']]);
  });

  test('reports all pending writes as indeterminate when the session expires', () => {
    const session = registeredSession();
    stepSession(session, invoke(2, put));
    stepSession(session, invoke(3, put));
    const effects = stepSession(session, response({ kind: 'expired', client, request: 2 }));
    expect(outcomes(effects)).toEqual([
      [2, 'info'],
      [3, 'info'],
    ]);
    expect(effects.at(-1)).toMatchObject({ kind: 'over' });
  });
});

test('a commit whose condition fails completes as ok, with the current values or false as its output', () => {
  const commit: KvOperation = { kind: 'commit', if: { x: 'a' }, set: { y: 'b' } };
  for (const result of [{ x: null }, false]) {
    const session = registeredSession();
    stepSession(session, invoke(2, commit));
    const [effect] = stepSession(session, response({ kind: 'reply', client, request: 2, result }));
    expect(effect).toEqual({
      kind: 'complete',
      request: 2,
      outcome: { kind: 'ok', output: result },
    });
  }
});

test('a commit that exceeds a size limit fails without being sent', () => {
  const tooManyKeys = Object.fromEntries(
    Array.from({ length: 65 }, (_, key) => [String(key), null]),
  );
  const oversizedValues = { x: 'a'.repeat(1 << 20), y: 'b'.repeat(1 << 17) };
  for (const commit of [
    { kind: 'commit', if: tooManyKeys, set: {} },
    { kind: 'commit', if: {}, set: oversizedValues },
    { kind: 'commit', if: {}, set: { ['k'.repeat((1 << 16) + 1)]: null } },
  ] as const) {
    expect(outcomes(stepSession(createSession(), invoke(1, commit)))).toEqual([[1, 'fail']]);
  }
});
