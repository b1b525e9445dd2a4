// Types that describe the failures a campaign found.

import type { Rate } from '../run/rate.ts';
import type { RunRecord } from '../run/record.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** A distinct failure that a campaign found, with a scenario that reproduces it. */
export interface Finding {
  readonly signature: string;
  readonly anomaly: string;
  readonly firstCase: number;
  /**
   * The failing scenario before shrinking, as produced by the generator or while shrinking another
   * failure.
   */
  readonly original: Scenario;
  /** The shrunk scenario. If it is deterministic, it includes the expected result of a replay. */
  readonly scenario: Scenario;
  readonly shrinkRuns: number;
  readonly shrinkMs: number;
  /** False if shrinking was skipped or ran out of budget before it converged. */
  readonly shrunkToTheEnd: boolean;
  /**
   * Whether the shrunk scenario produced the same trace over ZeroMQ. Null if the host failed or
   * confirmation was skipped. For simulated servers, `live` tells whether it also failed on real
   * processes. If they could not run, `live` is null and `liveError` gives the reason.
   */
  readonly confirmed: {
    readonly zeromq: boolean | null;
    readonly live?: boolean | null | undefined;
    readonly liveError?: string | undefined;
  };
  /** The failure rate of a flaky finding. Null if the scenario is deterministic. */
  readonly rate: Rate | null;
  /** The failure rate of a flaky finding before it was shrunk, if that was measured. */
  readonly rateBefore?: Rate;
  /**
   * Describes the first divergence between two runs on a deterministic host, which shows that the
   * system is nondeterministic. Null if the runs are identical or the host runs in real time.
   */
  readonly parting: string | null;
  /** A failing run of `scenario`, with its trace if one is available. */
  readonly record: RunRecord;
}

/** A failure that was neither shrunk nor confirmed, and does not count as a finding. */
export interface OtherFailure {
  readonly signature: string;
  /** The index of the case that failed, or that was being shrunk when the failure occurred. */
  readonly case: number;
  /** The failing scenario, not shrunk. */
  readonly scenario: Scenario;
}
