// Compares each transcript with the actual behavior of the replicas. To update the recorded output,
// run `npm run tool -- transcripts`.

import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { COVERAGE_POINTS } from '../../../src/kvpaxos/replica/coverage-points.ts';
import { render } from './transcript.ts';

const directory = new URL('transcripts/', import.meta.url);
const transcripts = readdirSync(directory).map(
  (name) => [name, readFileSync(new URL(name, directory), 'utf8')] as const,
);

describe('transcripts', () => {
  test.each(transcripts)('the replicas produce the output recorded in %s', (_, text) => {
    expect(render(text).text).toBe(text);
  });

  test('every coverage point is reached by at least one transcript', () => {
    const reachedPoints = new Set(
      transcripts.flatMap(([, text]) => [...render(text).coveragePoints]),
    );
    expect(COVERAGE_POINTS.filter((point) => !reachedPoints.has(point))).toEqual([]);
  });

  test.each(transcripts)('%s starts with a comment and has at most 90 lines', (_, text) => {
    const lines = text.split('\n');
    expect(lines[0]).toMatch(/^# /);
    expect(lines.length).toBeLessThanOrEqual(90);
  });
});
