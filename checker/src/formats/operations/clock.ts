/**
 * Converts the timestamps of a history to numbers. Nanoseconds since 1970 exceed 2^53, and rounding
 * them could change the order of events, so such timestamps are made relative to the first
 * timestamp.
 */

import { digitsOf } from '../../text/json-token.ts';
import type { PlainValue } from '../syntax/edn.ts';
import type { Tally } from '../history-file.ts';

export interface Clock {
  /**
   * Returns undefined if the timestamp is not numeric or its distance from the first timestamp
   * cannot be represented exactly.
   */
  toNumber(timestamp: PlainValue | undefined): number | undefined;
}

export function newClock(tally: Tally): Clock {
  let origin: bigint | undefined;
  /** True if the first timestamp fit in a number, in which case timestamps are used unchanged. */
  let isAbsolute = false;
  const sinceOrigin = (timestamp: bigint): number | undefined => {
    origin ??= timestamp;
    const elapsed = Number(timestamp - origin);
    if (!Number.isSafeInteger(elapsed)) return undefined;
    tally.count(`timestamps above 2^53, measured relative to ${origin}`);
    return elapsed;
  };
  return {
    toNumber(timestamp) {
      if (typeof timestamp === 'number') {
        if (isAbsolute) return timestamp;
        if (origin === undefined) {
          origin = 0n;
          isAbsolute = true;
          return timestamp;
        }
        return Number.isSafeInteger(timestamp) ? sinceOrigin(BigInt(timestamp)) : undefined;
      }
      const digits = digitsOf(timestamp);
      return digits !== undefined && /^-?\d+$/.test(digits)
        ? sinceOrigin(BigInt(digits))
        : undefined;
    },
  };
}

const ISO_TIME =
  /^(\d{4})-(0[1-9]|1[0-2])-([0-3]\d)[T ]([0-2]\d):([0-5]\d):([0-6]\d)(?:[.,](\d{1,9}))? ?(Z|UTC|([+-])(\d\d):?(\d\d)?)?$/i;

/** Numbers the days of the Gregorian calendar. Years start in March, so a leap day comes last. */
function dayNumber(year: number, month: number, day: number): number {
  const years = month < 3 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day;
}

/** Converts an ISO timestamp or a number to billionths of its unit, without rounding. */
export function parseTime(text: string): { kind: string; nanos: bigint } | undefined {
  const [, whole, decimals = ''] = /^(-?\d+)(?:\.(\d{1,9})0*)?$/.exec(text) ?? [];
  if (whole !== undefined)
    return { kind: 'a number', nanos: BigInt(whole + decimals.padEnd(9, '0')) };
  const match = ISO_TIME.exec(text);
  if (match === null) return undefined;
  const part = (index: number): number => Number(match[index] ?? 0);
  const [fraction = '', zone, sign] = match.slice(7);
  const offset = (sign === '-' ? -1 : 1) * (60 * part(10) + part(11));
  const minutes =
    1440 * (dayNumber(part(1), part(2), part(3)) - dayNumber(1970, 1, 1)) +
    60 * part(4) +
    part(5) -
    offset;
  const kind = `an ISO timestamp ${zone === undefined ? 'without' : 'with'} a time zone`;
  return { kind, nanos: BigInt(`${60 * minutes + part(6)}${fraction.padEnd(9, '0')}`) };
}
