// The schema of scenario files for systems that define their own operations.

import * as z from 'zod';
import { SERVER_FAULTS } from '../lab/faults/server-faults.ts';
import type { Scenario } from '../lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../lab/scenario/scenario.ts';
import {
  anyOperationSchema,
  checkScenario,
  faultSchemaOf,
  createIssueReporter,
  createScenarioSchema,
} from '../lab/scenario/schema.ts';
import { ms } from '../lab/scenario/schema-parts.ts';
import { checkSpans } from '../lab/scenario/span.ts';
import { SHARED_FIELDS } from '../lab/scenario/shared-fields.ts';

const span = z
  .exactOptional(
    z.strictObject({
      fromMs: ms('Invocation time in milliseconds.'),
      toMs: z.exactOptional(
        ms('Completion time in milliseconds. Without it, no other event waits for the operation.'),
      ),
    }),
  )
  .describe(
    'For process systems: the operation is invoked at `fromMs`, after all events with an earlier time.',
  );

const untilFailover = z
  .exactOptional(z.boolean())
  .describe(
    'For servers: end soon after a node other than the target leads and serves. `forMs` is the limit. Default: false.',
  );

const id = z.exactOptional(
  z.string().meta({
    id: 'fault-id',
    description: 'For servers: a unique name, to which the triggers `starts` and `ends` refer.',
  }),
);

/** Version 1 of the Maelstrom host added no latency: `--latency` only limited the noise in the scenario. */
function migrateScenario<Saved extends Pick<Scenario, 'expected'>>(scenario: Saved): Saved {
  const { expected } = scenario;
  if (expected?.protocolVersion !== 1) return scenario;
  const system = expected.system.replace(/^(maelstrom(?:(?! -- ).)*?) --latency \S+/, '$1');
  return { ...scenario, expected: { ...expected, system } };
}

export const systemScenarioSchema = createScenarioSchema(SYSTEM_SCENARIO_FORMAT, {
  operation: anyOperationSchema,
  fault: faultSchemaOf(SERVER_FAULTS, 'common-fault', { untilFailover, id }),
  clusterFields: {},
  ...SHARED_FIELDS,
  operationFields: { ...SHARED_FIELDS.operationFields, span },
  clientFields: {},
})
  .superRefine((scenario, context) => {
    checkScenario(scenario, SERVER_FAULTS, createIssueReporter(context));
    checkSpans(scenario, createIssueReporter(context));
  })
  .transform(({ $schema: _forEditors, ...scenario }) => migrateScenario(scenario))
  .meta({ title: 'linlab scenario of any system' });
