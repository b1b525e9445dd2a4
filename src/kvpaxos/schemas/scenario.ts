// The schema for kvpaxos scenario files: the common scenario fields plus the kvpaxos cluster
// options.

import * as z from 'zod';
import { MEMBERS_MAX, SPARES_MAX } from '../../lab/scenario/cluster-size.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import {
  checkScenario,
  faultSchemaOf,
  createIssueReporter,
  assertSameType,
  createScenarioSchema,
} from '../../lab/scenario/schema.ts';
import type { RejectField } from '../../lab/scenario/schema-parts.ts';
import { boundedInt } from '../../lab/scenario/schema-parts.ts';
import { clusterSize } from '../../lab/scenario/size.ts';
import { STORE_FAULTS } from '../testing/fault-descriptors.ts';
import { kvOperationSchema } from './operation.ts';
import { settingsSchema } from './settings.ts';
import { REPEATED_OPERATIONS_MAX, SHARED_FIELDS } from '../../lab/scenario/shared-fields.ts';
import type { StoreScenario } from '../testing/store-scenario.ts';

const quorumSize = (description: string): z.ZodNumber => boundedInt(1, MEMBERS_MAX, description);

/**
 * The largest clock drift that a scenario may set, in thousandths. Anything larger is a broken
 * clock rather than drift.
 */
const CLOCK_PER_MILLE_MAX = 500;

/** About eleven days. */
const CLOCK_OFFSET_MS_MAX = 1_000_000_000;

const EXPECTED_CLOCKS = 'a list of clock drifts in thousandths';

/** The key order here determines the key order in scenario files. */
const clusterSchema = z.strictObject({
  spares: z
    .exactOptional(boundedInt(0, SPARES_MAX, 'Number of spare replicas.'))
    .describe(
      'Number of spare replicas, which start with empty disks and can be added as voters. They are numbered after the initial voters. Default: 0.',
    ),
  settings: z.exactOptional(settingsSchema).describe('Settings that apply to every replica.'),
  quorums: z
    .exactOptional(
      z.strictObject({
        phase1: quorumSize('Number of promises that a leader needs before it can propose.'),
        phase2: quorumSize('Number of acceptances needed to choose a command.'),
      }),
    )
    .describe('Quorum sizes. Default: majorities.'),
  clocksPerMille: z
    .exactOptional(
      z.array(
        boundedInt(
          -CLOCK_PER_MILLE_MAX,
          CLOCK_PER_MILLE_MAX,
          'Clock drift of the replica at this index.',
        ),
        {
          error: EXPECTED_CLOCKS,
        },
      ),
    )
    .describe("How much faster than real time each replica's clock runs, in thousandths."),
  software: z
    .exactOptional(z.literal([1, 2, 3, 4]))
    .describe('The newest wire and disk format that the replicas support at the start of the run.'),
  clockOffsetsMs: z
    .exactOptional(
      z.array(boundedInt(0, CLOCK_OFFSET_MS_MAX, 'Offset of the replica at this index.')),
    )
    .describe("How far ahead each replica's clock is at the start of the run, in milliseconds."),
  fullStack: z
    .exactOptional(z.literal(true))
    .describe(
      'Run the server and the client library around the protocol, and encode every message. Listings, watches and disconnects imply it.',
    ),
  disconnects: z
    .exactOptional(z.literal(true))
    .describe('Make a lost message or a crash break the connection, which its ends notice.'),
});

type ClusterFields = Pick<Scenario, 'replicas' | 'cluster'>;

function checkQuorums({ replicas, cluster }: ClusterFields, reject: RejectField): void {
  const quorums = cluster?.quorums;
  if (quorums === undefined) return;
  const voters = String(replicas);
  let fits = true;
  for (const phase of ['phase1', 'phase2'] as const) {
    if (quorums[phase] <= replicas) continue;
    reject(['cluster', 'quorums', phase], `at most ${voters}, the number of voters`);
    fits = false;
  }
  const minPhase2 = replicas - quorums.phase1 + 1;
  if (!fits || quorums.phase2 >= minPhase2) return;
  const expected = `at least ${String(minPhase2)}, so that phase 1 and phase 2 quorums intersect`;
  reject(['cluster', 'quorums', 'phase2'], expected);
}

function checkCluster(scenario: ClusterFields, reject: RejectField): void {
  const { cluster } = scenario;
  const size = clusterSize(scenario);
  const clocks = cluster?.clocksPerMille?.length ?? 0;
  if (clocks > size) {
    reject(
      ['cluster', 'clocksPerMille'],
      `a list of at most ${String(size)} entries, one per replica`,
    );
  }
  checkQuorums(scenario, reject);
}

/** Rejects the `read` option on any operation other than `get`. */
function checkReads({ clients }: Pick<Scenario, 'clients'>, reject: RejectField): void {
  clients.forEach(({ operations }, client) => {
    operations.forEach(({ operation, read }, index) => {
      if (read === undefined || operation.kind === 'get') return;
      const path = ['clients', client, 'operations', index, 'operation', 'kind'];
      reject(path, 'get, the only operation that supports the read option');
    });
  });
}

function checkRounds({ clients }: Pick<Scenario, 'clients'>, reject: RejectField): void {
  let operationCount = 0;
  for (const [client, { rounds, operations }] of clients.entries()) {
    operationCount += (rounds ?? 0) * operations.length;
    if (operationCount <= REPEATED_OPERATIONS_MAX) continue;
    const expected = `fewer rounds, so that all clients together repeat at most ${String(REPEATED_OPERATIONS_MAX)} operations`;
    return reject(['clients', client, 'rounds'], expected);
  }
}

const cluster = z
  .exactOptional(clusterSchema)
  .describe('Cluster options. Omitted options use the kvpaxos defaults.');

const operatorProgress = z
  .exactOptional(
    z.strictObject({
      writers: boundedInt(
        0,
        32,
        'Maximum number of writes that a client keeps in flight meanwhile.',
      ),
    }),
  )
  .describe(
    "Make the liveness check heal all replicas and require that the operator's unfinished actions complete.",
  );

export const storeScenarioSchema = createScenarioSchema('linlab/scenario@1', {
  operation: kvOperationSchema,
  fault: faultSchemaOf(STORE_FAULTS, 'fault'),
  clusterFields: { cluster },
  ...SHARED_FIELDS,
  endFields: { ...SHARED_FIELDS.endFields, operatorProgress },
})
  .superRefine((scenario, context) => {
    const reject = createIssueReporter(context);
    checkCluster(scenario, reject);
    checkReads(scenario, reject);
    checkRounds(scenario, reject);
    checkScenario(scenario, STORE_FAULTS, reject);
  })
  .transform(({ $schema: _forEditors, ...scenario }) => scenario)
  .meta({ title: 'linlab scenario' });

assertSameType<z.output<typeof storeScenarioSchema>, StoreScenario>(true);
