// Sanity checks for a user's system adapter. A faulty adapter can hide real bugs or cause false
// reports.

import { isDeepStrictEqual } from 'node:util';
import type { HistoryEvent } from 'linlab/porcupine';
import { checkOperations, operationsOf } from 'linlab/porcupine';
import { pairEvents } from 'linlab/porcupine/internal';
import { checkOptions, oneOf } from '../lab/run/check-options.ts';
import { RULE_PREFIX } from '../lab/run/custom-violation.ts';
import type { AnyModel, Operation, Operations } from '../lab/run/operations.ts';
import type { RunningSystem, SystemUnderTest } from '../lab/run/system.ts';
import type { PlannedOperation, Scenario } from '../lab/scenario/scenario.ts';
import { formatOperationCall } from './definition.ts';
import { withExpectedValues } from '../lab/generate/expected-values.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../lab/scenario/scenario.ts';

type ClientEvent = HistoryEvent<Operation, unknown>;

/** The number of operations of each kind that a client invokes. */
const ROUNDS = 5;
const NOISE = { delayMsMax: 20, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 0 };

function scenarioFor({ kinds, draw }: Operations, clients: number): Scenario {
  let nth = 0;
  const plan = (): PlannedOperation[] =>
    Array.from({ length: ROUNDS }, () => kinds)
      .flat()
      .map((kind) => {
        const operation = draw(kind, nth, nth++);
        return { afterMs: nth % 4, operation };
      });
  return {
    format: SYSTEM_SCENARIO_FORMAT,
    replicas: 1,
    clients: Array.from({ length: clients }, () => ({ operations: plan() })),
    noise: clients > 1 ? NOISE : null,
    faults: [],
    seed: 1,
    overrides: [],
    progressWithinMs: null,
  };
}

const formatResult = (result: unknown): string => JSON.stringify(result);

/** Describes the first result in a sequential history that the model rejects, or returns null. */
function findWrongResult({ history, isEventual }: RunSummary, model: AnyModel): string | null {
  if (isEventual) return null;
  const operations = operationsOf(history);
  for (const [index, operation] of operations.entries()) {
    const result = 'output' in operation ? formatResult(operation.output) : 'nothing';
    const description = `${formatOperationCall(operation.input)} returned ${result}`;
    try {
      const { verdict } = checkOperations(model, operations.slice(0, index + 1));
      if (verdict !== 'violation') continue;
    } catch (error) {
      return `the model ${model.name} cannot handle a result: ${description}, and the model threw ${String(error)}`;
    }
    const before = operations.slice(0, index).map(({ input }) => formatOperationCall(input));
    const when = index === 0 ? 'as the first operation' : `after ${before.join(', ')}`;
    return `${description} ${when}, but the model ${model.name} does not allow that result`;
  }
  return null;
}

/**
 * Describes an operation kind that never succeeds, and that runs therefore cannot test. Returns
 * null if every kind succeeds.
 */
function findFailingKind(history: readonly ClientEvent[], kinds: readonly string[]): string | null {
  const calls = pairEvents(history);
  for (const kind of kinds) {
    const callsOfKind = calls.filter(({ input }) => input.kind === kind);
    if (callsOfKind.some(({ outcome }) => outcome === 'ok')) continue;
    const note = history[callsOfKind[0]?.completeIndex ?? -1]?.note ?? 'no response';
    return `no ${kind} operation succeeded (${note}). If an error is a valid result, return it from \`perform\` instead of throwing it. With httpSystem, add the status to \`answers\``;
  }
  return null;
}

/** Describes the first difference between two histories of the same scenario. */
function describeDifference(first: readonly ClientEvent[], second: readonly ClientEvent[]): string {
  const index = first.findIndex((event, position) => !isDeepStrictEqual(event, second[position]));
  const left = first[index];
  const right = second[index];
  if (left?.type !== 'ok' || right?.type !== 'ok') return 'events occurred in a different order';
  const call = pairEvents(first).find(({ completeIndex }) => completeIndex === index);
  const description = call === undefined ? 'an operation' : formatOperationCall(call.input);
  return `${description} returned ${formatResult(left.output)} in the first run and ${formatResult(right.output)} in the second`;
}

const SHARED_STATE_HINT =
  'State persists between runs, for example in a module variable, a file or a table. `open` must create all state from scratch';
const NONDETERMINISM_HINT =
  'The system depends on something that virtual time does not control, such as state shared between runs, a thread or a file';

interface RunSummary {
  readonly history: readonly ClientEvent[];
  readonly traceHash: string | null;
  /** Whether the run was checked for convergence or delivery, which allow results that the model does not. */
  readonly isEventual: boolean;
  readonly undecided: string | undefined;
}

async function run(running: RunningSystem, scenario: Scenario): Promise<RunSummary> {
  const before = JSON.stringify(scenario);
  const {
    history,
    traceHash,
    failures,
    eventual = [],
    complaint,
    undecided,
  } = await running.execute(scenario);
  const [failure] = failures;
  if (failure !== undefined) throw new Error(failure.detail);
  const unmet =
    eventual.find(({ verdict }) => verdict === 'violation') ??
    eventual.find(({ verdict }) => verdict === 'unknown');
  if (unmet !== undefined && scenario.clients.length === 1) throw new Error(unmet.explanation);
  if (complaint?.anomaly.startsWith(RULE_PREFIX) === true && scenario.clients.length === 1)
    throw new Error(complaint.sentence);
  if (JSON.stringify(scenario) !== before) {
    throw new Error(
      'the system modifies the operations passed to it. Copy an operation before changing it',
    );
  }
  return {
    history: history,
    traceHash,
    isEventual: eventual.length > 0,
    undecided,
  };
}

async function findAdapterProblem(
  running: RunningSystem,
  operations: Operations,
  model: AnyModel,
  hasRules: boolean,
): Promise<string | null> {
  const sequential = withExpectedValues(scenarioFor(operations, 1), operations);
  const summary = await run(running, sequential);
  const problem =
    findWrongResult(summary, model) ?? findFailingKind(summary.history, operations.kinds);
  if (problem !== null) return problem;
  if (hasRules && summary.undecided !== undefined) return summary.undecided;
  const rerunProblem = findWrongResult(await run(running, sequential), model);
  if (rerunProblem !== null) return `in the second run, ${rerunProblem}. ${SHARED_STATE_HINT}`;
  const concurrent = scenarioFor(operations, 3);
  const first = await run(running, concurrent);
  const second = await run(running, concurrent);
  if (first.traceHash === second.traceHash) return null;
  return `the system is not deterministic: ${describeDifference(first.history, second.history)}. ${NONDETERMINISM_HINT}`;
}

/**
 * Checks that a system's adapter is written correctly, and rejects with the first problem found.
 * Sequential results must match the model, every operation kind must succeed, no state may persist
 * between runs, and simulated runs must be deterministic. To search for race conditions, run a
 * campaign instead.
 *
 * @param host The host to run on. Default: the system's first host.
 * @example
 * ```ts
 * test('the adapter matches its model', () => checkSystem(system));
 * ```
 */
export async function checkSystem(
  system: SystemUnderTest,
  host = system.hosts[0] ?? 'sim',
): Promise<void> {
  const { name, operations, model } = system;
  checkOptions('checkSystem', { host }, { host: oneOf(system.hosts) });
  if (operations === undefined || model === undefined) {
    throw new TypeError(
      `${name} is missing \`operations\` or \`model\`. Create the system with defineSystem()`,
    );
  }
  const running = await system.start(host);
  try {
    const problem = await findAdapterProblem(
      running,
      operations,
      model,
      system.eventual?.hasRules === true,
    );
    if (problem !== null) throw new Error(problem);
  } catch (error) {
    throw new Error(`${name}: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  } finally {
    await running.stop();
  }
}
