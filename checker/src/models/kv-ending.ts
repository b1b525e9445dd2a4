/**
 * A map like that of kv-commits.ts whose commits may say for how long their keys stay. When such a key ends is left
 * open: at any time after it was written. But it ends for everybody, and does not come back by itself.
 */

import { hashData } from '../base/hash-data.ts';
import { sameData } from '../base/same-data.ts';
import { ILLEGAL } from '../model.ts';
import type { Model, UNKNOWN } from '../model.ts';
import { withStandIn } from '../monitors/monitored.ts';
import { kvCommits } from './kv-commits.ts';
import type { KvCommit, KvCommitsInput, KvCommitsOutput, KvValues } from './kv-commits.ts';
import { valuesStandIn } from './kv-unseen.ts';
import { nondeterministic } from './nondeterministic.ts';

/** A commit whose keys end where it says for how long they stay. */
export type KvEndingInput = KvCommitsInput | (KvCommit & { readonly ttlMs?: number });

export interface KvEndingState {
  readonly values: KvValues;
  /** Those of its keys that may end at any time, in order. */
  readonly ending: readonly string[];
}

export type KvEndingModel = Model<readonly KvEndingState[], KvEndingInput, KvCommitsOutput>;

const model = nondeterministic<KvEndingState, KvEndingInput, KvCommitsOutput>({
  name: 'kv-ending',
  init: () => [{ values: {}, ending: [] }],
  step: (state, input, output) =>
    endings(state, keysOf(input)).flatMap((now) => after(now, input, output)),
  equal: sameData,
  hash: hashData,
  describeOperation: (input, output) => kvCommits.describeOperation?.(input, output) ?? input.kind,
  describeState: ({ values }) => JSON.stringify(values),
});

/** Keys begin absent. */
export const kvEnding: KvEndingModel = withStandIn(model, (operations) => {
  const standIn = valuesStandIn(operations);
  return (states) =>
    earliest(states.map(({ values, ending }) => ({ values: standIn(values), ending })));
});

/** Each state once, and none that another one can become by itself: that one can do all that it can. */
function earliest(states: readonly KvEndingState[]): readonly KvEndingState[] {
  let kept: KvEndingState[] = [];
  for (const state of states) {
    if (kept.some((other) => canBecome(other, state))) continue;
    kept = [...kept.filter((other) => !canBecome(state, other)), state];
  }
  return kept;
}

function canBecome(state: KvEndingState, later: KvEndingState): boolean {
  const gone = state.ending.filter((key) => !later.ending.includes(key));
  return sameData(gone.reduce(ended, state), later);
}

function ended({ values, ending }: KvEndingState, key: string): KvEndingState {
  const { [key]: _, ...left } = values;
  return { values: left, ending: ending.filter((one) => one !== key) };
}

/** Every way in which some of these keys have ended by now. Of the others nobody knows yet. */
function endings(state: KvEndingState, keys: readonly string[]): readonly KvEndingState[] {
  let all = [state];
  for (const key of state.ending.filter((one) => keys.includes(one))) {
    all = all.flatMap((one) => [one, ended(one, key)]);
  }
  return all;
}

function after(
  { values, ending }: KvEndingState,
  input: KvEndingInput,
  output: KvCommitsOutput | typeof UNKNOWN,
): readonly KvEndingState[] {
  const next = kvCommits.step(values, input, output);
  if (next === ILLEGAL) return [];
  const written = writtenBy(values, input);
  const doEnd = input.kind === 'commit' && 'ttlMs' in input;
  const still = ending.filter((key) => !written.includes(key));
  const begun = doEnd ? written.filter((key) => Object.hasOwn(next, key)) : [];
  return [{ values: next, ending: [...still, ...begun].toSorted() }];
}

function keysOf(input: KvEndingInput): readonly string[] {
  if (input.kind !== 'commit') return [input.key];
  return [...new Set([...Object.keys(input.if), ...Object.keys(input.set)])];
}

/** The keys that an operation writes where these values are. */
function writtenBy(values: KvValues, input: KvEndingInput): readonly string[] {
  const isSo = (key: string, value: string | null): boolean =>
    (Object.hasOwn(values, key) ? values[key] : null) === value;
  switch (input.kind) {
    case 'get':
      return [];
    case 'put':
    case 'append':
    case 'delete':
      return [input.key];
    case 'cas':
      return isSo(input.key, input.from) ? [input.key] : [];
    case 'commit': {
      const holds = Object.entries(input.if).every(([key, value]) => isSo(key, value));
      return holds ? Object.keys(input.set) : [];
    }
  }
}
