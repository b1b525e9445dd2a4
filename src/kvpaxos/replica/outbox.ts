// Helpers that emit a replica's effects in order, including messages that wait for a disk sync and
// messages to the replica itself.

import type { ReplicaId } from '../protocol/ids.ts';
import type { ClientReply, Entry, PeerMessage } from '../protocol/message.ts';
import type { DurableRecord } from '../protocol/record.ts';
import type { Effect } from './io.ts';
import type { CoveragePoint } from './coverage-points.ts';
import type { Replica } from './replica.ts';

/**
 * The context of a step in progress: the replica, the effects emitted so far and the unhandled
 * messages to itself.
 */
export interface Step {
  readonly replica: Replica;
  /** The current time on the replica's local clock. */
  readonly nowMs: number;
  readonly effects: Effect[];
  readonly toSelf: PeerMessage[];
  /**
   * Collects the proposals of a step that handles a batch of requests. They are sent together when
   * the step ends.
   */
  readonly gathered?: Entry[];
}

export function recordCoverage(step: Step, name: CoveragePoint): void {
  step.effects.push({ kind: 'mark', mark: name });
}

/** Sends a response to a client. */
export function reply(step: Step, message: ClientReply): void {
  step.effects.push({ kind: 'reply', message });
}

/**
 * Sends a message immediately. A message to this replica is handled at the end of the same step.
 */
export function send(step: Step, to: ReplicaId, message: PeerMessage): void {
  if (to === step.replica.id) {
    step.effects.push({ kind: 'self', message });
    step.toSelf.push(message);
  } else {
    step.effects.push({ kind: 'send', to, message });
  }
}

/** Sends a message once all records written so far are durable. */
export function sendWhenDurable(step: Step, to: ReplicaId, message: PeerMessage): void {
  const { replica } = step;
  if (replica.durable >= replica.written) {
    send(step, to, message);
    return;
  }
  const effect =
    to === replica.id
      ? ({ kind: 'self', message } as const)
      : ({ kind: 'send', to, message } as const);
  replica.waiting.push({ upTo: replica.written, effect });
}

/** Appends records to the disk's queue. */
export function persist(step: Step, records: readonly DurableRecord[]): void {
  if (records.length === 0) return;
  const { replica } = step;
  replica.written += records.length;
  step.effects.push({ kind: 'persist', records, upTo: replica.written });
}

/**
 * Records that the first `upTo` records are durable, and sends the messages that waited for them.
 */
export function releaseDurable(step: Step, upTo: number): void {
  const { replica } = step;
  replica.durable = Math.max(replica.durable, upTo);
  let released = 0;
  for (const { upTo: needed, effect } of replica.waiting) {
    if (needed > replica.durable) break;
    released++;
    step.effects.push(effect);
    if (effect.kind === 'self') step.toSelf.push(effect.message);
  }
  if (released === 1) replica.waiting.shift();
  else if (released > 0) replica.waiting.splice(0, released);
}
