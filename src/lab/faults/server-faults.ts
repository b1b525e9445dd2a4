// Descriptors for the faults of user-defined systems: the common faults, and those that only servers
// have. The latter are never drawn from the `faultKinds` mask.

import * as z from 'zod';
import { formatDuration } from '../../base/numbers.ts';
import { boundedInt, count, MS_MAX, replica } from '../scenario/schema-parts.ts';
import { COMMON_FAULTS, PAUSE, recentSectorSchema } from './common.ts';
import type { FaultDescriptor } from './descriptor.ts';
import { describeDiskLoss } from './disk-loss.ts';
import type { CrashPoint, Faults } from './fault.ts';
import { SYSTEM_CALLS } from './fault.ts';
import { defineReplicaFault } from './replica-faults.ts';
import { timingFields } from './schema-parts.ts';
import { REPLICAS } from './describe.ts';
import type { ServerFaultKind } from './traits.ts';

const NO_BIT = 0;

const optionalCount = (description: string): z.ZodExactOptional<z.ZodNumber> =>
  z.exactOptional(boundedInt(1, Number.MAX_SAFE_INTEGER, description));

export const crashPointSchema = z.strictObject({
  call: z.exactOptional(z.enum(SYSTEM_CALLS)).describe('The system call. Default: any.'),
  stack: z
    .exactOptional(z.array(z.string()))
    .describe("The program's innermost stack frames, each as file:line. Default: any."),
  nth: optionalCount('Which matching call to select, counted from `atMs`. Default: 1.'),
  distinct: z
    .exactOptional(z.literal(true))
    .describe('Count only the first call from each call site.'),
  sectorsMin: optionalCount(
    'In the simulator, count only the calls that leave at least this many sectors unsynced.',
  ),
  firstStart: z
    .exactOptional(z.literal(true))
    .describe("Count the calls of the node's first start, before the run."),
  reply: z.exactOptional(z.literal(true)).describe('Select the arrival of a reply to the send.'),
});

const seed = z.exactOptional(count('Selects the same losses on every host.'));

const sectors = z
  .exactOptional(
    z.tuple([count('The first lost sector.'), count('The next surviving sector.')]).readonly(),
  )
  .describe('A range of the unsynced 512-byte sectors, numbered from 0. Default: none.');
const changes = z.exactOptional(
  count('How many directory changes to undo, newest first. Default: 0.'),
);
const diskLossSchema = z.strictObject({ changes, sectors });
const zeros = z
  .exactOptional(z.literal(true))
  .describe('Files keep their size, so a lost append leaves zeros. Directory changes survive.');
export const tornStateSchema = diskLossSchema.extend({ zeros });
const ZEROS = ', with zeros in place of lost appends';
const LOST = 'The unsynced data that is lost. Default: the seed decides.';

const point = z
  .exactOptional(crashPointSchema)
  .describe('For servers: wait from `atMs` until the target has made this system call.');

const turn = z.exactOptional(
  count(
    'For servers: last until the other nodes have passed the final checks. Turn 0 starts at `atMs`, and higher turns follow all other faults.',
  ).meta({ id: 'turn' }),
);

const laterPointSchema = crashPointSchema.omit({ firstStart: true });

const networkPoint = z
  .exactOptional(
    laterPointSchema.extend({
      node: z.exactOptional(replica('The node that makes the call. Default: the target.')),
    }),
  )
  .describe('For servers: wait from `atMs` until a node has made this system call.');

/** Returns a phrase such as `the rename at store.js:12, called from server.js:40`. */
export function describeCrashPoint({ reply, ...site }: CrashPoint): string {
  if (reply) return `the reply to ${describeCrashPoint(site)}`;
  const { call, stack = [] } = site;
  const [place, ...callers] = stack;
  if (place === undefined)
    return `${/^[ouf]/.test(call ?? '') ? 'an' : 'a'} ${call ?? 'system'} call`;
  // A database statement stands in for a source line.
  if (place.endsWith('`')) return place;
  return `the ${call ?? 'call'} at ${place}${callers.length === 0 ? '' : ` (called from ${callers.join(', ')})`}`;
}

/** A pause cannot interrupt a callback. The program awaits a reply or a statement, so those are exact. */
export function describeMoment(at: CrashPoint, isPause: boolean): string {
  const isLate = isPause && !at.reply && !at.stack?.[0]?.endsWith('`');
  return `${isLate ? 'after the callback that made' : 'just after'} ${describeCrashPoint(at)}`;
}

const momentOf = (
  { point: at }: { readonly point?: CrashPoint },
  { nameOf } = REPLICAS,
  isPause = false,
): string =>
  at === undefined
    ? ''
    : `${at.firstStart ? ' in its first start,' : ''} ${describeMoment(at, isPause)}${at.node === undefined ? '' : ` on ${nameOf(at.node)}`}`;

/** Lets a fault of the network wait for a call of any node. */
const withNetworkPoint = <Kind extends 'partition' | 'client-link'>(
  base: FaultDescriptor<Kind>,
): FaultDescriptor<Kind> => ({
  ...base,
  schema: base.schema
    .extend({ point: networkPoint })
    .describe(
      base.schema.description ?? 'Links between nodes are cut.',
    ) as unknown as typeof base.schema,
  check(fault, validator) {
    base.check(fault, validator);
    validator.replica(fault.point?.node ?? 0, 'point', 'node');
  },
  tell: (fault, targetName, size, naming) =>
    base.tell(fault, targetName, size, naming) +
    (fault.point ? `, starting${momentOf(fault, naming)}` : ''),
});

const idle: FaultDescriptor<'idle'> = {
  bit: NO_BIT,
  schema: z
    .strictObject({ kind: z.literal('idle'), ...timingFields })
    .describe('Clients start no operation, while the servers keep running.'),
  check: () => undefined,
  draw: () => ({}),
  renamed: (fault) => fault,
  tell: () => 'the clients are idle',
  label: () => 'idle',
};

const drop: FaultDescriptor<'drop'> = {
  ...COMMON_FAULTS.drop,
  schema: COMMON_FAULTS.drop.schema
    .extend({
      connections: z
        .exactOptional(z.literal('reset'))
        .describe(
          'For servers: lose each affected piece of data together with its connection. By default, TCP retransmits it.',
        ),
    })
    .describe('Messages are lost.') as unknown as FaultDescriptor<'drop'>['schema'],
  tell(fault, ...names) {
    const reset = fault.most === 1 ? 'its connection is' : 'their connections are';
    return (
      COMMON_FAULTS.drop.tell(fault, ...names) + (fault.connections ? `, and ${reset} reset` : '')
    );
  },
};

const pauseMomentOf = (fault: Faults['pause']): string =>
  fault.statement ? ` just after ${fault.statement}` : momentOf(fault, REPLICAS, true);

/** An ordinary pause needs no special disk, and a hang does not depend on the number of calls. */
function simplerPauses({ diskMs, ...pause }: Faults['pause']): Faults['pause'][] {
  if (diskMs === undefined) return [];
  return diskMs < pause.forMs ? [pause, { ...pause, diskMs: pause.forMs }] : [pause];
}

const DESCRIPTORS = {
  ...COMMON_FAULTS,
  partition: withNetworkPoint(COMMON_FAULTS.partition),
  drop,
  crash: defineReplicaFault('crash', COMMON_FAULTS.crash.bit, 'The node is killed and restarts.', {
    fields: { point },
    state: 'down',
    tell: (fault, targetName) => `${targetName} crashes${momentOf(fault)}`,
  }),
  pause: defineReplicaFault(
    'pause',
    COMMON_FAULTS.pause.bit,
    'The node runs no code. Its input waits.',
    {
      ...PAUSE,
      fields: {
        point: z.exactOptional(laterPointSchema).describe(point.description ?? ''),
        statement: z
          .exactOptional(z.string().endsWith('`'))
          .describe('Wait from `atMs` until the target has sent this statement to a database.'),
        diskMs: z
          .exactOptional(z.number().positive().max(MS_MAX))
          .describe(
            'For servers: keep the process running, and delay each call that changes or syncs a file in its `dir` by this many milliseconds, or until the fault ends.',
          ),
      },
      tell: (fault, targetName) => `${targetName} is paused${pauseMomentOf(fault)}`,
      simpler: simplerPauses,
    },
  ),
  tear: defineReplicaFault(
    'tear',
    COMMON_FAULTS.tear.bit,
    'A crash in which each unsynced write may be kept, lost or torn.',
    {
      fields: {
        point,
        silent: z.exactOptional(z.literal(true)).describe('Leave the connections half open.'),
        seed,
        lost: z.exactOptional(diskLossSchema).describe(LOST),
        zeros,
        strict: z
          .exactOptional(z.literal(true))
          .describe(
            'An fdatasync of overwritten data, or an fsync of an unchanged file, does not make directory changes durable.',
          ),
      },
      isWorseCrash: true,
      state: 'down',
      tell: (fault, targetName) =>
        `${targetName} loses power${momentOf(fault)}, and ${fault.lost ? describeDiskLoss(fault.lost) : 'each unsynced write may be kept, lost or torn'}${fault.zeros ? ZEROS : ''}`,
    },
  ),
  'power-loss': defineReplicaFault(
    'power-loss',
    NO_BIT,
    'A silent crash that may lose unsynced file contents, but keeps changes to directories.',
    {
      fields: {
        point,
        seed,
        lost: z.exactOptional(z.strictObject({ sectors })).describe(LOST),
        zeros,
      },
      isWorseCrash: true,
      state: 'down',
      tell: (fault, targetName) =>
        `${targetName} loses power${momentOf(fault)}, and ${fault.lost ? describeDiskLoss(fault.lost) : 'unsynced file contents may be lost'}${fault.zeros ? ZEROS : ''}`,
    },
  ),
  'silent-crash': defineReplicaFault(
    'silent-crash',
    NO_BIT,
    'A crash that leaves the connections half open.',
    {
      fields: { point },
      isWorseCrash: true,
      state: 'down',
      tell: (fault, targetName) =>
        `${targetName} crashes${momentOf(fault)} without closing its connections`,
    },
  ),
  restart: defineReplicaFault('restart', NO_BIT, 'The node receives SIGTERM, exits and restarts.', {
    state: 'down',
    tell: (_, targetName) => `${targetName} receives SIGTERM and restarts`,
  }),
  'io-error': defineReplicaFault('io-error', NO_BIT, 'Writes or syncs fail with EIO.', {
    fields: { call: z.enum(['write', 'fsync']).describe('The system call that fails.') },
    state: 'failing',
    tell: ({ call }, targetName) => `every ${call} on the disk of ${targetName} fails with EIO`,
  }),
  'client-link': withNetworkPoint(
    defineReplicaFault(
      'client-link',
      NO_BIT,
      'Data between a node and its clients is held or lost.',
      {
        fields: {
          direction: z.enum(['in', 'out']).describe('Whether to affect requests or responses.'),
          connections: z
            .enum(['hold', 'reset'])
            .describe('Hold the data until the fault ends, or lose it and reset the connection.'),
          most: optionalCount('Maximum number of connections to affect. Default: no limit.'),
        },
        tell({ direction, connections, most }, targetName) {
          const data = `${most === 1 ? 'the next' : 'each'} ${direction === 'in' ? 'request to' : 'response from'} ${targetName}`;
          const limit = (most ?? 1) > 1 ? ` on up to ${String(most)} connections` : '';
          return `${data}${limit} is ${connections === 'hold' ? 'held back' : 'lost, and its connection is reset'}`;
        },
      },
    ),
  ),
  'slow-reader': defineReplicaFault(
    'slow-reader',
    NO_BIT,
    "The node stops reading, and the senders' buffers are full.",
    {
      tell: (_, targetName) => `${targetName} stops reading, so writes to it have to wait`,
    },
  ),
  idle,
  custom: {
    ...defineReplicaFault('custom', NO_BIT, "An action from the definition's `customFaults`.", {
      fields: { name: z.string().describe('The key in `customFaults`.') },
      tell: ({ name }, targetName) => `the custom fault "${name}" strikes ${targetName}`,
    }),
    label: ({ name }, targetName) => `${name} ${targetName}`,
  },
  damage: defineReplicaFault(
    'damage',
    COMMON_FAULTS.damage.bit,
    'A crash that also corrupts synced data, on a minority of the nodes.',
    {
      fields: {
        recent: recentSectorSchema,
        valueFile: z.exactOptional(
          count(
            'Corrupt an acknowledged value. Selects one of the files that hold such values, from 0.',
          ),
        ),
      },
      isWorseCrash: true,
      state: 'down',
      tell: ({ recent }, targetName) =>
        `${targetName} crashes, and its ${recent ? 'newest ' : ''}data is corrupted`,
    },
  ),
} as const satisfies { [Kind in ServerFaultKind]: FaultDescriptor<Kind> };

const { more: _queuedInput, ...pauseDescriptor } = DESCRIPTORS.pause;

/** Describes a `pause` with `diskMs`. */
export const SLOW_DISK: FaultDescriptor<'pause'> = {
  ...pauseDescriptor,
  state: 'failing',
  tell(fault, targetName) {
    const { diskMs = 0, forMs } = fault;
    const moment = pauseMomentOf(fault);
    return diskMs >= forMs
      ? `the disk of ${targetName} hangs${moment}`
      : `each write or sync on the disk of ${targetName} takes ${formatDuration(diskMs)} longer${moment && `, starting${moment}`}`;
  },
  tellEnd: (targetName) => `the disk of ${targetName} works again`,
  label: ({ diskMs = 0, forMs }, targetName) =>
    `${diskMs >= forMs ? 'hung' : 'slow'} disk: ${targetName}`,
};

function withTurn<Kind extends ServerFaultKind>(
  base: FaultDescriptor<Kind>,
): FaultDescriptor<Kind> {
  const { description } = base.schema;
  const schema = base.schema.extend({ turn });
  return {
    ...base,
    schema: (description ? schema.describe(description) : schema) as unknown as typeof base.schema,
  };
}

/** Every fault that strikes a node can last for a turn. */
export const SERVER_FAULTS = Object.fromEntries(
  Object.entries(DESCRIPTORS).map(([kind, descriptor]) => [
    kind,
    kind === 'idle' ? descriptor : withTurn(descriptor as FaultDescriptor<ServerFaultKind>),
  ]),
) as typeof DESCRIPTORS;
