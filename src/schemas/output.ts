// Schemas and parsers for the CLI's `--json` output and for saved campaign results.

import * as z from 'zod';
import { corpusSchema, corpusStatusSchema, nearbySchema, unappliedSchema } from './corpus.ts';
import { mixSchema } from './counts.ts';
import { assessmentFields } from './evidence.ts';
import {
  findingSchema,
  nonNegativeNumber,
  otherFailureSchema,
  divergenceSchema,
  rateSchema,
  fraction,
  sizeSchema,
} from './finding.ts';
import { discoverySchema, serviceSummarySchema } from './statistics.ts';
import { parseWithSchema } from '../lab/scenario/read.ts';
import { count } from '../lab/scenario/schema-parts.ts';
import { ALL_GUARANTEES } from '../lab/scenario/guarantee.ts';
import { traceHashSchema, verdictSchema } from '../lab/scenario/schema.ts';
import { migrateCampaign } from './migrations.ts';
import { threadDumpsSchema } from './threads.ts';

const host = z.enum(['sim', 'zeromq', 'live']);

const hostErrorSchema = z.strictObject({
  code: z.string().describe('Stable error code, such as process-died, timeout or divergence.'),
  firstCase: count('First case that hit this error.'),
  cases: count('Number of cases that hit this error.'),
  message: z.string().describe('Full error message of the first case.'),
  scenario: z
    .string()
    .describe("Path of the first case's scenario, relative to the working directory."),
});

export const undecidedCaseSchema = z.strictObject({
  case: count('Case number.'),
  why: z.string().describe('Why the checker reached no verdict.'),
  scenario: z.string().describe('Path of the scenario, relative to the working directory.'),
  statesMax: count("The checker's state limit, or 0 if the run did not finish."),
  stepsMax: z.exactOptional(count('Step limit that the run reached. Absent if the run finished.')),
});

export const coverageSchema = z
  .strictObject({
    ok: count('Operations that succeeded.'),
    fail: count('Operations that certainly had no effect.'),
    info: count('Operations of unknown outcome.'),
    faultyWrites: count('Cases in which a write overlapped a fault.'),
    leaderChanges: count('Cases with more than one leader term.')
      .nullable()
      .describe(
        'Cases with more than one leader term, or null if the host cannot observe leaders.',
      ),
    marks: z
      .record(z.string(), count('Cases.'))
      .describe('Number of cases that reached each coverage point.'),
  })
  .describe('Coverage achieved by the campaign.');

const STOP_REASON_DESCRIPTION =
  'Why the campaign stopped. Absent if merged shards stopped for different reasons.';

export const stopReasonSchema = z
  .discriminatedUnion('kind', [
    z.strictObject({ kind: z.enum(['cases', 'plan', 'findings', 'interrupt', 'fatal']) }),
    z.strictObject({
      kind: z.literal('time'),
      isDefault: z.exactOptional(z.literal(true)).describe('Present if the user has set no limit.'),
    }),
    z.strictObject({
      kind: z.literal('plateau'),
      lastNews: count('Case number.')
        .nullable()
        .describe('Last case that found new coverage, or null if none did.'),
      chance: z
        .exactOptional(fraction('Probability that the next case finds new coverage.'))
        .describe(
          'Probability that the next case finds new coverage. Present if this probability stopped the campaign.',
        ),
    }),
  ])
  .describe(STOP_REASON_DESCRIPTION);

const guaranteeVerdictSchema = z.enum(['holds', 'violation', 'unknown']);

export const guaranteeCountsSchema = z.strictObject({
  holds: count('Cases.'),
  violation: count('Cases.'),
  unknown: count('Cases.'),
});

export const shardSchema = z
  .strictObject({
    index: z.int().min(1).describe('One-based shard index.'),
    of: z.int().min(1).describe('Total number of shards.'),
  })
  .describe('One of the equal shards into which a campaign is split.');

export const commitsSchema = z
  .array(z.string())
  .describe(
    'Git commits at which the cases ran. The suffix -dirty marks uncommitted changes. Shards may run at different commits. Empty outside a repository.',
  );

const campaignFields = {
  format: z.literal('linlab/campaign@1'),
  system: z.string().describe('The system under test.'),
  systemGiven: z
    .string()
    .optional()
    .describe("Value of --system, if it differs from the system's name."),
  host,
  seed: count('Seed of the campaign.'),
  commits: commitsSchema.optional(),
  cases: count('Cases that have a verdict.'),
  casesPerSecond: nonNegativeNumber(
    'Cases per second, measured from the start of the first case to the last verdict.',
  ),
  operations: count('Total number of client operations.'),
  virtualSeconds: nonNegativeNumber('Total virtual time of all cases, in seconds.'),
  property: z.string().optional().describe('The checked property, if it is not linearizability.'),
  measurements: z
    .record(z.string(), z.number())
    .optional()
    .describe(
      'For Maelstrom nodes: the figures of the last full test, such as `stableLatencyMs.median`.',
    ),
  verdicts: z.strictObject({
    linearizable: count('Cases.'),
    holds: count('Cases.')
      .optional()
      .describe('Cases that satisfied the requested guarantees other than linearizability.'),
    violation: count('Cases.'),
    unknown: count('Cases.'),
  }),
  guarantees: z
    .array(guaranteeCountsSchema.extend({ guarantee: z.enum(ALL_GUARANTEES) }))
    .optional()
    .describe(
      'Verdict counts per guarantee. Present if guarantees other than linearizability were checked.',
    ),
  coverage: coverageSchema,
  mix: mixSchema,
  service: serviceSummarySchema,
  discovery: discoverySchema,
  faults: z
    .array(z.string())
    .optional()
    .describe(
      'Injected fault kinds. Present if they depend on the machine or were selected explicitly.',
    ),
  leftOut: z
    .array(z.strictObject({ fault: z.string(), why: z.string() }))
    .optional()
    .describe(
      'Fault kinds that the system should tolerate but that cannot be injected in this environment.',
    ),
  ...assessmentFields,
  shard: shardSchema.optional(),
  missingShards: z
    .array(z.int().min(1))
    .optional()
    .describe('Shards whose results a merged campaign lacks.'),
  ended: stopReasonSchema.optional(),
  corpus: z
    .array(corpusSchema)
    .optional()
    .describe('Results of the --corpus scenarios, which run before the generated cases.'),
  findings: z.array(findingSchema).describe('One finding per failure signature.'),
  others: z
    .array(otherFailureSchema)
    .optional()
    .describe(
      'Failures that were not shrunk, because the finding limit was reached or they did not reproduce.',
    ),
  broken: z
    .array(hostErrorSchema)
    .optional()
    .describe(
      'Host errors that left cases without a verdict, one per error code. Absent if there were none.',
    ),
  unknowns: z
    .array(undecidedCaseSchema)
    .optional()
    .describe('The first cases that the checker gave up on. Absent if there were none.'),
};

const closingFields = {
  out: z.string().describe('Output directory of the campaign, relative to the working directory.'),
  realSeconds: nonNegativeNumber(
    'Duration of the campaign, including startup and shrinking.',
  ).optional(),
};

export const stageSchema = z.strictObject({
  ...campaignFields,
  ...closingFields,
  rerun: z.string().describe('Command that runs the cases of this stage again.'),
  error: z.string().optional().describe('The error that stopped the stage without a verdict.'),
});

export const campaignSchema = z
  .strictObject({
    ...campaignFields,
    verdict: z
      .enum(['linearizable', 'violation', 'unknown'])
      .optional()
      .describe(
        'Whether the whole campaign passed, failed or is undecided. A pass is `linearizable`, whichever guarantees were checked.',
      ),
    unappliedFaults: z
      .array(z.strictObject({ system: z.string(), host: z.string(), faults: z.array(z.string()) }))
      .optional()
      .describe('For each stage, the enabled faults that it never applied or could not inject.'),
    firstStage: z
      .strictObject(campaignFields)
      .pick({
        cases: true,
        casesPerSecond: true,
        operations: true,
        virtualSeconds: true,
        verdicts: true,
        guarantees: true,
        evidence: true,
        inconclusive: true,
        faults: true,
        leftOut: true,
      })
      .optional()
      .describe(
        'Present with `deployed`: the share of `system` in the fields that add up all stages.',
      ),
    deployed: z
      .array(stageSchema)
      .optional()
      .describe(
        'For the default campaign: the stages that tested the deployed store. `verdict`, `findings` and the fields in `firstStage` cover them too.',
      ),
    untested: z
      .array(z.string())
      .optional()
      .describe('For kvpaxos: the code that a campaign without a violation did not run.'),
    ...closingFields,
  })
  .meta({ title: 'linlab campaign' });

export const replaySchema = z
  .strictObject({
    format: z.literal('linlab/replay@1'),
    verdict: verdictSchema,
    anomaly: z.string().nullable(),
    traceHash: traceHashSchema
      .nullable()
      .describe('Hash of all events of the run, or null on the live host.'),
    host,
    matchesExpected: z
      .boolean()
      .nullable()
      .describe(
        "Whether the result matches the scenario's `expected` field, or null if that field is absent.",
      ),
    guarantees: z
      .array(z.strictObject({ guarantee: z.enum(ALL_GUARANTEES), verdict: guaranteeVerdictSchema }))
      .optional()
      .describe(
        'Verdict per guarantee. Present if guarantees other than linearizability were checked.',
      ),
    hashCompared: z
      .literal(false)
      .optional()
      .describe(
        'Present if the trace hash was not compared because the expected hash is for another protocol version.',
      ),
    rate: rateSchema.optional(),
    signature: z.string().optional().describe('Failure signature, if it differs from `anomaly`.'),
    unapplied: unappliedSchema.optional(),
    nearby: nearbySchema.optional(),
    threadDumps: threadDumpsSchema,
  })
  .meta({ title: 'linlab replay' });

export const corpusFolderSchema = z
  .strictObject({
    format: z.literal('linlab/corpus@1'),
    folder: z.string().describe('Corpus directory, as given on the command line.'),
    scenarios: z.array(
      z.strictObject({
        scenario: z.string().describe('Path of the file.'),
        status: z
          .array(corpusStatusSchema)
          .describe('One entry per system. Empty if no status was recorded.'),
      }),
    ),
  })
  .meta({ title: 'linlab corpus' });

const commitSchema = z.strictObject({
  commit: z.string().describe('Full commit hash.'),
  subject: z.string().describe('First line of the commit message.'),
  author: z.string(),
  date: z.string().describe('Commit date in ISO 8601 format.'),
});

export const bisectSchema = z
  .strictObject({
    format: z.literal('linlab/bisect@1'),
    scenario: z.string().describe('Path of the scenario, as given on the command line.'),
    system: z.string().describe('The system under test, from the command line or the scenario.'),
    signature: z.string().describe('Failure signature that the bisection searched for.'),
    good: z.string().describe('Full hash of the commit that passes.'),
    bad: z.string().describe('Full hash of the commit that fails.'),
    first: commitSchema
      .nullable()
      .describe('First failing commit, or null if adjacent commits could not be tested.'),
    candidates: z
      .array(commitSchema)
      .describe('If `first` is null, the commits that could be the first failing commit.'),
    tried: z
      .array(
        z.strictObject({
          commit: z.string(),
          outcome: z.enum(['passes', 'fails', 'skipped']),
          reason: z
            .string()
            .nullable()
            .describe('Why the commit was skipped, or null if it was tested.'),
        }),
      )
      .describe('Commits in the order in which they were tested.'),
  })
  .meta({ title: 'linlab bisect' });

export const shrinkSchema = z
  .strictObject({
    format: z.literal('linlab/shrink@1'),
    signature: z.string().describe('Failure signature that shrinking preserved.'),
    anomaly: z.string(),
    scenario: z.string().describe('Path of the shrunk scenario.'),
    shrunk: sizeSchema,
    shrinkRuns: count('Number of runs used for shrinking.'),
    shrinkMs: nonNegativeNumber('Wall-clock duration of shrinking in milliseconds.'),
    confirmed: findingSchema.shape.confirmed,
    rate: rateSchema.optional(),
    rateBefore: rateSchema.optional(),
    parting: divergenceSchema,
    shrunkToTheEnd: z
      .boolean()
      .optional()
      .describe('With --times, false if the budget ran out before shrinking converged.'),
    others: z
      .array(z.strictObject({ signature: z.string(), scenario: z.string() }))
      .describe('Candidates that failed with a different signature during shrinking.'),
  })
  .meta({ title: 'linlab shrink' });

export const errorSchema = z
  .strictObject({
    format: z.literal('linlab/error@1'),
    code: z.string().describe('Stable error code, such as input, arguments or internal.'),
    message: z.string().describe('Human-readable error message.'),
    where: z
      .string()
      .nullable()
      .describe(
        'Source of the error, such as file:line:column, a flag or a port. Null if there is none.',
      ),
  })
  .meta({ title: 'linlab error' });

/** The JSON result of a campaign: its verdicts, coverage and findings. */
export type CampaignOutput = z.output<typeof campaignSchema>;
export type StageOutput = z.output<typeof stageSchema>;
/** One finding of a campaign: a failure signature and the path of its shrunk scenario. */
export type FindingOutput = z.output<typeof findingSchema>;
export type OtherFailureOutput = z.output<typeof otherFailureSchema>;
export type NearbyOutput = z.output<typeof nearbySchema>;
export type CorpusOutput = z.output<typeof corpusSchema>;
export type StatusOutput = z.output<typeof corpusStatusSchema>;
export type CorpusFolderOutput = z.output<typeof corpusFolderSchema>;
export type UndecidedCaseOutput = z.output<typeof undecidedCaseSchema>;
export type HostErrorOutput = z.output<typeof hostErrorSchema>;
/** The output of `linlab shrink --json`. */
export type ShrinkOutput = z.output<typeof shrinkSchema>;
/** The output of `linlab replay --json`. */
export type ReplayOutput = z.output<typeof replaySchema>;
/** The output of `linlab bisect --json`. */
export type BisectOutput = z.output<typeof bisectSchema>;
/** An error as the CLI prints it with `--json`. */
export type ErrorOutput = z.output<typeof errorSchema>;

/** Parses the JSON result of a campaign. Throws `InputError` if it is invalid. */
export function parseCampaign(text: string, fileName: string): CampaignOutput {
  return parseWithSchema(z.preprocess(migrateCampaign, campaignSchema), text, fileName);
}

/** Parses the output of `linlab replay --json`. Throws `InputError` if it is invalid. */
export function parseReplay(text: string, fileName: string): ReplayOutput {
  return parseWithSchema(replaySchema, text, fileName);
}

/** Parses the JSON status report of a corpus directory. Throws `InputError` if it is invalid. */
export function parseCorpusFolder(text: string, fileName: string): CorpusFolderOutput {
  return parseWithSchema(corpusFolderSchema, text, fileName);
}

/** Parses the output of `linlab shrink --json`. Throws `InputError` if it is invalid. */
export function parseShrink(text: string, fileName: string): ShrinkOutput {
  return parseWithSchema(shrinkSchema, text, fileName);
}

/** Parses the output of `linlab bisect --json`. Throws `InputError` if it is invalid. */
export function parseBisect(text: string, fileName: string): BisectOutput {
  return parseWithSchema(bisectSchema, text, fileName);
}

/**
 * Parses an error that the CLI printed with `--json`. Throws `InputError` if the text is invalid.
 */
export function parseErrorOutput(text: string, fileName: string): ErrorOutput {
  return parseWithSchema(errorSchema, text, fileName);
}
