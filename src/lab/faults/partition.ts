// The fault descriptor for network partitions.

import * as z from 'zod';
import type { FaultDraft } from '../generate/draft.ts';
import { pick } from '../generate/pick.ts';
import { replica } from '../scenario/schema-parts.ts';
import type { FaultDescriptor, FaultLimits, ReplicaMapping } from './descriptor.ts';
import type { PartitionShape } from './fault.ts';
import { generateTarget, remapTarget } from './replica-faults.ts';
import type { ReplicaValidator } from './schema-parts.ts';
import { targetSchema, timingFields } from './schema-parts.ts';
import type { Naming } from './describe.ts';
import { joinWithAnd, REPLICAS } from './describe.ts';

const shapeSchema = z
  .discriminatedUnion('kind', [
    z.strictObject({
      kind: z.literal('groups'),
      groups: z
        .array(z.array(replica('Zero-based replica index.')))
        .describe(
          'Replicas in different groups cannot communicate. A replica that is in no group is isolated.',
        ),
    }),
    z
      .strictObject({ kind: z.literal('isolate'), target: targetSchema })
      .describe('The target cannot communicate with any other replica.'),
    z
      .strictObject({ kind: z.literal('ring') })
      .describe('Every replica can reach a majority, but no two replicas reach the same majority.'),
    z
      .strictObject({
        kind: z.literal('bridge'),
        bridge: replica('The replica that can reach both halves.'),
      })
      .describe('Two halves of the cluster are connected only through one replica.'),
    z
      .strictObject({
        kind: z.literal('one-way'),
        target: targetSchema,
        direction: z
          .enum(['in', 'out'])
          .describe('Whether the incoming or the outgoing messages of the target are lost.'),
      })
      .describe('One replica is partitioned in one direction only.'),
    z
      .strictObject({
        kind: z.literal('link'),
        target: targetSchema,
        peer: replica('The other end of the link. If it is the target, the next replica is used.'),
      })
      .describe('Only the link between two replicas is cut, in both directions.'),
  ])
  .describe('Topology of the partition. Clients can still reach every replica.');

const connectionsSchema = z
  .exactOptional(z.enum(['hold', 'reset']))
  .describe(
    'On hosts with real sockets: whether data is held until the partition heals, or connections are reset. Default: chosen by the seed.',
  );

const CONNECTION_NOTES = { hold: ' (connections hang)', reset: ' (connections are reset)' };

const remapIds = (ids: readonly number[], { has, name }: ReplicaMapping): number[] =>
  ids.filter(has).map(name);

function generateTwoGroups(draft: FaultDraft, replicas: number): PartitionShape {
  const ids = Array.from({ length: replicas }, (_, id) => (id + draft.target) % replicas);
  const splitIndex = 1 + (draft.level % Math.max(1, replicas - 1));
  const sortIds = (part: number[]): number[] => part.sort((left, right) => left - right);
  return {
    kind: 'groups',
    groups: [sortIds(ids.slice(0, splitIndex)), sortIds(ids.slice(splitIndex))],
  };
}

function generateShape(draft: FaultDraft, limits: FaultLimits): PartitionShape {
  const { replicas } = limits;
  const direction = draft.level % 2 === 0 ? 'in' : 'out';
  const shapes: readonly PartitionShape[] = [
    { kind: 'isolate', target: generateTarget(draft, limits) },
    generateTwoGroups(draft, replicas),
    { kind: 'one-way', target: generateTarget(draft, limits), direction },
    { kind: 'bridge', bridge: draft.target % replicas },
    { kind: 'ring' },
    { kind: 'isolate', target: 'leader' },
  ];
  return pick(shapes, draft.shape, { kind: 'ring' });
}

function remapShape(shape: PartitionShape, mapping: ReplicaMapping): PartitionShape {
  switch (shape.kind) {
    case 'groups': {
      const groups = shape.groups.map((group) => remapIds(group, mapping));
      return { ...shape, groups: groups.filter((group) => group.length > 0) };
    }
    case 'isolate':
    case 'one-way':
      return { ...shape, target: remapTarget(shape.target, mapping) };
    case 'link':
      return {
        ...shape,
        target: remapTarget(shape.target, mapping),
        peer: mapping.name(shape.peer),
      };
    case 'bridge':
      return { ...shape, bridge: mapping.name(shape.bridge) };
    case 'ring':
      return shape;
  }
}

function checkShape(shape: PartitionShape, validator: ReplicaValidator): void {
  if (shape.kind === 'bridge') validator.replica(shape.bridge, 'shape', 'bridge');
  if (shape.kind === 'link') validator.replica(shape.peer, 'shape', 'peer');
  if ('target' in shape) validator.replica(shape.target, 'shape', 'target');
  if (shape.kind !== 'groups') return;
  const seen = new Set<number>();
  shape.groups.forEach((group, index) => {
    validator.once(
      group,
      ['shape', 'groups', index],
      'each replica to appear in at most one group',
      seen,
    );
  });
}

/**
 * Describes a bridge partition. With three replicas, each half is a single replica and is named
 * directly.
 */
function describeBridge(bridge: number, size: number | null, { nameOf }: Naming): string {
  const bridgeId = size === null ? bridge : bridge % size;
  const suffix = `are connected only through ${nameOf(bridgeId)}`;
  if (size !== 3) return `two halves ${suffix}`;
  return `${joinWithAnd([0, 1, 2].filter((id) => id !== bridgeId).map(nameOf))} ${suffix}`;
}

const peerNameOf = (peer: number, targetName: string, { noun, nameOf }: Naming): string =>
  nameOf(peer) === targetName ? `the next ${noun}` : nameOf(peer);

function describeShape(
  shape: PartitionShape,
  targetName: string,
  size: number | null,
  naming = REPLICAS,
): string {
  const { noun, nameOf } = naming;
  switch (shape.kind) {
    case 'groups': {
      const groups = shape.groups.map((group) => joinWithAnd(group.map(nameOf)));
      if (groups.length === 0) return `all ${noun}s are isolated from each other`;
      return `the ${noun}s are partitioned: ${groups.join(' | ')}${groups.length === 1 ? ' | all others isolated' : ''}`;
    }
    case 'isolate':
      return `${targetName} is isolated from the other ${noun}s`;
    case 'link':
      return `the link between ${targetName} and ${peerNameOf(shape.peer, targetName, naming)} is cut`;
    case 'ring':
      return `the ${noun}s form a ring and can reach only their neighbors`;
    case 'bridge':
      return describeBridge(shape.bridge, size, naming);
    case 'one-way':
      if (shape.direction === 'in')
        return `${targetName} can send to its peers but cannot receive from them`;
      return `${targetName} can receive from its peers but cannot send to them`;
  }
}

function labelShape(shape: PartitionShape, targetName: string, naming = REPLICAS): string {
  const { nameOf } = naming;
  switch (shape.kind) {
    case 'groups':
      return shape.groups.map((group) => group.map(nameOf).join(' ')).join(' | ');
    case 'isolate':
      return `${targetName} isolated`;
    case 'link':
      return `${targetName} cut from ${peerNameOf(shape.peer, targetName, naming)}`;
    case 'ring':
      return 'ring of majorities';
    case 'bridge':
      return `halves bridged by ${nameOf(shape.bridge)}`;
    case 'one-way':
      return `nothing ${shape.direction === 'in' ? 'to' : 'from'} ${targetName}`;
  }
}

export const partition: FaultDescriptor<'partition'> = {
  bit: 0,
  schema: z.strictObject({
    kind: z.literal('partition'),
    shape: shapeSchema,
    connections: connectionsSchema,
    ...timingFields,
  }),
  check: ({ shape }, validator) => checkShape(shape, validator),
  draw: (draft, limits) => ({ shape: generateShape(draft, limits) }),
  renamed: (fault, mapping) => ({ ...fault, shape: remapShape(fault.shape, mapping) }),
  elsewhere: (target) => ({ shape: { kind: 'isolate', target } }),
  tell: ({ shape, connections }, ...names) =>
    describeShape(shape, ...names) +
    (connections === undefined ? '' : CONNECTION_NOTES[connections]),
  tellEnd: () => 'the partition heals',
  label: ({ shape }, ...names) => `partition: ${labelShape(shape, ...names)}`,
};
