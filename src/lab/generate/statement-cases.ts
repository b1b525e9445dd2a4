// Gives the cases for database statements every second place in a campaign, until there are no more.

import type { Scenario } from '../scenario/scenario.ts';
import { partsOfScript, stageOf, statementScripts } from './directed.ts';
import type { Draft } from './draft.ts';
import type { WorkloadSettings } from './interpret.ts';
import { completeScenario, interpretWorkload } from './interpret.ts';
import type { InterpretContext } from './interpreter-types.ts';

export function interpretWithStatements(
  workload: WorkloadSettings,
  draft: Draft,
  context: InterpretContext,
): Scenario {
  const { index, replicas, faults } = context;
  if (index === undefined || workload.survey === undefined)
    return interpretWorkload(workload, draft, context);
  const stage = stageOf(workload, replicas, faults);
  const scripts = statementScripts(workload, stage);
  const script = index % 2 === 1 ? scripts[index >> 1] : undefined;
  if (script !== undefined)
    return completeScenario(workload, partsOfScript(workload, stage, script));
  return interpretWorkload(workload, draft, {
    ...context,
    index: index - Math.min(scripts.length, index >> 1),
  });
}
