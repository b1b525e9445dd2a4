// Reports a failing case or a suspected stall before the campaign examines it.

import type { RunRecord } from '../../run/record.ts';
import { recordOf } from '../../run/record.ts';
import type { HostName, SystemUnderTest } from '../../run/system.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { FailingCase } from '../execution/batch.ts';
import type { EarlyCase } from '../execution/execute-batch.ts';
import { isReported } from './finding.ts';
import type { Tally } from '../statistics/tally.ts';

export interface FailureListener {
  /**
   * Called with a summary of each new failure before it is shrunk, and possibly before its case has ended. Save
   * `scenario` to keep the failure if the process is killed. `run` is absent if the case ran in another
   * process. Default: none.
   */
  readonly onFailure?: (
    index: number,
    explanation: string,
    run?: RunRecord,
    scenario?: Scenario,
  ) => void;
}

export interface SuspicionListener {
  /** Called with a case that seems to stall, before the full wait has decided that. */
  readonly onSuspicion?: (index: number, explanation: string, scenario: Scenario) => void;
  /** Called if a case that seemed to stall has passed, even if `onSuspicion` has skipped it. */
  readonly onCleared?: (index: number, scenario: Scenario) => void;
}

interface Campaign extends FailureListener, SuspicionListener {
  readonly system: SystemUnderTest;
  readonly host: HostName;
}

export class Announcer {
  readonly #campaign: Campaign;
  readonly #tally: Tally;
  /** The latest case that has been announced with each signature. */
  readonly #announced = new Map<string, number>();
  /** The case whose suspected stall has been announced and has no verdict yet, or null. */
  #suspect: number | null = null;
  /** All cases with a suspected stall that have no verdict yet. */
  readonly #suspects = new Map<number, Scenario>();

  constructor(campaign: Campaign, tally: Tally) {
    this.#campaign = campaign;
    this.#tally = tally;
  }

  failure({ case: index, signature, judged }: FailingCase, scenario: Scenario): void {
    const { system, host, onFailure } = this.#campaign;
    if (isReported(this.#tally.findings.values(), signature)) return;
    if (this.#announced.get(signature) === index) return;
    this.#announced.set(signature, index);
    const run = judged ? recordOf(system, host, scenario, judged) : undefined;
    onFailure?.(index, judged?.judgement.explanation ?? signature, run, scenario);
  }

  /** Announces one suspicion at a time, and none once the campaign has found a stall. */
  suspicion(index: number, explanation: string, scenario: Scenario): void {
    this.#suspects.set(index, scenario);
    const findings = [...this.#tally.findings.values()];
    if (this.#suspect !== null || findings.some(({ anomaly }) => anomaly === 'liveness')) return;
    this.#suspect = index;
    this.#campaign.onSuspicion?.(index, explanation, scenario);
  }

  /** Announces the result of a case that is still running. */
  readonly early = ({ case: index, scenario, judged }: EarlyCase): void => {
    const { signature, explanation } = judged.judgement;
    if (signature === null) return this.suspicion(index, explanation, scenario);
    if (this.#announced.has(signature)) return;
    try {
      this.failure({ case: index, signature, judged }, scenario);
    } catch {
      // The exception must not reach the run. The listener can throw it again when the case has ended.
      this.#announced.delete(signature);
    }
  };

  /** Call this when the cases have their verdicts. `unsettled` lists those that have not passed. */
  settle(cases: readonly number[], unsettled: readonly { readonly case: number }[]): void {
    for (const [index, scenario] of this.#suspects) {
      if (!cases.includes(index)) continue;
      this.#suspects.delete(index);
      if (this.#suspect === index) this.#suspect = null;
      if (!unsettled.some((each) => each.case === index))
        this.#campaign.onCleared?.(index, scenario);
    }
  }
}
