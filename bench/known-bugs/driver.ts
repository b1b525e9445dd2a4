// The tests get this module for every import from linlab. It sets the seed and the limits, replaces the
// search with the baseline if LOOP is set, and reports to the parent process.

import { writeFileSync } from 'node:fs';
import { race as realRace } from 'linlab/porcupine/race';
import * as linlab from 'linlab';
import type { Definition } from './deployment.ts';
import { killLoop } from './kill-loop.ts';
import type { LoopTest } from './loop.ts';
import { loop, LoopError } from './loop.ts';
import type { Effort, Message } from './script.ts';
import { dataReader } from './stored-data.ts';

export * from 'linlab';
export { checkOperations, kvModel, models } from 'linlab/porcupine';

const {
  SEED,
  RUNS,
  CASES,
  OUT,
  LOOP,
  NO_SHRINK,
  NO_BUDGET,
  OVERRIDES = '{}',
  SERVICE = '',
} = process.env;
const seed = Number(SEED);

const stop = new AbortController();
const { signal } = stop;
let hasFailure = false;

// During a run, linlab lets only a signal's listener call `process.exit`.
const exit = (): void => void process.kill(process.pid, 'SIGTERM');

// The parent repeats `stop` once the CPU budget is spent, and sends `exit` after the outcome.
process.on('message', (message) => {
  if (message === 'exit') exit();
  if (!hasFailure) stop.abort();
});
process.on('disconnect', exit);
for (const event of ['SIGINT', 'SIGTERM']) process.on(event, () => process.exit(1));
process.channel?.unref();

function send(message: Message): void {
  hasFailure = message === 'failure';
  process.send?.(message);
}

function finish(error: Error | null, effort?: Effort): Promise<never> {
  process.channel?.ref();
  send({ outcome: error && { name: error.name, message: error.message }, effort });
  return new Promise(() => {});
}

const report = (test: Promise<unknown>): Promise<never> => test.then(() => finish(null), finish);

type RaceTest = LoopTest & Parameters<typeof realRace>[0];

/** `race` has no callbacks and no signal, so this reads its progress lines and ends it through `reset`. */
function raceToFirstFinding(test: RaceTest): Promise<unknown> {
  let isFound = false;
  const write = process.stderr.write.bind(process.stderr);
  process.stderr.write = (text: string) => {
    const line = (!isFound && /^race(?: ".*?")?: (.*)/.exec(text)?.[1]) || '';
    if (line.startsWith('checking a possible failure:')) send('failure');
    if (/^[\d of]+ runs after/.test(line)) send('refuted');
    if (line.startsWith('found:')) isFound = hasFailure = true;
    return write(text);
  };
  signal.addEventListener('abort', () => void finish(null));
  function reset(): unknown {
    if (isFound) throw new Error('The benchmark stops at the first finding.');
    return test.reset?.();
  }
  return realRace({ ...test, ...(test.reset && { reset }), runs: Number(RUNS), seed, keep: false });
}

async function loopUntilStopped(test: RaceTest): Promise<void> {
  process.on('uncaughtException', (error) => void finish(new LoopError(String(error))));
  const data = test.compareData ? { readData: await dataReader(SERVICE) } : {};
  await loop({ ...test, ...data }, seed, () => signal.aborted);
}

export const race = (test: RaceTest): Promise<never> =>
  report(LOOP ? loopUntilStopped(test) : raceToFirstFinding(test));

let definition: Definition;

export function defineSystem(fields: object): linlab.SystemUnderTest {
  const all = { ...fields, ...JSON.parse(OVERRIDES) };
  const system = linlab.defineSystem(all);
  definition = { ...all, operations: system.operations };
  return system;
}

/** Runs the campaign of `testSystem` without a limit on cases. */
async function searchUntilStopped(
  system: linlab.SystemUnderTest,
  { host, guarantees, faults, strategies }: linlab.TestOptions,
): Promise<void> {
  let violation: Error | undefined;
  let hasUnknown = false;
  // One violation decides the campaign's verdict, even if it does not recur.
  function onViolation(message: string): void {
    if (violation) return;
    violation = new linlab.ViolationError(message, null, null, null);
    if (NO_SHRINK || signal.aborted) void finish(violation);
    else send('failure');
  }
  const result = await linlab.runCampaign({
    ...{ system, host, guarantees, seed, signal, casesMax: null, findingsMax: 1 },
    limits: { ...(faults && { faults }), ...(strategies && { strategies }) },
    onFailure: (index, summary, run) =>
      onViolation(`Case ${index}: ${run?.judgement.explanation ?? summary}`),
    // Up to 0.6.0, real processes report only progress before they repeat a failure.
    onProgress({ verdicts, cases }) {
      if (verdicts.violation > 0) onViolation(`A violation occurred within ${cases} cases.`);
    },
    onFinding: ({ scenario, record }) =>
      console.log(record.judgement.explanation, linlab.formatScenario(scenario)),
    onUnknown({ record }) {
      // The end of the budget interrupts the case in progress.
      hasUnknown ||= !signal.aborted;
      console.log(`No verdict: ${record.judgement.explanation}`);
    },
  });
  console.log(`${result.cases} cases`, result.verdicts);
  if (violation) throw violation;
  if (hasUnknown || result.inconclusive.length) throw new linlab.InconclusiveError(result);
}

/** Runs a simulated campaign of `CASES` cases, and reports the work until its first failure. */
async function countToFirstFailure(
  system: linlab.SystemUnderTest,
  { guarantees, faults, strategies }: linlab.TestOptions,
): Promise<never> {
  // A later case may have run by the time that a failure is announced.
  const totals = new Map<string, Pick<Effort, 'steps' | 'families'>>();
  const families: Record<string, number> = {};
  const familyOfCase = new Map<number, string>();
  const keyOf = (run?: linlab.Scenario): string =>
    JSON.stringify([run?.seed, run?.clients, run?.faults]);
  let steps = 0;
  let hasUnknown = false;
  const start: typeof system.start = async (...args) => {
    const running = await system.start(...args);
    const execute = running.execute.bind(running);
    running.execute = async (scenario, options) => {
      const { case: index = -1, family } = scenario.provenance ?? {};
      // A failure may be announced before its run has ended.
      if (family !== undefined) familyOfCase.set(index, family);
      const outcome = await execute(scenario, options);
      steps += outcome.steps;
      if (family !== undefined) families[family] = (families[family] ?? 0) + outcome.steps;
      totals.set(keyOf(scenario), { steps, families: { ...families } });
      return outcome;
    };
    return running;
  };
  const result = await linlab.runCampaign({
    ...{
      system: { ...system, start },
      host: 'sim',
      guarantees,
      seed,
      signal,
      casesMax: Number(CASES),
      allowInconclusive: true,
      findingsMax: 1,
      shrink: false,
    },
    limits: { ...(faults && { faults }), ...(strategies && { strategies }) },
    onFailure(index, summary, run) {
      if (run) writeFileSync(`${OUT}.failure.json`, linlab.formatScenario(run.scenario));
      const work = totals.get(keyOf(run?.scenario)) ?? { steps, families };
      const effort = { ...work, cases: index + 1, finder: familyOfCase.get(index) };
      // The symptom of a public bug may be the name of its anomaly.
      const message = `${run?.judgement.anomaly}: ${run?.judgement.explanation ?? summary}`;
      void finish(new linlab.ViolationError(message, null, null, null), effort);
    },
    onUnknown({ case: index, record }) {
      hasUnknown ||= !signal.aborted;
      writeFileSync(`${OUT}.unknown.json`, linlab.formatScenario(record.scenario));
      console.log(`Case ${index} has no verdict: ${record.judgement.explanation}`);
    },
  });
  // The end of the budget interrupts the case in progress.
  const isOpen = hasUnknown || (!signal.aborted && result.inconclusive.length > 0);
  return finish(isOpen ? new linlab.InconclusiveError(result) : null, {
    cases: result.cases,
    steps,
    families,
  });
}

export function testSystem(
  system: linlab.SystemUnderTest,
  options: linlab.TestOptions = {},
): Promise<never> {
  if (CASES) return countToFirstFailure(system, options).catch(finish);
  if (NO_BUDGET) return report(linlab.testSystem(system, { seed, shrink: !NO_SHRINK }));
  if (!LOOP) return report(searchUntilStopped(system, options));
  process.on('uncaughtException', (error) => void finish(error));
  return report(killLoop(definition, signal));
}
