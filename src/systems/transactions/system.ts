// Wraps a system with the list-append workload, so that every run is checked for an isolation level.

import type { IsolationLevel, TransactionAnomaly } from 'linlab/porcupine';
import { UNKNOWN, operationsOf } from 'linlab/porcupine';
import type { AnyModel } from '../../lab/run/operations.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { RunningSystem, SystemUnderTest } from '../../lab/run/system.ts';
import { HostError } from '../../lab/run/system.ts';
import type { ClientEvent } from '../shared/clients.ts';
import { findAnomalies, toViolation } from './check.ts';
import { findScript } from './script.ts';
import { BLOCKED_MS } from './sql.ts';
import { findResultProblem, resultsOf, stepsOf } from './steps.ts';
import { hasOrder, runScheduled, usesOrder } from './turns.ts';

/** A run that is shown is the source of a script, so it waits longer before a statement counts as blocked. */
const SHOWN_BLOCKED_MS = 100;

const SCRIPT_HEADING =
  'To reproduce it, reset the data and run these statements in order, with one connection for each name:';
const NO_SCRIPT =
  'No script is shown, because none reproduced the anomaly with one statement at a time and without faults.';

const historyOf = ({ history }: RunOutcome): readonly ClientEvent[] => history;

/** Describes the first result of `perform` that cannot be checked. */
function describeMalformedResult(history: readonly ClientEvent[]): string | undefined {
  for (const operation of operationsOf(history)) {
    if (operation.return === null) continue;
    const { input, output } = operation;
    const remedy = findResultProblem(input, output);
    if (remedy !== undefined)
      return `\`perform\` returned ${JSON.stringify(output ?? null).slice(0, 200)} for the steps ${JSON.stringify(stepsOf(input))}. ${remedy}`;
  }
  return undefined;
}

/**
 * A run often has several anomalies. Each seed prefers them in another order, so that a frequent one
 * does not hide the others, and so that shrinking keeps the same one.
 */
function chooseAnomaly(
  anomalies: readonly TransactionAnomaly[],
  seed: number,
): TransactionAnomaly | undefined {
  const rankOf = ({ name }: TransactionAnomaly): number =>
    [...name].reduce(
      (hash, letter) => Math.imul(hash ^ (hash >>> 15) ^ letter.charCodeAt(0), 0x9e_37_79_b1),
      seed,
    );
  // A fractured read is a G-single cycle, and is named so if the level forbids all of them.
  const hasCycle = anomalies.some(({ name }) => name.startsWith('G-'));
  return anomalies
    .filter(({ name }) => !hasCycle || !/^(fractured|causality|OTV)/.test(name))
    .toSorted((a, b) => rankOf(a) - rankOf(b))[0];
}

const anomaliesOf = (
  outcome: RunOutcome,
  isolation: IsolationLevel,
): ReturnType<typeof findAnomalies> =>
  describeMalformedResult(historyOf(outcome)) ??
  findAnomalies(historyOf(outcome), {
    isolation,
    requestedSteps: stepsOf,
    completedSteps: resultsOf,
  });

function withCheckedRuns(
  running: RunningSystem,
  isolation: IsolationLevel,
  isLive: boolean,
): RunningSystem {
  let followsOrder: boolean | undefined;
  return {
    stop: () => running.stop(),
    async execute(scenario, options) {
      const execute: RunningSystem['execute'] = (each) => running.execute(each, options);
      // Searching and shrinking turn hashing off, and show none of their runs.
      const isShown = options?.trace === true || options?.hash !== false;
      const blockedMs = isShown ? SHOWN_BLOCKED_MS : BLOCKED_MS;
      const canOrder = isLive && hasOrder(scenario);
      if (canOrder) followsOrder ??= await usesOrder(execute, scenario);
      const run = isLive
        ? await runScheduled(execute, scenario, canOrder && followsOrder ? blockedMs : null)
        : null;
      if (run?.schedule.isWanted) followsOrder = true;
      const outcome = run?.outcome ?? (await execute(scenario));
      const anomalies = anomaliesOf(outcome, isolation);
      if (typeof anomalies === 'string') return { ...outcome, undecided: anomalies };
      const anomaly = chooseAnomaly(anomalies, scenario.seed);
      if (anomaly === undefined) return { ...outcome, property: isolation };
      const violation = toViolation(historyOf(outcome), anomaly);
      const lines = [violation.sentence];
      if (isShown && run?.schedule.sessions.some(({ log }) => log.length > 0)) {
        const hasAnomaly = (other: RunOutcome): boolean => {
          const found = anomaliesOf(other, isolation);
          return typeof found !== 'string' && found.some(({ name }) => name === anomaly.name);
        };
        const script = await findScript({ execute, scenario, outcome, anomaly, hasAnomaly }).catch(
          (error: unknown) => {
            // A host that fails now must not hide the anomaly.
            if (error instanceof HostError) return null;
            throw error;
          },
        );
        lines.push(script === null ? NO_SCRIPT : [SCRIPT_HEADING, ...script].join('\n  '));
      }
      return {
        ...outcome,
        property: isolation,
        complaint: { ...violation, sentence: lines.join('\n') },
      };
    },
  };
}

/** Makes `checkSystem` reject a malformed result. Runs are checked without this step function. */
const withResultCheck = (model: AnyModel): AnyModel => ({
  ...model,
  step(state, input, output) {
    const remedy = output === UNKNOWN ? undefined : findResultProblem(input, output);
    if (remedy !== undefined) throw new TypeError(remedy);
    return state;
  },
});

/** Makes every run of `system` check its transactions. */
export const withIsolationCheck = (
  system: SystemUnderTest,
  isolation: IsolationLevel,
): SystemUnderTest => ({
  ...system,
  ...(system.model && { model: withResultCheck(system.model) }),
  property: isolation,
  start: async (host, attention) =>
    withCheckedRuns(await system.start(host, attention), isolation, host === 'live'),
});
