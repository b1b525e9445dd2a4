// Defines how each kvpaxos fault is validated, generated and described. Covers both the common
// faults and those specific to kvpaxos.

import * as z from 'zod';
import { COMMON_FAULTS, recentSectorSchema } from '../../lab/faults/common.ts';
import type {
  FaultDescriptor,
  FaultDescriptors,
  FaultLimits,
  ReplicaMapping,
} from '../../lab/faults/descriptor.ts';
import type { Fault } from '../../lab/faults/fault.ts';
import {
  generateTarget,
  defineReplicaFault,
  remapTarget,
} from '../../lab/faults/replica-faults.ts';
import type { ReplicaValidator } from '../../lab/faults/schema-parts.ts';
import { targetSchema, timingFields } from '../../lab/faults/schema-parts.ts';
import { replicaName } from '../../lab/faults/describe.ts';
import { SERVER_FAULTS } from '../../lab/faults/server-faults.ts';
import type { FaultDraft } from '../../lab/generate/draft.ts';
import { faultDurationMs } from '../../lab/generate/faults.ts';
import { pick } from '../../lab/generate/pick.ts';
import { MEMBERS_MAX } from '../../lab/scenario/cluster-size.ts';
import { replica, boundedInt } from '../../lab/scenario/schema-parts.ts';
import type { Membership } from './faults.ts';
import { describeWrongDirectory } from './faults.ts';
import { withHolding } from './hold-descriptor.ts';
import { majority } from '../protocol/configuration.ts';
import { describeChange, labelChange } from '../report/narrative/cluster-descriptions.ts';
import { settingsSchema } from '../schemas/settings.ts';

const EXPECTED_VOTERS = 'a list of at least one replica';

const changeSchema = z
  .discriminatedUnion('kind', [
    z
      .strictObject({ kind: z.literal('add'), replica: replica('The replica to add as a voter.') })
      .describe('Adds a voter. The change is rejected until the replica has caught up.'),
    z.strictObject({ kind: z.literal('remove'), replica: replica('The voter to remove.') }),
    z.strictObject({
      kind: z.literal('replace'),
      remove: replica('The voter to remove.'),
      add: replica('The replica that replaces the removed voter.'),
    }),
    z.strictObject({
      kind: z.literal('set'),
      voters: z
        .array(replica('Zero-based replica index.'), { error: EXPECTED_VOTERS })
        .min(1, { error: EXPECTED_VOTERS })
        .describe('The complete new set of voters. Any number of voters may change at once.'),
    }),
    z.strictObject({
      kind: z.literal('quorums'),
      // Invalid sizes are allowed here, to test that the store rejects them.
      phase1: boundedInt(
        0,
        MEMBERS_MAX,
        'Number of promises that a leader needs before it can propose.',
      ),
      phase2: boundedInt(0, MEMBERS_MAX, 'Number of acceptances needed to choose a command.'),
    }),
  ])
  .describe('The change to the voters or quorum sizes.');

/** Extra duration for a reconfiguration, because a new voter must catch up first. */
const RECONFIGURE_MS = 400;

/** Generates the new voter set for a `set` change. */
function generateVoters(draft: FaultDraft, { replicas, voters }: FaultLimits): number[] {
  const from = draft.target % replicas;
  return Array.from({ length: voters }, (_, index) => (from + index) % replicas).sort(
    (left, right) => left - right,
  );
}

function generateChange(draft: FaultDraft, frame: FaultLimits): Membership {
  const target = draft.target % frame.replicas;
  const other = draft.level % frame.replicas;
  const size = majority(frame.voters);
  const changes: readonly Membership[] = [
    { kind: 'add', replica: target },
    { kind: 'remove', replica: target },
    { kind: 'replace', remove: target, add: other },
    { kind: 'set', voters: generateVoters(draft, frame) },
    // About half of these quorum pairs do not intersect, and the store must reject those.
    { kind: 'quorums', phase1: size + 1 - (target % 2) * 2, phase2: size },
  ];
  return pick(changes, draft.shape, { kind: 'add', replica: target });
}

function renumberChange(change: Membership, { has, name }: ReplicaMapping): Membership {
  switch (change.kind) {
    case 'add':
    case 'remove':
      return { ...change, replica: name(change.replica) };
    case 'replace':
      return { ...change, remove: name(change.remove), add: name(change.add) };
    case 'set': {
      const voters = change.voters.filter(has).map(name);
      return { ...change, voters: voters.length > 0 ? voters : [0] };
    }
    case 'quorums':
      return change;
  }
}

function checkChange(change: Membership, validator: ReplicaValidator): void {
  switch (change.kind) {
    case 'add':
    case 'remove':
      return validator.replica(change.replica, 'change', 'replica');
    case 'replace':
      validator.replica(change.remove, 'change', 'remove');
      return validator.replica(change.add, 'change', 'add');
    case 'set':
      return validator.once(
        change.voters,
        ['change', 'voters'],
        'a list of voters without duplicates',
      );
    case 'quorums':
  }
}

const operatorFaultDefaults = { isAsked: true, tellEnd: () => 'the operator gives up' } as const;

const reconfigure: FaultDescriptor<'reconfigure'> = {
  bit: 7,
  schema: z
    .strictObject({ kind: z.literal('reconfigure'), change: changeSchema, ...timingFields })
    .describe(
      'An operator requests a membership change, retrying until it completes or the fault ends.',
    ),
  check: ({ change }, validator) => checkChange(change, validator),
  draw: (draft, frame) => ({
    forMs: faultDurationMs(draft) + RECONFIGURE_MS,
    change: generateChange(draft, frame),
  }),
  renamed: (fault, naming) => ({ ...fault, change: renumberChange(fault.change, naming) }),
  ...operatorFaultDefaults,
  tell: ({ change }) => `an operator requests ${describeChange(change)}`,
  label: ({ change }) => `reconfigure: ${labelChange(change)}`,
};

const transfer: FaultDescriptor<'transfer'> = {
  bit: 8,
  schema: z
    .strictObject({
      kind: z.literal('transfer'),
      to: replica('The replica that should become leader.'),
      ...timingFields,
    })
    .describe('An operator requests a leadership transfer to the given replica.'),
  check: ({ to }, validator) => validator.replica(to, 'to'),
  draw: (draft, { replicas }) => ({ to: draft.target % replicas }),
  renamed: (fault, { name }) => ({ ...fault, to: name(fault.to) }),
  elsewhere: (_target, choose) => ({ to: choose([0, 1, 2]) }),
  ...operatorFaultDefaults,
  tell: ({ to }) => `an operator requests a leadership transfer to ${replicaName(to)}`,
  label: ({ to }) => `transfer to ${replicaName(to)}`,
};

const {
  partition,
  crash,
  tear,
  damage,
  wipe,
  'disk-full': fullDisk,
  ...remainingFaults
} = COMMON_FAULTS;
/** The `clock` fault is excluded because no kvpaxos guarantee depends on wall-clock time. */
const { clock: _clock, ...otherFaults } = remainingFaults;

const oldCopySchema = z
  .exactOptional(z.literal(true))
  .describe('Instead of erasing the disk, restore a copy taken when the replica last started.');

const wipeOrCopy = defineReplicaFault(
  'wipe',
  wipe.bit,
  'A crash that also erases the disk, if the cluster can tolerate the loss.',
  {
    fields: { old: oldCopySchema },
    isWorseCrash: true,
    state: 'down',
    tell: (fault, targetName) =>
      `${targetName} crashes and gets ${fault.old === true ? 'an old copy of its disk' : 'an empty disk'} if the cluster can tolerate it`,
  },
);

const unreadable = z
  .exactOptional(z.literal(true))
  .describe('Make one sector of the log unreadable, so that reads stop early at that sector.');

const damageOrBadSector: FaultDescriptor<'damage'> = {
  ...damage,
  schema: z
    .strictObject({
      kind: z.literal('damage'),
      target: targetSchema,
      recent: recentSectorSchema,
      unreadable,
      ...timingFields,
    })
    .describe(damage.schema.description ?? ''),
  tell: (fault, targetName, size) =>
    fault.unreadable === true
      ? `${targetName} crashes, and a sector of its log becomes unreadable if the cluster can tolerate it`
      : damage.tell(fault, targetName, size),
  label: ({ unreadable: isShort }, targetName) =>
    `${isShort === true ? 'short reads' : 'damage'}: ${targetName}`,
};

const EXPECTED_OWNER = 'a zero-based replica index or another-cluster';

const ownerSchema = z
  .union(
    [replica('Use a copy of the data directory of this replica.'), z.literal('another-cluster')],
    {
      error: EXPECTED_OWNER,
    },
  )
  .describe('The owner of the wrong data directory.');

const wrongDirectory: FaultDescriptor<'wrong-folder'> = {
  ...defineReplicaFault(
    'wrong-folder',
    14,
    'A crash followed by a restart on the wrong data directory. If the replica rejects that directory, its own is restored.',
    {
      fields: { of: ownerSchema },
      isWorseCrash: true,
      state: 'down',
      tell: (fault, targetName) =>
        `${targetName} crashes and is restarted on ${describeWrongDirectory(fault.of)}`,
      more: 'if it rejects that directory, its own is restored',
    },
  ),
  check(fault, validator) {
    validator.replica(fault.target, 'target');
    if (fault.of !== 'another-cluster') validator.replica(fault.of, 'of');
  },
  draw: (draft, frame) => ({
    target: generateTarget(draft, frame),
    of: draft.shape % 2 === 0 ? 'another-cluster' : draft.level % frame.replicas,
  }),
  renamed: (fault, naming) => ({
    ...fault,
    target: remapTarget(fault.target, naming),
    of: fault.of === 'another-cluster' ? fault.of : naming.name(fault.of),
  }),
};

const secondStart = defineReplicaFault(
  'second-start',
  15,
  'Starts a second process on the data directory of a running replica.',
  { tell: (_, targetName) => `a second process tries to open the data directory of ${targetName}` },
);

const changedSettings = settingsSchema
  .pick({
    reads: true,
    leaseMs: true,
    snapshotEverySlots: true,
    keepSlots: true,
    chunkEntries: true,
    sessionTtlMs: true,
    sessionsMax: true,
    pipelineMax: true,
    pendingMax: true,
    valueUnitsMax: true,
  })
  .describe("The new values. The other settings in the replica's file stay as they are.");

const afterUpgrade = z
  .exactOptional(z.literal(true))
  .describe('Count atMs from when the status of every replica shows the newest format.');

const changeSettings: FaultDescriptor<'change-settings'> = {
  ...defineReplicaFault(
    'change-settings',
    16,
    'A crash after which the replica restarts with other settings in its configuration file.',
    {
      fields: { settings: changedSettings, afterUpgrade },
      isWorseCrash: true,
      state: 'down',
      tell: ({ settings, afterUpgrade: hasWaited }, targetName) => {
        const values = Object.entries(settings).map(([name, value]) => `${name}: ${String(value)}`);
        const condition = hasWaited === true ? ' after every status has shown the upgrade' : '';
        return `${targetName} goes down for a change of its settings (${values.join(', ')})${condition}`;
      },
    },
  ),
  draw: (draft, frame) => ({ target: generateTarget(draft, frame), settings: {} }),
  simpler(fault) {
    const entries = Object.entries(fault.settings);
    return entries.map((_, index) => ({
      ...fault,
      settings: Object.fromEntries(entries.toSpliced(index, 1)),
    }));
  },
};

export const STORE_FAULTS = {
  partition,
  crash,
  tear,
  damage: damageOrBadSector,
  wipe: wipeOrCopy,
  'disk-full': fullDisk,
  upgrade: defineReplicaFault(
    'upgrade',
    6,
    'A crash after which the replica restarts with support for the newest wire and disk format.',
    {
      isWorseCrash: true,
      state: 'down',
      tell: (_, targetName) => `${targetName} goes down for an upgrade to the newest format`,
    },
  ),
  reconfigure,
  transfer,
  ...otherFaults,
  delay: withHolding(otherFaults.delay, 'held'),
  duplicate: withHolding(otherFaults.duplicate, 'delivered, with a copy held'),
  'wrong-folder': wrongDirectory,
  'second-start': secondStart,
  'change-settings': changeSettings,
  move: defineReplicaFault(
    'move',
    17,
    'A crash after which the replica restarts at a new address, if another replica can tell the clients.',
    {
      isWorseCrash: true,
      state: 'down',
      tell: (_, targetName) =>
        `${targetName} goes down, and moves to a new address if another replica can tell the clients`,
    },
  ),
  diverge: defineReplicaFault(
    'diverge',
    18,
    'A running replica gets the key "stray", which no command wrote. The end of the fault does not remove it.',
    {
      tell: (_, targetName) => `${targetName} gets a key that no command wrote, if it is running`,
      tellEnd: () => 'the stray key is not removed',
    },
  ),
} as const satisfies FaultDescriptors;

const ALL_FAULTS = { ...SERVER_FAULTS, ...STORE_FAULTS };

/**
 * Returns the descriptor for any fault, including those that kvpaxos itself does not support.
 */
export function faultDescriptorOf({ kind }: Fault): FaultDescriptor<Fault['kind']> {
  return ALL_FAULTS[kind];
}
