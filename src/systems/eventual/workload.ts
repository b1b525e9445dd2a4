// Selects the checks for each convergence or delivery guarantee, according to a system's model.

import type { AnyModel, Operation, Operations } from '../../lab/run/operations.ts';
import type { EventualGuarantee, Guarantee } from '../../lab/scenario/guarantee.ts';
import { isEventual } from '../../lab/scenario/guarantee.ts';
import { referencesIn } from '../../lab/run/references.ts';
import { NO_MODEL } from '../../lab/run/operations.ts';
import * as items from './items.ts';
import type { Check } from './run-view.ts';
import { allOf, show } from './run-view.ts';
import { divergedValues, lostOverwrite, wrongSum } from './values.ts';

export interface Workload {
  readonly model: AnyModel;
  readonly operations: Operations;
  readonly nodes?: number;
}

export const isQueue = ({ model }: Workload): boolean => model.name === 'queue';

export const comparesReplicas = (guarantee: Guarantee): boolean =>
  guarantee === 'eventual' || guarantee === 'same-state';

/** A dequeue counts as a read. Adding zero to a counter does not, although it changes nothing. */
export const isRead = (workload: Workload, operation: Operation): boolean =>
  isQueue(workload)
    ? operation.kind === 'deq'
    : operation.kind !== 'add' &&
      operation.kind !== 'cas' &&
      workload.operations.isReadOnly(operation);

/** Returns one operation of each kind that reads, and of each kind that writes. */
export function samplesOf(workload: Workload): Record<'reads' | 'writes', Operation[]> {
  const samples = workload.operations.kinds.map((kind) => workload.operations.draw(kind, 0, 0));
  const reads = samples.filter((operation) => isRead(workload, operation));
  return { reads, writes: samples.filter((operation) => !reads.includes(operation)) };
}

/** The operations that the checks understand, with their required arguments, by model name. */
const SIGNATURES: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  setall: { add: ['element'], read: [] },
  queue: { enq: ['value'], deq: [] },
  counter: { add: ['amount'], read: [] },
  kv: { put: ['key', 'value'], delete: ['key'], cas: ['key', 'from', 'to'], get: ['key'] },
  register: { write: ['value'], read: [] },
  'cas-register': { write: ['value'], cas: ['from', 'to'], read: [] },
};

/** A custom model may have the name of a built-in one, and the checks would misread its operations. */
function findUnsupportedOperation(
  { name }: AnyModel,
  samples: readonly Operation[],
): string | null {
  const signatures = SIGNATURES[name];
  if (signatures === undefined) return null;
  const unsupported = samples.find((operation) => {
    const required = signatures[operation.kind];
    return (
      required?.every((argument) => argument in operation) !== true ||
      ('key' in operation && !required.includes('key'))
    );
  });
  if (unsupported === undefined) return null;
  const supported = Object.entries(signatures).map(
    ([kind, names]) => `${kind}(${names.join(', ')})`,
  );
  const { kind, ...args } = unsupported;
  return `does not support ${kind}(${Object.keys(args).join(', ')}). With the model ${name}, use only ${supported.join(', ')}`;
}

function convergenceCheck({ model }: Workload, allowsDuplicates: boolean): Check | string {
  switch (model.name) {
    case 'setall': {
      const duplicates = allowsDuplicates ? [] : [items.duplicatedAtEnd];
      return allOf(items.inventedAtEnd, items.lostEverywhere, items.divergedItems, ...duplicates);
    }
    case 'counter':
      return allOf(divergedValues, wrongSum(model.init() as number));
    case 'kv':
    case 'register':
    case 'cas-register':
      return allOf(divergedValues, lostOverwrite(model.init()));
    default:
      return `needs the model setall, counter, kv or register, but the model is ${model.name}. Use ${model.name === 'queue' ? 'at-least-once' : 'same-state to check only that the replicas agree'}`;
  }
}

/** Returns the check for one of `guarantees`, or a phrase that says why the system cannot have it. */
export function checkFor(
  workload: Workload,
  guarantee: EventualGuarantee,
  guarantees: readonly Guarantee[],
): Check | string {
  const { model, operations, nodes = 1 } = workload;
  const { reads, writes } = samplesOf(workload);
  if (reads.length === 0 || writes.length === 0)
    return 'needs an operation that writes and one that reads. A custom model marks its reads with `isReadOnly`';
  if (referencesIn(reads).length > 0) return 'needs reads that do not use `resultOf`';
  const unsupported = findUnsupportedOperation(model, [...writes, ...reads]);
  if (unsupported !== null && guarantee !== 'same-state') return unsupported;
  if (guarantee === 'eventual')
    return convergenceCheck(workload, guarantees.includes('at-least-once'));
  if (guarantee === 'same-state')
    return nodes > 1 && !isQueue(workload)
      ? divergedValues
      : 'needs `nodes` of 2 or more, and a read-only operation';
  if (!isQueue(workload) && model.name !== 'setall')
    return `needs the model queue or setall, but the model is ${model.name}`;
  const [write, argument] = isQueue(workload) ? ['enq', 'value'] : ['add', 'element'];
  if (operations.valueArguments?.(write).written !== argument)
    return `needs unique items. Declare the operation as ${write}: { ${argument}: fresh() }`;
  const [lost, duplicated, reordered] = isQueue(workload)
    ? [items.lostInQueue, items.duplicatedInQueue, items.reorderedInQueue]
    : [items.lostAnywhere, items.duplicatedInList, items.reorderedInList];
  const checks = {
    'at-least-once': [lost],
    'at-most-once': [duplicated],
    'exactly-once': [duplicated, lost],
    'in-order': [reordered],
  };
  return allOf(items.inventedEver, ...checks[guarantee]);
}

/** Explains why one of the guarantees cannot be checked, or returns null. */
export function findGuaranteeProblem(
  workload: Workload,
  guarantees: readonly Guarantee[],
): string | null {
  const requested = guarantees.find((guarantee) => guarantee !== 'linearizable');
  if (workload.model === NO_MODEL && requested !== undefined)
    return `the guarantee ${requested} needs a \`model\``;
  for (const guarantee of guarantees.filter(isEventual)) {
    const check = checkFor(workload, guarantee, guarantees);
    if (typeof check === 'string') return `the guarantee ${guarantee} ${check}`;
  }
  return null;
}

const isScalar = (value: unknown): boolean => typeof value !== 'object' || value === null;

/** Describes a result of a read that shows a mistake in the adapter, or returns null. */
export function findMalformedResult({ model }: Workload, output: unknown): string | null {
  const complain = (expected: string): string =>
    `\`perform\` must return ${expected}, but returned ${show(output)}`;
  if (
    model.name === 'setall' &&
    output !== null &&
    !(Array.isArray(output) && output.every(isScalar))
  )
    return complain('an array of the added elements for `read`');
  if (model.name === 'queue' && !isScalar(output))
    return complain('one enqueued value or null for `deq`');
  if (model.name === 'counter' && typeof output !== 'number')
    return complain('a number for `read`');
  return null;
}
