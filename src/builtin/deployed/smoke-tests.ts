// Two fixed scenarios that show whether the deployed store replicates and keeps its data. Neither
// needs privileges, because the power loss is simulated.

import { operationsOf } from 'linlab/porcupine';
import { buildCheckedRecord, withSystem } from '../../lab/replay/execute.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import type { HostName } from '../../lab/run/system.ts';
import { unappliedFaults } from '../../lab/run/unapplied.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../lab/scenario/scenario.ts';
import { scenarioSchema } from '../scenario-format.ts';
import { deployedStore, PROGRESS_WITHIN_MS } from './system.ts';

export interface SmokeTest {
  readonly title: string;
  readonly host: HostName;
  readonly scenario: Scenario;
}

const REPLICAS = [0, 1, 2];

/** One client for each replica appends to the same key, and then reads it at that replica. */
function scenarioWith(faults: readonly object[]): Scenario {
  return scenarioSchema.parse({
    format: SYSTEM_SCENARIO_FORMAT,
    replicas: REPLICAS.length,
    progressWithinMs: PROGRESS_WITHIN_MS,
    zeromqThreadMs: 1,
    clients: REPLICAS.map((client) => ({
      operations: [
        { operation: { kind: 'append', key: 'x', value: `${String(client)}.` } },
        { operation: { kind: 'get', key: 'x', read: 'here' } },
      ],
    })),
    faults,
  });
}

const POWER_LOSS = { kind: 'power-loss', atMs: 200, forMs: 50, lost: { sectors: [0, 1_000_000] } };

export const SMOKE_TESTS: readonly SmokeTest[] = [
  {
    title: 'all three replicas lose power at once',
    host: 'sim',
    scenario: scenarioWith(REPLICAS.map((target) => ({ ...POWER_LOSS, target }))),
  },
  { title: 'three processes replicate over ZeroMQ', host: 'live', scenario: scenarioWith([]) },
];

/** Returns why a run proves nothing, or null if an acknowledged write was exposed to every fault. */
function findMissingEvidence(scenario: Scenario, outcome: RunOutcome): string | null {
  if (unappliedFaults(scenario, outcome).length > 0) return 'a planned fault did not occur';
  const faultMs = Math.min(...outcome.faultPeriods.map(({ fromMs }) => fromMs));
  const earlier = operationsOf(outcome.history.filter(({ time = 0 }) => time < faultMs));
  const hasWrite = earlier.some(
    (operation) => operation.input.kind !== 'get' && 'output' in operation,
  );
  return hasWrite ? null : 'no write was acknowledged in time';
}

/** Rejects with a `HostError` if the cluster does not start or elects no leader. */
export async function runSmokeTest({ host, scenario }: SmokeTest): Promise<RunRecord> {
  const system = deployedStore();
  const outcome = await withSystem(system, host, (running) =>
    running.execute(scenario, { callSites: false }),
  );
  const undecided = outcome.undecided ?? findMissingEvidence(scenario, outcome);
  const checked = undecided === null ? outcome : { ...outcome, undecided };
  return buildCheckedRecord(system, host, scenario, checked);
}
