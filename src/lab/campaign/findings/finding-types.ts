// Types that describe the failures a campaign found, and the request to examine one.

import type { GeneratedCase } from '../../generate/generate.ts';
import type { Rate } from '../../run/rate.ts';
import type { RunRecord } from '../../run/record.ts';
import type { HostName, SystemUnderTest } from '../../run/system.ts';
import type { Guarantee } from '../../scenario/guarantee.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { OtherCase } from '../../shrink/restarts.ts';
import type { CheckedRun } from '../execution/batch.ts';
import type { StartedHosts } from '../execution/hosts.ts';

/** A distinct failure that a campaign found, with a scenario that reproduces it. */
export interface Finding {
  readonly signature: string;
  /** The signature of `original`, if shrinking has changed it. The finding also stands for those runs. */
  readonly originalSignature?: string | undefined;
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
    /** Present if linlab chose not to start real processes, or has stopped them. */
    readonly liveSkipped?:
      | 'too-slow'
      | 'no-settle-time'
      | 'outside-server'
      | 'outside-files'
      | undefined;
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
  /**
   * The exceptions that occurred while the failure was examined. Each cost only the step that threw
   * it. `stage` is `shrinking`, `repetition`, `evidence` or `confirmation`, and `count` is the number
   * of occurrences. A stage lists three messages, and counts the rest together. Absent if there
   * were none.
   */
  readonly errors?: readonly {
    readonly stage: string;
    readonly message: string;
    readonly count: number;
  }[];
}

/** A failure that was neither shrunk nor confirmed, and does not count as a finding. */
export interface OtherFailure {
  readonly signature: string;
  /** The index of the case that failed, or that was being shrunk when the failure occurred. */
  readonly case: number;
  /** The failing scenario, not shrunk. */
  readonly scenario: Scenario;
}

/** The limits for shrinking one failure. */
interface Budget {
  readonly runsMax: number;
  readonly msMax: number;
}

/** `times` is the number of runs per candidate and per measurement of a rate. */
export interface Repeats extends Budget {
  readonly times: number;
}

export interface Examination extends Omit<StartedHosts, 'stop'> {
  readonly system: SystemUnderTest;
  /** The host on which the case failed. */
  readonly host: HostName;
  readonly firstCase: number;
  readonly scenario: Scenario;
  readonly signature: string;
  readonly guarantees: readonly Guarantee[];
  /** The maximum number of states that the checker may explore per run, or null for the default. */
  readonly statesMax: number | null;
  /** Null for a saved scenario. */
  readonly generatedCase: GeneratedCase | null;
  /** Supplies further cases of the campaign, from which shrinking may start again. */
  readonly otherCase?: OtherCase;
  /** The failing run, or null if a custom backend did not keep it. */
  readonly judged: CheckedRun | null;
  /** The maximum number of new findings to produce. */
  readonly findingsMax: number;
  readonly signal: AbortSignal;
  /** The `performance.now()` time of the campaign's deadline, at which `signal` aborts. Default: none. */
  readonly endMs?: number;
  /** Whether `judged` has failed only after a short wait, so that there may be no finding. Default: `false`. */
  readonly isSuspected?: boolean;
  /** The time limit if runs are expensive, or null for the default. */
  readonly secondsMax: number | null;
  /** Whether `signal` also stops the shrinking of fast runs, whose result then varies. */
  readonly isInterruptible?: boolean;
  /** Replaces the system's run limit and `secondsMax` if one run decides about a candidate. */
  readonly budget?: Budget | undefined;
  /** Replaces the default limits for a flaky failure. `isForced` treats any failure as flaky. */
  readonly repeats?: Repeats & { readonly isForced: boolean };
  /** If false, the finding holds the scenario as it was generated. */
  readonly shrink: boolean;
  /** The earlier findings, by signature. */
  readonly known: ReadonlyMap<string, Finding>;
  /** The host errors of the campaign's cases so far. */
  readonly hostErrors?: readonly { readonly message: string }[];
  /** Called as soon as the full wait has confirmed a suspicion. Default: none. */
  readonly onConfirmed?: (finding: Finding) => void;
  readonly onPhase: (phase: 'shrinking' | 'repeating' | 'confirming') => void;
}
