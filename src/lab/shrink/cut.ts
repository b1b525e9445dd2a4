// Cuts a failed run and its scenario at the violation. Later operations and faults cannot have caused
// it, so the cut needs no further run, which matters if the failure is rare.

import { checkVerdict, mayBeSameFailure } from '../run/check-run.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { RunOutcome } from '../run/outcome.ts';
import { isEventual, isLinearizabilityOnly } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { recordedEventsOf, withValidReferences } from '../run/recorded-events.ts';
import { countParts } from './parts.ts';
import type { FailedRun, TargetFailure } from './state.ts';
import { timelineOf } from './timeline.ts';
import { spansOf } from './times.ts';

export interface Cut {
  readonly scenario: Scenario;
  /** The start of the recorded run, which fails by itself. */
  readonly run: FailedRun;
}

/** Returns the run as it was at `untilMs`, without the results of its final checks. */
function runUntil(outcome: RunOutcome, untilMs: number): RunOutcome {
  const {
    undecided: _,
    eventual: _eventual,
    complaint: _complaint,
    waitedMs: _ms,
    ...rest
  } = outcome;
  const isEarly = ({ atMs }: { readonly atMs: number }): boolean => atMs <= untilMs;
  const history = outcome.history.filter(({ time }) => time <= untilMs);
  const invocations = history.filter(({ type }) => type === 'invoke').length;
  const { responders, leaders, stateChanges } = outcome;
  return {
    ...rest,
    history,
    failures: outcome.failures.filter(isEarly),
    faultPeriods: outcome.faultPeriods
      .filter(({ fromMs }) => fromMs <= untilMs)
      .map((period) => ((period.toMs ?? 0) > untilMs ? { ...period, toMs: null } : period)),
    virtualMs: Math.min(outcome.virtualMs, untilMs),
    ...(responders && { responders: responders.slice(0, invocations) }),
    ...(leaders && { leaders: leaders.filter(isEarly) }),
    ...(stateChanges && { stateChanges: stateChanges.filter(isEarly) }),
  };
}

/** Keeps the operations and faults that have started in `outcome`, which gets the new fault numbers. */
function withStartedParts(scenario: Scenario, outcome: RunOutcome): [Scenario, RunOutcome] {
  const spans = spansOf(scenario, outcome);
  const kept = [...scenario.faults.keys()].filter((index) =>
    outcome.faultPeriods.some(({ fault }) => fault === index),
  );
  const renumber = <T extends { readonly fault: number }>(list: readonly T[] = []): T[] =>
    list.flatMap((each) =>
      kept.includes(each.fault) ? { ...each, fault: kept.indexOf(each.fault) } : [],
    );
  const { quietMs: _, ...rest } = scenario;
  const clients = scenario.clients.map((plan, client) => ({
    ...plan,
    operations: plan.operations.filter((_planned, position) => spans[client]?.[position]),
  }));
  const dispatches = outcome.dispatches?.flatMap((each) => {
    const own = spans[each.client] ?? [];
    return own[each.operation]
      ? { ...each, operation: own.slice(0, each.operation).filter(Boolean).length }
      : [];
  });
  const faults = scenario.faults.filter((_fault, index) => kept.includes(index));
  return [
    withValidReferences({ ...rest, clients, faults }, recordedEventsOf(scenario, outcome)),
    {
      ...outcome,
      ...(dispatches && { dispatches }),
      faultsBegun: kept.length,
      faultPeriods: renumber(outcome.faultPeriods),
      ineffectiveFaults: renumber(outcome.ineffectiveFaults),
    },
  ];
}

/** Returns null if the violation needs the end of the run, or if nothing follows it. */
export function cutAtViolation(
  scenario: Scenario,
  run: FailedRun,
  { signature, guarantees, statesMax }: TargetFailure,
): Cut | null {
  const { outcome } = run;
  if (outcome.trace !== null || outcome.complaint !== undefined) return null;
  const checked = guarantees.filter((name) => !isEventual(name));
  const judge = (early: RunOutcome): FailedRun['judgement'] =>
    checkVerdict(early, checked, sessionMapping(scenario), statesMax);
  const failsBy = (ms: number): boolean =>
    mayBeSameFailure(judge(runUntil(outcome, ms)).signature, signature);
  // A weaker guarantee may let a later write explain an earlier read, so the named operations must stay.
  const leastMs = isLinearizabilityOnly(checked) ? 0 : timelineOf(scenario, run).violatedMs;
  const timesMs = [
    ...outcome.history.map(({ time }) => time),
    ...outcome.failures.map(({ atMs }) => atMs),
  ]
    .filter((ms) => ms >= leastMs)
    .sort((left, right) => left - right);
  let first = 0;
  let last = timesMs.length - 1;
  if (checked.length === 0 || last < 0 || !failsBy(timesMs[last] as number)) return null;
  while (first < last) {
    const middle = (first + last) >> 1;
    if (failsBy(timesMs[middle] as number)) last = middle;
    else first = middle + 1;
  }
  const [cut, early] = withStartedParts(scenario, runUntil(outcome, timesMs[last] as number));
  if (countParts(cut) === countParts(scenario)) return null;
  return { scenario: cut, run: { outcome: early, judgement: judge(early) } };
}
