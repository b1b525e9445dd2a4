/**
 * Parses EDN numbers. A value that a JavaScript number cannot represent exactly becomes a
 * normalized literal, which preserves equality and inequality.
 */

import type { Edn } from './edn.ts';

const INTEGER = /^([-+]?)(\d{1,})N?$/;
const RADIX = /^([-+]?)(?:0[xX]([0-9a-fA-F]+)|(\d{1,2})[rR]([0-9a-zA-Z]+))N?$/;
const RATIO = /^([-+]?\d+)\/(\d+)$/;
const FLOAT = /^[-+]?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?$/;
const DECIMAL = /^([-+]?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?)M$/;
/** Longer tokens are rejected because they are too expensive to convert. */
const DIGITS_MAX = 1000;

/** Parses a numeric token. Returns undefined if the token is not a valid number. */
export function parseEdnNumber(token: string): Edn | undefined {
  if (token.length > DIGITS_MAX) return undefined;
  if (INTEGER.test(token)) return fromInteger(BigInt(token.replace(/[+N]/g, '')));
  if (FLOAT.test(token)) return fromFloat(Number(token));
  const decimal = DECIMAL.exec(token)?.[1];
  if (decimal !== undefined) return { kind: 'literal', text: `#M ${decimal}` };
  return parseRatio(token) ?? parseRadix(token);
}

function fromInteger(value: bigint): Edn {
  const approximation = Number(value);
  return Number.isSafeInteger(approximation)
    ? approximation
    : { kind: 'literal', text: `#N ${value}` };
}

function fromFloat(value: number): Edn {
  return Number.isFinite(value) ? value : { kind: 'literal', text: value < 0 ? '##-Inf' : '##Inf' };
}

function parseRatio(token: string): Edn | undefined {
  const [, numeratorText, denominatorText] = RATIO.exec(token) ?? [];
  if (numeratorText === undefined || denominatorText === undefined) return undefined;
  const numerator = BigInt(numeratorText.replace('+', ''));
  const denominator = BigInt(denominatorText);
  if (denominator === 0n) return undefined;
  const commonDivisor = gcd(numerator < 0n ? -numerator : numerator, denominator);
  if (commonDivisor === denominator) return fromInteger(numerator / denominator);
  return {
    kind: 'literal',
    text: `#ratio ${numerator / commonDivisor}/${denominator / commonDivisor}`,
  };
}

function gcd(a: bigint, b: bigint): bigint {
  let large = a;
  let small = b;
  while (small !== 0n) [large, small] = [small, large % small];
  return large;
}

function parseRadix(token: string): Edn | undefined {
  const [, sign, hex, base = '16', digits = hex] = RADIX.exec(token) ?? [];
  const baseValue = Number(base);
  if (digits === undefined || baseValue < 2 || baseValue > 36) return undefined;
  let value = 0n;
  for (const digit of digits) {
    const digitValue = Number.parseInt(digit, 36);
    if (digitValue >= baseValue) return undefined;
    value = value * BigInt(baseValue) + BigInt(digitValue);
  }
  return fromInteger(sign === '-' ? -value : value);
}
