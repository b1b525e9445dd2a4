/**
 * Finds the generated words in the errors, keys and file names of a failure, by repeating its run with
 * other random values. The look of a word proves nothing: `xkqzwe` may be fixed, and `orders` random.
 */

import { deepCopy } from '../engine/copy.ts';
import type { Run } from '../engine/run.ts';
import { textOfError } from '../engine/thrown.ts';
import { isContainer, isPlain } from '../engine/values.ts';
import { WORD, wordsOf } from '../engine/vocabulary.ts';
import { DEFAULT_SEED } from '../engine/world.ts';
import { errorOf } from '../libraries/service-results.ts';
import { findHang } from './check-run.ts';
import { STACK, createMask } from './damage.ts';

/** This many different values tell a generated word from a choice between a few fixed ones. */
const VALUES_NEEDED = 5;
/** Without a schedule, few repetitions have the same outcome. */
const REPEATS_MAX = { scheduled: 8, concurrent: 60 } as const;

/** Returns the texts from which the damage of a run gets its names. */
function textsOf({ history, uncaughtErrors, invariantError, changes }: Run): string[] {
  const outputs = history.map(({ output }) => output);
  const errors = [
    ...outputs.flatMap((output) => errorOf(output)?.text ?? []),
    ...uncaughtErrors.map(textOfError),
    ...(invariantError?.split('\n', 1) ?? []),
  ];
  const texts = new Set(errors.map((text) => text.replace(STACK, '')));
  for (const { name, isTable } of changes ?? []) if (!isTable) texts.add(name);
  const cells = changes?.flatMap(({ added }) => added.flatMap((row) => Object.values(row)));
  deepCopy([outputs, cells], (part) => {
    if (!isContainer(part)) return part;
    if (isPlain(part)) for (const key of Object.keys(part)) texts.add(key);
    return undefined;
  });
  return [...texts];
}

const partsOf = (text: string): string[] => text.match(/[a-z\d]+/gi) ?? [];

/** Maps each text to its counterpart, which differs only in parts that have digits or that one side lacks. */
function pairTexts(texts: readonly string[], others: readonly string[]): Map<string, string> {
  const own = new Set(texts.flatMap(partsOf));
  const other = new Set(others.flatMap(partsOf));
  const isShared = (part: string): boolean => !/\d/.test(part) && own.has(part) && other.has(part);
  const groups = new Map<string, [string[], string[]]>();
  for (const [side, list] of [texts, others].entries())
    for (const text of list) {
      const shape = text.replaceAll(WORD, (word) => `*${partsOf(word).filter(isShared).join('-')}`);
      const group = groups.get(shape) ?? [[], []];
      groups.set(shape, group);
      group[side]?.push(text);
    }
  const pairs = new Map<string, string>();
  // If the numbers differ, the repetition has had another outcome.
  for (const [left, right] of groups.values())
    if (left.length === right.length)
      for (const [index, text] of left.entries()) pairs.set(text, right[index] ?? text);
  return pairs;
}

/** Returns whether a word has turned out to be generated. `repeat` returns null to give up. */
export async function learnGeneratedWords(
  run: Run,
  repeat: (seed: number) => Promise<Run | null>,
): Promise<boolean> {
  const mayVary = run.isReal || run.hasUsedRandomness;
  // A hang is named after its method, and may be slow to repeat.
  if (!mayVary || findHang(run) !== null) return false;
  const { vocabulary } = run;
  const texts = textsOf(run);
  const mask = createMask(run);
  const words = [...new Set(texts.flatMap(wordsOf))];
  const candidates = new Set(words.filter((word) => !vocabulary.examined.has(mask(word))));
  const hasCandidate = (text: string): boolean =>
    wordsOf(text).some((word) => candidates.has(word));
  const samples = new Map<string, Set<string>>();
  const repeatsMax = run.isConcurrent ? REPEATS_MAX.concurrent : REPEATS_MAX.scheduled;
  let hasLearned = false;
  for (let count = 1; count <= repeatsMax && candidates.size > 0; count++) {
    const again = await repeat(DEFAULT_SEED + count);
    if (again === null) break;
    const others = textsOf(again);
    const recurring = new Set(others.flatMap(wordsOf).map(mask));
    for (const word of candidates) if (recurring.has(mask(word))) candidates.delete(word);
    for (const [text, other] of pairTexts(texts, others)) {
      const values = samples.get(text) ?? new Set([text]);
      samples.set(text, values.add(other));
      if (!hasCandidate(text) || values.size < VALUES_NEEDED) continue;
      vocabulary.learn([...values]);
      for (const word of wordsOf(text)) candidates.delete(word);
      hasLearned = true;
    }
  }
  for (const word of words) vocabulary.examined.add(mask(word));
  return hasLearned;
}
