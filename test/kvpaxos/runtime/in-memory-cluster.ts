// An in-memory cluster of three replicas. It batches inputs like the real replica server, but uses
// no sockets or disks.

import { assert, expect } from 'vitest';
import { LIVE_SETTINGS } from '../../../src/kvpaxos/runtime/config.ts';
import { coalesceMessages } from '../../../src/kvpaxos/server/coalesce.ts';
import { encodePart } from '../../../src/kvpaxos/runtime/frame-parts.ts';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import { firstConfiguration, NEWEST_FORMAT } from '../../../src/kvpaxos/protocol/configuration.ts';
import type { ReplicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { ClientReply, PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { DurableRecord } from '../../../src/kvpaxos/protocol/record.ts';
import { initialRecords, initialSnapshot } from '../../../src/kvpaxos/replica/bootstrap.ts';
import type { Effect, Input } from '../../../src/kvpaxos/replica/io.ts';
import { startBatchedReadRound } from '../../../src/kvpaxos/replica/reads.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';
import { newReplica } from '../../../src/kvpaxos/replica/replica.ts';
import { step } from '../../../src/kvpaxos/replica/step.ts';
import { encodeWriteToBytes } from '../../../src/kvpaxos/storage/write.ts';

const IDS = [0, 1, 2].map(replicaId);
const CONFIGURATION = firstConfiguration(IDS, undefined, undefined, LIVE_SETTINGS);

export class InMemoryReplica {
  readonly replica: Replica;
  readonly outbox = new Map<ReplicaId, PeerMessage[]>();
  records: DurableRecord[] = [];
  #upTo = 0;
  #sequence = 1;
  readonly replies: ClientReply[] = [];

  constructor(id: ReplicaId) {
    this.replica = newReplica(id, IDS, CORRECT_RULES, LIVE_SETTINGS);
    this.replica.gathersReads = true;
    const disk = {
      records: initialRecords(id),
      snapshot: initialSnapshot(CONFIGURATION),
      compactedTo: slotAt(0),
      isDoubtful: false,
    };
    this.handle({ kind: 'start', disk, freshLife: 1 });
  }

  handle(input: Input): void {
    this.perform(step(this.replica, input, 1e6));
  }

  /**
   * Ends the current batch of inputs, and confirms leadership once for all the reads in that batch.
   */
  flush(): void {
    this.perform(startBatchedReadRound(this.replica, 1e6));
  }

  perform(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'reply') this.replies.push(effect.message);
      else if (effect.kind === 'send') {
        this.outbox.set(effect.to, [...(this.outbox.get(effect.to) ?? []), effect.message]);
      } else if (effect.kind === 'persist') {
        this.records.push(...effect.records);
        this.#upTo = effect.upTo;
      }
    }
  }

  /** Simulates writing the pending records to disk and returns the number of bytes written. */
  sync(): number {
    const { records } = this;
    const batch = { records, sequence: this.#sequence, syncedUpTo: this.#sequence - 1 };
    const { length } = encodeWriteToBytes({ id: 1, salt: 2 }, 2, {
      ...batch,
      format: NEWEST_FORMAT,
    });
    this.#sequence += records.length;
    this.records = [];
    this.handle({ kind: 'durable', upTo: this.#upTo });
    return length;
  }
}

export interface Costs {
  messages: number;
  bytes: number;
  writes: number;
  diskBytes: number;
}

/**
 * Delivers messages and completes disk writes in batches until the cluster is idle. Returns the
 * total network and disk usage.
 */
export function runUntilIdle(cluster: readonly InMemoryReplica[]): Costs {
  const costs = { messages: 0, bytes: 0, writes: 0, diskBytes: 0 };
  for (let isBusy = true; isBusy;) {
    isBusy = false;
    for (const from of cluster) {
      for (const [to, messages] of from.outbox) {
        isBusy = true;
        from.outbox.delete(to);
        for (const message of coalesceMessages(messages)) {
          costs.messages++;
          costs.bytes += encodePart(message, NEWEST_FORMAT).length;
          cluster[to]?.handle({ kind: 'message', from: from.replica.id, message });
        }
      }
    }
    for (const member of cluster) {
      if (member.records.length === 0) continue;
      isBusy = true;
      costs.writes++;
      costs.diskBytes += member.sync();
    }
  }
  return costs;
}

export function createClusterWithLeader(): {
  readonly cluster: readonly InMemoryReplica[];
  readonly leader: InMemoryReplica;
} {
  const cluster = IDS.map((id) => new InMemoryReplica(id));
  const [leader] = cluster;
  assert(leader !== undefined);
  leader.handle({ kind: 'timer', timer: 'election' });
  runUntilIdle(cluster);
  expect(leader.replica.role.kind).toBe('leader');
  return { cluster, leader };
}
