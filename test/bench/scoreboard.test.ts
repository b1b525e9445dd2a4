// Tests the summary that the scoreboard prints.

import { expect, it } from 'vitest';
import type { Count } from '../../bench/known-bugs/counts.ts';
import { renderScoreboard } from '../../bench/known-bugs/counts.ts';

it('sums the steps and the finds of each family over the searches for bugs', () => {
  const counts: Count[] = [
    {
      verdict: 'found',
      cases: 3,
      steps: 30,
      families: { storms: 10, points: 20 },
      finder: 'storms',
    },
    { verdict: 'missed', cases: 9, steps: 5, families: { storms: 5 } },
    { verdict: 'passes', cases: 9, steps: 700, families: { storms: 700 } },
  ];
  const text = renderScoreboard(counts.map((after) => ({ name: 'bug', seed: '1', after })));
  expect(text).toMatch(/\| storms +\| 15 +\| 1 +\|\n\| points +\| 20 +\| 0 +\|/);
});
