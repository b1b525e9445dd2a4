// Prolongs the final wait of a simulated run whose wrong results may still be repaired. That would
// change the trace of a true failure, so it takes a second run. Real processes prolong the wait at once.

import type { RunOutcome } from '../../../lab/run/outcome.ts';
import type { RunningSystem } from '../../../lab/run/system.ts';
import type { WatchedOutcome } from '../../../lab/run/watch.ts';
import { isSuspected, isUnfinished } from '../../../lab/run/watch.ts';
import { LINEARIZABLE } from '../../../lab/scenario/guarantee.ts';
import type { FollowUpOptions } from '../run-state.ts';

const anomaliesOf = ({ complaint, suspicions = [], eventual = [] }: RunOutcome): string =>
  JSON.stringify([complaint, ...suspicions, ...eventual].map((found) => found?.anomaly));

export function withPatience(running: RunningSystem): RunningSystem {
  /** Identifies the latest failure that outlasted a prolonged wait. Its repetitions need none. */
  let confirmed = '';
  return {
    stop: () => running.stop(),
    async execute(scenario, options = {}) {
      if (options.isImpatient) return running.execute(scenario, options);
      const { expected, ...rest } = scenario;
      const patient: FollowUpOptions = { ...options, isPatient: true };
      const needsTrace = options.hash !== false || options.trace === true || expected !== undefined;
      let prolonged = needsTrace ? null : await running.execute(rest, patient);
      // A run that reaches the step limit lacks the checks that follow the wait.
      if (prolonged && !(prolonged.mayCatchUp && prolonged.isCutShort)) return prolonged;
      const usual = await running.execute(scenario, options);
      if (usual.mayCatchUp !== true || usual.traceHash === null) return usual;
      const savedHash = expected?.traceHash ?? usual.traceHash;
      const key = JSON.stringify([
        { ...rest, provenance: undefined },
        usual.traceHash,
        anomaliesOf(usual),
      ]);
      if (key === confirmed && savedHash === usual.traceHash) return usual;
      prolonged ??= await running.execute(rest, patient);
      if (isUnfinished(prolonged) || isSuspected(prolonged)) return prolonged;
      // A database draws random values, so the prolonged run may not have failed at all.
      if (!prolonged.mayCatchUp) return usual;
      if (anomaliesOf(prolonged) !== anomaliesOf(usual)) return prolonged;
      if (options.stepsMax === undefined) confirmed = key;
      // A case that was saved without shrinking may expect the prolonged run.
      return prolonged.traceHash === savedHash ? prolonged : usual;
    },
  };
}

/** A failure that an earlier release saved expects the trace of the whole wait. */
export const withSavedWait = (running: RunningSystem): RunningSystem => ({
  stop: () => running.stop(),
  async execute(scenario, options) {
    const outcome = await running.execute(scenario, options);
    const savedHash = scenario.expected?.traceHash ?? outcome.traceHash;
    if (outcome.wasStill !== true || savedHash === outcome.traceHash) return outcome;
    const whole: FollowUpOptions = { ...options, ignoresStillness: true };
    return running.execute(scenario, whole);
  },
});

/** A saved failure may come from a run that skipped its final waits. An equal hash proves that. */
export const withSavedEnd = (running: RunningSystem): RunningSystem => ({
  stop: () => running.stop(),
  async execute(scenario, options: FollowUpOptions = {}) {
    const { expected, guarantees = expected?.guarantees ?? LINEARIZABLE } = scenario;
    if (expected?.verdict !== 'violation') return running.execute(scenario, options);
    const briefly: FollowUpOptions = { ...options, endsAtViolationOf: guarantees };
    const brief: WatchedOutcome = await running.execute(scenario, briefly);
    const isSaved = (brief.traceHash ?? expected.traceHash) === expected.traceHash;
    const mayBeBrief = options.endsAtViolationOf !== undefined;
    if (brief.hasSkippedWaits !== true || isSaved || mayBeBrief) return brief;
    return running.execute(scenario, options);
  },
});
