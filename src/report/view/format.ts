// Formats operations, results and faults for display. Histories can contain arbitrary
// strings, so invisible characters are escaped and long strings are truncated.

import { escapeInvisible } from '../../base/escape-invisible.ts';
import type { Fault, Target } from '../../lab/faults/fault.ts';
import { targetOf } from '../../lab/faults/fault.ts';
import { describeTarget, REPLICAS } from '../../lab/faults/describe.ts';
import {
  describeFaultInFull,
  showAnyValue,
  faultDescriptorOf,
} from '../../lab/narrative/descriptions.ts';
import { isKvOperation, kvWordingOf } from '../../lab/narrative/key-value.ts';
import type { KvFormatter } from '../../lab/narrative/key-value.ts';
import type { Wording } from '../../lab/narrative/narrator.ts';
import type { Operation } from '../../lab/scenario/scenario.ts';

export { escapeInvisible };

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

/** Formats a key, adding quotes unless it is a short, plain name. */
export function showKey(key: string, max: number): string {
  return /^[\w.:/-]{1,24}$/.test(key) ? key : showValue(key, max);
}

/** Formats an operation of a system that is not a key-value store, such as `enq("a")`. */
function showGenericOperation({ kind, ...args }: Operation, max: number): string {
  const values = Object.values(args).map((value) => truncate(showAnyValue(value), max));
  return `${kind}(${values.join(', ')})`;
}

export const createFormatters = (max: number): KvFormatter => ({
  key: (key) => showKey(key, max),
  value: (value) => showValue(value, max),
});

export function showOperation(wording: Wording, operation: Operation, max: number): string {
  const formatters = createFormatters(max);
  const special = wording.describeOperation?.(operation, formatters) ?? null;
  if (special !== null) return special;
  if (!isKvOperation(operation)) return showGenericOperation(operation, max);
  const values = kvWordingOf(operation).fields.map((name) =>
    formatters.value(Reflect.get(operation, name) as string | null),
  );
  const args = [
    formatters.key(operation.key),
    ...(values.length === 0 ? [] : [values.join(' → ')]),
  ];
  return `${operation.kind}(${args.join(', ')})`;
}

/**
 * Formats the bar label of a completed operation: the call, followed by its result if it returns
 * one.
 */
export function showCompletedOperation(
  wording: Wording,
  operation: Operation,
  output: unknown,
): string {
  const call = showOperation(wording, operation, LABEL_TEXT_MAX);
  const special =
    wording.describeResult?.(operation, output, createFormatters(LABEL_TEXT_MAX)) ?? null;
  if (special !== null) return `${call}: ${special}`;
  if (!isKvOperation(operation))
    return output === null ? call : `${call} = ${truncate(showAnyValue(output), LABEL_TEXT_MAX)}`;
  switch (kvWordingOf(operation).resultType) {
    case 'value':
      return `${call} = ${showValue(typeof output === 'string' ? output : null, LABEL_TEXT_MAX)}`;
    case 'whether':
      return `${call} = ${output === true ? 'yes' : 'no'}`;
    case 'nothing':
      return call;
  }
}

/** Describes the response to a completed operation. Callers match on the `returned: ` prefix. */
export function showResult(wording: Wording, operation: Operation, output: unknown): string {
  const special =
    wording.describeResult?.(operation, output, createFormatters(FULL_TEXT_MAX)) ?? null;
  if (special !== null) return `returned: ${special}`;
  if (!isKvOperation(operation))
    return `returned: ${truncate(showAnyValue(output), FULL_TEXT_MAX)}`;
  switch (kvWordingOf(operation).resultType) {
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

function formatTarget(
  target: Target,
  affectedReplica: number | null,
  { nameOf } = REPLICAS,
): string {
  if (typeof target === 'number') return nameOf(affectedReplica ?? target);
  const description = describeTarget(target);
  return affectedReplica === null ? description : `${nameOf(affectedReplica)} (${description})`;
}

/**
 * Returns a short label and a full description of a fault. `affectedReplica` is the replica that
 * the fault's target resolved to, if known.
 */
export function showFault(
  wording: Wording,
  fault: Fault,
  affectedReplica: number | null,
  hasLeader = true,
): { label: string; sentence: string } {
  const target = targetOf(fault);
  const targetName =
    target === null
      ? ''
      : formatTarget(
          hasLeader ? target : (affectedReplica ?? target),
          affectedReplica,
          wording.naming,
        );
  const label =
    faultDescriptorOf(wording, fault).label?.(fault, targetName, wording.naming) ??
    `${fault.kind}: ${targetName}`;
  return { label, sentence: describeFaultInFull(wording, fault, targetName) };
}
