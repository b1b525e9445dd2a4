/** Suggests options for a violation that may come from a wrong assumption about the system. */

import { checkable } from './checkable.ts';
import type { HistoryFile, HistoryOf, ModelName, Note } from '../history-file.ts';
import { outcomesFlag } from '../outcomes/outcomes.ts';
import { findUnwritten } from '../outcomes/placeholders.ts';
import { keyQuestion } from './questions.ts';
import { checkOperations } from '../../index.ts';

const STATES_MAX = 20_000;

const EXAMPLES: Partial<Record<ModelName, string>> = {
  register: '0',
  'cas-register': '0',
  'swap-register': '0',
  kv: `'""'`,
  'multi-register': `'{"x":0}'`,
  bank: `'{"a":100,"b":0}'`,
  semaphore: '3',
};

/**
 * Infers a counter's initial value from the first count that an operation returned. Returns
 * undefined if that value is not positive, or if a short check that starts from the value still
 * finds a violation.
 */
function inferInitialCount(history: HistoryOf<'counter'>): number | undefined {
  const completed = history.operations.filter((operation) => operation.return !== null);
  const first = completed.find(({ output }) => output !== null);
  if (first === undefined) return undefined;
  const initial = completed
    .filter((operation) => operation === first || operation.return < first.call)
    .reduce(
      (rest, { input }) => rest - (input.kind === 'add' ? input.amount : 0),
      first.output ?? 0,
    );
  if (initial <= 0) return undefined;
  const { model, operations } = checkable({ ...history, initial });
  const { verdict } = checkOperations(model, operations, { maxStates: STATES_MAX });
  return verdict === 'violation' ? undefined : initial;
}

function suggestInitialValue(history: HistoryFile, anomaly: string): string | number | undefined {
  const { model } = history;
  if (model === 'counter') return inferInitialCount(history);
  const isLikely = model === 'bank' || model === 'semaphore' || anomaly === 'value-never-written';
  return isLikely ? EXAMPLES[model] : undefined;
}

/** Suggests `--eventual` for the data types that are often replicated asynchronously. */
export function suggestEventual({ model }: HistoryFile): Note[] {
  if (model !== 'counter' && model !== 'setall') return [];
  const text = 'hint: if the system promises only eventual consistency, check that with --eventual';
  return [{ count: 1, text }];
}

/** Suggests `--outcomes` for a result that the harness may have recorded in place of a value. */
function suggestOutcome(history: HistoryFile): Note[] {
  const result = findUnwritten(history);
  if (result === undefined) return [];
  const text = `hint: a result that nothing wrote is checked as data. If it stands for no value, use ${outcomesFlag(result, 'missing')}, or =unknown for an error`;
  return [{ count: 1, text }];
}

/** The violation stands with every key, but its explanation treats the possible keys as ignored. */
function suggestKey(history: HistoryFile): Note[] {
  if (!history.possibleKeys?.length) return [];
  const { subject, remedy } = keyQuestion(history, history.possibleKeys.slice(0, 1));
  const text = `hint: there is a violation in any case, but its explanation depends on ${subject}. ${remedy}`;
  return [{ count: 1, text }];
}

export function collectHints(history: HistoryFile, anomaly: string | null): Note[] {
  const { initial } = history;
  if (anomaly === null) return [];
  const example = initial === undefined ? suggestInitialValue(history, anomaly) : undefined;
  const others = [...suggestKey(history), ...suggestOutcome(history)];
  if (example === undefined) return others;
  const text = `hint: if the object had an initial value, specify it, for example with --initial ${example}`;
  return [{ count: 1, text }, ...others];
}
