// Lists the cases that a campaign chooses for servers, without starting any server.

import { kvModel } from 'porcupine-ts';
import type { Scenario } from '../../../src/index.ts';
import { defineSystem, fc, fresh } from '../../../src/index.ts';
import { DEFAULT_LIMITS } from '../../../src/lab/generate/generate.ts';
import { CRASH_KINDS, targetOf } from '../../../src/lab/faults/fault.ts';
import { generateScenario, newGenerator } from '../../../src/lab/generate/generate.ts';
import { generatorSettingsFor } from '../../../src/lab/generate/settings.ts';
import type { Observation } from '../../../src/lab/plan/observation.ts';
import { NO_OBSERVATION } from '../../../src/lab/plan/observation.ts';
import type { PlannedCase } from '../../../src/lab/plan/planner.ts';
import { plannerFor } from '../../../src/lab/plan/prepare.ts';

export const node = { entry: 'server.mjs' };
export const operationsOn = (key: fc.Arbitrary<string>) => ({
  get: { key },
  put: { key, value: fresh() },
});

export async function plan(
  count: number,
  options: object = {},
  host: 'sim' | 'live' = 'sim',
  observe = (_: PlannedCase): Observation => NO_OBSERVATION,
  limits: object = {},
) {
  const system = defineSystem({
    name: 'cluster',
    model: kvModel,
    operations: operationsOn(fc.constantFrom('x', 'y')),
    nodes: 3,
    node,
    leader: () => 0,
    perform: () => null,
    ...options,
  });
  const settings = await generatorSettingsFor(system, host, 3);
  const generator = newGenerator({ ...DEFAULT_LIMITS, ...settings, ...limits });
  const request = { system, host, seed: 1, guarantees: ['linearizable'] } as const;
  const planner = plannerFor(request, generator, 0);
  if (planner === null) throw new Error('the campaign has no planner');
  const cases = Array.from({ length: count }, () => {
    while (planner.due) planner.learn(planner.due[0], observe(planner.due[1]));
    return planner.next();
  });
  const scenarios = (wanted?: string): Scenario[] =>
    cases.flatMap(({ family, scenario }, index) =>
      (wanted ?? family) === family ? (scenario?.() ?? generateScenario(generator, 1, index)) : [],
    );
  const entries = (wanted: string) =>
    cases.flatMap(({ family, entry }) => (family === wanted && entry) || []);
  return { planner, cases, scenarios, entries };
}

export const crashedIn = ({ faults }: Scenario) =>
  new Set(faults.filter(({ kind }) => CRASH_KINDS.includes(kind)).map(targetOf));
