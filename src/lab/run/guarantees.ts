// Checks a history against linearizability, sequential consistency and the session guarantees.

import type { KvInput, KvOutput, Operation } from 'linlab/porcupine';
import type { SessionGuarantee } from 'linlab/porcupine/internal';
import {
  checkOperations,
  checkSequential,
  checkSessionGuarantees,
  kvModel,
  operationsOf,
} from 'linlab/porcupine';
import { SESSION_GUARANTEES } from 'linlab/porcupine/internal';
import type { RunOutcome } from './outcome.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { AnyModel } from './operations.ts';
import { locateProcess } from '../scenario/size.ts';
import { isEventual } from '../scenario/guarantee.ts';
import type { RecordedOperation } from './outcome.ts';

/** The result of checking a history against one consistency guarantee. */
export interface GuaranteeResult {
  readonly guarantee: Guarantee;
  readonly verdict: 'holds' | 'violation' | 'unknown';
  /** A human-readable reason for the verdict. */
  readonly explanation: string;
  /** The indices in `operationsOf(history)` of the conflicting operations. */
  readonly core: readonly number[];
}

/** Maps a process ID in a history to its client session. */
export type SessionMapping = (process: number) => string | number;

type KvHistory = RunOutcome['history'];

/**
 * Process IDs from this value up do not belong to the scenario's clients. They are used for
 * administrative requests and for the reads that linlab adds at the end of a run.
 */
const FIRST_NON_CLIENT_PROCESS = 99_998;

/**
 * Returns a scenario's mapping from processes to sessions. All processes of one client share a
 * session, unless it is a `oneShot` client.
 */
export function sessionMapping({ clients }: Pick<Scenario, 'clients'>): SessionMapping {
  return (process) => {
    const owner = process < FIRST_NON_CLIENT_PROCESS ? locateProcess(clients, process) : null;
    return owner === null || clients[owner.client]?.oneShot
      ? `process ${String(process)}`
      : owner.client;
  };
}

/**
 * The checker's default state budget per guarantee. Limiting states instead of time keeps verdicts
 * reproducible.
 */
export const GUARANTEE_STATES_MAX = 500_000;

interface CheckInput {
  readonly history: KvHistory;
  readonly operations: readonly RecordedOperation[];
  readonly sessionOf: SessionMapping;
  readonly statesMax: number;
  readonly model: AnyModel;
}

type CheckOutput = Omit<GuaranteeResult, 'guarantee'>;

const SEQUENTIAL_EXPLANATION =
  "a total order of the operations is consistent with every client's order and results";

/**
 * The explanation for a guarantee that cannot be checked with a custom model. The check must know
 * which write each read observed, which requires the key-value model.
 */
const UNSUPPORTED_MODEL_EXPLANATION =
  'session guarantees can be checked only with the key-value model';

const NEEDS_SERVER =
  'it is checked only while a system with `node` or `command` runs. Use linlab run or linlab replay, or porcupine-ts --eventual for a recorded history';

function holds(explanation: string): CheckOutput {
  return { verdict: 'holds', explanation, core: [] };
}

function checkLinearizability({ operations, statesMax, model }: CheckInput): CheckOutput {
  const result = checkOperations(model, operations, { maxStates: statesMax });
  switch (result.verdict) {
    case 'linearizable':
      return holds('every operation took effect atomically between its call and its return');
    case 'violation':
      return {
        verdict: 'violation',
        explanation: 'no order of the operations that respects real time explains all results',
        core: [],
      };
    case 'unknown': {
      const explanation = `the checker stopped after ${result.states.toLocaleString('en')} states (${result.cause})`;
      return { verdict: 'unknown', explanation, core: [] };
    }
  }
}

function checkSequentialConsistency({
  operations,
  sessionOf,
  statesMax,
  model,
}: CheckInput): CheckOutput {
  const result = checkSequential(model, operations, { maxStates: statesMax, sessionOf });
  switch (result.verdict) {
    case 'holds':
      return holds(SEQUENTIAL_EXPLANATION);
    case 'unknown':
      return { verdict: 'unknown', explanation: result.reason, core: [] };
    case 'violation': {
      const { partition, core } = result;
      const partitionSuffix = partition === null ? '' : ` on ${JSON.stringify(partition)}`;
      const explanation = `no order of the operations${partitionSuffix} that respects each client's order explains all results`;
      return { verdict: 'violation', explanation, core };
    }
  }
}

function checkSessions(
  { history, operations, sessionOf, statesMax, model }: CheckInput,
  guarantees: readonly SessionGuarantee[],
): CheckOutput {
  if (model !== kvModel)
    return { verdict: 'unknown', explanation: UNSUPPORTED_MODEL_EXPLANATION, core: [] };
  const formatTime = (event: number): string => `${String(history[event]?.time ?? event)} ms`;
  const options = { maxStates: statesMax, sessionOf, guarantees, formatTime };
  // Session guarantees apply only to key-value systems.
  const result = checkSessionGuarantees(
    operations as readonly Operation<KvInput, KvOutput>[],
    options,
  );
  switch (result.verdict) {
    case 'holds':
      return holds("an order of the writes is consistent with every client's reads");
    case 'unknown':
      return { verdict: 'unknown', explanation: result.reason, core: [] };
    case 'violation':
      return {
        verdict: 'violation',
        explanation: result.sentences.join(' '),
        core: result.conflict,
      };
  }
}

/**
 * Checks guarantees on one history and caches the results. Cheap checks run first, and a check is
 * skipped if another result implies its verdict.
 */
class GuaranteeChecker {
  readonly #input: CheckInput;
  readonly #cache = new Map<Guarantee, CheckOutput>();

  constructor(input: CheckInput, known: readonly GuaranteeResult[]) {
    this.#input = input;
    for (const { guarantee, ...result } of known) this.#cache.set(guarantee, result);
  }

  check(guarantee: Guarantee): CheckOutput {
    const result = this.#cache.get(guarantee) ?? this.#compute(guarantee);
    this.#cache.set(guarantee, result);
    return result;
  }

  #compute(guarantee: Guarantee): CheckOutput {
    if (guarantee === 'linearizable') return checkLinearizability(this.#input);
    if (isEventual(guarantee)) return { verdict: 'unknown', explanation: NEEDS_SERVER, core: [] };
    const linearizability = this.check('linearizable');
    if (linearizability.verdict === 'holds') return linearizability;
    switch (guarantee) {
      case 'sequential':
        return this.#checkSequential();
      case 'session':
        return this.#resolveUnknown(checkSessions(this.#input, SESSION_GUARANTEES));
      case 'writes-follow-reads':
      case 'monotonic-writes':
      case 'monotonic-reads':
      case 'read-your-writes':
        return this.#resolveUnknown(checkSessions(this.#input, [guarantee]));
    }
  }

  /**
   * Checks sequential consistency. Session guarantees are tried first, because their violations are
   * faster to find and more informative.
   */
  #checkSequential(): CheckOutput {
    const sessionResult = checkSessions(this.#input, SESSION_GUARANTEES);
    return sessionResult.verdict === 'violation'
      ? sessionResult
      : checkSequentialConsistency(this.#input);
  }

  /**
   * Changes a session guarantee's verdict from `unknown` to `holds` if the history is sequentially
   * consistent. Sequential consistency implies every session guarantee, even if written values are
   * not unique.
   */
  #resolveUnknown(result: CheckOutput): CheckOutput {
    if (result.verdict !== 'unknown') return result;
    return this.check('sequential').verdict === 'holds' ? holds(SEQUENTIAL_EXPLANATION) : result;
  }
}

/**
 * Checks a history against each guarantee and returns the results in the same order. The check is
 * deterministic.
 *
 * @param statesMax The checker's state budget per guarantee. Default: `500000`.
 * @param known Results that are already available and need not be recomputed. Default: none.
 * @param model The sequential model. Default: the key-value model.
 */
export function checkGuarantees(
  history: KvHistory,
  guarantees: readonly Guarantee[],
  sessionOf: SessionMapping,
  statesMax = GUARANTEE_STATES_MAX,
  known: readonly GuaranteeResult[] = [],
  model: AnyModel = kvModel,
): GuaranteeResult[] {
  const operations = operationsOf(history);
  const checker = new GuaranteeChecker({ history, operations, sessionOf, statesMax, model }, known);
  return guarantees.map((guarantee) => ({ guarantee, ...checker.check(guarantee) }));
}
