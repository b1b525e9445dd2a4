// Finds the calls in which a replaced rule changes behavior, by evaluating the reference rule
// alongside it. Rules are pure functions, so the extra call does not affect the run.

import type { ProtocolRules } from '../protocol-rules.ts';
import type { RuleDifference } from '../observed-run.ts';

type ResultListener = (rule: string, result: unknown, other: unknown) => void;

/**
 * Wraps `rules` so that each call also evaluates the reference rule of the same name and reports
 * both results.
 */
function wrapRules<Record extends object>(
  rules: Record,
  referenceRules: Record,
  onResults: ResultListener,
): Record {
  return new Proxy(rules, {
    get(target, name, receiver) {
      const rule: unknown = Reflect.get(target, name, receiver);
      const referenceRule: unknown = Reflect.get(referenceRules, name);
      if (
        typeof rule !== 'function' ||
        typeof referenceRule !== 'function' ||
        rule === referenceRule
      )
        return rule;
      return (...args: unknown[]): unknown => {
        const referenceResult: unknown = Reflect.apply(referenceRule, referenceRules, args);
        const result: unknown = Reflect.apply(rule, target, args);
        onResults(String(name), result, referenceResult);
        return result;
      };
    },
  });
}

/**
 * Wraps `code` so that `onDifference` is called whenever a rule's result differs from that of
 * `reference`.
 */
export function withRuleComparison(
  code: ProtocolRules,
  reference: ProtocolRules,
  onDifference: (difference: RuleDifference) => void,
): ProtocolRules {
  const onResults: ResultListener = (rule, result, other) => {
    if (JSON.stringify(result) === JSON.stringify(other)) return;
    onDifference({ rule, answer: result, other });
  };
  return {
    rules: wrapRules(code.rules, reference.rules, onResults),
    sessionRules: wrapRules(code.sessionRules, reference.sessionRules, onResults),
  };
}
