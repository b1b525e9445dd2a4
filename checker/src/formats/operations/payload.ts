/**
 * The format-independent representation of an operation's name, argument and result, and validators
 * for those values.
 */

import type { Scalar } from '../../internal/index.ts';
import { digitsOf } from '../../text/json-token.ts';
import type { PlainValue } from '../syntax/edn.ts';

/** An operation's name (`f`), argument and result, before conversion to a model's types. */
export interface OperationPayload {
  readonly f: string;
  /** The target key or element, if the format records it separately from the argument. */
  readonly key: PlainValue;
  readonly argument: PlainValue;
  /** The returned value. Valid only if `hasResult` is true. */
  readonly result: PlainValue;
  readonly hasResult: boolean;
  /** The response as recorded, if the format does not say whether it is a result. Default: `result`. */
  readonly response?: PlainValue;
}

/**
 * Reports an invalid operation name, argument or result. `withLocation` adds the source position.
 */
export class PhraseError extends Error {
  readonly expected: string;

  constructor(found: string, expected: string) {
    super(found);
    this.name = 'PhraseError';
    this.expected = expected;
  }
}

export interface OperationDecoder<I, O> {
  /** The operation names that this decoder accepts. */
  readonly operationNames: readonly string[];
  /** Decodes the operation's input. Throws `PhraseError` if the name or argument is invalid. */
  input(payload: OperationPayload): I;
  /** Decodes the result of a completed operation. Throws `PhraseError` if the result is invalid. */
  output(payload: OperationPayload, input: I): O;
}

export function isScalar(value: unknown): value is Scalar {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
}

export function describeValue(value: PlainValue | undefined): string {
  if (value === null || value === undefined) return 'nothing';
  const digits = digitsOf(value);
  if (digits !== undefined) return `${digits.slice(0, 40)} (too many digits to represent exactly)`;
  const text = isScalar(value) ? JSON.stringify(value) : Array.isArray(value) ? 'a list' : 'a map';
  return text.length > 40 ? `${text.slice(0, 40)}…` : text;
}

export function expectScalar(value: PlainValue, description: string): Scalar {
  if (isScalar(value)) return value;
  throw new PhraseError(describeValue(value), description);
}

export function expectScalarOrNull(value: PlainValue, description: string): Scalar | null {
  return value === null ? null : expectScalar(value, `${description}, or null`);
}

export function expectNumber(value: PlainValue, description: string): number {
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  throw new PhraseError(describeValue(value), description);
}

export function expectBoolean(value: PlainValue, description: string): boolean {
  if (typeof value === 'boolean') return value;
  throw new PhraseError(describeValue(value), description);
}

export function expectPair(
  value: PlainValue,
  description: string,
): readonly [PlainValue, PlainValue] {
  if (Array.isArray(value) && value.length === 2) return [value[0] ?? null, value[1] ?? null];
  throw new PhraseError(describeValue(value), description);
}

export function unknownOperationError(
  { f }: OperationPayload,
  operationNames: readonly string[],
): PhraseError {
  return new PhraseError(
    `the operation ${describeValue(f)}`,
    `one of ${operationNames.join(', ')} (map other names with --rename OLD=NEW)`,
  );
}

export function expectNonNegative(value: PlainValue, description: string): number {
  const quantity = expectNumber(value, `${description}, a number`);
  if (quantity >= 0) return quantity;
  throw new PhraseError(describeValue(value), `${description}, 0 or more`);
}

/**
 * Decodes the result of an operation that can be rejected: a success flag, or null if none was
 * recorded.
 */
export function decodeSuccess({ result }: OperationPayload): boolean | null {
  return result === null ? null : expectBoolean(result, 'whether the operation succeeded');
}
