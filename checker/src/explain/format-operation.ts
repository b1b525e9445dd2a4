/** Formats operations for explanations. */

import type { Operation } from '../history.ts';
import { UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import { truncateMiddle } from './view.ts';

/** Formats a timestamp for display. */
export type TimeFormatter = (timestamp: number) => string;

/**
 * Formats an operation with its process and time interval, such as
 * `process 1's "read -> 2" [4, 5]`. The interval of a pending operation ends in `?`.
 */
export function formatOperation<S, I, O>(
  model: Model<S, I, O>,
  operation: Operation<I, O>,
  formatTime: TimeFormatter,
): string {
  const { process, call } = operation;
  const end = operation.return === null ? '?' : formatTime(operation.return);
  return `process ${process}'s "${truncateMiddle(formatCall(model, operation))}" [${formatTime(call)}, ${end}]`;
}

function formatCall<S, I, O>(model: Model<S, I, O>, operation: Operation<I, O>): string {
  const { input } = operation;
  const output = operation.return === null ? UNKNOWN : operation.output;
  if (model.describeOperation !== undefined) return model.describeOperation(input, output);
  return `${stringify(input)} -> ${output === UNKNOWN ? '?' : stringify(output)}`;
}

/** Converts a value from a user-defined model to text, even if it cannot be serialized as JSON. */
function stringify(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    return Object.prototype.toString.call(value);
  }
}

export interface TimeFormatOptions {
  /** Formats a timestamp in the explanation. Default: `String`. */
  readonly formatTime?: TimeFormatter;
}
