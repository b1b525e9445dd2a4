/**
 * Classifies a key-value violation. The anomaly name is stable enough to serve as a failure
 * signature, but it is a heuristic: only the core (the minimal violating subset of operations)
 * proves the violation.
 */

import type { CompletedOperation, Operation } from '../history.ts';
import { canProduceValue, canProduceWithoutRepeats } from './kv-values.ts';
import { MAX_CLASSIFIER_WORK } from './limits.ts';
import { kvModel } from '../models/kv.ts';
import type { KvInput, KvOutput } from '../models/kv.ts';

/** The anomaly names that `classifyKv` reports. `non-linearizable` is the fallback. */
export type KvAnomaly =
  | 'value-never-written'
  | 'duplicated-append'
  | 'two-successful-cas'
  | 'stale-read'
  | 'non-linearizable';

/** An anomaly name together with a one-sentence explanation. */
export interface KvClassification {
  readonly anomaly: KvAnomaly;
  readonly sentence: string;
}

type KvOperation = Operation<KvInput, KvOutput>;
type KvCompleted = CompletedOperation<KvInput, KvOutput>;

/** An operation that revealed the key's value: a get or a successful compare-and-set. */
interface Observation {
  readonly operation: KvCompleted;
  readonly value: string | null;
}

interface Context {
  readonly core: readonly KvCompleted[];
  readonly observations: readonly Observation[];
  /** All operations on the affected key, including pending operations. */
  readonly all: readonly KvOperation[];
  readonly formatTime: (timestamp: number) => string;
}

/**
 * Classifies a key-value violation heuristically and describes it in one sentence.
 *
 * @param operations The whole history.
 * @param core IDs of completed operations on a single key, as returned by `minimalCore`.
 * @param formatTime Formats a timestamp. Default: `String`.
 */
export function classifyKv(
  operations: readonly KvOperation[],
  core: readonly number[],
  formatTime: (timestamp: number) => string = String,
): KvClassification {
  const completed: KvCompleted[] = [];
  for (const id of core) {
    const operation = operations[id];
    if (operation !== undefined && operation.return !== null) completed.push(operation);
  }
  const key = completed[0]?.input.key;
  const all = operations.filter(({ input }) => input.key === key);
  // Each observation is compared with all operations. A core that could not be minimized is a prefix
  // of the history, so its wrong result is near the end.
  const observations = completed
    .flatMap((operation) => observationsOf(operation))
    .slice(-Math.ceil(MAX_CLASSIFIER_WORK / all.length));
  const context: Context = { core: completed, observations, all, formatTime };
  return (
    findUnwrittenValue(context) ??
    findDuplicatedAppend(context) ??
    findTwoSuccessfulCas(context) ??
    findStaleRead(context) ??
    describeUnclassified(context)
  );
}

function observationsOf(operation: KvCompleted): Observation[] {
  const { input, output } = operation;
  if (input.kind === 'get' && typeof output !== 'boolean') return [{ operation, value: output }];
  if (input.kind === 'cas' && output === true) return [{ operation, value: input.from }];
  return [];
}

function findUnwrittenValue({
  observations,
  all,
  formatTime,
}: Context): KvClassification | undefined {
  const invalidRead = observations.find(
    ({ operation, value }) => !canProduceValue(value, inputsBefore(all, operation)),
  );
  if (invalidRead === undefined) return undefined;
  const sentence =
    `${describe(invalidRead.operation, formatTime)} saw ${formatValue(invalidRead.value)}, which no earlier or concurrent operation ` +
    `could have written.`;
  return { anomaly: 'value-never-written', sentence };
}

function findDuplicatedAppend({
  observations,
  all,
  formatTime,
}: Context): KvClassification | undefined {
  const invalidRead = observations.find(
    ({ operation, value }) => !canProduceWithoutRepeats(value, inputsBefore(all, operation)),
  );
  if (invalidRead === undefined) return undefined;
  const sentence =
    `${describe(invalidRead.operation, formatTime)} saw ${formatValue(invalidRead.value)}, which contains an appended value more ` +
    `often than earlier or concurrent operations appended it.`;
  return { anomaly: 'duplicated-append', sentence };
}

/**
 * Returns the inputs of the operations called before `reader` returned. No other operation can
 * affect the reader's result.
 */
function inputsBefore(all: readonly KvOperation[], reader: KvCompleted): KvInput[] {
  const inputs: KvInput[] = [];
  for (const operation of all) {
    if (operation !== reader && operation.call <= reader.return) inputs.push(operation.input);
  }
  return inputs;
}

function findTwoSuccessfulCas({ core, all, formatTime }: Context): KvClassification | undefined {
  const firstCasByValue = new Map<string | null, KvCompleted>();
  for (const operation of core) {
    const { input, output } = operation;
    if (input.kind !== 'cas' || output !== true || input.to === input.from) continue;
    const earlier = firstCasByValue.get(input.from);
    if (earlier === undefined) {
      firstCasByValue.set(input.from, operation);
      continue;
    }
    if (maxTimesWritten(input.from, all) > 1) continue;
    const sentence =
      `${describe(earlier, formatTime)} and ${describe(operation, formatTime)} both matched ` +
      `${formatValue(input.from)}, but the key cannot have been in that state twice.`;
    return { anomaly: 'two-successful-cas', sentence };
  }
  return undefined;
}

/** Returns an upper bound on how often the key took on `value`. The initial value counts once. */
function maxTimesWritten(value: string | null, all: readonly KvOperation[]): number {
  let times = value === null || value === '' ? 1 : 0;
  for (const { input } of all) {
    if (input.kind === 'put' && input.value === value) times++;
    if (input.kind === 'cas' && input.to === value) times++;
    if (input.kind === 'delete' && value === null) times++;
    if (input.kind === 'append' && value?.endsWith(input.value) === true) times++;
  }
  return times;
}

function findStaleRead({
  core,
  observations,
  all,
  formatTime,
}: Context): KvClassification | undefined {
  let pair: { reader: Observation; missed: KvCompleted } | undefined;
  for (const reader of observations) {
    const { value } = reader;
    const candidates = core.filter(
      (operation) => operation.return < reader.operation.call && isMissed(operation, value),
    );
    if (candidates[0] === undefined) continue;
    pair ??= { reader, missed: candidates[0] };
    // Among the earlier operations that the read does not reflect, prefer one that started after
    // every writer of the read value had returned. Only such an operation proves that the read was
    // stale.
    const lastWrite = all
      .filter((operation) => maxTimesWritten(value, [operation]) > maxTimesWritten(value, []))
      .reduce((latest, writer) => Math.max(latest, writer.return ?? Infinity), -Infinity);
    const missed = candidates.find(({ call }) => lastWrite < call);
    if (missed === undefined) continue;
    pair = { reader, missed };
    break;
  }
  if (pair === undefined) return undefined;
  const { reader, missed } = pair;
  const sentence =
    `${describe(reader.operation, formatTime)} saw ${formatValue(reader.value)}, although ${describe(missed, formatTime)} had ` +
    `returned before it was called.`;
  return { anomaly: 'stale-read', sentence };
}

/** Returns true if `value` does not reflect the given earlier operation. */
function isMissed({ input, output }: KvCompleted, value: string | null): boolean {
  switch (input.kind) {
    case 'put':
      return value?.startsWith(input.value) !== true;
    case 'append':
      return value?.includes(input.value) !== true;
    case 'delete':
      return value !== null;
    case 'cas':
      return output === true && value?.startsWith(input.to) !== true;
    case 'get':
      return typeof output === 'string' ? value?.startsWith(output) !== true : value !== null;
  }
}

function describeUnclassified({ core, formatTime }: Context): KvClassification {
  const list = core.map((operation) => describe(operation, formatTime)).join('; ');
  return {
    anomaly: 'non-linearizable',
    sentence: `No order of these operations is consistent with their results and timing: ${list}.`,
  };
}

function describe(operation: KvCompleted, formatTime: (timestamp: number) => string): string {
  const { process, input, output, call } = operation;
  const text = kvModel.describeOperation?.(input, output) ?? input.kind;
  return `process ${process}'s "${text}" [${formatTime(call)}, ${formatTime(operation.return)}]`;
}

function formatValue(value: string | null): string {
  return value === null ? 'an absent key' : JSON.stringify(value);
}
