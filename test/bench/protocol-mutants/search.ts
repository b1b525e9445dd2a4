// Searches for what is wrong with the store that this process has, as a campaign does on the sound one: prints the
// first finding as JSON. Bundled with a changed source file by ../protocol-mutants.ts.

import { DEFAULT_LIMITS, scenarioOf } from '../../../src/lab/generate/generate.ts';
import { judge } from '../../../src/lab/run/judge.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { FAULT_KINDS } from '../../../src/systems/kvpaxos/faults.ts';
import { newGenerator, SEARCHED_CASES } from '../../../src/systems/kvpaxos/generate/generator.ts';
import { SOUND_CODE } from '../../../src/systems/kvpaxos/hosts/code.ts';
import { simulate } from '../../../src/systems/kvpaxos/hosts/sim/simulate.ts';

const SEED = 700_000;
const code = { ...SOUND_CODE, hasForerunners: true };
const limits = { ...DEFAULT_LIMITS, ...SEARCHED_CASES, replicas: 3, faults: FAULT_KINDS };

/** A case that the checker gives up on is no finding. */
function findingIn(scenario: Scenario): string | null {
  try {
    const outcome = simulate(scenario, code, { hash: false });
    return judge(outcome).signature ?? (outcome.isCutShort === true ? 'never ends' : null);
  } catch {
    // A client has thrown, or a replica has asked for what its types do not allow.
    return 'crash of the run';
  }
}

function firstFinding(casesMax: number): { found: number | null; as: string | null } {
  const generator = newGenerator(limits);
  for (let index = 0; index < casesMax; index++) {
    const scenario = scenarioOf(generator, SEED, index);
    const as = findingIn(scenario);
    if (as !== null) return { found: index + 1, as };
  }
  return { found: null, as: null };
}

console.log(JSON.stringify(firstFinding(Number(process.argv[2]))));
