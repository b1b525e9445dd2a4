// Shrinks a scenario by running each candidate several times. `linlab shrink` uses this mode for
// real-time hosts, for nondeterministic systems, and when `--times` is set.

import { resolve } from 'node:path';
import { checkDeterminism } from '../../lab/run/determinism.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import { checkRun } from '../../lab/run/check-run.ts';
import { describeRate } from '../../lab/run/rate.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../../lab/run/system.ts';
import { isRealTime } from '../../lab/run/system.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { isLinearizabilityOnly } from '../../lab/scenario/guarantee.ts';
import { formatScenario } from '../../builtin/formats.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { shrinkFlaky } from '../../lab/shrink/flaky.ts';
import type { ShrinkOutput } from '../../schemas/output.ts';
import { withEventLoopYields } from './event-loop-yield.ts';
import { expectationOf, guaranteesFor, buildCheckedRecord, withSystem } from './execute.ts';
import { displayPath, writeText } from '../io/files.ts';
import type { Budget } from '../arguments/flags.ts';
import type { Io } from '../io/io.ts';
import { print } from '../io/io.ts';
import { loadScenario } from '../load/load-file.ts';
import { pluralize, describeSize, quoteArgument, shrunkSize } from '../output/format.ts';

/** The default number of runs used to measure a failure rate. */
export const DEFAULT_REPEAT_RUNS = 10;
/** The default budget for the whole shrinking process. */
const DEFAULT_BUDGET: Budget = { runsMax: 200, msMax: Infinity };

export interface RepeatedShrinkRequest {
  readonly system: SystemUnderTest;
  readonly host: HostName;
  readonly original: Scenario;
  readonly guarantees: readonly Guarantee[];
  readonly times: number | undefined;
  readonly budget: Budget | undefined;
  /**
   * Describes the first difference between two runs of the same scenario, or null if none is known.
   */
  readonly parting: string | null;
  /** The output path for the shrunk scenario. */
  readonly out: string;
  readonly signal: AbortSignal;
}

/**
 * Determines the failure signature to preserve, either from the scenario's `expected` block or by
 * running the scenario up to `times` times.
 */
async function findSignature(
  running: RunningSystem,
  { original, guarantees, signal }: RepeatedShrinkRequest,
  times: number,
): Promise<{ readonly signature: string | null; readonly runs: number }> {
  const signature = original.expected?.signature ?? null;
  // The saved signature is valid only for the guarantees that it was recorded with.
  const hasSameGuarantees = guarantees.join() === guaranteesFor(original).join();
  if (signature !== null && hasSameGuarantees) return { signature, runs: 0 };
  for (let runs = 1; runs <= times && !signal.aborted; runs++) {
    const outcome = await running.execute(original, { hash: false });
    const judgement = checkRun(outcome, guarantees, sessionMapping(original));
    if (judgement.signature !== null) return { signature: judgement.signature, runs };
  }
  return { signature: null, runs: times };
}

/**
 * Adds an `expected` block if the failure reproduces deterministically. A flaky failure has no
 * stable trace hash to record.
 */
async function withExpectation(
  running: RunningSystem,
  { system, host, guarantees, parting }: RepeatedShrinkRequest,
  scenario: Scenario,
  signature: string,
): Promise<Scenario> {
  const { expected: _expected, ...bare } = scenario;
  if (host === 'live' || parting !== null) return bare;
  const checked = await checkDeterminism(running, bare, guarantees, signature);
  if (!checked.isDeterministic) return bare;
  return {
    ...bare,
    expected: expectationOf(buildCheckedRecord(system, host, bare, checked.outcome, guarantees)),
  };
}

/**
 * Shrinks a possibly flaky failure and writes the result. Returns null if the failure does not
 * reproduce.
 */
export async function shrinkByRepeatedRuns(
  io: Io,
  request: RepeatedShrinkRequest,
): Promise<ShrinkOutput | null> {
  const { system, host, original, guarantees, parting, out, signal } = request;
  const { times = DEFAULT_REPEAT_RUNS, budget: { runsMax, msMax } = DEFAULT_BUDGET } = request;
  const startedAt = performance.now();
  const shrinking = await system.shrinking?.();
  return withSystem(system, host, async (started) => {
    const running = host === 'sim' ? withEventLoopYields(started) : started;
    const { signature, runs } = await findSignature(running, request, times);
    if (signature === null) return null;
    const shrunk = await shrinkFlaky({
      scenario: original,
      signature,
      guarantees,
      times,
      signal,
      ...(system.operations === undefined ? {} : { operations: system.operations }),
      ...(shrinking === undefined ? {} : { shrinking }),
      execute: (scenario, options) => running.execute(scenario, options),
      isRealTime: isRealTime(system, host),
      runsMax: runsMax - runs,
      msMax,
      elapsedMs: () => performance.now() - startedAt,
    });
    if (shrunk === null) return null;
    const { scenario, rate, rateBefore, finished } = shrunk;
    const shrunkScenario = await withExpectation(running, request, scenario, signature);
    writeText(io, out, formatScenario(shrunkScenario));
    return {
      format: 'linlab/shrink@1',
      signature,
      anomaly: signature,
      scenario: displayPath(io, resolve(io.cwd, out)),
      shrunk: shrunkSize(shrunkScenario),
      shrinkRuns: shrunk.runs + runs,
      shrinkMs: Math.round(performance.now() - startedAt),
      confirmed: { zeromq: null },
      rate,
      rateBefore,
      shrunkToTheEnd: finished,
      others: [],
      ...(parting === null ? {} : { parting }),
    };
  });
}

export async function printRepeatedShrink(
  io: Io,
  system: string,
  host: HostName,
  guarantees: readonly Guarantee[],
  output: ShrinkOutput,
): Promise<void> {
  const { rate, rateBefore, scenario, signature, shrinkRuns } = output;
  if (rate === undefined || rateBefore === undefined) return;
  const shrunkScenario = await loadScenario(io, scenario);
  const budgetNote =
    output.shrunkToTheEnd === true ? '' : '; the budget ran out before shrinking finished';
  print(
    io,
    `${signature}: ${describeSize(shrunkScenario)}, after ${pluralize(shrinkRuns, 'run')}${budgetNote}`,
  );
  print(io, `reproduced in ${describeRate(rate)}; before shrinking: ${describeRate(rateBefore)}`);
  const guaranteeFlag = isLinearizabilityOnly(guarantees)
    ? ''
    : ` --guarantee ${guarantees.join(',')}`;
  const flags = `--host ${host} --times ${String(rate.runs)}${guaranteeFlag}`;
  print(
    io,
    `${io.command} replay ${quoteArgument(scenario)} --system ${quoteArgument(system)} ${flags}`,
  );
}
