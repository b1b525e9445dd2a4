// Checks the rules of a definition after all faults have ended. A rule may fail while the system catches
// up, and a late retry may break a rule that holds, so each verdict needs the full wait.

import { operationsOf } from 'linlab/porcupine';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import { producersOf } from '../../../lab/run/references.ts';
import type { SettlingHost } from '../../eventual/final-wait.ts';
import { ADDED_WRITES_MAX, FinalWait } from '../../eventual/final-wait.ts';
import { runProbes, hasTimedOut } from '../../shared/probes.ts';
import { ClientLink } from '../client-link.ts';
import type { CompletedOperation } from '../definition.ts';
import { AwaitCheck } from './await-check.ts';
import type { Control } from './control.ts';
import { performControl } from './control.ts';
import type { Rule, RuleTarget } from './evaluate.ts';
import { completedOperations, evaluateRule } from './evaluate.ts';
import type { NamedResult, RulesOutcome } from './verdict.ts';
import { describeError, describeFailure, judgeFailures } from './verdict.ts';
import { judgeUndefined } from '../../shared/missing-verdict.ts';
import type { ProbeFailure } from '../../shared/probes.ts';

/** Numbers the `fresh()` values of added operations, apart from those of scenarios and other probes. */
const FIRST_VALUE = 85_000;

/** The usual wait allows for a backlog of this many operations. A longer one prolongs it. */
const BACKLOG_USUAL = 10;

/** The shortest pause before a further call of rules that have held for the whole wait. */
const RECHECK_MS = 100;

/**
 * The results that count as progress. Errors are common while connections recover, so they are watched
 * only once they have outlasted a wait. Messages that never stop changing are ignored in the end.
 */
type Watched = 'violations' | 'failures' | 'statuses';

export class RulePhase {
  /** The last added write, if it timed out and no write was acknowledged. */
  failedWrite: ProbeFailure | null = null;
  #retries = 0;
  /** The verdict if the run ends now. It is empty if all rules hold. */
  #outcome: RulesOutcome = { undecided: 'the run ended before the rules were checked' };
  readonly #wait: FinalWait;
  readonly #target: RuleTarget;
  readonly #host: SettlingHost;
  readonly #control: Control | undefined;
  readonly #rules: readonly Rule[];
  /** The rules that failed in the latest round, each with the start of its unbroken failure. */
  readonly #failing = new Map<string, { readonly status: string; readonly sinceMs: number }>();
  /** The rules that returned `undefined` at the end of a wait. Earlier, the system may have been behind. */
  readonly #silent = new Set<Rule>();
  /** The time at which a rule last began to hold after an error. */
  #recoveredMs = -Infinity;

  constructor(target: RuleTarget, host: SettlingHost, control?: Control) {
    this.#target = target;
    this.#host = host;
    this.#control = control;
    this.#wait = new FinalWait(host, target.definition.settleMs);
    this.#rules = Object.entries(target.definition.rules ?? {})
      .filter(([name]) => name === (control?.rule ?? name))
      .map(([name, check]) => ({ name, check, awaits: new AwaitCheck(host) }));
  }

  get outcome(): RulesOutcome & Pick<RunOutcome, 'mayCatchUp'> {
    const silent = [...this.#silent].map(({ name, check }) => [name, check] as const);
    return {
      ...judgeUndefined('rule', silent),
      ...this.#outcome,
      ...this.#wait.outcome,
    };
  }

  async run(): Promise<void> {
    this.failedWrite = null;
    // Noise could make every retry time out.
    this.#target.cluster.network.endNoise?.();
    if (this.#control) return void (this.#outcome = (await this.#runControl(this.#control)) ?? {});
    // The rules come first, because another operation could repair the damage from a failed one.
    const problem = await this.#settle();
    this.#outcome = problem ?? (this.#hasEvidence() ? null : await this.#addEvidence()) ?? {};
  }

  async #runControl(control: Control): Promise<RulesOutcome | null> {
    const { cluster } = this.#target;
    const operations = await performControl(this.#host.driver, control);
    const problem = await this.#settle(operations);
    if (problem !== null || control.resets.length === 0) return problem;
    // Only the rule's own connections break, and only when it uses them.
    for (const index of control.resets) {
      const reset = { direction: 'in', connections: 'reset', most: 1 } as const;
      const link = new ClientLink(reset, cluster.nodeAt(index).address, false);
      const end = cluster.network.disturbClients(link);
      await this.#evaluate(operations, false);
      end();
    }
    return this.#settle(operations);
  }

  #hasEvidence(): boolean {
    const { operations } = this.#target.definition;
    return operationsOf(this.#host.driver.history).some(
      (call) => call.return !== null && !operations.isReadOnly(call.input),
    );
  }

  /** Most rules hold trivially if every operation failed, so this checks them again after another one. */
  async #addEvidence(): Promise<RulesOutcome | null> {
    const { operations } = this.#target.definition;
    const { driver } = this.#host;
    const writes = Array.from({ length: 10 * ADDED_WRITES_MAX }, () => operations.kinds)
      .flat()
      .map((kind, nth) => operations.draw(kind, nth, FIRST_VALUE + nth))
      .filter((write) => !operations.isReadOnly(write) && producersOf(write).length === 0);
    let failure: ProbeFailure | null = null;
    for (const write of writes.slice(0, ADDED_WRITES_MAX)) {
      failure = await runProbes(driver, [() => write], {
        nodes: 1,
        shouldRetry: () => false,
      });
      if (failure === null) return this.#settle();
    }
    if (failure !== null && hasTimedOut(failure)) {
      const { kind } = failure.operation;
      this.failedWrite = {
        ...failure,
        retry: () => operations.draw(kind, 0, FIRST_VALUE - ++this.#retries),
      };
    }
    const note = failure?.note ?? 'the definition has only reads';
    return { undecided: `the rules saw no acknowledged write: ${note}` };
  }

  async #evaluate(
    operations: readonly CompletedOperation[],
    isDecisive: boolean,
  ): Promise<NamedResult[]> {
    const results: NamedResult[] = [];
    for (const rule of this.#rules) {
      rule.awaits.isDecisive = isDecisive;
      const result = await evaluateRule(this.#target, rule, operations);
      const { name } = rule;
      const { mistake: message, abandonedPromise } = rule.awaits;
      results.push(
        message ? { name, status: 'mistake', message } : { name, abandonedPromise, ...result },
      );
    }
    return results;
  }

  /** Tells the wait whether a round shows a change. Returns the failures that are watched. */
  #record(startMs: number, results: readonly NamedResult[], watched: Watched): NamedResult[] {
    const nowMs = this.#host.nowMs();
    // A periodic job may pass through the same state again, so only an unbroken failure counts.
    let hasRelapsed = false;
    for (const { name, status } of results) {
      const before = this.#failing.get(name);
      if (status === 'holds') {
        if (before?.status === 'error') this.#recoveredMs = nowMs;
        this.#failing.delete(name);
        continue;
      }
      hasRelapsed ||= watched === 'violations' ? status !== before?.status : before === undefined;
      this.#failing.set(name, { status, sinceMs: before?.sinceMs ?? nowMs });
    }
    const wrong = results.filter(
      ({ status }) => status === 'violated' || (status === 'error' && watched !== 'violations'),
    );
    const texts = wrong.map(({ name, message }) => [name, watched !== 'statuses' && message]);
    this.#wait.record(startMs, texts, hasRelapsed);
    return wrong;
  }

  /** Evaluates the rules until their results have stopped changing. Returns null if all of them hold. */
  async #settle(
    operations = completedOperations(this.#host.driver.history),
    watched: Watched = 'violations',
  ): Promise<RulesOutcome | null> {
    const wait = this.#wait;
    const { nowMs, leftMs, findObstacle, sleep } = this.#host;
    const backlog = this.#backlogOf(operations, watched);
    let neededMs = Infinity;
    let suspicion = '';
    wait.start(operations.length);
    while (wait.maySettle) {
      const startMs = nowMs();
      const results = await this.#evaluate(operations, wait.isOver(neededMs));
      const obstacle = findObstacle();
      if (obstacle !== null) return { undecided: obstacle };
      const mistake = results.find(({ status }) => status === 'mistake');
      if (mistake !== undefined) return { undecided: describeError(mistake) };
      const wrong = this.#record(startMs, results, watched);
      const failure = wrong[0] ?? results.find(({ status }) => status === 'error');
      suspicion = failure ? describeFailure(failure) : suspicion;
      neededMs = wrong.length > 0 ? wait.wrongMs(backlog.usual) : wait.fullMs();
      this.#outcome = { undecided: wait.describeStop(neededMs, failure && suspicion) };
      const isOver = wait.quietMs >= neededMs;
      if (wrong.length > 0) {
        if (isOver && !wait.prolong(backlog.whole))
          return this.#judge(wrong, neededMs, watched !== 'statuses');
        neededMs = wait.wrongMs(backlog.usual);
        // This verdict stands if the step limit ends a wait that a timer or a new message has prolonged.
        const overdue = wrong.filter(
          ({ name }) =>
            wait.quietMs >= wait.fullMs(backlog.usual) ||
            startMs >= (this.#failing.get(name)?.sinceMs ?? startMs) + wait.fullMs(backlog.whole),
        );
        if (overdue.length > 0)
          this.#outcome = this.#judge(overdue, wait.fullMs(backlog.usual), false);
      } else if (isOver && failure !== undefined) {
        if (!wait.retriesError(neededMs)) return this.#settle(operations, 'failures');
      } else if (isOver) {
        // An error may have meant that the system was still behind.
        const restMs = Math.ceil(this.#recoveredMs + neededMs - startMs);
        if (restMs <= 0 && !this.#rules.some(({ awaits }) => awaits.isOpen))
          return this.#pass(results);
        await sleep(Math.min(Math.max(RECHECK_MS, restMs), leftMs()));
      }
      await (wrong.length > 0
        ? wait.pauseForBacklog(neededMs, backlog.whole)
        : sleep(wait.pauseMs(neededMs)));
    }
    if (watched !== 'statuses') return this.#settle(operations, 'statuses');
    return {
      undecided: `the rules kept changing between holding and failing. The suspicion: ${suspicion}`,
    };
  }

  #pass(results: readonly NamedResult[]): null {
    for (const [index, rule] of this.#rules.entries())
      if (results[index]?.isUndefined && !this.#control) this.#silent.add(rule);
    return null;
  }

  /** A message shows no progress while a worker processes the other operations one at a time. */
  #backlogOf(
    operations: readonly CompletedOperation[],
    watched: Watched,
  ): Record<'usual' | 'whole', number> {
    const { isReadOnly } = this.#target.definition.operations;
    const writes = operations.filter(
      ({ kind, args, status }) => status !== 'failed' && !isReadOnly({ ...args, kind }),
    );
    // A message that changes all the time may be counting the many jobs of one operation.
    const jobs = watched === 'statuses' ? Infinity : operations.length;
    const usual = Math.min(BACKLOG_USUAL, jobs || 1);
    return { usual, whole: Math.max(usual, writes.length) };
  }

  #judge(failures: readonly NamedResult[], waitMs: number, isQuiet: boolean): RulesOutcome {
    const { history } = this.#host.driver;
    const state = isQuiet ? undefined : 'it kept failing';
    return judgeFailures(
      failures,
      (sentence) => this.#wait.judge(sentence, waitMs, state),
      history,
    );
  }
}
