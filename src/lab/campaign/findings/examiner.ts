// Handles the cases of a campaign that did not pass: it announces them, turns failures into findings,
// decides suspected stalls, and records the cases without a verdict.

import type { GeneratedCase, Generator } from '../../generate/generate.ts';
import { generateCase, scenarioFrom } from '../../generate/generate.ts';
import { isUnfinished } from '../../run/watch.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { Announcer } from './announce.ts';
import type { BatchResult, CheckedRun, FailingCase, UndecidedCase } from '../execution/batch.ts';
import type { PendingBatch } from '../execution/batch-queue.ts';
import type { Deadline } from '../execution/deadline.ts';
import type { Finding } from './finding.ts';
import { examineFailure, isReported } from './finding.ts';
import type { StartedHosts } from '../execution/hosts.ts';
import type { ProgressReporter } from '../reporter.ts';
import type { CampaignRequest } from '../request.ts';
import { isSuspect, Suspicions } from './suspicion.ts';
import type { Tally } from '../statistics/tally.ts';
import { recordUnknownCase, UNKNOWNS_MAX } from './unknown.ts';

export const hasEnoughFindings = ({ findingsMax }: CampaignRequest, { findings }: Tally): boolean =>
  findings.size >= (findingsMax ?? Infinity);

export const isUnfinishedCase = ({ judged }: UndecidedCase): boolean =>
  judged !== null && isUnfinished(judged.outcome);

export interface ExaminerContext {
  readonly request: CampaignRequest;
  readonly hosts: StartedHosts;
  readonly generator: Generator;
  readonly tally: Tally;
  readonly deadline: Deadline;
  readonly reporter: ProgressReporter;
}

export class Examiner {
  readonly announcer: Announcer;
  readonly #context: ExaminerContext;
  readonly #suspicions: Suspicions;
  /** The plans of the current batch, by case number. */
  #plans = new Map<number, NonNullable<PendingBatch['plans']>[number] | undefined>();

  constructor(context: ExaminerContext) {
    const { request, hosts, tally, deadline } = context;
    this.#context = context;
    this.announcer = new Announcer(request, tally);
    this.#suspicions = new Suspicions({
      running: hosts.running,
      guarantees: request.guarantees,
      statesMax: request.statesMax,
      signal: deadline.signal,
      isKnown: (signature) =>
        hasEnoughFindings(request, tally) || isReported(tally.findings.values(), signature),
      examine: request.shrink === false ? null : (index, guess) => this.#examineGuess(index, guess),
    });
  }

  #regenerate(index: number): GeneratedCase {
    const { generator, request } = this.#context;
    return generateCase(generator, request.seed, index, this.#plans.get(index));
  }

  #scenarioOf(index: number): Scenario {
    return scenarioFrom(this.#regenerate(index), { seed: this.#context.request.seed, case: index });
  }

  /** Announces the failures of a batch, and returns it with the verdicts of its suspected stalls. */
  async open({ cases, plans }: PendingBatch, batch: BatchResult): Promise<BatchResult> {
    this.#plans = new Map(cases.map((index, nth) => [index, (batch.plans ?? plans)?.[nth]]));
    // Examining one failure can take minutes, so the others do not wait for it.
    for (const failing of batch.failing) this.#announce(failing);
    const { reporter } = this.#context;
    let result = batch;
    for (const suspect of batch.undecided.filter(isSuspect)) {
      const scenario = this.#scenarioOf(suspect.case);
      this.announcer.suspicion(suspect.case, suspect.judgement.explanation, scenario);
      reporter.onWait(suspect.case, 'may have stalled, which further runs are deciding');
      result = await this.#suspicions.decide(result, suspect, scenario);
      reporter.onWait(suspect.case, null);
    }
    for (const failing of result.failing.slice(batch.failing.length)) this.#announce(failing);
    this.announcer.settle(cases, [...result.failing, ...result.undecided, ...result.sum.broken]);
    return result;
  }

  #announce(failing: FailingCase): void {
    if (!isReported(this.#context.tally.findings.values(), failing.signature))
      this.announcer.failure(failing, this.#scenarioOf(failing.case));
  }

  /** Examines the failures and the undecided cases of the batch that `open` has returned. */
  async finish({ failing, undecided }: BatchResult): Promise<void> {
    const { request, hosts, tally } = this.#context;
    for (const failingCase of failing)
      if (!isReported(tally.findings.values(), failingCase.signature))
        await this.#examine(failingCase, false);
    for (const each of undecided) {
      if (tally.unknowns.size >= UNKNOWNS_MAX && !isUnfinishedCase(each)) continue;
      const scenario = this.#scenarioOf(each.case);
      const unknown = await recordUnknownCase({ ...request, ...each, scenario, sim: hosts.sim });
      tally.unknowns.set(unknown.case, unknown);
      request.onUnknown(unknown);
    }
  }

  async #examineGuess(index: number, judged: CheckedRun): Promise<Finding | null> {
    const signature = judged.judgement.signature as string;
    const findings = await this.#examine({ case: index, signature, judged }, true);
    return (
      findings.find((each) => (each.originalSignature ?? each.signature) === signature) ?? null
    );
  }

  /** Turns a failing case into findings, unless the campaign has reached `findingsMax`. */
  async #examine(failing: FailingCase, isSuspected: boolean): Promise<readonly Finding[]> {
    const { request, hosts, generator, tally, deadline, reporter } = this.#context;
    const { system, host, seed, guarantees, statesMax, findingsMax, shrink = true } = request;
    const { case: index, signature, judged } = failing;
    const generatedCase = this.#regenerate(index);
    const scenario = scenarioFrom(generatedCase, { seed, case: index });
    if (hasEnoughFindings(request, tally)) {
      tally.others.set(signature, { signature, case: index, scenario });
      return [];
    }
    const { findings, others } = await examineFailure({
      ...hosts,
      running: reporter.between(hosts.running),
      sim: reporter.between(hosts.sim),
      ...{ system, host, signature, guarantees, statesMax, judged, isSuspected, shrink },
      signal: deadline.signal,
      endMs: deadline.endMs,
      secondsMax: request.examineSeconds ?? request.secondsMax,
      firstCase: index,
      scenario,
      generatedCase,
      otherCase(nth) {
        const { interpret, draft } = generateCase(generator, seed, index + 1 + nth);
        return interpret(draft);
      },
      findingsMax: (findingsMax ?? Infinity) - tally.findings.size,
      known: tally.findings,
      hostErrors: tally.sum.broken,
      onConfirmed: ({ record }) =>
        request.onFailure?.(index, record.judgement.explanation, record, scenario),
      onPhase: (phase) => reporter.report(phase),
    });
    reporter.enter('running');
    for (const finding of findings) {
      tally.findings.set(finding.signature, finding);
      request.onFinding(finding);
    }
    for (const other of others) tally.others.set(other.signature, other);
    return findings;
  }
}
