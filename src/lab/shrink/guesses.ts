// Lets the candidates of a search wait briefly, and confirms the result with the full wait. A failure
// after a brief wait is only a guess, because the system might have caught up later.

import type { Scenario } from '../scenario/scenario.ts';
import type { ShrinkState } from './state.ts';
import { compareSizes, runOnce, withSettings } from './state.ts';

/**
 * Finds the smallest guess that also fails with the full wait, and returns whether none was wrong. It
 * ignores the budget, because a longer search could otherwise lose the result of a shorter one.
 */
async function confirmSmallest(state: ShrinkState, guesses: readonly Scenario[]): Promise<boolean> {
  const currentKey = JSON.stringify(state.current);
  const others = guesses.filter((guess) => JSON.stringify(guess) !== currentKey).reverse();
  const preferred = others.length < guesses.length ? [state.current, ...others] : others;
  let areRight = true;
  for (const guess of preferred.sort((left, right) => compareSizes(state, left, right))) {
    if (guess !== state.current && compareSizes(state, guess, state.smallest) >= 0) break;
    const fails = await runOnce(state, guess);
    state.resultCache.set(JSON.stringify(guess), fails);
    areRight &&= fails;
  }
  return areRight;
}

/** If a guess has misled `search`, it runs again from the smallest true failure, with the full wait. */
export async function withGuesses(
  state: ShrinkState,
  search: (state: ShrinkState) => Promise<void>,
): Promise<void> {
  const guesses: Scenario[] = [];
  await withSettings(state, { guesses }, search);
  const keys = new Set(guesses.map((guess) => JSON.stringify(guess)));
  for (const key of keys) state.resultCache.delete(key);
  for (const kept of [state.current, state.smallest])
    if (keys.has(JSON.stringify(kept))) state.failedRuns.delete(kept);
  if (await confirmSmallest(state, guesses)) return;
  state.current = state.smallest;
  await search(state);
}
