// Bounded integer schemas shared by the file formats.

import * as z from 'zod';
import { NODES_MAX } from './cluster-size.ts';

/** The largest virtual time allowed in a file, more than eleven days. */
export const MS_MAX = 1_000_000_000;

/** The largest value of a setting, just under three hours. */
const SETTING_MS_MAX = 10_000_000;

/** Returns a schema for an integer from `min` to `max`, inclusive. */
export function boundedInt(min: number, max: number, description: string): z.ZodNumber {
  const error =
    max === Number.MAX_SAFE_INTEGER
      ? `a whole number of at least ${String(min)}`
      : `a whole number from ${String(min)} to ${String(max)}`;
  return z.int({ error }).min(min, { error }).max(max, { error }).describe(description);
}

export const count = (description: string): z.ZodNumber =>
  boundedInt(0, Number.MAX_SAFE_INTEGER, description);
export const ms = (description: string): z.ZodNumber => boundedInt(0, MS_MAX, description);
export const positiveMs = (description: string): z.ZodNumber =>
  boundedInt(1, SETTING_MS_MAX, description);
export const perMille = (description: string): z.ZodNumber => boundedInt(0, 1000, description);
export const replica = (description: string): z.ZodNumber =>
  boundedInt(0, NODES_MAX - 1, description);

/** Reports a validation problem, given the field's path and a description of the expected value. */
export type RejectField = (path: readonly PropertyKey[], expected: string) => void;
