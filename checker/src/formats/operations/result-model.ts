/** Extends a model so that it checks the results of updates, which the built-in models ignore. */

import { ILLEGAL, UNKNOWN } from '../../index.ts';
import type { Model } from '../../index.ts';
import type { HistoryFile, ModelName } from '../history-file.ts';

/** Whether an update reports the state after it, or the state before it. */
export type ResultMeaning = 'new' | 'old';

export interface UpdateInput {
  readonly kind: string;
  readonly key?: string;
  readonly value?: unknown;
  readonly element?: unknown;
  readonly amount?: number;
}

type AnyModel = Model<unknown, UpdateInput, unknown>;

/** The size of a collection's state. The field depends on the model, and some are null when empty. */
function sizeOf(state: unknown): number {
  const { size, depth, from = 0, to = 0 } = Object(state) as Record<string, number | undefined>;
  return size ?? depth ?? to - from;
}

/** Returns whether an update that changed `before` to `after` can have returned `output`. */
function fits(
  name: ModelName,
  meaning: ResultMeaning,
  [initial, before, after]: readonly [unknown, unknown, unknown],
  output: unknown,
): boolean {
  const state = meaning === 'new' ? after : before;
  if (name === 'register' || name === 'cas-register') return output === state;
  // Many stores return "" for an absent key.
  if (name === 'kv')
    return typeof output === 'boolean'
      ? output === (before !== null && (before !== '' || initial !== ''))
      : (output ?? '') === (state ?? '');
  return output === (name === 'setall' ? sizeOf(after) > sizeOf(before) : sizeOf(state));
}

/** Adds the check if the history asks for it. The model then has no fast path, and names no anomalies. */
export function withCheckedResults(model: AnyModel, history: HistoryFile): AnyModel {
  if (history.checkedResults === undefined) return model;
  const {
    model: name,
    checkedResults: { meaning, kinds },
  } = history;
  const { classify: _, step, observes, enables, commutes, describeOperation, ...rest } = model;
  const initial = model.init();
  const hasNullState = meaning === 'old' && (name === 'kv' || name.endsWith('register'));
  // A delete without a result says nothing, and some readers record it as a put of "".
  const isChecked = ({ kind, value }: UpdateInput, output: unknown): boolean =>
    output !== UNKNOWN &&
    kinds.includes(kind) &&
    (output !== null || (hasNullState && kind !== 'delete' && value !== ''));
  return {
    ...rest,
    step(state, input, output) {
      const next = step(state, input, output);
      if (next === ILLEGAL || !isChecked(input, output)) return next;
      return fits(name, meaning, [initial, state, next], output) ? next : ILLEGAL;
    },
    observes: (state, input, output) =>
      isChecked(input, output) || (observes?.(state, input, output) ?? true),
    enables: (input, output, other, otherOutput) =>
      isChecked(other, otherOutput) || (enables?.(input, output, other, otherOutput) ?? true),
    commutes: (input, output, other, otherOutput) =>
      input.element !== other.element && (commutes?.(input, output, other, otherOutput) ?? false),
    describeOperation(input, output) {
      const text = describeOperation?.(input, output) ?? input.kind;
      return isChecked(input, output) ? `${text} -> ${JSON.stringify(output)}` : text;
    },
  };
}
