// Explains an error thrown while checking a history against a system's model. The usual cause is an
// operation name, argument name or result type that the model does not expect.

import type { Operation as Call } from 'linlab/porcupine';
import type { AnyModel, Operation } from './operations.ts';
import { HostError } from './system.ts';

const EXAMPLE_LENGTH_MAX = 120;

const KV_OPERATIONS =
  'get(key) -> string or null, put(key, value), append(key, value), delete(key), cas(key, from, to) -> boolean';

function formatValue(value: unknown): string {
  try {
    return JSON.stringify(value).slice(0, EXAMPLE_LENGTH_MAX);
  } catch {
    return `<${typeof value}>`;
  }
}

/** Formats one call for each combination of operation kind and result type. */
function exampleCalls(calls: readonly Call<Operation, unknown>[]): string[] {
  const examples = new Map<string, string>();
  for (const call of calls) {
    const { kind, ...args } = call.input;
    const output = 'output' in call ? call.output : undefined;
    const fields = Object.entries(args).map(([name, value]) => `${name}: ${formatValue(value)}`);
    const result = output === undefined ? '' : ` -> ${formatValue(output)}`;
    const resultType = output === null ? 'null' : typeof output;
    examples.set(`${kind} ${resultType}`, `${kind}(${fields.join(', ')})${result}`);
  }
  return [...examples.values()].sort();
}

/** Includes the original error, because a bug in the model or the checker is also possible. */
export function describeModelError(
  { name }: AnyModel,
  calls: readonly Call<Operation, unknown>[],
  error: unknown,
): string {
  if (error instanceof HostError) return error.message;
  return [
    `the operations or results do not seem to fit the model ${name}`,
    `Received: ${exampleCalls(calls).join(', ')}`,
    ...(name === 'kv' ? [`Expected: ${KV_OPERATIONS}`] : []),
    "Use the model's operation names, argument names and result types (see checker/MODELS.md in the linlab package)",
    `The check failed with ${String(error)}`,
  ].join('. ');
}
