// Formats operations, faults and overrides as one-line descriptions.

import { unreachable } from '../../base/assert.ts';
import { escapeInvisible } from '../../base/escape-invisible.ts';
import type { Fault, Trigger } from '../faults/fault.ts';
import { targetOf, turnOf, endsOnFailover, hangsDisk, slowsDisk } from '../faults/fault.ts';
import type { Naming } from '../faults/describe.ts';
import {
  describeTarget,
  joinWithAnd,
  REPLICAS,
  describeFraction,
  endpointOf,
} from '../faults/describe.ts';
import type { MessageAddress, Noise, Override } from '../scenario/scenario.ts';
import type { FaultDescriptor } from '../faults/descriptor.ts';
import { SERVER_FAULTS, SLOW_DISK } from '../faults/server-faults.ts';
import type { KvFormatter } from './key-value.ts';
import { isKvOperation, kvWordingOf } from './key-value.ts';
import type { Wording } from './narrator.ts';
import { formatDuration } from '../../base/numbers.ts';
import type { Operation } from '../scenario/scenario.ts';

/** Strings with more characters than this are truncated. */
const TEXT_LENGTH_MAX = 40;

/** Quotes a string, truncating it if it is long. Returns `absent` for null. */
export function showText(text: string | null): string {
  if (text === null) return 'absent';
  const shown = text.length > TEXT_LENGTH_MAX ? text.slice(0, TEXT_LENGTH_MAX) : text;
  const quoted = escapeInvisible(JSON.stringify(shown));
  return text.length > TEXT_LENGTH_MAX ? `${quoted}… (${String(text.length)} characters)` : quoted;
}

export function showKey(key: string): string {
  return /^[\w.:/-]{1,24}$/.test(key) ? key : showText(key);
}

export const KV_FORMATTERS: KvFormatter = { key: showKey, value: showText };

export function showAnyValue(value: unknown): string {
  if (typeof value === 'string') return showText(value);
  const json = JSON.stringify(value) ?? 'nothing';
  const shown = escapeInvisible(json.slice(0, TEXT_LENGTH_MAX));
  return json.length > TEXT_LENGTH_MAX ? `${shown}… (${String(json.length)} characters)` : shown;
}

/**
 * Describes an arbitrary operation, such as `enqueue 5` or `transfer from "a", to "b", amount 3`.
 */
function showGenericOperation({ kind, ...fields }: Operation): string {
  const entries = Object.entries(fields);
  if (entries.length === 1) return `${kind} ${showAnyValue(entries[0]?.[1])}`;
  return [kind, entries.map(([name, value]) => `${name} ${showAnyValue(value)}`).join(', ')]
    .join(' ')
    .trimEnd();
}

/** Describes an operation, such as `put x = "1"`. */
export function describeOperation(wording: Wording, operation: Operation): string {
  const special = wording.describeOperation?.(operation, KV_FORMATTERS) ?? null;
  if (special !== null) return special;
  if (!isKvOperation(operation)) return showGenericOperation(operation);
  return kvWordingOf(operation).describe(operation, KV_FORMATTERS);
}

/** Describes the result of an operation that completed with `ok`. */
export function describeOperationResult(
  wording: Wording,
  operation: Operation,
  output: unknown,
): string {
  const special = wording.describeResult?.(operation, output, KV_FORMATTERS) ?? null;
  if (special !== null) return special;
  if (!isKvOperation(operation)) return output === null ? 'null' : showAnyValue(output);
  const value = output === null ? showText(null) : showAnyValue(output);
  switch (kvWordingOf(operation).resultType) {
    case 'value':
      return `${showKey(operation.key)} is ${value}`;
    case 'whether': {
      if (output === true) return 'done';
      if (output !== false) return `expected true or false, but received ${value}`;
      if (operation.kind !== 'cas') return 'not done';
      return `not done, ${showKey(operation.key)} is not ${showText(operation.from)}`;
    }
    case 'nothing':
      return 'ok';
  }
}

export function faultDescriptorOf(
  { faults }: Wording,
  fault: Fault,
): FaultDescriptor<Fault['kind']> {
  if (slowsDisk(fault)) return SLOW_DISK;
  const { kind } = fault;
  return faults[kind] ?? SERVER_FAULTS[kind as keyof typeof SERVER_FAULTS];
}

/**
 * Describes the effect of a fault. `targetName` names the affected replica, if there is one. `size`
 * is the number of replicas, or null if unknown.
 */
export function describeFaultEffect(
  wording: Wording,
  fault: Fault,
  targetName: string,
  size: number | null = null,
): string {
  const effect = faultDescriptorOf(wording, fault).tell(fault, targetName, size, wording.naming);
  return fault.id === undefined ? effect : `${effect} (the fault ${showText(fault.id)})`;
}

/** Describes the effect of a fault, followed by any further details about that kind of fault. */
export function describeFaultInFull(wording: Wording, fault: Fault, targetName: string): string {
  const { more } = faultDescriptorOf(wording, fault);
  return `${describeFaultEffect(wording, fault, targetName)}${more === undefined ? '' : `; ${more}`}`;
}

/** Returns a sentence suffix that states how long a fault lasts or an operator keeps retrying. */
export function describeFaultDuration(wording: Wording, fault: Fault): string {
  const time = formatDuration(fault.forMs);
  if (hangsDisk(fault)) return ` for ${time}`;
  if ('most' in fault) return ` (if sent within ${time})`;
  return faultDescriptorOf(wording, fault).isAsked === true
    ? ` (tries for ${time})`
    : `, for ${time}`;
}

/** Formats a zero-based index as an ordinal: 0 becomes `first`. */
function ordinal(index: number): string {
  const names = ['first', 'second', 'third'];
  const number = index + 1;
  const tens = number % 100;
  const suffix = tens > 10 && tens < 20 ? 'th' : (['th', 'st', 'nd', 'rd'][number % 10] ?? 'th');
  return names[index] ?? `${String(number)}${suffix}`;
}

/** Describes the event that triggers a fault, such as `r2 sends its second promise`. */
export function describeTrigger({ fromMs, ...trigger }: Trigger, naming = REPLICAS): string {
  if (fromMs !== undefined) return `${describeTrigger(trigger, naming)} since ${String(fromMs)} ms`;
  const nth = ordinal(trigger.nth - 1);
  if (trigger.event === 'answers') return `the ${nth} operation has ended`;
  if ('fault' in trigger) return `the fault ${showText(trigger.fault)} ${trigger.event}`;
  const { replica } = trigger;
  const targetName = replica === undefined ? `a ${naming.noun}` : naming.nameOf(replica);
  const occurrenceText = replica === undefined ? `the ${nth}` : `its ${nth}`;
  switch (trigger.event) {
    case 'leads':
      return `${targetName} becomes leader for the ${nth} time`;
    case 'sends':
      return `${targetName} sends ${occurrenceText} ${trigger.message}`;
    case 'syncs':
      return `the ${nth} ${trigger.record} of ${targetName} is on disk, before the replica is notified`;
    case 'changes': {
      const value = trigger.to === undefined ? '' : ` to ${showAnyValue(trigger.to)}`;
      return `the field ${showKey(trigger.field)} of ${targetName} changes${value} for the ${nth} time`;
    }
    case 'marks':
      return `${targetName} hits coverage point "${trigger.mark}" for the ${nth} time`;
  }
  return unreachable(trigger);
}

/** Describes a time relative to a trigger, such as `20 ms after the second operation has ended`. */
export function describeTriggerTime(after: Trigger, afterMs: number, naming = REPLICAS): string {
  const prefix = afterMs === 0 ? 'when' : `${String(afterMs)} ms after`;
  return `${prefix} ${describeTrigger(after, naming)}`;
}

/** Describes a fault as planned in the scenario: its target, effect and timing. */
export function describeFault(wording: Wording, fault: Fault): string {
  const target = targetOf(fault);
  const effect = describeFaultEffect(wording, fault, target === null ? '' : describeTarget(target));
  const { after, atMs, forMs } = fault;
  const turn = turnOf(fault);
  if (turn) return `${effect}, in turn ${String(turn)} of the final checks`;
  if (turn === 0)
    return `${effect} until the final checks, ${after ? describeTriggerTime(after, atMs) : `from ${String(atMs)} ms`}`;
  if (endsOnFailover(fault))
    return `${effect}, from ${String(atMs)} ms until another node leads, for at most ${String(forMs)} ms`;
  if (after === undefined) return `${effect}, from ${String(atMs)} to ${String(atMs + forMs)} ms`;
  return `${effect} for ${String(forMs)} ms, ${describeTriggerTime(after, atMs)}`;
}

/** Describes the random network and disk noise that applies throughout a run. */
export function describeNoise(noise: Noise | null, hasElections = true): string {
  if (noise === null) return 'no random network noise';
  const { delayMsMax, dropPerMille, duplicatePerMille, diskMsMax } = noise;
  const parts = [
    ...(delayMsMax > 0 ? [`messages are up to ${String(delayMsMax)} ms late`] : []),
    ...(dropPerMille > 0 ? [`${describeFraction(dropPerMille)} messages are lost`] : []),
    ...(duplicatePerMille > 0
      ? [`${describeFraction(duplicatePerMille)} messages arrive twice`]
      : []),
    ...(diskMsMax > 0 ? [`disk syncs take up to ${String(diskMsMax)} ms longer`] : []),
    ...(hasElections ? ['election timeouts vary'] : []),
  ];
  return joinWithAnd(parts);
}

export function showAddress(address: MessageAddress, naming: Naming): string {
  const { message, about, occurrence } = address;
  const from = endpointOf(address.from, naming);
  const to = endpointOf(address.to, naming);
  // In tests of in-process objects, a message name with a dot is a call to a dependency, and a name
  // that ends in `=` is the response to such a call.
  if (message.endsWith('='))
    return `the ${ordinal(occurrence)} response to ${message.slice(0, -1)} for ${to}`;
  if (message.includes('.')) return `the ${ordinal(occurrence)} ${message} of ${from}`;
  return `the ${ordinal(occurrence)} ${message} ${about} from ${from} to ${to}`;
}

/** Describes an override, such as `the first accept 1.0 #3 from r0 to r2 is lost`. */
export function describeOverride(override: Override, naming = REPLICAS): string {
  switch (override.kind) {
    case 'drop':
      return `${showAddress(override, naming)} is lost`;
    case 'delay':
      return `${showAddress(override, naming)} is ${String(override.ms)} ms late`;
    case 'duplicate':
      return `${showAddress(override, naming)} arrives again ${override.ms === 0 ? 'at once' : `${String(override.ms)} ms later`}`;
    case 'slow-sync':
      return `the ${ordinal(override.sync)} disk sync of ${naming.nameOf(override.replica)} takes ${String(override.ms)} ms longer`;
    case 'election-jitter':
      return `the ${ordinal(override.timeout)} election timeout of ${naming.nameOf(override.replica)} gets a jitter of ${String(override.ms)} ms`;
  }
  return unreachable(override);
}
