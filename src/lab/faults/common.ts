// Descriptors for the fault kinds that are not specific to one system under test.

import * as z from 'zod';
import { formatDuration } from '../../base/numbers.ts';
import { ms, boundedInt } from '../scenario/schema-parts.ts';
import type { FaultDescriptor, FaultDescriptors } from './descriptor.ts';
import { defineLinkFault } from './link-faults.ts';
import { generateTarget, defineReplicaFault } from './replica-faults.ts';
import { partition } from './partition.ts';
import { describeAffectedMessages } from './describe.ts';

export const recentSectorSchema = z
  .exactOptional(z.literal(true))
  .describe('Damage one of the last sectors of the log, which may hold undecided entries.');

const io = z
  .exactOptional(z.literal(true))
  .describe('Fail writes with an I/O error. Each failed write may be kept, lost or torn.');

const fullDisk: FaultDescriptor<'disk-full'> = {
  ...defineReplicaFault(
    'disk-full',
    5,
    'Every disk write fails. A replica that sees the error exits and restarts when the fault ends.',
    {
      fields: { io },
      isWorseCrash: true,
      state: 'failing',
      tell: (fault, targetName) =>
        fault.io === true
          ? `every write to the disk of ${targetName} fails with an I/O error and may be kept, lost or torn`
          : `every write to the disk of ${targetName} fails`,
      tellEnd: (targetName) => `the disk of ${targetName} works again`,
    },
  ),
  draw(draft, limits) {
    const target = generateTarget(draft, limits);
    // An I/O error can tear a write, so generate one only if the system supports the `tear` fault.
    const supportsTornWrites = limits.suffered.includes('tear');
    return draft.shape % 2 === 0 || !supportsTornWrites ? { target } : { target, io: true };
  },
};

/** Clock offsets to generate. They match typical lock and lease durations, and one full day. */
const CLOCK_OFFSETS_MS = [1_000, 10_000, 60_000, 86_400_000] as const;
const CLOCK_OFFSET_MS_MAX = 10 * 365 * 86_400_000;

const byMs = boundedInt(
  -CLOCK_OFFSET_MS_MAX,
  CLOCK_OFFSET_MS_MAX,
  'Clock offset in milliseconds. Positive is ahead, negative is behind.',
);
const drifts = z
  .exactOptional(z.literal(true))
  .describe(
    'Drift gradually instead of jumping. The offset reaches `byMs` at the end of the fault.',
  );

const clockSkew: FaultDescriptor<'clock'> = {
  ...defineReplicaFault(
    'clock',
    // The bit that enables this fault in the `faultKinds` mask. It is shared with the upgrade
    // fault, which only kvpaxos supports.
    6,
    "The replica's wall clock is skewed.",
    {
      fields: { byMs, drifts },
      tell(fault, targetName) {
        const isAhead = fault.byMs >= 0;
        const span = formatDuration(Math.abs(fault.byMs));
        if (fault.drifts !== true)
          return `the clock of ${targetName} jumps ${span} ${isAhead ? 'ahead' : 'back'}`;
        return `the clock of ${targetName} runs too ${isAhead ? 'fast' : 'slowly'}, until it is ${span} ${isAhead ? 'ahead' : 'behind'}`;
      },
      tellEnd: (targetName) => `the clock of ${targetName} is correct again`,
    },
  ),
  draw(draft, limits) {
    const ms = CLOCK_OFFSETS_MS[draft.shape % CLOCK_OFFSETS_MS.length] ?? 0;
    const isAhead = draft.level % 3 !== 0;
    const fault = { target: generateTarget(draft, limits), byMs: isAhead ? ms : -ms };
    return draft.moment % 3 === 0 ? { ...fault, drifts: true } : fault;
  },
  label: (fault, targetName) =>
    `clock of ${targetName} ${fault.byMs < 0 ? '−' : '+'}${formatDuration(Math.abs(fault.byMs))}`,
};

const maxMs = ms('Maximum delay in milliseconds.');
const steady = z
  .exactOptional(z.literal(true))
  .describe('Delay every affected message by exactly `maxMs`, which preserves their order.');

export const PAUSE = {
  state: 'paused',
  tell: (_: unknown, targetName: string) => `${targetName} is paused`,
  more: 'its incoming messages are queued',
  tellEnd: (targetName: string) => `${targetName} resumes`,
} as const;

export const COMMON_FAULTS = {
  partition,
  crash: defineReplicaFault(
    'crash',
    1,
    'The replica crashes, loses its unsynced writes and restarts from its disk.',
    {
      state: 'down',
      tell: (_, targetName) => `${targetName} crashes`,
      more: 'its unsynced writes are lost',
    },
  ),
  tear: defineReplicaFault(
    'tear',
    2,
    'A crash in which each unsynced write may be kept, lost or torn.',
    {
      isWorseCrash: true,
      state: 'down',
      tell: (_, targetName) =>
        `${targetName} loses power, and each unsynced write may be kept, lost or torn`,
    },
  ),
  damage: defineReplicaFault(
    'damage',
    3,
    'A crash that also corrupts synced sectors, if the cluster can tolerate the loss.',
    {
      fields: { recent: recentSectorSchema },
      isWorseCrash: true,
      state: 'down',
      tell: (fault, targetName) =>
        fault.recent === true
          ? `${targetName} crashes, and one of the last sectors of its log is corrupted if the cluster can tolerate it`
          : `${targetName} crashes, and sectors of its disk are corrupted if the cluster can tolerate it`,
    },
  ),
  wipe: defineReplicaFault(
    'wipe',
    4,
    'A crash that also erases the disk, if the cluster can tolerate the loss.',
    {
      isWorseCrash: true,
      state: 'down',
      tell: (_, targetName) =>
        `${targetName} crashes and gets an empty disk if the cluster can tolerate it`,
    },
  ),
  'disk-full': fullDisk,
  pause: defineReplicaFault(
    'pause',
    9,
    'The replica is paused. Incoming messages are queued until it resumes.',
    PAUSE,
  ),
  clock: clockSkew,
  drop: defineLinkFault('drop', 10, 'Messages are lost.', {
    tell: (fault, targetName, _, naming) =>
      `${describeAffectedMessages(fault, targetName, 'be', naming)} lost`,
    endMessage: 'messages are no longer lost',
  }),
  delay: defineLinkFault('delay', 11, 'Messages are delayed.', {
    extraFields: { maxMs, steady },
    tell: (fault, targetName, _, naming) =>
      `${describeAffectedMessages(fault, targetName, 'be', naming)} ${fault.steady === true ? '' : 'up to '}${String(fault.maxMs)} ms late`,
    endMessage: 'messages are no longer delayed',
  }),
  duplicate: defineLinkFault('duplicate', 12, 'Messages are delivered twice.', {
    extraFields: { maxMs },
    tell: (fault, targetName, _, naming) =>
      `${describeAffectedMessages(fault, targetName, 'arrive', naming)} twice, up to ${String(fault.maxMs)} ms apart`,
    endMessage: 'messages no longer arrive twice',
  }),
  reorder: defineLinkFault('reorder', 13, 'Messages are reordered within a short time window.', {
    extraFields: { maxMs },
    tell: (fault, targetName, _, naming) =>
      `${describeAffectedMessages(fault, targetName, 'be', naming)} reordered within a ${String(fault.maxMs)} ms window`,
    endMessage: 'messages are no longer reordered',
  }),
} as const satisfies FaultDescriptors;
