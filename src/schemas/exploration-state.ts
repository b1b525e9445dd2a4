// The schema of a campaign's coverage-guided exploration state, as stored in its progress file.

import * as z from 'zod';
import type { NoveltyState } from '../lab/campaign/execution/novelty.ts';
import { FAULT_MAX, KNOBS_MAX, OPERATION_MAX } from '../lab/generate/draft.ts';
import type { ClusterKnobs } from '../lab/generate/draft.ts';
import { SEED_MAX, WEIGHT_MAX } from '../lab/generate/draft.ts';
import { CAMPAIGN_STRATEGIES, STRATEGIES } from '../lab/generate/strategies.ts';
import { count, boundedInt } from '../lab/scenario/schema-parts.ts';
import { assertSameType } from '../lab/scenario/schema.ts';

type Numbers<Key extends string> = { [K in Key]: z.ZodNumber };

function boundedFields<Key extends string>(
  max: Readonly<Record<Key, number>>,
): z.ZodObject<Numbers<Key>> {
  const shape = Object.fromEntries(
    Object.entries<number>(max).map(([key, limit]) => [
      key,
      boundedInt(0, limit, 'Raw generated value.'),
    ]),
  ) as Numbers<Key>;
  return z.strictObject(shape);
}

const draftSchema = z
  .strictObject({
    operations: z.array(boundedFields(OPERATION_MAX)),
    faults: z.array(boundedFields(FAULT_MAX)),
    knobs: boundedFields(KNOBS_MAX).extend({
      mix: z.array(boundedInt(0, WEIGHT_MAX, 'Weight of a kind of operation.')),
      cluster: z.record(
        z.string(),
        count('Raw generated value.'),
      ) as unknown as z.ZodType<ClusterKnobs>,
    }),
    seed: boundedInt(0, SEED_MAX, 'Seed of the scenario.'),
  })
  .describe('The raw fast-check value from which a scenario is built.');

const interestingCaseSchema = z.strictObject({
  case: count('Case number.'),
  strategy: z.enum(STRATEGIES).describe('Strategy that converts the draft to a scenario.'),
  draft: draftSchema,
  shown: z.array(z.string()).describe('Coverage items that this case reached first.'),
  varied: count('Number of variations generated from this case before the current epoch.'),
  weight: z.number().min(0).describe('Sampling weight of this case as a parent for variations.'),
});

const strategyYieldSchema = z
  .partialRecord(
    z.enum(CAMPAIGN_STRATEGIES),
    z.strictObject({
      cases: count('Cases.'),
      news: count('Number of new coverage items that these cases found.'),
    }),
  )
  .describe('Cases run and new coverage found, by strategy.');

export const explorationStateSchema = z
  .strictObject({
    corpus: z
      .array(interestingCaseSchema)
      .describe('Cases that found new coverage before the current epoch.'),
    lately: z.array(strategyYieldSchema).describe('Results of each strategy in recent epochs.'),
    found: z
      .array(interestingCaseSchema)
      .describe('Cases that found new coverage in the current epoch.'),
    paid: strategyYieldSchema,
    varied: z
      .record(z.string(), count('Count.'))
      .describe('Variations generated in the current epoch, by parent case.'),
  })
  .describe('Exploration state that determines how the next cases are generated.');

assertSameType<z.output<typeof explorationStateSchema>, NoveltyState>(true);
