/** Implements the `outcomes` option, with which the user states what a recorded text means. */

import type { ReadOptions } from '../history-file.ts';

type Outcomes = NonNullable<ReadOptions['outcomes']>;
export type Outcome = Outcomes[string];

const OUTCOMES: readonly Outcome[] = ['ok', 'missing', 'refused', 'fail', 'unknown'];

/**
 * Parses the value of an `--outcomes` flag for `ReadOptions.outcomes`. A text may contain commas and
 * equals signs. Throws `RangeError` for invalid text.
 *
 * @example
 * ```ts
 * parseOutcomes('E42=missing,shard*=unknown'); // { E42: 'missing', 'shard*': 'unknown' }
 * ```
 */
export function parseOutcomes(text: string): NonNullable<ReadOptions['outcomes']> {
  const pairs = [...text.matchAll(new RegExp(`(.*?)=(${OUTCOMES.join('|')})(?:,|$)`, 'gsy'))];
  if (text === '' || pairs.map(([pair]) => pair).join('') !== text)
    throw new RangeError(
      `must map each text to one of ${OUTCOMES.join(', ')}, as in E42=missing, but received "${text}"`,
    );
  return Object.fromEntries(pairs.map(([, name = '', to]) => [name.trim(), to as Outcome]));
}

export type OutcomeLookup = (f: string, text: string) => Outcome | undefined;

/**
 * Returns a function that finds the first entry for a text of the operation `f`. It leaves out the
 * entry `*`, which applies only to ambiguous outcomes. Throws `RangeError` for an invalid entry.
 */
export function newOutcomeLookup(outcomes: Outcomes = {}): OutcomeLookup {
  const entries = Object.entries(outcomes).flatMap(([name, outcome]) => {
    if (!OUTCOMES.includes(outcome))
      throw new RangeError(
        `outcomes must map "${name}" to one of ${OUTCOMES.join(', ')}, but received ${outcome}`,
      );
    const pattern = name
      .replace(/^:/, '')
      .replace(/[$()+.?[\\\]^{|}]/g, '\\$&')
      .replace(/\*+/g, '.*');
    return name === '*' ? [] : [{ pattern: new RegExp(`^:?${pattern}$`, 'is'), outcome }];
  });
  return (f, text) =>
    entries.find(
      ({ pattern }) =>
        pattern.test(text) || (!pattern.test(`${f}: `) && pattern.test(`${f}:${text}`)),
    )?.outcome;
}
