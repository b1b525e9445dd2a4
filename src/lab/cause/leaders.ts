// Finds when each change of leader happened. A run sees a change only at its next poll, so further runs
// call `leader` at times between the polls.

import type { LeaderChange } from '../run/observations.ts';
import type { RunOptions, RunOutcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../scenario/size.ts';
import type { FailedRun } from '../shrink/state.ts';
import type { RecordedRun } from './trail.ts';

/** Each round divides every period that contains a change into this many parts. */
const PARTS = 32;
const ROUNDS_MAX = 3;
const CHANGES_MAX = 12;
/** A change lies within this time before the poll that saw it, plus `Scenario.pollMs`. */
const POLL_MS = 1000;
/** The calls and the latencies that they shift limit the precision. */
const PRECISION_MS = 2;

/** Further calls shift the clients' random latencies, which may lead a run elsewhere. */
function hasSameCourse(one: RunOutcome, other: RunOutcome): boolean {
  const leadersOf = ({ leaders = [] }: RunOutcome): string =>
    leaders.map(({ replica }) => replica).join();
  const [mine = [], theirs = []] = [one, other].map(({ history }) =>
    history.filter(({ process }) => process < FIRST_PROBE_PROCESS),
  );
  return (
    leadersOf(one) === leadersOf(other) &&
    mine.length === theirs.length &&
    mine.every(({ type, time = 0 }, nth) => {
      const event = theirs[nth];
      return event?.type === type && Math.abs((event.time ?? 0) - time) <= 5 * PRECISION_MS;
    })
  );
}

/** Returns each pair of consecutive samples with different leaders. */
const changesIn = (samples: readonly LeaderChange[]): [LeaderChange, LeaderChange][] =>
  samples.flatMap((before, nth) => {
    const after = samples[nth + 1];
    return after === undefined || after.replica === before.replica
      ? []
      : [[before, after] as const];
  });

function timesBetween([before, after]: readonly [LeaderChange, LeaderChange]): number[] {
  const fromMs = Math.floor(before.atMs);
  const toMs = Math.ceil(after.atMs);
  if (before.isExact && after.isExact && toMs - fromMs <= PRECISION_MS) return [];
  const times = Array.from({ length: PARTS + 1 }, (_, nth) => (nth * (toMs - fromMs)) / PARTS);
  return times.map((ms) => fromMs + Math.round(ms));
}

/** Returns the changes of leader. One without `isExact` has only the time of a later sample. */
export async function timeLeaderChanges(
  scenario: Scenario,
  { outcome, recording }: RecordedRun,
  run: (scenario: Scenario, options: RunOptions) => Promise<FailedRun | null>,
): Promise<readonly LeaderChange[]> {
  const { leaders = [], nodeNames = [] } = outcome;
  if (leaders.length > CHANGES_MAX + 1) return leaders;
  let changes = changesIn(leaders).map(([before, after]): [LeaderChange, LeaderChange] => {
    const atMs = Math.max(before.atMs, after.atMs - (scenario.pollMs ?? 0) - POLL_MS);
    // The clients start only once the first leader is known.
    return [{ ...before, atMs, ...(atMs === 0 && { isExact: true }) }, after];
  });
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const leaderAtMs = [...new Set(changes.flatMap(timesBetween))];
    if (leaderAtMs.length === 0 || changes.length > CHANGES_MAX) break;
    const probed = await run(scenario, { callSites: false, leaderAtMs });
    if (probed === null || !hasSameCourse(outcome, probed.outcome)) break;
    const samples = (probed.outcome.leaderSamples ?? []).toSorted(
      (one, other) => one.atMs - other.atMs,
    );
    changes = changes.flatMap(([before, after]) =>
      changesIn([
        before,
        ...samples.filter(({ atMs }) => atMs >= Math.floor(before.atMs) && atMs <= after.atMs),
        after,
      ]),
    );
  }
  const timed = changes.map((change): LeaderChange => {
    const [before, { atMs, replica }] = change;
    if (timesBetween(change).length > 0) return { atMs, replica };
    // A call takes about a millisecond, so a message that arrived meanwhile gives a better time.
    const arrivals = recording.steps
      .flatMap((step) => [
        { ...step, to: step.peer },
        { ...step.reply, to: step.node },
      ])
      .flatMap(({ to, node, arrivedMs = -1 }) =>
        to === nodeNames[replica ?? -1] && nodeNames.includes(node ?? '') ? arrivedMs : [],
      )
      .filter((ms) => ms >= before.atMs && ms <= atMs + PRECISION_MS);
    return { atMs: arrivals.length > 0 ? Math.min(...arrivals) : atMs, replica, isExact: true };
  });
  return [...leaders.slice(0, 1), ...timed];
}
