// Wraps nodes that implement the Maelstrom protocol as a system under test. linlab delivers every
// message and gives Node.js, Python and Go programs virtual time.

import { isUnfinished } from '../../lab/run/watch.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../lab/scenario/scenario.ts';
import { isLinearizable } from '../../lab/run/check-run.ts';
import type { RunningSystem, SystemUnderTest } from '../../lab/run/system.ts';
import { HostError, IS_SYSTEM } from '../../lab/run/system.ts';
import type { RunOptions, RunOutcome } from '../../lab/run/outcome.ts';
import { DEFAULT_SHRINK_HOOKS } from '../../lab/shrink/hooks.ts';
import { BunError, isBun } from '../../platform/host.ts';
import { createInterpreter } from './cases.ts';
import { refuseServerFields } from '../shared/triggers.ts';
import type { MaelstromDefinition } from './definition.ts';
import { FAULT_KIND_BY_NEMESIS } from './faults.ts';
import { Run } from './run.ts';
import type { Sandbox } from './process-pool.ts';
import { ProcessPool } from './process-pool.ts';
import { propertyOf } from './workload.ts';
import { withFixedKeyOrder } from '../shared/key-order.ts';

/**
 * The shrinking budget is small, because runs start processes and most bugs need only a few
 * operations and faults.
 */
const SHRINK_RUNS_MAX = 250;

const EMPTY_SCENARIO: Scenario = {
  format: SYSTEM_SCENARIO_FORMAT,
  replicas: 1,
  clients: [],
  faults: [],
  noise: null,
  seed: 0,
  overrides: [],
  progressWithinMs: null,
};

function assertSupported({ workload, name }: MaelstromDefinition, { clients }: Scenario): void {
  for (const { operations } of clients) {
    for (const { operation, after } of operations) {
      const problem = workload.operations.problemWith(operation);
      if (problem !== null) throw new HostError('unsupported', `${name}: ${problem}`);
      if (after === undefined) continue;
      throw new HostError(
        'unsupported',
        `${name}: event-triggered operations are not supported. Remove \`after\` from the operation`,
      );
    }
  }
}

class RunningNodes implements RunningSystem {
  readonly #definition: MaelstromDefinition;
  readonly #pool: ProcessPool;
  /**
   * The trace hash of each failing scenario when it ran in newly started processes, which hold no
   * leftover state.
   */
  readonly #confirmedHashes = new WeakMap<Scenario, string | null>();
  /** The tail of the promise chain that serializes runs. */
  #lastRun: Promise<unknown> = Promise.resolve();

  constructor(definition: MaelstromDefinition) {
    this.#definition = definition;
    this.#pool = new ProcessPool(definition.command);
  }

  execute(scenario: Scenario, options: RunOptions = {}): Promise<RunOutcome> {
    const result = this.#lastRun.then(() => this.#execute(scenario, options));
    this.#lastRun = result.catch(() => undefined);
    return result;
  }

  async #execute(scenario: Scenario, options: RunOptions): Promise<RunOutcome> {
    refuseServerFields(scenario);
    assertSupported(this.#definition, scenario);
    const { names, workload } = this.#definition;
    const nodes = names.length;
    const confirmedHash = this.#confirmedHashes.get(scenario);
    // A failure in reused processes must be confirmed in new ones. If a failure is expected, start
    // with new processes to save that second run.
    const needsNew = confirmedHash === undefined && scenario.expected?.verdict === 'violation';
    const sandboxes = needsNew ? this.#pool.takeNew(nodes) : this.#pool.take(nodes);
    const isReused = sandboxes.some((sandbox) => sandbox.isReused);
    const outcome = await this.#runIn(sandboxes, scenario, options);
    // A violation in reused processes is unconfirmed, and there is no time for another run.
    if (isUnfinished(outcome)) return isReused ? withoutResults(outcome) : outcome;
    // This scenario already produced the same trace in newly started processes, so leftover state
    // did not affect the result.
    if (confirmedHash === outcome.traceHash && confirmedHash !== null) return outcome;
    if (confirmedHash === undefined && isLinearizable({ ...outcome, model: workload.model }))
      return outcome;
    // A reused process may hold state from an earlier run, so confirm the failure in new processes.
    const confirmedOutcome = isReused
      ? await this.#runIn(this.#pool.takeNew(nodes), scenario, options)
      : outcome;
    if (confirmedOutcome.traceHash !== outcome.traceHash) this.#pool.disableReuse();
    this.#confirmedHashes.set(scenario, confirmedOutcome.traceHash);
    return confirmedOutcome;
  }

  async #runIn(
    sandboxes: readonly Sandbox[],
    scenario: Scenario,
    options: RunOptions,
  ): Promise<RunOutcome> {
    const run = new Run(this.#definition, sandboxes, scenario, options);
    try {
      return await run.execute();
    } finally {
      await this.#pool.release(sandboxes, run.isComplete);
    }
  }

  async stop(): Promise<void> {
    await this.#lastRun;
    await this.#pool.stop();
  }
}

function withoutResults({ complaint: _, ...outcome }: RunOutcome): RunOutcome {
  return { ...outcome, history: [], responders: [], failures: [] };
}

export function maelstromSystem(definition: MaelstromDefinition): SystemUnderTest {
  const { name, workload, names, nemeses, settings } = definition;
  const { operations, model } = workload;
  const noise = [
    // Extra delays would change the latency that the user chose, and could cause timeouts.
    ...((settings.latencyMs ?? settings.availability) === null ? (['delayMsMax'] as const) : []),
    ...(nemeses.includes('drop') ? (['dropPerMille'] as const) : []),
    ...(nemeses.includes('duplicate') ? (['duplicatePerMille'] as const) : []),
  ];
  return {
    name,
    description: 'nodes that implement the Maelstrom protocol',
    expected: 'linearizable',
    [IS_SYSTEM]: true,
    hosts: ['sim'],
    capabilities: {
      sim: { isExpensive: true, allowsWorkers: true, openingCases: settings.fullTests },
    },
    model,
    ...propertyOf(workload),
    operations,
    noise,
    nodes: names.length,
    version: 2,
    shrinkRunsMax: SHRINK_RUNS_MAX,
    shrinking: () => Promise.resolve({ ...DEFAULT_SHRINK_HOOKS, hasFixedSize: true }),
    faults: nemeses.flatMap((nemesis) => FAULT_KIND_BY_NEMESIS[nemesis] ?? []),
    cases: () =>
      Promise.resolve({
        interpret: createInterpreter(
          { operations, noise, failoverMs: 0, triggers: [{ event: 'answers' }] },
          definition,
        ),
        features: () => [],
      }),
    async start() {
      if (isBun) throw new BunError('the Maelstrom host');
      const running = new RunningNodes(definition);
      try {
        // Run an empty scenario, so that startup errors are reported before the first case.
        await running.execute(EMPTY_SCENARIO);
      } catch (error) {
        await running.stop();
        throw error;
      }
      return withFixedKeyOrder(operations, running);
    },
  };
}
