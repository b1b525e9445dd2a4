// Formats operations, results, commands and faults for display. Histories can contain arbitrary
// strings, so invisible characters are escaped and long strings are truncated.

import { unreachable } from '../../base/assert.ts';
import { escapeInvisible } from '../../base/escape-invisible.ts';
import type { Fault, Target } from '../../lab/faults/fault.ts';
import { targetOf } from '../../lab/faults/fault.ts';
import { describeTarget } from '../../lab/faults/describe.ts';
import { faultDescriptorOf } from '../../systems/kvpaxos/fault-descriptors.ts';
import { asCommit, conflictValuesOf } from '../../systems/kvpaxos/kv/commit.ts';
import { describeCommit, describeCommitResult } from '../../systems/kvpaxos/kv/describe-commit.ts';
import type { KvOperation, KvResult } from '../../systems/kvpaxos/kv/operation.ts';
import type { KvFormatter } from '../../systems/kvpaxos/kv/operation-descriptor.ts';
import { argumentsOf } from '../../systems/kvpaxos/kv/operation-arguments.ts';
import { operationDescriptor } from '../../systems/kvpaxos/kv/operations.ts';
import {
  asStream,
  describeStream,
  describeStreamResult,
} from '../../systems/kvpaxos/kv/stream-operations.ts';
import type { Command } from '../../systems/kvpaxos/protocol/command.ts';
import { describeConfiguration } from '../../systems/kvpaxos/narrative/cluster-descriptions.ts';
import { processName, requestName } from '../../systems/kvpaxos/narrative/names.ts';
import {
  describeFaultInFull,
  isKvOperation,
  showAnyValue,
} from '../../systems/kvpaxos/narrative/descriptions.ts';

export { escapeInvisible };

/** Formats a count with its noun, such as `1 fault` or `3,000 faults`. */
export function count(number: number, noun: string, plural = `${noun}s`): string {
  return `${number.toLocaleString('en')} ${number === 1 ? noun : plural}`;
}

/** The maximum number of characters of a value in a short label and in a full description. */
export const LABEL_TEXT_MAX = 18;
export const FULL_TEXT_MAX = 400;

function truncate(text: string, max: number): string {
  if (text.length <= max) return escapeInvisible(text);
  return `${escapeInvisible(text.slice(0, max))}… (${text.length.toLocaleString('en')} characters)`;
}

/** Formats a value in quotes, or returns `absent` for null. */
export function showValue(value: string | null, max: number): string {
  if (value === null) return 'absent';
  if (value.length <= max) return `"${escapeInvisible(value)}"`;
  return max <= LABEL_TEXT_MAX
    ? `"${escapeInvisible(value.slice(0, max))}…"`
    : `"${truncate(value, max)}"`;
}

/** Formats a result when the operation that produced it is unknown. */
export function showBareResult(result: KvResult, max: number): string {
  if (conflictValuesOf(result) !== null) return describeCommitResult(result, createFormatters(max));
  return typeof result === 'boolean' ? String(result) : showValue(result, max);
}

/** Formats a key, adding quotes unless it is a short, plain name. */
export function showKey(key: string, max: number): string {
  return /^[\w.:/-]{1,24}$/.test(key) ? key : showValue(key, max);
}

/** Formats an operation of a system that is not a key-value store, such as `enq("a")`. */
function showGenericOperation({ kind, ...args }: KvOperation, max: number): string {
  const values = Object.values(args).map((value) => truncate(showAnyValue(value), max));
  return `${kind}(${values.join(', ')})`;
}

const createFormatters = (max: number): KvFormatter => ({
  key: (key) => showKey(key, max),
  value: (value) => showValue(value, max),
});

export function showOperation(operation: KvOperation, max: number): string {
  const formatters = createFormatters(max);
  const stream = asStream(operation);
  if (stream !== null) return describeStream(stream, formatters);
  const commit = asCommit(operation);
  if (commit !== null) return describeCommit(commit, formatters);
  if (!isKvOperation(operation)) return showGenericOperation(operation, max);
  const label = operationDescriptor(operation).label?.(operation, formatters);
  if (label !== undefined) return label;
  const args = [
    formatters.key(operation.key),
    ...argumentsOf(operation).map((text) => formatters.value(text)),
  ];
  return `${operation.kind}(${args.join(', ')})`;
}

/** Formats the result of a commit, listing or watch. Returns null for any other operation. */
function showMultiKeyResult(operation: KvOperation, output: KvResult, max: number): string | null {
  const stream = asStream(operation);
  if (stream !== null) return describeStreamResult(stream, output, createFormatters(max));
  return asCommit(operation) === null ? null : describeCommitResult(output, createFormatters(max));
}

/**
 * Formats the bar label of a completed operation: the call, followed by its result if it returns
 * one.
 */
export function showCompletedOperation(operation: KvOperation, output: KvResult): string {
  const call = showOperation(operation, LABEL_TEXT_MAX);
  const multiKeyResult = showMultiKeyResult(operation, output, LABEL_TEXT_MAX);
  if (multiKeyResult !== null) return `${call}: ${multiKeyResult}`;
  if (!isKvOperation(operation))
    return output === null ? call : `${call} = ${truncate(showAnyValue(output), LABEL_TEXT_MAX)}`;
  switch (operationDescriptor(operation).resultType) {
    case 'value':
      return `${call} = ${showValue(typeof output === 'string' ? output : null, LABEL_TEXT_MAX)}`;
    case 'whether':
      return `${call} = ${output === true ? 'yes' : 'no'}`;
    case 'nothing':
      return call;
  }
}

/** Describes the response to a completed operation. Callers match on the `returned: ` prefix. */
export function showResult(operation: KvOperation, output: KvResult): string {
  const multiKeyResult = showMultiKeyResult(operation, output, FULL_TEXT_MAX);
  if (multiKeyResult !== null) return `returned: ${multiKeyResult}`;
  if (!isKvOperation(operation))
    return `returned: ${truncate(showAnyValue(output), FULL_TEXT_MAX)}`;
  switch (operationDescriptor(operation).resultType) {
    case 'value':
      if (typeof output !== 'string') return 'returned: the key is absent';
      return `returned: ${showValue(output, FULL_TEXT_MAX)}`;
    case 'whether':
      return output === true
        ? 'returned: took effect'
        : 'returned: no effect, the value did not match';
    case 'nothing':
      return 'returned: done';
  }
}

export function showCommand(command: Command): string {
  switch (command.kind) {
    case 'noop':
      return 'no-op';
    case 'register':
      return `a session for ${processName(command.client)}`;
    case 'configure': {
      const { number } = command.configuration;
      return `configuration ${String(number)}: ${describeConfiguration(command.configuration)}`;
    }
    case 'request': {
      const request = requestName(command.client, command.request);
      return `${showOperation(command.operation, LABEL_TEXT_MAX)} of ${request}`;
    }
  }
  return unreachable(command);
}

function formatTarget(target: Target, affectedReplica: number | null): string {
  if (typeof target === 'number') return `r${String(affectedReplica ?? target)}`;
  const description = describeTarget(target);
  return affectedReplica === null ? description : `r${String(affectedReplica)} (${description})`;
}

/**
 * Returns a short label and a full description of a fault. `affectedReplica` is the replica that
 * the fault's target resolved to, if known.
 */
export function showFault(
  fault: Fault,
  affectedReplica: number | null,
): { label: string; sentence: string } {
  const target = targetOf(fault);
  const targetName = target === null ? '' : formatTarget(target, affectedReplica);
  const label =
    faultDescriptorOf(fault).label?.(fault, targetName) ?? `${fault.kind}: ${targetName}`;
  return { label, sentence: describeFaultInFull(fault, targetName) };
}
