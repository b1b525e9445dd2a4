/** The entry point. It gathers the facts of a test, decides its outcome, and reports it. */

import { performance } from 'node:perf_hooks';
import { maskError } from '../secrets/mask.ts';
import type { Clock } from './engine/conditions.ts';
import { runExclusively } from './engine/install.ts';
import { assertSupportedRuntime } from './engine/platform.ts';
import type { AnyRaceOptions } from './options.ts';
import { copyOptions, ignoredOptions, isThorough } from './options.ts';
import { addAccepted } from './outcome/accepted.ts';
import type { Baseline } from './outcome/baseline.ts';
import { loadBaseline } from './outcome/baseline.ts';
import { decide, groupByDamage } from './outcome/decide.ts';
import type { Finding } from './outcome/finding.ts';
import type { Observed } from './outcome/investigation.ts';
import { Investigation } from './outcome/investigation.ts';
import type { TestId } from './outcome/saved-failures.ts';
import { currentTest, saveFailure } from './outcome/saved-failures.ts';
import { interruptedMethods } from './outcome/signature.ts';
import { InconclusiveError, RaceError } from './report/errors.ts';
import type { FindingReport, ReportContext } from './report/finding.ts';
import { reportFinding } from './report/finding.ts';
import { createProgressPrinter } from './report/progress.ts';
import type { Saved } from './report/verdict.ts';
import {
  createInconclusiveError,
  createRaceError,
  reportAccepted,
  reportPass,
} from './report/verdict.ts';
import { Runner } from './runner.ts';
import { budgetOf } from './search/budget.ts';
import type { RaceOptions, RaceResult } from './types.ts';
import { validateRaceOptions } from './validate.ts';

/**
 * Tests an asynchronous object for race conditions by calling it from concurrent clients under many
 * schedules.
 *
 * Resolves if every run is linearizable, which means that the results are consistent with the calls
 * taking effect one at a time. Rejects with a RaceError if a run is not linearizable, hangs or has an
 * uncaught error. The error lists every distinct finding, worst first. Rejects with an
 * InconclusiveError if the runs could not have detected a failure, or show a difference that only the
 * test can judge.
 *
 * @example
 * ```ts
 * test('the cache is linearizable', () =>
 *   race({
 *     object: (slow) => new CachedStore(slow(new Database())),
 *     calls: { get: [fc.string()], put: [fc.string(), fc.string()] },
 *   }));
 * ```
 */
export function race<C extends object, const I = unknown>(
  test: RaceOptions<C, I>,
): Promise<RaceResult> {
  const id = typeof test.name === 'string' ? { name: test.name } : currentTest();
  return runExclusively(async () => {
    assertSupportedRuntime();
    const options = copyOptions(test);
    validateRaceOptions(options);
    for (const warning of ignoredOptions(options, id.name)) console.warn(`race: ${warning}`);
    const thorough = isThorough(options) && !options.exhaustive;
    // Setting `runs` removes every time limit.
    const budget = thorough && { runs: options.runs ?? budgetOf(options).runs };
    return runTest(Object.assign(options, { thorough }, budget), id, () => performance.now());
  }).catch((error: unknown) => {
    // A report is already masked, and its replay string must stay as it is.
    const isReport = error instanceof RaceError || error instanceof InconclusiveError;
    throw isReport ? error : maskError(error);
  });
}

async function runTest(test: AnyRaceOptions, id: TestId, now: Clock): Promise<RaceResult> {
  const baseline = loadBaseline(test, id);
  const runner = new Runner(test, now, baseline.accepted);
  const { services, seed } = runner;
  const context: ReportContext = {
    test,
    name: id.name,
    seed,
    services: services?.settings ?? [],
  };
  const printer = createProgressPrinter(context, now);
  const onFinding = (findings: readonly Finding[]): void => {
    const groups = baseline.savedFile === null ? [] : groupByDamage(findings);
    const reports = groups.map((group) => reportFinding(group, context));
    printer.onFinding(findings, save(reports, baseline, context));
  };
  try {
    const facts = await new Investigation(test, runner, baseline, { ...printer, onFinding }).run();
    if (baseline.harmsToAccept.length > 0) accept(facts, baseline, context);
    const outcome = decide(facts, {
      accepted: runner.accepted.entries,
      allowInconclusive: test.allowInconclusive === true,
      requiresData: test.compareData === true,
    });
    const conclusion = { ...context, ...facts, ...outcome, acceptedFile: baseline.acceptedFile };
    if (outcome.verdict === 'inconclusive') throw createInconclusiveError(conclusion);
    if (outcome.verdict !== 'failed') return reportPass(conclusion);
    const reports = outcome.groups.map((group) => reportFinding(group, context));
    throw createRaceError(conclusion, reports, save(reports, baseline, context));
  } finally {
    await services?.close();
    await runner.closer?.finishRun().catch(() => undefined);
  }
}

/** Adds the findings that `RACE_ACCEPT` has selected to the file of accepted findings. */
function accept(
  { findings, newlyAccepted }: Observed,
  { acceptedFile }: Baseline,
  context: ReportContext,
): void {
  if ((acceptedFile === null ? findings : newlyAccepted).length === 0) return;
  const added = newlyAccepted.map((finding) => {
    const { summary, harm, damage, methods, replay } = reportFinding([finding], context);
    const { trigger } = finding;
    const interrupted = interruptedMethods(finding.run);
    return { summary, harm, damage, methods, trigger, interrupted, replay };
  });
  if (acceptedFile !== null) addAccepted(acceptedFile, added);
  reportAccepted(added, acceptedFile, context);
}

function save(
  reports: readonly FindingReport[],
  { savedFile: file }: Baseline,
  { name }: ReportContext,
): Saved | null {
  const [worst, ...others] = reports.flatMap(({ summary, message, scene, replay, isRepeatable }) =>
    replay === null || !isRepeatable
      ? []
      : [{ summary, message: message.split('\n'), scene, replay }],
  );
  if (file === null || name === null || worst === undefined) return null;
  return {
    file,
    isWritten: saveFailure(file, { name, ...worst, others }),
  };
}
