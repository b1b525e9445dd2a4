/**
 * Collects the failures of a search. One that is worse than every finding is examined at once, so that
 * a stopped search has reported it. The others wait for the end of the search, where the worst and
 * smallest are examined first and account for most of the rest.
 */

import { hasMode } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { CheckedRun, FailedRun } from '../oracle/check-run.ts';
import type { Runner } from '../runner.ts';
import { SAMPLES } from '../runner.ts';
import type { Examiner } from './examiner.ts';
import { LATER_SAMPLES } from './examiner.ts';
import type { Finding } from './finding.ts';
import type { Question } from './question.ts';
import { confirmQuestion } from './question.ts';
import { sizeOf } from './shrink.ts';
import type { Harm, Signature } from './signature.ts';
import { RANKS, byHarm, callsOf, containsCalls, explains, keyOf, newDamage } from './signature.ts';

/** One run gives at most this many findings. */
const FINDINGS_PER_RUN = 6;

interface Suspect extends FailedRun, Signature {
  readonly runNumber: number | null;
}

export interface TriageListener {
  /** Is called when the search has confirmed the last of `findings`. */
  onFinding(findings: readonly Finding[]): void;
  /** Is called for wrong data whose examination has to wait. */
  onSuspicion(finding: Finding): void;
}

/** A run with a schedule is easier to repeat than any without one. */
const byPromise = (a: Suspect, b: Suspect): number =>
  byHarm(a, b) ||
  Number(a.run.isConcurrent) - Number(b.run.isConcurrent) ||
  sizeOf(a.run) - sizeOf(b.run);

export class Triage {
  readonly findings: Finding[] = [];
  /** The findings that `RACE_ACCEPT` has selected. */
  readonly newlyAccepted: Finding[] = [];
  /** The smallest unexamined failure of each signature. */
  readonly suspects = new Map<string, Suspect>();
  /** The number of runs since a failure of a new kind. */
  quietRuns = 0;
  readonly #questions: Question[] = [];
  readonly #runner: Runner;
  readonly #examiner: Examiner;
  readonly #harmsToAccept: readonly Harm[];
  readonly #listener: TriageListener;

  constructor(
    runner: Runner,
    examiner: Examiner,
    harmsToAccept: readonly Harm[],
    listener: TriageListener,
  ) {
    this.#runner = runner;
    this.#examiner = examiner;
    this.#harmsToAccept = harmsToAccept;
    this.#listener = listener;
  }

  get hasFinding(): boolean {
    return this.findings.length > 0;
  }

  isKnown(signature: Signature): boolean {
    return explains(this.findings, signature);
  }

  readonly isKnownHang = (run: Run): boolean =>
    [...this.findings, ...this.suspects.values()].some(
      (known) => known.harm === 'hang' && containsCalls(known, callsOf(run)),
    );

  async record({ run, fault }: CheckedRun, runNumber: number | null): Promise<void> {
    const runner = this.#runner;
    this.quietRuns++;
    if (fault === null) {
      await this.#collectQuestions(run);
      return runner.addPassedRun(run);
    }
    if (run.hasLagged && (await runner.repeat(run.plan, fault.kind)) === null)
      return void runner.limits.reached.add('lag');
    const suspect = await this.#toSuspect({ run, fault }, runNumber);
    // The difference may still become ambiguous, once the results have varied.
    const isTentative = fault.isTentative === true && !hasMode(run.plan, 'data');
    if (!this.isKnown(suspect)) {
      if (isTentative || !this.#isUrgent(suspect)) await this.#hold(suspect);
      else if (!(await this.#examine(suspect))) return;
    }
    if (isTentative) runner.addPassedRun(run);
    else runner.evidence.addRun(run);
  }

  /** Examines the waiting failures. Once `isLate`, it leaves those that are no worse than a finding. */
  async examineSuspects(isLate: () => boolean): Promise<void> {
    for (const held of [...this.suspects.values()].sort(byPromise)) {
      if (!this.isKnown(held)) {
        if (isLate() && this.#worstRank <= RANKS[held.harm]) continue;
        const suspect = await this.#reassess(held);
        if (suspect !== null) await this.#examine(suspect);
      }
      this.suspects.delete(keyOf(held));
    }
  }

  /** The ambiguous differences, unless another run fails on their damage. */
  get questions(): Question[] {
    const known = [...this.findings, ...this.newlyAccepted];
    return this.#questions.filter(({ finding }) => newDamage(known, finding).length > 0);
  }

  get #worstRank(): number {
    return Math.min(...this.findings.map(({ harm }) => RANKS[harm]));
  }

  /** A search with a time limit ends soon anyway, and keeps its time for runs. */
  #isUrgent(suspect: Suspect): boolean {
    const rank = RANKS[suspect.harm];
    if (suspect.runNumber === null || rank < this.#worstRank) return true;
    const isNew = newDamage(this.findings, suspect).length > 0;
    return rank === this.#worstRank && isNew && !this.#examiner.isTimed;
  }

  async #toSuspect(failure: FailedRun, runNumber: number | null): Promise<Suspect> {
    const { harm, damage } = await this.#runner.assess(failure);
    return { ...failure, ...callsOf(failure.run), harm, damage, runNumber };
  }

  /** Returns null if the findings, or newly learned variations, account for a failure. */
  async #reassess({ run, runNumber }: Suspect): Promise<Suspect | null> {
    const fault = await this.#runner.check(run);
    if (fault === null) await this.#collectQuestions(run);
    const suspect = fault && (await this.#toSuspect({ run, fault }, runNumber));
    return suspect === null || this.isKnown(suspect) ? null : suspect;
  }

  async #collectQuestions(run: Run): Promise<void> {
    const runner = this.#runner;
    for (const [code, fault] of runner.judge.ambiguitiesOf(run)) {
      if (runner.isPremature({ run, fault })) continue;
      const known = [...this.findings, ...this.#questions.map(({ finding }) => finding)];
      if (newDamage(known, await runner.assess({ run, fault })).length === 0) continue;
      const samples = known.length > 0 ? LATER_SAMPLES : SAMPLES;
      const question = await confirmQuestion(runner, this.#examiner, { run, code, samples });
      if (question === null || newDamage(known, question.finding).length === 0) continue;
      this.#questions.push(question);
      runner.judge.noteQuestion(code, question.finding);
    }
  }

  async #hold(suspect: Suspect): Promise<void> {
    const held = this.suspects;
    const others = [...this.findings, ...held.values()];
    if (!explains(others, suspect)) this.quietRuns = 0;
    if (suspect.fault.kind === 'data' && newDamage(others, suspect).length > 0)
      this.#listener.onSuspicion(await this.#examiner.describe(suspect));
    const rival = held.get(keyOf(suspect));
    if (rival === undefined || byPromise(suspect, rival) < 0) held.set(keyOf(suspect), suspect);
  }

  /** Returns whether the failure was confirmed. */
  async #examine(suspect: Suspect, count = 1): Promise<boolean> {
    const { run, fault, runNumber } = suspect;
    const finding = await this.#examiner.examine({ run, fault }, runNumber === null, this.findings);
    if (finding === null) return false;
    this.quietRuns = 0;
    const isAccepted = this.#harmsToAccept.includes(finding.harm) && !finding.endsSearch;
    if (isAccepted) {
      this.newlyAccepted.push(finding);
      this.#runner.accepted.add(finding);
    } else {
      this.findings.push({ ...finding, runNumber });
      if (runNumber !== null) this.#listener.onFinding(this.findings);
    }
    // The run may have more damage than its shrunk form, or a milder harm behind the accepted one.
    const hasMore =
      isAccepted || (suspect.harm === 'data' && newDamage(this.findings, suspect).length > 0);
    const rest = hasMore && count < FINDINGS_PER_RUN ? await this.#reassess(suspect) : null;
    if (rest !== null) await this.#examine(rest, count + 1);
    return true;
  }
}
