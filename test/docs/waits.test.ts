import { expect, test } from 'vitest';
import { waitsOf } from '../../src/systems/server/waits.ts';
import { readPage } from '../support/markdown.ts';

/** Returns the milliseconds that a row of the guide gives for the simulator and for real processes. */
function listedMs(subject: string): number[] {
  const rows = readPage('docs/guides/consensus.md').split('\n');
  const row = rows.find((line) => line.startsWith(`| ${subject} `)) ?? '';
  return Array.from(
    row.matchAll(/(\d+) (s|min)\b/g),
    ([, count, unit]) => Number(count) * (unit === 's' ? 1000 : 60_000),
  );
}

test.each([
  ['A node to start', 'ready', 'ready'],
  ['A restarted node to be ready', 'restart', 'restart'],
  ['The result of an operation', 'operation', 'operation'],
  ['The cluster to serve after the faults', 'settle', 'answer'],
] as const)('the consensus guide has the default waits for "%s"', (subject, sim, live) => {
  expect(listedMs(subject)).toEqual([waitsOf({}, 'sim')[sim], waitsOf({}, 'live')[live]]);
});
