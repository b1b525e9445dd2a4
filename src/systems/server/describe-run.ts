// Builds the outcome of a run so far from its clients, faults and nodes.

import { AT_STEP_LIMIT } from '../../lab/run/outcome.ts';
import type { Observations } from '../../lab/run/observations.ts';
import { dependsOnEvents } from '../../lab/scenario/references.ts';
import type { ClientPlan } from '../../lab/scenario/scenario.ts';
import type { ServerOutcome } from './dead-nodes.ts';
import { exitFailures } from './dead-nodes.ts';
import { describeNodes } from './describe-nodes.ts';
import { mayStayDown } from './final-checks.ts';
import { hasReadLate } from './late-reads.ts';
import { propertyField } from './options.ts';
import { describeCommand } from './start-command.ts';
import type { Run } from './run-state.ts';

function describeWaits({ scenario, events, clients }: Run): Observations {
  const isReordered = ({ oneShot, operations }: ClientPlan): boolean =>
    oneShot === true &&
    operations.some(({ afterMs }, nth) => afterMs < (operations[nth - 1]?.afterMs ?? 0));
  if (!dependsOnEvents(scenario) && !scenario.clients.some(isReordered)) return {};
  const { dispatches, expiredWaits } = clients.dispatcher;
  return {
    firedTriggers: [...events.fired],
    dispatches: [...dispatches],
    ...(expiredWaits.length > 0 && { expiredWaits }),
  };
}

/** With `isFinished` false, a node whose starts fail may still recover, so those exits do not count. */
function describeEvents(run: Run, isFinished: boolean): ServerOutcome {
  const { definition, cluster, driver, observer, clock } = run;
  const { effects, periods } = run.faults;
  const nodes = cluster.nodes.map((_, index) => cluster.nodeAt(index));
  const { failures, deadNode } = exitFailures(nodes, effects.supervisors);
  // A node that may stay down still has to declare its exits.
  const isExcused = deadNode?.failure.kind === 'liveness' && mayStayDown(run);
  const dead = nodes.filter(
    (_, index) => !isFinished || (!isExcused && effects.supervisors[index]?.death),
  );
  const judged = cluster.exits.judge((ms) => clock.msAt(ms), dead);
  const [crash] = [...failures, ...judged];
  return {
    ...(deadNode && !isExcused && { deadNode }),
    history: driver.history,
    failures: [crash ?? [], observer.checks.failure ?? []].flat(),
    ...observer.outcome(),
    ...describeWaits(run),
    ...describeNodes(cluster, effects.supervisors),
    ...(!cluster.isSimulated && {
      programs: nodes.map(({ program }) => describeCommand(program.commandLine)),
      ...(definition.version !== undefined && { serverVersion: definition.version }),
    }),
    ...(cluster.mainCount > 1 ? { responders: driver.responders } : {}),
    ...(hasReadLate(run) && { hasLateReads: true }),
    ...(run.faults.hasShortenedFault && { hasShortenedFault: true }),
    traceHash: null,
    ...(cluster.nodes.some(({ program }) => program.exitReason !== null) && { hasExited: true }),
    steps: 0,
    virtualMs: driver.history.at(-1)?.time ?? 0,
    faultsBegun: periods.length,
    faultPeriods: periods.map((period) => ({ ...period, ...effects.lossesOf(period.fault) })),
    ineffectiveFaults: effects.ineffective(),
    ...cluster.log((ms) => Math.max(0, clock.msAt(ms))),
    trace: null,
    deviations: null,
    ...propertyField(definition),
  };
}

const IN_QUIET_ENDING = `${AT_STEP_LIMIT} while the cluster was left alone to recover. Lower \`settleMs\` or \`failoverMs\`, from which that wait derives, or make the programs poll less often`;

/** Includes the verdicts that the final checks have reached so far. */
export function describeRun(run: Run): ServerOutcome {
  const { settling, rules, answers, turns } = run;
  return {
    ...describeEvents(run, true),
    ...(run.isQuiet && { undecided: IN_QUIET_ENDING }),
    ...turns?.outcome,
    ...settling?.outcome,
    ...rules?.outcome,
    ...answers.outcome,
    ...((settling ?? rules) && answers.writeCount > 0 && { endsUnsettled: true }),
  };
}

/** Keeps the history and the failures so far, and has no result that depends on an unfinished wait. */
export function describeUnfinishedRun(run: Run, undecided: string): ServerOutcome {
  const { deadNode: _, ...events } = describeEvents(run, false);
  const eventual = run.settling?.outcome.eventual?.map(({ guarantee }) => ({
    guarantee,
    verdict: 'unknown' as const,
    explanation: undecided,
    core: [],
  }));
  return {
    ...events,
    ...(eventual && { eventual }),
    history: [...events.history],
    virtualMs: run.loadEndedMs ?? events.virtualMs,
    undecided,
  };
}
