// The schema of the replica settings in a scenario file.

import * as z from 'zod';
import { count, ms, positiveMs, boundedInt } from '../../lab/scenario/schema-parts.ts';
import { BATCH_UNITS, COMMAND_UNITS } from '../protocol/limits.ts';

const positive = (description: string): z.ZodNumber =>
  boundedInt(1, Number.MAX_SAFE_INTEGER, description);

export const settingsSchema = z.strictObject({
  electionMs: z
    .exactOptional(positiveMs('Election timeout, in milliseconds.'))
    .describe(
      'Election timeout, in milliseconds. A follower starts an election after this time, plus jitter, without a message from a leader.',
    ),
  electionJitterMs: z.exactOptional(
    ms('Range of the jitter added to the election timeout, in milliseconds.'),
  ),
  heartbeatMs: z.exactOptional(positiveMs('Interval between heartbeats, in milliseconds.')),
  reads: z
    .exactOptional(z.enum(['log', 'index', 'lease']))
    .describe(
      'How linearizable reads are served: through the log, by read index, or under a leader lease.',
    ),
  leaseMs: z.exactOptional(
    positiveMs(
      'Lease duration, in milliseconds. During a lease, an acceptor supports no other leader.',
    ),
  ),
  clockDriftPerMille: z
    .exactOptional(boundedInt(0, 999, 'In thousandths.'))
    .describe('Maximum clock drift that the replicas assume, in thousandths.'),
  snapshotEverySlots: z.exactOptional(positive('Number of applied slots between snapshots.')),
  keepSlots: z.exactOptional(
    count('Number of decided slots that the log retains below a snapshot.'),
  ),
  chunkEntries: z.exactOptional(positive('Number of key-value entries per snapshot chunk.')),
  sessionTtlMs: z.exactOptional(
    positiveMs('Idle time after which a session expires, in milliseconds.'),
  ),
  sessionsMax: z.exactOptional(
    positive(
      'Maximum number of sessions. Above this limit, the least recently used session is evicted.',
    ),
  ),
  pipelineMax: z.exactOptional(positive('Maximum number of unacknowledged requests per session.')),
  pendingMax: z.exactOptional(
    positive('Maximum number of requests that may wait for their slots to be decided.'),
  ),
  keyUnitsMax: z.exactOptional(positive('Maximum key length, in UTF-16 code units.')),
  valueUnitsMax: z.exactOptional(positive('Maximum value length, in UTF-16 code units.')),
  clockSkewMs: z.exactOptional(
    positiveMs(
      'Largest clock error at which a new leader still trusts its clock, in milliseconds.',
    ),
  ),
  quotaBytes: z.exactOptional(
    positive('Size of the store above which writes are refused, in bytes.'),
  ),
  messageEntries: z.exactOptional(
    positive('Maximum number of entries in a page, a response to a watch or a catch-up message.'),
  ),
  retainedEntries: z.exactOptional(
    positive('Maximum number of open listings, and of changes that are retained for watches.'),
  ),
  batchUnits: z
    .exactOptional(
      boundedInt(
        COMMAND_UNITS,
        BATCH_UNITS,
        'Size at which a batch is full, in UTF-16 code units.',
      ),
    )
    .describe(
      'Size at which a batch is full, in UTF-16 code units. Related size limits scale with it, so a small setting lets short values reach those limits.',
    ),
  gathersReads: z
    .exactOptional(z.boolean())
    .describe(
      'Confirm reads that arrive together with a single heartbeat round, as the live host always does.',
    ),
});
