// Turns the rules that have failed for a whole wait into the outcome of a run.

import { operationsOf } from 'linlab/porcupine';
import { RULE_PREFIX } from '../../../lab/run/custom-violation.ts';
import type { CustomViolation } from '../../../lab/run/custom-violation.ts';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import type { FinalWait } from '../../eventual/final-wait.ts';
import type { ClientEvent } from '../../shared/clients.ts';
import type { RuleResult } from './evaluate.ts';

export type RulesOutcome = Pick<RunOutcome, 'complaint' | 'suspicions' | 'undecided'>;
export interface NamedResult extends RuleResult {
  readonly name: string;
  /** Describes a promise that the rule abandoned when it failed. */
  readonly abandonedPromise?: string | null;
}

const describeCause = ({ message, place }: NamedResult): string =>
  place === undefined ? message : `${message} (at ${place})`;

const describeViolation = (result: NamedResult): string =>
  `The rule "${result.name}" is violated: ${describeCause(result).replace(/(?<![.!?])$/, '.')}`;

export const describeError = (result: NamedResult): string =>
  `the rule "${result.name}" could not be evaluated: ${describeCause(result)}`;

export const describeFailure = (result: NamedResult): string =>
  result.status === 'violated' ? describeViolation(result) : describeError(result);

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

/** A failed assertion is a violation by itself, unless it may have been given a promise. */
export function judgeFailures(
  failures: readonly NamedResult[],
  judge: (sentence: string) => ReturnType<FinalWait['judge']>,
  history: readonly ClientEvent[],
): RulesOutcome {
  const certain = failures.find(
    ({ status, abandonedPromise }) => status === 'violated' && !abandonedPromise,
  );
  const first = certain ?? (failures[0] as NamedResult);
  const { isViolation, explanation } = judge(describeViolation(first));
  if (!isViolation) return { undecided: explanation };
  const toViolation = (failure: NamedResult): CustomViolation => ({
    anomaly: RULE_PREFIX + failure.name,
    sentence: judge(describeViolation(failure)).explanation,
    core: operationsNamedIn(failure.message, history),
  });
  if (certain) return { complaint: toViolation(certain) };
  const undecided =
    describeError(first) + (first.abandonedPromise ? `. Also, ${first.abandonedPromise}` : '');
  return { undecided, suspicions: failures.map(toViolation) };
}
