// Formats the results of a mutated rule and the correct rule for side-by-side comparison.

import { pluralize } from '../../../base/numbers.ts';
import type { RuleDifference } from '../../testing/observed-run.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { formatBallot } from '../../protocol/ballot.ts';
import type { Command } from '../../protocol/command.ts';
import { voterName } from '../narrative/names.ts';
import type { RuleDifferenceView } from '../../../report/view/step-log.ts';
import { escapeInvisible } from '../../../report/view/format.ts';
import { showCommand } from './format.ts';

const COMMANDS = ['noop', 'register', 'request', 'configure'];

function isCommand(result: object): result is Command {
  return 'kind' in result && COMMANDS.includes(String(result.kind));
}

function isBallot(result: object): result is Ballot {
  return 'round' in result && 'replica' in result;
}

/** Returns a short description of a rule's result. */
export function formatRuleResult(result: unknown): string {
  if (typeof result === 'boolean') return result ? 'yes' : 'no';
  if (typeof result === 'number') return String(Math.round(result * 10) / 10);
  if (typeof result === 'string') return escapeInvisible(result);
  if (Array.isArray(result))
    return result.length === 0 ? 'nothing' : pluralize(result.length, 'entry', 'entries');
  if (typeof result !== 'object' || result === null) return 'nothing';
  if (isCommand(result)) return showCommand(result);
  if ('client' in result && 'request' in result) {
    return `request c${String(result.client)}/${String(result.request)}`;
  }
  if (isBallot(result)) return `up to ballot ${formatBallot(result)}`;
  return 'kind' in result ? escapeInvisible(String(result.kind)) : 'something else';
}

/** Rules that return a replica ID. */
const REPLICA_ID_RULES: ReadonlySet<string> = new Set(['voterFor']);

function formatResultForRule(rule: string, result: unknown): string {
  const isReplica = typeof result === 'number' && REPLICA_ID_RULES.has(rule);
  return isReplica ? voterName(result) : formatRuleResult(result);
}

export const describeRuleDifference = ({
  rule,
  answer: result,
  other,
}: RuleDifference): RuleDifferenceView => ({
  rule,
  mine: formatResultForRule(rule, result),
  expected: formatResultForRule(rule, other),
});
