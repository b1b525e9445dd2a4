// Reports a failing case before the campaign examines it.

import type { GeneratedCase } from '../generate/generate.ts';
import { scenarioFrom } from '../generate/generate.ts';
import type { RunRecord } from '../run/record.ts';
import { recordOf } from '../run/record.ts';
import type { HostName, SystemUnderTest } from '../run/system.ts';
import { capabilitiesOf } from '../run/system.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { FailingCase } from './batch.ts';

export interface FailureListener {
  /**
   * Called with each new failure before it is shrunk. Save `scenario` to keep the failure if the
   * process is killed. `run` is present if the system's runs are slow. Default: none.
   */
  readonly onFailure?: (
    index: number,
    explanation: string,
    run?: RunRecord,
    scenario?: Scenario,
  ) => void;
}

interface Campaign extends FailureListener {
  readonly system: SystemUnderTest;
  readonly host: HostName;
  readonly seed: number;
}

export function announceFailure(
  { system, host, seed, onFailure }: Campaign,
  { case: index, signature, judged }: FailingCase,
  generatedCase: GeneratedCase,
): void {
  const scenario = scenarioFrom(generatedCase, { seed, case: index });
  const isSlow = host === 'live' || capabilitiesOf(system, host).isExpensive;
  const run = judged && isSlow ? recordOf(system, host, scenario, judged) : undefined;
  onFailure?.(index, judged?.judgement.explanation ?? signature, run, scenario);
}
