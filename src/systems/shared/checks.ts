// Validates the options for state checks, which objects and servers share.

import { inspect, types } from 'node:util';
import type { Operations } from '../../lab/run/operations.ts';
import { readKindsOf } from '../../lab/run/operations.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { progressWritesFor } from './probes.ts';

interface CheckOptions {
  readonly name: string;
  readonly state?: unknown;
  readonly invariants?: object;
  readonly rules?: object;
  readonly sometimes?: object;
  readonly progressWithinMs?: number;
  readonly strict?: unknown;
}

/**
 * Returns the fields that declare the checks to a campaign. Throws a TypeError if an option is
 * invalid. Only servers have logs for a pattern to match, and only objects repeat any failed call.
 */
export function declareChecks(
  {
    name,
    state,
    invariants = {},
    sometimes = {},
    rules = {},
    progressWithinMs,
    strict = true,
  }: CheckOptions,
  operations: Operations,
  isServer: boolean,
): Pick<SystemUnderTest, 'marks' | 'vocabulary' | 'progressWithinMs'> {
  const fail = (text: string): never => {
    throw new TypeError(`${name}: ${text}`);
  };
  if (typeof strict !== 'boolean')
    fail(`\`strict\` must be true or false, but is ${inspect(strict)}`);
  if (state !== undefined && typeof state !== 'function')
    fail(`\`state\` must be a function, but is ${inspect(state)}`);
  for (const [option, conditions] of Object.entries({ invariants, sometimes, rules })) {
    if (typeof conditions !== 'object' || conditions === null || Array.isArray(conditions))
      fail(
        `\`${option}\` must be an object that maps names to conditions, but is ${inspect(conditions)}`,
      );
    const acceptsPatterns = isServer && option === 'sometimes';
    for (const [key, condition] of Object.entries(conditions)) {
      const label = `${option}["${key}"]`;
      if (acceptsPatterns && types.isRegExp(condition)) continue;
      if (typeof condition !== 'function')
        fail(
          `${label} must be a function${acceptsPatterns ? ' or a regular expression' : ''}, but is ${inspect(condition)}`,
        );
      if (state === undefined && option !== 'rules')
        fail(
          `${label} examines the result of \`state\`. Add a \`state\` function to the definition`,
        );
    }
  }
  const marks = Object.keys(sometimes);
  const declared = marks.length === 0 ? {} : { marks, vocabulary: { marks } };
  if (progressWithinMs === undefined) return declared;
  if (!Number.isInteger(progressWithinMs) || progressWithinMs <= 0)
    fail(`\`progressWithinMs\` must be a positive integer, but is ${inspect(progressWithinMs)}`);
  if (
    isServer &&
    readKindsOf(operations).length === 0 &&
    progressWritesFor(operations).length === 0
  )
    fail(
      '`progressWithinMs` needs a read-only operation or one that writes a fresh() value. Add one, or remove the option',
    );
  return { ...declared, progressWithinMs };
}
