/**
 * Collects the failures of a search. Until one is confirmed, each is examined at once, because refuting
 * it changes how later runs execute. Later failures wait for the end of the search, where the worst and
 * smallest are examined first and account for most of the others.
 */

import type { Run } from '../engine/run.ts';
import type { CheckedRun, FailedRun, Failure } from '../oracle/check-run.ts';
import type { Runner } from '../runner.ts';
import type { Examiner } from './examiner.ts';
import type { Finding } from './finding.ts';
import { sizeOf } from './shrink.ts';
import type { Signature } from './signature.ts';
import { RANKS, byHarm, covers, signatureOf } from './signature.ts';

interface Suspect extends FailedRun, Signature {
  readonly runNumber: number | null;
}

const keyOf = ({ harm, trigger, methods }: Signature): string => [harm, trigger, methods].join();

/** A run with a schedule is easier to repeat than any without one. */
const byPromise = (a: Suspect, b: Suspect): number =>
  byHarm(a, b) ||
  Number(a.run.isConcurrent) - Number(b.run.isConcurrent) ||
  sizeOf(a.run) - sizeOf(b.run);

export class Triage {
  readonly findings: Finding[] = [];
  readonly recognized = new Map<string, Signature>();
  /** The smallest unexamined failure of each signature. */
  readonly suspects = new Map<string, Suspect>();
  /** The number of runs since a failure of a new kind. */
  quietRuns = 0;
  readonly #runner: Runner;
  readonly #examiner: Examiner;
  readonly #accepted: readonly Signature[];

  constructor(runner: Runner, examiner: Examiner, accepted: readonly Signature[]) {
    [this.#runner, this.#examiner, this.#accepted] = [runner, examiner, accepted];
  }

  get hasFinding(): boolean {
    return this.findings.length > 0;
  }

  isKnown(signature: Signature): boolean {
    return this.findings.some((finding) => covers(finding, signature));
  }

  /**
   * Checking a real run takes many sequential executions, and an endless one is repeated with far more
   * steps. Both are wasted on calls that are known to damage data or to hang.
   */
  readonly presume = (run: Run): Failure | null => {
    const isExpensive = run.isReal || !run.hasFinished;
    if (!this.hasFinding || !isExpensive || run.invariantError !== null) return null;
    const signature = signatureOf(run, run.hasFinished ? 'data' : 'hang');
    const suspects = [...this.suspects.values()].filter(({ fault }) => !fault.isTentative);
    return [...this.findings, ...suspects].find((known) => covers(known, signature))?.fault ?? null;
  };

  async record({ run, fault }: CheckedRun, runNumber: number | null): Promise<void> {
    const runner = this.#runner;
    this.quietRuns++;
    if (fault === null) return runner.addPassedRun(run);
    if (runner.presume(run) !== null) return runner.evidence.addRun(run);
    if (run.hasLagged && (await runner.repeat(run.plan, fault.kind)) === null)
      return void runner.limits.reached.add('lag');
    // A tentative difference in the data counts only if the results turn out to reveal nothing.
    const isTentative = fault.isTentative === true && runNumber !== null;
    const signature = signatureOf(
      run,
      isTentative ? 'data' : (await runner.harmOf({ run, fault })).harm,
    );
    const isNew = !this.#recognize(signature) && !this.isKnown(signature);
    const suspect = { ...signature, run, fault, runNumber };
    if (isNew && (isTentative || this.hasFinding)) this.#hold(suspect);
    else if (isNew && !(await this.#examine(suspect))) return;
    if (isTentative) runner.addPassedRun(run);
    else runner.evidence.addRun(run);
  }

  /** Examines the waiting failures. Once `isLate`, it leaves those that are no worse than a finding. */
  async examineSuspects(isLate: () => boolean): Promise<void> {
    const { presume } = this.#runner;
    this.#runner.presume = () => null;
    for (const suspect of [...this.suspects.values()].sort(byPromise)) {
      const isKnown = this.isKnown(suspect);
      if (
        !isKnown &&
        isLate() &&
        this.findings.some(({ harm }) => RANKS[harm] <= RANKS[suspect.harm])
      )
        continue;
      // The oracle may since have learned something that explains the run.
      if (!isKnown && (await this.#runner.check(suspect.run)) !== null)
        await this.#examine(suspect);
      this.suspects.delete(keyOf(suspect));
    }
    this.#runner.presume = presume;
  }

  #recognize(signature: Signature): boolean {
    const isAccepted = this.#accepted.some((entry) => covers(entry, signature));
    if (isAccepted) this.recognized.set(keyOf(signature), signature);
    return isAccepted;
  }

  #hold(suspect: Suspect): void {
    const rival = this.suspects.get(keyOf(suspect));
    if (![...this.suspects.values()].some((each) => covers(each, suspect))) this.quietRuns = 0;
    if (rival === undefined || byPromise(suspect, rival) < 0)
      this.suspects.set(keyOf(suspect), suspect);
  }

  /** Returns whether the failure was confirmed. */
  async #examine({ run, fault, runNumber }: Suspect): Promise<boolean> {
    const finding = await this.#examiner.examine({ run, fault }, runNumber === null, this.findings);
    if (finding === null) return false;
    if (!this.#recognize(finding)) this.findings.push({ ...finding, runNumber });
    this.quietRuns = 0;
    return true;
  }
}
