// The schema of scenario files, with value ranges, defaults for handwritten files, and descriptions
// for editors. Error texts are noun phrases that complete "expected …".

import * as z from 'zod';
import { assert } from '../../base/assert.ts';
import type { FaultDescriptors } from '../faults/descriptor.ts';
import type { Fault, Faults } from '../faults/fault.ts';
import {
  checkTrigger,
  createReplicaValidator,
  targetSchema,
  triggerSchema,
} from '../faults/schema-parts.ts';
import { ALL_GUARANTEES } from './guarantee.ts';
import type { RejectField } from './schema-parts.ts';
import { NODES_MAX, REPLICAS_MAX } from './cluster-size.ts';
import { checkReferences, rejectServerFields } from './references.ts';
import { SYSTEM_SCENARIO_FORMAT } from './scenario.ts';
import { count, ms, perMille, replica, boundedInt } from './schema-parts.ts';
import type { Expectation, Scenario } from './scenario.ts';
import { clusterSize } from './size.ts';
import { spanOf } from './span.ts';

const CLIENTS_MAX = 1000;
const PIPELINE_MAX = 64;

/**
 * A system-defined operation. This schema requires only a `kind`, because the system defines the
 * valid operations.
 */
export const anyOperationSchema = z
  .looseObject({ kind: z.string().describe('Name of the operation.') })
  .meta({ description: 'A client operation: its kind and its named arguments.' });

const noiseSchema = z.strictObject({
  delayMsMax: ms(
    'Maximum extra message delay in milliseconds. Delays are uniformly distributed from 0.',
  ),
  dropPerMille: perMille('Fraction of messages that are lost, in thousandths.'),
  duplicatePerMille: perMille('Fraction of messages that are delivered twice, in thousandths.'),
  diskMsMax: ms(
    'Maximum extra duration of a disk sync in milliseconds. Durations are uniformly distributed from 0.',
  ),
  pattern: z
    .exactOptional(z.enum(['delay-bounded', 'pct']))
    .describe(
      'For objects and Maelstrom nodes: delay only a few messages, or give each link its own delay. Default: uniform delays.',
    ),
});

export const verdictSchema = z.enum(['linearizable', 'holds', 'violation', 'unknown']);

export const guaranteesSchema = z
  .array(z.enum(ALL_GUARANTEES))
  .describe('Consistency guarantees to check. Default: linearizability only.');

export const traceHashSchema = z
  .string()
  .regex(/^[0-9a-f]{16}$/, { error: 'a hash of 16 hexadecimal digits' })
  .describe('Hash of all events of the run, in order.');

/** The fields that tell whether and how a replay can repeat a trace. */
export const TRACE_FIELDS = {
  simulatorVersion: z.exactOptional(
    count('Version of the simulator. Trace hashes are comparable only within one version.'),
  ),
  ending: z
    .exactOptional(z.enum(['full', 'prolonged']))
    .describe(
      'For servers: the run had all of its final waits, or prolonged the last one at once. By default, it skips them after a violation.',
    ),
};

const expectationSchema = z
  .strictObject({
    system: z.string().describe('The system under test that this expectation applies to.'),
    verdict: verdictSchema,
    signature: z.string().nullable().describe('Failure signature, or null if the run passes.'),
    traceHash: traceHashSchema,
    protocolVersion: count('Protocol version for which the trace hash is valid.'),
    ...TRACE_FIELDS,
    guarantees: z.exactOptional(guaranteesSchema),
    keyOrder: z.exactOptional(
      z
        .array(z.array(z.string()))
        .describe(
          "Key order of each commit's if and set that has several keys. Default: as written.",
        ),
    ),
  })
  .describe('Expected result of replaying the scenario.');

const clientSchema = <
  O extends z.ZodType,
  OperationFields extends z.ZodRawShape,
  ClientFields extends z.ZodRawShape,
>(
  operation: O,
  operationFields: OperationFields,
  clientFields: ClientFields,
) =>
  z.strictObject({
    firstReplica: z
      .exactOptional(replica('Replica that the client contacts first.'))
      .describe(
        'Replica that the client contacts first. Default: r0 for c0, r1 for c1, and so on.',
      ),
    pipeline: z
      .exactOptional(boundedInt(1, PIPELINE_MAX, 'Maximum number of operations in flight.'))
      .describe('Maximum number of operations in flight, each as a separate process. Default: 1.'),
    oneShot: z
      .exactOptional(z.boolean())
      .describe(
        'For servers and Maelstrom nodes: send each operation once, to `firstReplica` only, at `afterMs` from the start of the run. Default: false.',
      ),
    background: z
      .exactOptional(z.boolean())
      .describe(
        'For servers: stop when the other clients and the faults have ended. Default: false.',
      ),
    ...clientFields,
    operations: z.array(
      z.strictObject({
        after: z
          .exactOptional(triggerSchema)
          .describe(
            'Event to wait for, before invoking the operation. The limit is 600 ms on kvpaxos and 2 seconds on an object or on servers. A one-shot client waits until the rest of the scenario has ended.',
          ),
        node: z
          .exactOptional(targetSchema)
          .describe(
            "For servers: the node that receives the operation first. Default: the client's `firstReplica`.",
          ),
        afterMs: ms(
          'Delay in milliseconds after both the previous response and the `after` event.',
        ).default(0),
        operation,
        ...operationFields,
      }),
    ),
  });

const EXPECTED_CLIENTS = `a list of at most ${String(CLIENTS_MAX)} clients`;

type AnyFault = z.ZodType<Fault>;

/**
 * Returns a schema that accepts any of the given fault kinds. `id` is its name in the published
 * JSON Schemas.
 */
export function faultSchemaOf(
  descriptors: FaultDescriptors,
  id: string,
  sharedFields?: z.ZodRawShape,
): AnyFault {
  const [first, ...others] = Object.values(descriptors).map(({ schema }) => {
    const own = schema as z.ZodObject;
    return sharedFields ? own.extend(sharedFields).meta(own.meta() ?? {}) : own;
  });
  assert(first !== undefined, 'a fault schema requires at least one fault descriptor');
  const schema = z
    .discriminatedUnion('kind', [first, ...others])
    .meta({ id, description: 'A fault that is injected for a limited time.' });
  return schema as unknown as AnyFault;
}

/** The system-specific parts of a scenario schema. */
interface SchemaExtensions<
  O extends z.ZodType,
  OverrideSchema extends z.ZodType,
  ClusterFields extends z.ZodRawShape,
  OperationFields extends z.ZodRawShape,
  EndFields extends z.ZodRawShape,
  ClientFields extends z.ZodRawShape,
> {
  readonly operation: O;
  readonly fault: AnyFault;
  readonly override: OverrideSchema;
  /** Extra top-level fields that configure the cluster. */
  readonly clusterFields: ClusterFields;
  /** Extra fields for each planned operation. */
  readonly operationFields: OperationFields;
  /** Extra fields for each client. */
  readonly clientFields: ClientFields;
  /** Extra top-level fields that control how a run ends. */
  readonly endFields: EndFields;
}

const provenanceSchema = z
  .exactOptional(
    z.strictObject({
      seed: count('Seed of the campaign.'),
      case: count('Case number within the campaign.'),
      family: z.exactOptional(z.string().describe('The family of cases in the plan.')),
      note: z.exactOptional(z.string()),
    }),
  )
  .describe('The campaign and case that produced the scenario. This does not affect execution.');

/** Builds the schema of a scenario file. Fields are written in the order of these keys. */
export const createScenarioSchema = <
  F extends string,
  O extends z.ZodType,
  OverrideSchema extends z.ZodType,
  ClusterFields extends z.ZodRawShape,
  OperationFields extends z.ZodRawShape,
  EndFields extends z.ZodRawShape,
  ClientFields extends z.ZodRawShape,
>(
  format: F,
  {
    operation,
    fault,
    override,
    clusterFields,
    operationFields,
    clientFields,
    endFields,
  }: SchemaExtensions<O, OverrideSchema, ClusterFields, OperationFields, EndFields, ClientFields>,
) =>
  z.strictObject({
    $schema: z
      .exactOptional(z.string())
      .describe('Location of the JSON Schema, for editors. linlab discards this field.'),
    format: z.literal(format),
    name: z.exactOptional(z.string()).describe('Short name.'),
    about: z
      .exactOptional(z.string())
      .describe('Description of the behavior that the scenario demonstrates.'),
    replicas: boundedInt(
      1,
      format === SYSTEM_SCENARIO_FORMAT ? NODES_MAX : REPLICAS_MAX,
      'Number of initial voters.',
    ),
    ...clusterFields,
    clients: z
      .array(clientSchema(operation, operationFields, clientFields), { error: EXPECTED_CLIENTS })
      .max(CLIENTS_MAX, { error: EXPECTED_CLIENTS })
      .describe('Single-threaded clients (c0, c1, …), each with its operations in order.'),
    faults: z.array(fault).default([]).describe('Faults, each with its time and duration.'),
    noise: noiseSchema
      .nullable()
      .default(null)
      .describe(
        'Random disturbances on every link. With null, messages arrive in order after a constant delay.',
      ),
    seed: count('Random seed for noise and link faults.').default(0),
    overrides: z
      .array(override)
      .default([])
      .describe('Explicit changes to individual events, such as dropping one message.'),
    progressWithinMs: ms(
      'Milliseconds within which every client must be served again after all faults end.',
    )
      .nullable()
      .default(null),
    ...endFields,
    expected: z.exactOptional(expectationSchema),
    provenance: provenanceSchema,
    checksum: z
      .exactOptional(z.string())
      .describe(
        'Lets `linlab shrink` recognize its own unedited output. This does not affect execution.',
      ),
  });

/** Checks that the triggers and nodes of operations refer only to replicas that exist. */
function checkOperationTriggers(
  scenario: Pick<Scenario, 'clients'>,
  size: number,
  reject: RejectField,
): void {
  scenario.clients.forEach(({ operations }, client) => {
    operations.forEach(({ after, node = 0 }, index) => {
      const path = ['clients', client, 'operations', index];
      checkTrigger(after, size, path, reject);
      createReplicaValidator(size, path, reject).replica(node, 'node');
    });
  });
}

function checkFault<Kind extends keyof Faults>(
  fault: Faults[Kind] & { readonly kind: Kind },
  path: readonly PropertyKey[],
  size: number,
  descriptors: FaultDescriptors,
  reject: RejectField,
): void {
  checkTrigger(fault.after, size, path, reject);
  descriptors[fault.kind]?.check(fault, createReplicaValidator(size, path, reject));
}

/** Returns a callback that reports validation problems as zod issues. */
export const createIssueReporter =
  (context: z.RefinementCtx): RejectField =>
  (path, message) =>
    context.addIssue({ code: 'custom', path: [...path], message });

/**
 * Checks the constraints that span fields: faults and triggers must refer to replicas in the
 * cluster, and to faults in the scenario.
 */
export function checkScenario(
  scenario: Scenario,
  descriptors: FaultDescriptors,
  reject: RejectField,
): void {
  const size = clusterSize(scenario);
  checkOperationTriggers(scenario, size, reject);
  if (scenario.format === SYSTEM_SCENARIO_FORMAT) checkReferences(scenario, reject);
  else rejectServerFields(scenario, reject);
  scenario.clients.forEach(({ oneShot, pipeline, operations }, client) => {
    if (oneShot !== true) return;
    const path = ['clients', client, 'oneShot'];
    if (scenario.format === 'linlab/scenario@1')
      reject(path, 'false, because only servers and Maelstrom nodes support it');
    if (pipeline !== undefined || operations.some(spanOf))
      reject(path, 'false in a client with `pipeline` or `span`');
  });
  scenario.faults.forEach((fault, index) => {
    checkFault(fault, ['faults', index], size, descriptors, reject);
  });
}

/** Normalizes a type for comparison by removing `readonly` and flattening intersections. */
type Normalized<T> = T extends object ? { -readonly [K in keyof T]: Normalized<T[K]> } : T;
/** Evaluates to `true` if `A` and `B` are identical types, and to `false` otherwise. */
type IsSame<A, B> =
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
/** Asserts at compile time that `A` and `B` are the same type, ignoring `readonly`. */
export function assertSameType<A, B>(_same: IsSame<Normalized<A>, Normalized<B>>): void {}

assertSameType<z.output<typeof expectationSchema>, Expectation>(true);
