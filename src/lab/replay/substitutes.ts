// Chooses the runs that take the place of saved faults which an edit may have displaced. Their number
// depends on the scenario and the program, and never on a budget or a clock.

import type { Fault } from '../faults/fault.ts';
import { cutsPower, stopPointOf, targetOf, withoutTrigger } from '../faults/fault.ts';
import { describeUnappliedFault, describeUnusedOverride } from '../narrative/unapplied.ts';
import type { RunOutcome } from '../run/outcome.ts';
import type { HostName, SystemUnderTest } from '../run/system.ts';
import { capabilitiesOf } from '../run/system.ts';
import { unappliedFaults, unusedOverrides } from '../run/unapplied.ts';
import type { Override, Scenario } from '../scenario/scenario.ts';
import { withoutProbes } from '../shrink/order.ts';
import { crashInLongerWorkload } from './longer-workload.ts';
import type { Trials } from './points.ts';
import { movePoints } from './points.ts';
import { dependsOnSeed, SUBSTITUTE_SEEDS, withSeed } from '../faults/seeds.ts';

const START_TIMES_MAX = 12;
/** These runs are likely to affect each message of a shrunk scenario on its own. */
const NOISE = { runs: 60, perMille: [200, 80, 400] } as const;

/** Returns whether an edit can make a fault strike another call or other writes, although it still occurs. */
export const mayStrikeElsewhere = (fault: Fault): boolean =>
  stopPointOf(fault) !== undefined || cutsPower(fault.kind);

/** Starts a fault just before and after the operations, instead of at its saved time or trigger. Each node may replace that of its event. */
function* retime(scenario: Scenario, index: number, replay: RunOutcome): Trials {
  const saved = scenario.faults[index] as Fault;
  const nodes = targetOf(saved) === 'event' ? [...Array(scenario.replicas).keys()] : [null];
  const eventTimes = withoutProbes(replay).history.map(({ type, time = 0 }) =>
    type === 'invoke' ? Math.max(0, Math.floor(time) - 1) : Math.ceil(time),
  );
  const times = [...new Set([0, ...eventTimes])];
  const stride = Math.ceil(times.length / START_TIMES_MAX);
  for (const atMs of times.filter((_ms, nth) => nth % stride === 0))
    for (const node of nodes)
      yield {
        ...scenario,
        faults: scenario.faults.with(index, { ...withoutTrigger(saved, node), atMs }),
      };
}

/** Drops or duplicates random messages, instead of those that the overrides name. */
function* disturbOtherMessages(scenario: Scenario, unused: readonly Override[]): Trials {
  const overrides = scenario.overrides.filter((override) => !unused.includes(override));
  const noise = {
    delayMsMax: 0,
    dropPerMille: 0,
    duplicatePerMille: 0,
    diskMsMax: 0,
    ...scenario.noise,
  };
  for (let seed = 0; seed < NOISE.runs; seed++) {
    const perMille = NOISE.perMille[seed % NOISE.perMille.length];
    const rates = Object.fromEntries(unused.map(({ kind }) => [`${kind}PerMille`, perMille]));
    yield { ...scenario, seed, overrides, noise: { ...noise, ...rates } };
  }
}

/** Returns a description of each saved fault that occurred neither in `replay` nor in a substitute. */
export function* substitutesFor(
  scenario: Scenario,
  replay: RunOutcome,
  system: SystemUnderTest,
  host: HostName,
): Trials<string[]> {
  const { hasServerFaults } = capabilitiesOf(system, host);
  let faults = unappliedFaults(scenario, replay);
  // Every variation changes the timing, so a delay needs no substitute.
  let overrides = unusedOverrides(scenario, replay)
    .map((index) => scenario.overrides[index] as Override)
    .filter(({ kind }) => kind !== 'delay');
  function* track(trials: Trials): Trials {
    for (let next = trials.next(); next.done !== true;) {
      const outcome = yield next.value;
      if (outcome !== null) {
        const missing = unappliedFaults(next.value, outcome);
        faults = faults.filter((index) => missing.includes(index));
        overrides = overrides.filter(
          ({ kind }) => !outcome.deviations?.some((each) => each.kind === kind),
        );
      }
      next = trials.next(outcome);
    }
  }
  if (overrides.length > 0) yield* track(disturbOtherMessages(scenario, overrides));
  yield* track(movePoints(scenario, replay));
  for (const index of faults)
    if (stopPointOf(scenario.faults[index] as Fault) === undefined)
      yield* track(retime(scenario, index, replay));
  if (scenario.faults.some(dependsOnSeed))
    for (const seed of SUBSTITUTE_SEEDS) yield withSeed(scenario, seed, hasServerFaults);
  if (hasServerFaults && system.operations)
    yield* crashInLongerWorkload(scenario, system.operations);
  return [
    ...faults.map((index) => describeUnappliedFault(scenario, replay, index)),
    ...overrides.map((override) => describeUnusedOverride(override)),
  ];
}
