// The schema of a campaign's progress file, from which the campaign can resume after a process or
// machine crash. Batch results from remote workers use the same schema for their totals.

import * as z from 'zod';
import type { RunOutcome } from '../lab/run/outcome.ts';
import { corpusSchema } from './corpus.ts';
import type { CampaignState } from '../lab/campaign/campaign.ts';
import { STRATEGIES } from '../lab/generate/strategies.ts';
import { count } from '../lab/scenario/schema-parts.ts';
import { ALL_GUARANTEES } from '../lab/scenario/guarantee.ts';
import { guaranteesSchema } from '../lab/scenario/schema.ts';
import { counterFields } from './counts.ts';
import { allowInconclusiveSchema, evidenceSchema } from './evidence.ts';
import { findingSchema } from './finding.ts';
import {
  commitsSchema,
  coverageSchema,
  guaranteeCountsSchema,
  shardSchema,
  stageSchema,
  undecidedCaseSchema,
} from './output.ts';
import { checkResultSchema } from './run.ts';
import type { Scenario } from '../lab/scenario/scenario.ts';
import { observationSchema } from './plan.ts';

/** Raise this when the order of the planned cases changes, because observations are saved by case number. */
export const PLAN_VERSION = 4;

const totalsSchema = (scenarioSchema: z.ZodType<Scenario>) =>
  z.strictObject({
    cases: count('Number of cases included in these totals.'),
    operations: count('Total number of client operations.'),
    virtualMs: z.number().min(0),
    verdicts: z.strictObject({
      linearizable: count('Cases.'),
      holds: count('Cases.'),
      violation: count('Cases.'),
      unknown: count('Cases.'),
    }),
    kept: z.partialRecord(z.enum(ALL_GUARANTEES), guaranteeCountsSchema),
    coverage: coverageSchema,
    evidence: evidenceSchema,
    broken: z.array(
      z.strictObject({
        case: count('Case number.'),
        code: z.string(),
        message: z.string(),
        detail: z.unknown(),
        isOutside: z.exactOptional(z.literal(true)),
        scenario: scenarioSchema,
      }),
    ),
    ...counterFields,
  });

/** A worker's run. JSON loses its coverage, which the totals of the batch already count. */
const checkedRunSchema = z.strictObject({
  outcome: z
    .looseObject({ history: z.array(z.unknown()), faultPeriods: z.array(z.unknown()) })
    .transform(
      (outcome) => ({ ...outcome, marks: new Map(), states: null }) as unknown as RunOutcome,
    ),
  judgement: checkResultSchema,
});

export const batchResultSchema = (scenarioSchema: z.ZodType<Scenario>) =>
  z.strictObject({
    sum: totalsSchema(scenarioSchema),
    observation: observationSchema.optional(),
    missedPoint: z.boolean().optional(),
    waitHint: z.string().optional(),
    failing: z.array(
      z.strictObject({
        case: count('Case number.'),
        signature: z.string(),
        judged: checkedRunSchema,
      }),
    ),
    undecided: z.array(
      z.strictObject({
        case: count('Case number.'),
        judgement: checkResultSchema,
        judged: checkedRunSchema,
      }),
    ),
  });

const observationsSchema = z
  .record(z.string(), observationSchema)
  .optional()
  .describe('The observation of each probe of the plan, by case number.');

const stagesSchema = z
  .array(stageSchema)
  .optional()
  .describe('Present for the default campaign: its stages on the deployed store so far.');

const otherFailureSchema = (scenario: z.ZodType<Scenario>) =>
  z.strictObject({ signature: z.string(), case: count('Case number.'), scenario });

export const progressSchema = (scenarioSchema: z.ZodType<Scenario>) =>
  z.strictObject({
    format: z.literal('linlab/progress@1'),
    id: z.string().describe('ID of the campaign on a shared Redis server.'),
    system: z.string().describe('The system under test.'),
    systemGiven: z.string().describe('Value of --system.'),
    host: z.enum(['sim', 'zeromq', 'live']),
    seed: count('Seed of the campaign.'),
    replicas: count('Replicas in the cluster.'),
    strategies: z.array(z.enum(STRATEGIES)).min(1).describe('Strategies used to generate cases.'),
    faultsNamed: z.array(z.string()).optional().describe('Fault kinds given to --faults.'),
    allowInconclusive: allowInconclusiveSchema,
    shrink: z.boolean().optional().describe('False if the campaign runs with --no-shrink.'),
    shard: shardSchema,
    guarantees: guaranteesSchema,
    casesMax: count('Maximum number of cases in this shard.').nullable(),
    secondsMax: z.number().nullable().describe('Time limit in seconds.'),
    findingsMax: count('Stop after this many findings.').nullable(),
    plateauCases: count(
      'Stop after this many consecutive cases without a new coverage point or outcome.',
    ).nullable(),
    plateauChance: z
      .number()
      .nullable()
      .describe(
        'Stop when the probability that the next case finds new coverage falls to this value.',
      ),
    untilPlan: z.boolean().optional().describe('Stop when every planned case has run.'),
    awaitsFaults: z
      .boolean()
      .optional()
      .describe('Continue beyond the limits until every enabled fault has been applied.'),
    statesMax: count('Maximum number of states that the checker may explore per case.').nullable(),
    corpus: z
      .strictObject({
        folder: z.string().describe('Corpus directory, as given on the command line.'),
        recordsStatus: z.boolean().describe('Whether results are recorded in status.jsonl.'),
        isExact: z.literal(true).optional().describe('Nearby schedules were not searched.'),
        results: z.array(corpusSchema),
      })
      .nullable()
      .describe('Results of the corpus scenarios, which run before the generated cases.'),
    deployed: stagesSchema,
    commits: commitsSchema,
    spentMs: z.number().min(0).describe('Total wall-clock time in milliseconds.'),
    runningMs: z.number().min(0).describe('Wall-clock time spent running cases, in milliseconds.'),
    sum: totalsSchema(scenarioSchema),
    observations: observationsSchema,
    planVersion: z.literal(PLAN_VERSION).describe('Version of the order of the planned cases.'),
    planStart: count('Number of the first case of the plan.').optional(),
    findings: z
      .array(findingSchema)
      .describe('Findings so far. Their files are in the campaign directory.'),
    others: z.array(otherFailureSchema(scenarioSchema)).describe('Failures that were not shrunk.'),
    unknowns: z
      .array(undecidedCaseSchema)
      .describe('Cases with an unknown verdict. Their files are in the campaign directory.'),
  });

export type ProgressFile = Omit<z.output<ReturnType<typeof progressSchema>>, 'sum'> & {
  readonly sum: CampaignState['sum'];
};
