// Detects number literals in JSON and YAML files that would lose precision as JavaScript numbers.

import { exactNumber } from 'linlab/porcupine/internal/text';

/** A number literal that loses precision when parsed. */
export interface RoundedLiteral {
  readonly offset: number;
  /** The literal as written in the file. */
  readonly digits: string;
}

/** The state of number parsing for one file. */
export interface NumberContext {
  readonly rounded: RoundedLiteral[];
  /**
   * If true, literals that would lose precision are returned as strings (see `exactNumber`) instead
   * of being added to `rounded`.
   */
  readonly isExact: boolean;
}

/**
 * Event timestamps may be rounded because they are only displayed. Events are ordered by their
 * position in the file.
 */
const TIMESTAMP_KEY = 'time';

/**
 * Parses the number literal `digits` and records any loss of precision. `name` is the literal's
 * key.
 */
export function parseNumberLiteral(
  { rounded, isExact }: NumberContext,
  digits: string,
  name: string,
  offset: number,
): number | string {
  const value = Number(digits);
  if ((digits.length < 16 && Number.isFinite(value)) || name === TIMESTAMP_KEY) return value;
  const exact = exactNumber(digits);
  if (typeof exact === 'number' || isExact) return exact;
  // Accept integers above 2^53 if JavaScript prints them the same way, so that files written by
  // JavaScript can be read back.
  if (String(value) !== digits) rounded.push({ offset, digits });
  return value;
}
