import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { checkRun } from '../src/lab/run/check-run.ts';
import type { Scenario } from '../src/lab/scenario/scenario.ts';
import { parseScenario } from '../src/builtin/formats.ts';
import { simulate } from '../src/kvpaxos/testing/sim/simulate.ts';
import { findSystem } from '../src/kvpaxos/testing/registry.ts';

export const SCENARIOS_DIRECTORY = new URL('../scenarios/', import.meta.url);

export function scenariosIn(subdirectory: string): [string, Scenario][] {
  if (!existsSync(new URL(subdirectory, SCENARIOS_DIRECTORY))) return [];
  return readdirSync(new URL(subdirectory, SCENARIOS_DIRECTORY))
    .filter((name) => /\.(json|ya?ml)$/.test(name))
    .map((name) => {
      const text = readFileSync(new URL(`${subdirectory}/${name}`, SCENARIOS_DIRECTORY), 'utf8');
      return [`${subdirectory}/${name}`, parseScenario(text, name)];
    });
}

export const mutantScenarios = (): Scenario[] =>
  scenariosIn('mutants').map(([, scenario]) => scenario);

/** Expects real replica processes to produce the same trace and result as the simulator. */
export async function expectSameOverZeromq(
  name: string,
  scenarios: readonly Scenario[],
): Promise<void> {
  const system = findSystem(name);
  if (system === undefined) throw new Error(`Unknown system ${name}`);
  const zeromq = await system.start('zeromq');
  try {
    for (const scenario of scenarios) {
      const simulated = simulate(scenario, system.code);
      const { verdict, signature } = checkRun(simulated);
      const real = await zeromq.execute(scenario);
      expect(checkRun(real)).toMatchObject({ verdict, signature });
      expect(real.traceHash).toBe(simulated.traceHash);
    }
  } finally {
    await zeromq.stop();
  }
}
