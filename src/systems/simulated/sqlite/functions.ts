// Replaces the SQL functions that read the real clock or the real random number generator.

import { randomBytes } from 'node:crypto';

/** Integers are `bigint` values in both the arguments and the result. */
export interface SqlFunction {
  readonly name: string;
  /** The number of arguments, or -1 for any number. */
  readonly arity: number;
  readonly isDeterministic: boolean;
  readonly call: (...args: unknown[]) => unknown;
}

/** The positions of each function's time values. */
const TIME_ARGUMENTS = {
  date: [0],
  time: [0],
  datetime: [0],
  julianday: [0],
  unixepoch: [0],
  strftime: [1],
  timediff: [0, 1],
};

const KEYWORDS = { current_date: 'date', current_time: 'time', current_timestamp: 'datetime' };

/** `evaluate` computes an SQL expression with the original functions. `now` returns an ISO date. */
export function simulatedFunctions(
  evaluate: (expression: string, args: readonly unknown[]) => unknown,
  now: () => string,
): SqlFunction[] {
  const atVirtualTime =
    (name: string, positions: readonly number[]) =>
    (...given: unknown[]): unknown => {
      const args = given.length === positions[0] ? [...given, 'now'] : given;
      for (const at of positions) {
        const word = /^(?:now|(subsec(?:ond)?))$/i.exec(String(args[at]));
        if (word === null) continue;
        args[at] = now();
        if (word[1] !== undefined && name !== 'timediff') args.push('subsec');
      }
      return evaluate(`${name}(${args.map(() => '?').join()})`, args);
    };
  return [
    {
      name: 'random',
      arity: 0,
      isDeterministic: false,
      call: () => randomBytes(8).readBigInt64LE(),
    },
    {
      name: 'randomblob',
      arity: 1,
      isDeterministic: false,
      call: (size) => randomBytes(Number(evaluate('length(randomblob(?))', [size]))),
    },
    // Indexes and generated columns may only call deterministic functions.
    ...Object.entries(TIME_ARGUMENTS).map(([name, positions]) => ({
      name,
      arity: name === 'timediff' ? 2 : -1,
      isDeterministic: true,
      call: atVirtualTime(name, positions),
    })),
    ...Object.entries(KEYWORDS).map(([name, original]) => ({
      name,
      arity: 0,
      isDeterministic: false,
      call: atVirtualTime(original, [0]),
    })),
  ];
}
