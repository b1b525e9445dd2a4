// The options and the result of a campaign.

import type { SearchLimits } from '../generate/generate.ts';
import type { RunArtifacts } from '../run/outcome.ts';
import type { HostName, SystemUnderTest, UnavailableFault } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { FailureListener, SuspicionListener } from './findings/announce.ts';
import type { Backend } from './execution/backend.ts';
import type { Shard } from './execution/batch-queue.ts';
import type { BatchResult, CaseStatistics } from './execution/batch.ts';
import type { Finding, OtherFailure } from './findings/finding-types.ts';
import type { Assessment } from './inconclusive.ts';
import type { Progress } from './progress.ts';
import type { CampaignState } from './statistics/tally.ts';
import type { UnknownCase } from './findings/unknown.ts';

/** The options of a campaign, with their defaults filled in. */
export interface CampaignRequest extends FailureListener, RunnerOptions {
  /** The system to test. */
  readonly system: SystemUnderTest;
  /** The host that executes the cases. Must be one of `system.hosts`. */
  readonly host: HostName;
  /** The random seed. The same seed and settings generate the same cases. */
  readonly seed: number;
  /**
   * The maximum number of cases for this shard, or null for no limit. Set at least one of
   * `casesMax`, `secondsMax`, `untilPlan` and a plateau limit.
   */
  readonly casesMax: number | null;
  /**
   * The seconds after which no further case starts, or null for no limit. It also sets the
   * deadline, which ends the cases and searches that are still in progress.
   */
  readonly secondsMax: number | null;
  /**
   * Stops after this many consecutive cases without a new coverage point or outcome. Null disables
   * the limit. Not supported for sharded campaigns.
   */
  readonly plateauCases: number | null;
  /**
   * Stops when the estimated probability (0 to 1) that the next case reaches a new coverage point
   * or abstract state falls below this value. Null disables the limit.
   */
  readonly plateauChance: number | null;
  /** For simulated servers: stops when every planned case has run. Default: `false`. */
  readonly untilPlan?: boolean | undefined;
  /**
   * Stops after this many findings, without examining further failures. Null disables the limit.
   */
  readonly findingsMax: number | null;
  /** The number of replicas. A system that sets its own number of nodes accepts no other. */
  readonly replicas: number;
  /** The size limits, strategies and fault kinds of generated cases. */
  readonly limits: SearchLimits;
  /** The part of the campaign to run. Use `{ index: 1, of: 1 }` to run all cases. */
  readonly shard: Shard;
  /** The consistency guarantees to check in every case. */
  readonly guarantees: readonly Guarantee[];
  /**
   * The maximum number of states that the checker may explore per case. Null selects the default:
   * 2,000,000 for linearizability alone, otherwise 500,000 per guarantee.
   */
  readonly statesMax: number | null;
  /**
   * Accepts a campaign that found no violation but exercised the system too little, for example
   * because no calls overlapped. Default: `false`.
   */
  readonly allowInconclusive?: boolean | undefined;
  /**
   * Whether to shrink failures. If false, each finding holds the scenario as it was generated. The
   * campaign still reruns it to check that it reproduces. Default: `true`.
   */
  readonly shrink?: boolean | undefined;
  /**
   * On real processes, the maximum number of clusters that run cases at once. Fewer run if the CPU is busy
   * or if they share state. Default: `8`.
   */
  readonly clustersMax?: number | undefined;
  /** Ends the campaign within a few seconds. A case that does not finish by then has no verdict. */
  readonly signal: AbortSignal;
  /** Called periodically, and when the campaign enters a new phase. */
  readonly onProgress: (progress: Progress) => void;
  /** Called with each finding after it has been shrunk and confirmed. */
  readonly onFinding: (finding: Finding) => void;
  /** Called for each of the first ten cases for which the checker reached no verdict. */
  readonly onUnknown: (unknown: UnknownCase) => void;
}

/** The options for workers, checkpoints and stages, which only linlab's own front ends set. */
export interface RunnerOptions extends SuspicionListener {
  /** Executes the cases, and is stopped when the campaign ends. Default: this process. */
  readonly backend?: Backend | null;
  /**
   * Whether the limits are defaults, so that the campaign continues until it has applied every enabled
   * fault. Default: `false`.
   */
  readonly awaitsFaults?: boolean | undefined;
  /** The system's faults that this machine cannot inject. Default: none. */
  readonly leftOut?: readonly UnavailableFault[] | undefined;
  /** The checkpoint of an interrupted campaign, whose cases do not run again. Default: none. */
  readonly before?: CampaignState | null;
  /** The time limit from which shrinking and the evidence get theirs. Default: `secondsMax`. */
  readonly examineSeconds?: number | null | undefined;
  /** Called with a checkpoint that can be passed as `before`. Default: none. */
  readonly onState?: (state: CampaignState) => void;
  /** Called with the measurements and files of each case that has any. Default: none. */
  readonly onArtifacts?: (artifacts: RunArtifacts) => void;
  /** Called with a few early runs that pass, one of which a report shows. Default: none. */
  readonly onExample?: (example: NonNullable<BatchResult['example']>) => void;
}

/** The reason why a campaign ended. */
export type StopReason =
  | { readonly kind: 'cases' | 'plan' | 'findings' | 'fatal' | 'interrupt' }
  /** `isDefault` is present if the user has set no limit. */
  | { readonly kind: 'time'; readonly isDefault?: true }
  /**
   * Coverage stopped growing. `lastNews` is the index of the last case with new coverage, or null
   * if there was none.
   */
  | {
      readonly kind: 'plateau';
      readonly lastNews: number | null;
      /**
       * The estimated probability of new coverage in the next case. Present if `plateauChance`
       * ended the campaign.
       */
      readonly chance?: number;
    };

/** The findings and statistics of a finished campaign. */
export interface CampaignResult extends CaseStatistics, Assessment {
  readonly system: string;
  readonly host: HostName;
  readonly seed: number;
  readonly shard: Shard;
  readonly guarantees: readonly Guarantee[];
  readonly casesPerSecond: number;
  /** The property that was checked, if it is not linearizability. */
  readonly property?: string | undefined;
  readonly findings: readonly Finding[];
  /** Additional failures that were not shrunk or confirmed. */
  readonly others: readonly OtherFailure[];
  /**
   * The first ten cases for which the checker reached no verdict. `verdicts.unknown` has the total.
   */
  readonly unknowns: readonly UnknownCase[];
  /** The last cases, which ran beyond the default limit to apply further faults. Absent if there were none. */
  readonly extraCases?: number;
  /** True if the campaign was aborted before it reached its limits. */
  readonly interrupted: boolean;
  /** The reason why the campaign ended. Null for merged shards that ended for different reasons. */
  readonly ended: StopReason | null;
}
