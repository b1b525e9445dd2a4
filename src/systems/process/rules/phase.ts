// Checks the rules of a definition after all faults have ended. A rule may fail while the system catches
// up, and a late retry may break a rule that holds, so each verdict needs the full wait.

import { operationsOf } from 'linlab/porcupine';
import { RULE_PREFIX } from '../../../lab/run/custom-violation.ts';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import { producersOf } from '../../../lab/run/references.ts';
import type { SettlingHost } from '../../eventual/final-wait.ts';
import { ADDED_WRITES_MAX, FinalWait } from '../../eventual/final-wait.ts';
import type { ClientEvent } from '../../shared/clients.ts';
import { runProbes } from '../../shared/probes.ts';
import { sleep } from '../timeouts.ts';
import type { RuleResult, RuleTarget } from './evaluate.ts';
import { completedOperations, evaluateRule } from './evaluate.ts';

/** Numbers the `fresh()` values of added operations, apart from those of scenarios and other probes. */
const FIRST_VALUE = 85_000;

/** The most multiples of a configured `settleMs` that a violated rule gets to recover. */
const BACKLOG_MAX = 10;

type RulesOutcome = Pick<RunOutcome, 'complaint' | 'undecided'>;
type NamedResult = RuleResult & { readonly name: string };

const describeViolation = ({ name, message }: NamedResult): string =>
  `The rule "${name}" is violated: ${message}${/[.!?]$/.test(message) ? '' : '.'}`;

const describeError = ({ name, message }: NamedResult): string =>
  `the rule "${name}" could not be evaluated: ${message}`;

const wordsOf = (text: string): string => ` ${text.replace(/[^\p{L}\p{N}]+/gu, ' ').trim()} `;

/** Selects the operations to highlight: those with a string that the message mentions, or else all. */
function operationsNamedIn(message: string, history: readonly ClientEvent[]): number[] {
  const isNamed = (value: unknown): boolean =>
    typeof value === 'string'
      ? message.includes(value) && wordsOf(message).includes(wordsOf(value))
      : Object.values(value ?? {}).some(isNamed);
  const operations = operationsOf(history);
  const named = operations.flatMap((operation, id) =>
    isNamed({ ...operation, input: { ...operation.input, kind: null } }) ? [id] : [],
  );
  return named.length > 0 ? named : [...operations.keys()];
}

export class RulePhase {
  /** The verdict if the run ends now. It is empty if all rules hold. */
  outcome: RulesOutcome = { undecided: 'the run ended before the rules were checked' };
  readonly #target: RuleTarget;
  readonly #host: SettlingHost;
  readonly #wait: FinalWait;

  constructor(target: RuleTarget, host: SettlingHost) {
    [this.#target, this.#host] = [target, host];
    this.#wait = new FinalWait(host, target.definition.settleMs);
  }

  async run(): Promise<void> {
    // Noise could make every retry time out.
    this.#target.cluster.network.endNoise?.();
    // The rules come first, because another operation could repair the damage from a failed one.
    const problem = await this.#settle();
    this.outcome = problem ?? (this.#hasEvidence() ? null : await this.#addEvidence()) ?? {};
  }

  #hasEvidence(): boolean {
    const { operations } = this.#target.definition;
    return operationsOf(this.#host.driver.history).some(
      (call) => call.return !== null && !operations.isReadOnly(call.input),
    );
  }

  /** Most rules hold trivially if every operation failed, so this checks them again after another one. */
  async #addEvidence(): Promise<RulesOutcome | null> {
    const [{ operations }, { driver }] = [this.#target.definition, this.#host];
    const writes = Array.from({ length: 10 * ADDED_WRITES_MAX }, () => operations.kinds)
      .flat()
      .map((kind, nth) => operations.draw(kind, nth, FIRST_VALUE + nth))
      .filter((write) => !operations.isReadOnly(write) && producersOf(write).length === 0);
    let note = 'the definition has only reads';
    for (const write of writes.slice(0, ADDED_WRITES_MAX)) {
      const failure = await runProbes(driver, [() => write], {
        nodes: 1,
        shouldRetry: () => false,
      });
      if (failure === null) return this.#settle();
      note = failure.note;
    }
    return { undecided: `the rules saw no acknowledged write: ${note}` };
  }

  /** Evaluates the rules until their results have stopped changing. Returns null if all of them hold. */
  async #settle(): Promise<RulesOutcome | null> {
    const [wait, { driver, nowMs, findObstacle }] = [this.#wait, this.#host];
    const { rules = {} } = this.#target.definition;
    const operations = completedOperations(driver.history);
    let previous: NamedResult[] = [];
    let suspicion: string | undefined;
    // A message shows no progress while a worker processes the other operations one at a time.
    const backlog = Math.min(BACKLOG_MAX, operations.length || 1);
    wait.start(operations.length);
    while (wait.maySettle) {
      const [startMs, results] = [nowMs(), [] as NamedResult[]];
      for (const [name, rule] of Object.entries(rules))
        results.push({ name, ...(await evaluateRule(this.#target, rule, operations)) });
      const obstacle = findObstacle();
      if (obstacle !== null) return { undecided: obstacle };
      const violations = results.filter(({ status }) => status === 'violated');
      const error = results.find(({ status }) => status === 'error');
      // A periodic job may pass through the same state again, so only an unbroken failure counts.
      const hasRelapsed = results.some(
        ({ status }, index) => status !== 'holds' && status !== previous[index]?.status,
      );
      previous = results;
      wait.record(startMs, violations, hasRelapsed);
      const [violation] = violations;
      const neededMs = wait.fullMs(violation === undefined ? 1 : backlog);
      if (wait.quietMs >= neededMs) {
        if (violation !== undefined) return this.#judge(violation, neededMs);
        if (error === undefined) return null;
        if (!wait.retriesError(neededMs)) return { undecided: describeError(error) };
      }
      const current = violation ? describeViolation(violation) : error && describeError(error);
      suspicion = current ?? suspicion;
      this.outcome = { undecided: wait.describeStop(neededMs, current) };
      await sleep(wait.pauseMs(neededMs));
    }
    return {
      undecided: `the results of the rules never stopped changing. Remove timestamps and counters from their messages. The suspicion: ${String(suspicion)}`,
    };
  }

  #judge(violation: NamedResult, waitMs: number): RulesOutcome {
    const { isViolation, explanation } = this.#wait.judge(describeViolation(violation), waitMs);
    if (!isViolation) return { undecided: explanation };
    const core = operationsNamedIn(violation.message, this.#host.driver.history);
    return { complaint: { anomaly: RULE_PREFIX + violation.name, sentence: explanation, core } };
  }
}
