// Tests whether two clusters share state that linlab cannot see, such as a file or a variable of the adapter.
// One cluster receives a few writes. The other one is new, and must still be empty after a restart.

import type { Generator } from '../../generate/generate.ts';
import { completeScenario } from '../../generate/interpret.ts';
import { crashKindsOf, firstNodes, stageOf } from '../../generate/stage.ts';
import { finalRestart } from '../../generate/steady-load.ts';
import { checkVerdict } from '../../run/check-run.ts';
import { sessionMapping } from '../../run/guarantees.ts';
import type { Operation, Operations } from '../../run/operations.ts';
import { producersOf } from '../../run/references.ts';
import type { RunningSystem } from '../../run/system.ts';
import type { WatchOptions } from '../../run/watch.ts';
import type { Guarantee } from '../../scenario/guarantee.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { MS_MAX } from '../../scenario/schema-parts.ts';

const WRITES = 3;

/** The writes have one kind, because a second kind could undo the first. */
function operationsOf(operations: Operations): Record<'writes' | 'probes', Operation[]> {
  const samples = operations.kinds
    .map((kind, nth) => operations.draw(kind, 0, WRITES + nth))
    .filter((operation) => producersOf(operation).length === 0);
  const reads = samples.filter((operation) => operations.isReadOnly(operation));
  const others = samples.filter((operation) => !reads.includes(operation));
  const storesValue = ({ kind }: Operation): boolean => {
    const { written, expected } = operations.valueArguments?.(kind) ?? {};
    return written !== undefined && expected === undefined;
  };
  const write = others.find(storesValue) ?? others[0];
  const writes = write
    ? firstNodes(WRITES).map((nth) => operations.draw(write.kind, nth, nth))
    : [];
  if (reads.length === 0) return { writes, probes: others.toReversed() };
  const probes = reads.flatMap((read) =>
    writes.map(({ key }) => ('key' in read && key !== undefined ? { ...read, key } : read)),
  );
  return { writes, probes };
}

function scenariosOf({ settings }: Generator): Record<'writing' | 'probing', Scenario> | null {
  const { workload, replicas, faults, guarantees } = settings;
  if (workload === undefined) return null;
  const stage = stageOf(workload, replicas, faults);
  const scenarioOf = (list: readonly Operation[], added: Scenario['faults']): Scenario => ({
    ...completeScenario(workload, {
      replicas,
      seed: 0,
      clients: [{ operations: list.map((operation) => ({ afterMs: 0, operation })) }],
      faults: added.map((fault) => ({ ...fault, atMs: MS_MAX })),
    }),
    ...(guarantees && { guarantees }),
  });
  const { writes, probes } = operationsOf(workload.operations);
  // A server may read a shared file only when it starts.
  const restarts = firstNodes(replicas).flatMap((node) =>
    finalRestart([node], crashKindsOf(stage, node)[0]),
  );
  return { writing: scenarioOf(writes, []), probing: scenarioOf(probes, restarts) };
}

interface Trial {
  readonly generator: Generator;
  readonly guarantees: readonly Guarantee[];
  readonly signal: AbortSignal;
  readonly first: RunningSystem;
  /** An instance that has run nothing. */
  readonly second: RunningSystem;
}

/** Returns why the clusters may disturb each other, or null. Rejects if a host fails. */
export async function findDisturbance(trial: Trial): Promise<string | null> {
  const { generator, guarantees, signal, first, second } = trial;
  const options: WatchOptions = { signal, isTrial: true, purpose: { kind: 'guess', guarantees } };
  const findProblem = async (
    running: RunningSystem,
    scenario: Scenario,
  ): Promise<string | null> => {
    const outcome = await running.execute(scenario, options);
    const { verdict, anomaly, explanation } = checkVerdict(
      outcome,
      guarantees,
      sessionMapping(scenario),
    );
    const cluster = running === first ? 'the first one' : 'after writes to the first one, it';
    if (verdict === 'violation') return `${cluster} showed the anomaly ${String(anomaly)}`;
    if (verdict === 'unknown') return explanation;
    const hasRun = outcome.history.some(({ type, process }) => type === 'ok' && process === 0);
    return outcome.uncaughtError ?? (hasRun ? null : 'no operation succeeded');
  };
  const scenarios = scenariosOf(generator);
  if (scenarios === null) return 'the system declares no operations';
  return (await findProblem(first, scenarios.writing)) ?? findProblem(second, scenarios.probing);
}
