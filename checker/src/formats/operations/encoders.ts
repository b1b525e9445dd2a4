/** Encodes a model's operations as the names, arguments and results used in history files. */

import type { Operation } from '../../index.ts';
import { digitsOf } from '../../text/json-token.ts';
import { readForms } from '../syntax/edn-reader.ts';
import { formatEdn, ednToScalar } from '../syntax/edn.ts';
import type { Edn, PlainValue } from '../syntax/edn.ts';
import { FormatError } from '../format-error.ts';
import { NAMED_ARGUMENT_MODELS } from '../history-file.ts';
import type { ModelName } from '../history-file.ts';

/** The operation name, key, argument and result of a lin-hist row. */
export interface EncodedOperation {
  readonly f: string;
  readonly key: PlainValue;
  readonly argument: PlainValue;
  readonly result: PlainValue;
}

interface AnyInput {
  readonly kind: string;
  readonly [field: string]: PlainValue | undefined;
}

/** Splits an operation into the fields of a lin-hist row. */
export function encodeOperation(
  model: ModelName,
  isKeyed: boolean,
  operation: Operation<unknown, unknown>,
): EncodedOperation {
  const input = operation.input as AnyInput;
  const result = operation.return === null ? null : (operation.output as PlainValue);
  const key = isKeyed || model === 'kv' ? (input['key'] ?? '') : '';
  const { keys, values, steps: orderedSteps } = input;
  if (orderedSteps !== undefined)
    return { f: 'txn', key, argument: encodeSteps(orderedSteps), result };
  if (keys !== undefined && values !== undefined)
    return { f: 'txn', key, argument: [keys, values], result };
  if (NAMED_ARGUMENT_MODELS.includes(model))
    return { f: input.kind, key, argument: namedArguments(input), result };
  return { f: input.kind, key, argument: argumentOf(input), result };
}

/**
 * Returns the named arguments of a bank, job or lease operation. A `balance` operation takes only
 * the account.
 */
function namedArguments({ kind, key: _, ...argument }: AnyInput): PlainValue {
  if (kind === 'read') return null;
  return kind === 'balance' ? (argument['account'] ?? null) : argument;
}

/** Encodes transaction steps as `['r', key]` and `['w', key, value]`. */
function encodeSteps(orderedSteps: PlainValue): PlainValue {
  return asArray(orderedSteps).map((step) => {
    const { kind, key = null, value = null } = asRecord(step);
    return kind === 'read' ? ['r', key] : ['w', key, value];
  });
}

const ARGUMENTS = ['value', 'amount', 'element', 'owner', 'permits', 'keys', 'values'];

function argumentOf(input: AnyInput): PlainValue {
  if (input.kind === 'cas') return [input['from'] ?? null, input['to'] ?? null];
  for (const name of ARGUMENTS) if (input[name] !== undefined) return input[name];
  return null;
}

interface EdnFields {
  readonly f: string;
  /** The `:key` field as EDN text, or undefined to omit the field. */
  readonly key: string | undefined;
  readonly value: string;
}

/**
 * Returns the `:f`, `:key` and `:value` fields of a Jepsen event. An invocation carries the
 * argument, and a completion carries the result.
 */
export function encodeEdnFields(
  model: ModelName,
  isKeyed: boolean,
  { f, key, argument, result }: EncodedOperation,
  isCall: boolean,
): EdnFields {
  const valueText =
    model === 'multi-register'
      ? formatSteps(f, argument, result, isCall)
      : formatEventValue(model, f, argument, result, isCall);
  const name = model === 'multi-register' ? 'txn' : f;
  if (isKeyed)
    return { f: name, key: undefined, value: `[${formatKey(String(key))} ${valueText}]` };
  return { f: name, key: model === 'kv' ? formatEdn(String(key)) : undefined, value: valueText };
}

/** Formats a key as EDN, restoring integers and booleans from their string form. */
function formatKey(key: string): string {
  return /^(?:-?\d+|true|false)$/.test(key) ? key : formatValue(key);
}

/** Operations whose result is an observed value, as opposed to a success flag. */
export const VALUE_RETURNING_OPERATIONS: readonly string[] = [
  'read',
  'get',
  'deq',
  'pop',
  'poll',
  'peek',
  'balance',
];

function formatEventValue(
  model: ModelName,
  f: string,
  argument: PlainValue,
  result: PlainValue,
  isCall: boolean,
): string {
  // The kv model's values are always strings, even if they look like other EDN values.
  if (model === 'kv') return formatEdn((isCall || f !== 'get' ? argument : result) as Edn);
  if (isCall) return formatValue(argument);
  if (VALUE_RETURNING_OPERATIONS.includes(f)) return formatValue(result);
  const isPair = model === 'set' || f === 'swap' || (model === 'counter' && result !== null);
  return isPair ? `[${formatValue(argument)} ${formatValue(result)}]` : formatValue(argument);
}

function formatValue(value: PlainValue): string {
  if (Array.isArray(value)) return `[${value.map(formatValue).join(' ')}]`;
  if (typeof value === 'string') return formatString(value);
  if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(asRecord(value));
    return `{${entries.map(([name, content = null]) => `${formatRegisterName(name)} ${formatValue(content)}`).join(', ')}}`;
  }
  return formatEdn(value as number | boolean | null);
}

/**
 * Formats a string as EDN. If `ednToScalar` produced the string from another type of value, the
 * original value is restored.
 */
function formatString(value: string): string {
  if (!/^[:[{(#"']/.test(value)) return JSON.stringify(value);
  const digits = digitsOf(value);
  if (digits !== undefined) return value.startsWith('#N') ? digits : `${digits}M`;
  const edn = value.startsWith("'") ? value.slice(1) : value;
  try {
    const [form = null, second] = readForms({ name: '', text: edn });
    if (second === undefined && ednToScalar(form) === value) return edn;
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
  }
  return JSON.stringify(value);
}

/** Formats a register name as an integer or a keyword where possible. */
function formatRegisterName(name: string): string {
  if (/^-?\d+$/.test(name)) return name;
  return /^[A-Za-z][\w-]*$/.test(name) ? `:${name}` : formatValue(name);
}

/** Formats the steps of a transaction as EDN. Reads have the value nil in the invocation. */
function formatSteps(f: string, argument: PlainValue, result: PlainValue, isCall: boolean): string {
  const readResults = asRecord(isCall ? null : result);
  if (f === 'txn' && asArray(argument).every((step) => Array.isArray(step))) {
    const texts = asArray(argument).map((step, index) => {
      const [name, key = null, value = null] = asArray(step);
      const content = name === 'r' ? (readResults[index] ?? null) : value;
      return `[:${name === 'r' ? 'read' : 'write'} ${formatRegisterName(String(key))} ${formatValue(content)}]`;
    });
    return `[${texts.join(' ')}]`;
  }
  const [first = null, second = null] =
    f === 'txn' ? asArray(argument) : f === 'read' ? [argument] : [null, argument];
  const reads = asArray(first).map(
    (key) =>
      `[:read ${formatRegisterName(String(key))} ${formatValue(readResults[String(key)] ?? null)}]`,
  );
  const writes = Object.entries(asRecord(second)).map(
    ([key, value]) => `[:write ${formatRegisterName(key)} ${formatValue(value ?? null)}]`,
  );
  return `[${[...reads, ...writes].join(' ')}]`;
}

function asArray(value: PlainValue): readonly PlainValue[] {
  return Array.isArray(value) ? (value as readonly PlainValue[]) : [];
}

function asRecord(value: PlainValue): Readonly<Record<string, PlainValue | undefined>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as Readonly<Record<string, PlainValue | undefined>>)
    : {};
}
