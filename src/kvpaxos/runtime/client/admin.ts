// Administrative operations on a cluster: reconfiguration and leadership transfer.

import type { Change } from '../../protocol/configuration.ts';
import { CHANGE_IN_PROGRESS } from '../../protocol/configuration.ts';
import type { ReplicaId } from '../../protocol/ids.ts';
import { clientId, replicaId } from '../../protocol/ids.ts';
import type { ClientReply } from '../../protocol/message.ts';
import { isDenial } from '../roles.ts';
import type { ClusterConnection } from './cluster.ts';
import { isReconfigurationSettled } from './reconfiguration.ts';
import { failureMessage } from './failure-message.ts';
import { KvError } from './kv-error.ts';

const RETRY_MS = 300;

/** Returns the replica to contact after this reply, or null if the reply is final. */
function nextTarget(
  reply: ClientReply | null,
  target: ReplicaId,
  replicas: number,
): ReplicaId | null {
  const nextReplica = replicaId((target + 1) % replicas);
  switch (reply?.kind) {
    case 'changed':
    case 'refused':
      return null;
    case 'redirect':
      return reply.leader ?? nextReplica;
    case 'unchanged':
      return isDenial(reply.reason) ? null : target;
    case 'busy':
      return target;
    case 'registered':
    case 'reply':
    case 'expired':
    case undefined:
      return nextReplica;
  }
}

/**
 * Requests a change, and retries until it has taken effect or the leader rejects it permanently.
 * Throws a `KvError` on rejection or timeout.
 */
export async function changeCluster(
  connection: ClusterConnection,
  change: Change,
  timeoutMs: number,
): Promise<void> {
  const client = clientId(1 + Math.floor(Math.random() * 0xffff_fffe));
  const deadline = performance.now() + timeoutMs;
  let target = replicaId(connection.hello.replica);
  // All attempts share one request ID, so that a replica recognizes a retry of the change in
  // progress.
  const request = 1;
  let failure = new KvError('unknown', `no leader responded within ${String(timeoutMs)} ms`);
  /** Whether an attempt that the leader did not reject may still take effect. */
  let isInDoubt = false;
  for (let attempt = 0; performance.now() < deadline; attempt++) {
    const reply = await waitForReply(RETRY_MS, (onReply) => {
      connection.setHandlers((from, message) => {
        if (message.client !== client || message.request !== request) return;
        // The reply may answer an earlier attempt at another replica.
        if (message.kind === 'changed') target = from;
        onReply(message);
      });
      connection.send(target, { kind: 'change', client, request, change });
    });
    const next = nextTarget(reply, target, connection.hello.replicas.length);
    if (next === null) {
      throwIfRejected(reply, attempt > 0);
      if (change.kind !== 'transfer') return waitUntilSettled(connection, change, timeoutMs);
      // The transfer has only begun, and it is abandoned if the election fails.
      if (target === change.to) return;
      failure = new KvError('unknown', `replica ${String(change.to)} did not become the leader`);
    }
    if (reply?.kind === 'unchanged') failure = new KvError('fail', failureMessage(reply.reason));
    if (reply?.kind !== 'redirect')
      isInDoubt = reply?.kind !== 'unchanged' || reply.reason === CHANGE_IN_PROGRESS;
    // Back off briefly: there may be no leader yet, or the leader is busy with another change.
    if (reply !== null && next !== target) await pause(RETRY_MS / 10);
    else if (reply !== null) await pause(RETRY_MS / 3);
    target = next ?? target;
  }
  throw isInDoubt ? new KvError('unknown', failure.message) : failure;
}

/** A voter saves a configuration with a snapshot, which may take a millisecond for this much data. */
const SNAPSHOT_BYTES_PER_MS = 5000;

/**
 * Waits until enough voters have saved the new configuration that the removed voters can be stopped
 * safely.
 */
async function waitUntilSettled(
  connection: ClusterConnection,
  change: Exclude<Change, { readonly kind: 'transfer' }>,
  timeoutMs: number,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  let storeBytes = 0;
  do {
    const statuses = await connection.statuses(RETRY_MS);
    for (const status of statuses.values())
      storeBytes = Math.max(storeBytes, status?.storage.storeBytes ?? 0);
    const configurations = new Map(
      [...statuses].map(([id, status]) => [id, status?.configuration ?? null]),
    );
    if (isReconfigurationSettled(configurations, change)) return;
    await pause(RETRY_MS / 10);
  } while (performance.now() < deadline + storeBytes / SNAPSHOT_BYTES_PER_MS);
  const reason = 'the change was applied, but too few voters have confirmed the new configuration';
  throw new KvError('unknown', `${reason}; do not stop any of the previous voters yet`);
}

function throwIfRejected(reply: ClientReply | null, isRetry: boolean): void {
  if (reply?.kind !== 'unchanged' && reply?.kind !== 'refused') return;
  // A denial speaks for one replica only. Another replica may give the key a different role.
  if (isRetry && isDenial(reply.reason)) {
    const warning = 'an earlier attempt may have taken effect, so check kvpaxos status';
    throw new KvError('unknown', `${reply.reason}; ${warning}`);
  }
  throw new KvError('fail', failureMessage(reply.reason));
}

function waitForReply(
  ms: number,
  send: (onReply: (reply: ClientReply) => void) => void,
): Promise<ClientReply | null> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms, null);
    send((reply) => {
      clearTimeout(timer);
      resolve(reply);
    });
  });
}

function pause(ms: number): Promise<void> {
  return new Promise((resume) => setTimeout(resume, ms));
}
