// Shortens a long narrative, replacing the omitted lines with a count.

import type { Line } from './lines.ts';
import { pluralize } from '../../base/numbers.ts';

function collapseGap(lines: readonly Line[]): Line[] {
  const [only] = lines;
  if (only === undefined || lines.length === 1) return [...lines];
  const text = `… ${String(lines.length)} more lines`;
  return [{ when: '', text, isImportant: false, isFailure: false }];
}

/** Collapses the ordinary operations before the first line that `isRelevant` accepts. */
export function skipPrelude(lines: readonly Line[], isRelevant: (line: Line) => boolean): Line[] {
  const start = Math.max(0, lines.findIndex(isRelevant));
  return keepLines(lines, (line, index) => index >= start || line.isImportant);
}

function keepLines(lines: readonly Line[], isKept: (line: Line, index: number) => boolean): Line[] {
  const result: Line[] = [];
  let omitted: Line[] = [];
  lines.forEach((line, index) => {
    if (!isKept(line, index)) {
      omitted.push(line);
      return;
    }
    result.push(...collapseGap(omitted), line);
    omitted = [];
  });
  return [...result, ...collapseGap(omitted)];
}

/**
 * If more lines than this follow the failure, they are all omitted, because later events cannot
 * explain it.
 */
const EPILOGUE_MAX = 4;

/**
 * Keeps at most `max` lines, plus one line for each gap. The failure, its clues and a few faults
 * come first, and then other important lines. Within each priority, the lines closest to the last failure are kept.
 * Unrelated operations appear only if all lines fit.
 */
export function shortenNarrative(lines: readonly Line[], max: number): Line[] {
  const failureIndex = lines.findLastIndex(({ isFailure }) => isFailure);
  const anchor = failureIndex < 0 ? lines.length - 1 : failureIndex;
  const isTruncated = failureIndex >= 0 && lines.length - 1 - failureIndex > EPILOGUE_MAX;
  const candidates = isTruncated ? lines.slice(0, failureIndex + 1) : lines;
  const hasFewFaults = candidates.filter(({ isFault }) => isFault).length <= max / 4;
  const rankOf = ({ isImportant, isFailure, isClue, isFault }: Line): number =>
    Number(isImportant) +
    Number(isFailure || isClue === true || (hasFewFaults && isFault === true));
  const ranked = candidates
    .flatMap((line, index) =>
      line.isUnrelated && !line.isImportant && candidates.length > max
        ? []
        : { rank: rankOf(line), index, distance: Math.abs(anchor - index) },
    )
    .sort((left, right) => right.rank - left.rank || left.distance - right.distance);
  const kept = new Set(ranked.slice(0, max).map(({ index }) => index));
  const result = keepLines(candidates, (_, index) => kept.has(index));
  if (!isTruncated) return result;
  const text = `… ${pluralize(lines.length - candidates.length, 'more line')} after that`;
  return [...result, { when: '', text, isImportant: false, isFailure: false }];
}
