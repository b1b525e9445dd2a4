/** States a finding in one paragraph, or in one line for a list. */

import { inspect } from 'node:util';
import { operationsOf } from '../../index.ts';
import { shorten, toOneLine } from '../../wire/text.ts';
import { FINAL_CLIENT, formatCall } from '../engine/plan.ts';
import type { Invocation } from '../engine/run.ts';
import type { Difference } from '../oracle/difference.ts';
import type { Diagnosis } from '../oracle/diagnosis.ts';
import { nameRejection } from '../oracle/damage.ts';
import { groupOf } from '../oracle/stored-data.ts';
import type { Group } from '../outcome/decide.ts';
import type { Finding } from '../outcome/finding.ts';
import type { Calls, Harm, Signature } from '../outcome/signature.ts';
import { describeThrown, isThrown } from './diagram.ts';
import { describeDifference, describeValue, isOpaque } from './difference.ts';
import { createAbbreviator } from './tokens.ts';
import { maskSecrets } from '../../secrets/mask.ts';

const HARMS: Record<Harm, string> = {
  invariant: 'broken invariant',
  data: 'wrong data',
  hang: 'hang',
  uncaught: 'uncaught error',
  result: 'wrong result',
  rejection: 'different rejection',
};

const NO_ORDER = 'no valid sequential order of these calls';
const ITEMS_SHOWN = 3;
const SYMPTOM_LENGTH_MAX = 150;

/** Lists the first few items, and counts the others. */
export const abridge = (items: readonly string[]): string =>
  items.slice(0, ITEMS_SHOWN).join(', ') +
  (items.length > ITEMS_SHOWN ? ` and ${items.length - ITEMS_SHOWN} more` : '');

const describeClient = (id: string): string =>
  /^s\d/.test(id)
    ? 'the setup'
    : id.startsWith(FINAL_CLIENT)
      ? 'the final client'
      : `client ${id.charAt(0)}`;

const callOf = ({ plannedCall }: Invocation): string => formatCall(plannedCall.call, describeValue);

const describeCall = (invocation: Invocation): string =>
  `${describeClient(invocation.plannedCall.id)}'s ${callOf(invocation)}`;

const describeOutput = (output: unknown): string =>
  isThrown(output) ? `throws ${describeThrown(output)}` : `returns ${describeValue(output)}`;

/** Adds up the extra keys with generated names, and the missing ones, as in "two rows in `session:*`". */
function mergeKeys(differences: readonly Difference[]): Difference[] {
  const kindOf = ({ source, actual, expected }: Difference): string =>
    `${groupOf(source)} ${Number(actual) > Number(expected)}`;
  const keys = differences.filter(({ kind, isTable }) => kind === 'rows' && !isTable);
  return differences.map((each) => {
    const alike = keys.includes(each) ? keys.filter((key) => kindOf(key) === kindOf(each)) : [];
    if (alike.length < 2) return each;
    const total = (side: 'actual' | 'expected'): number =>
      alike.reduce((sum, key) => sum + Number(key[side]), 0);
    return {
      ...each,
      source: groupOf(each.source),
      actual: total('actual'),
      expected: total('expected'),
    };
  });
}

const describeData = (differences: readonly Difference[], count: number): string =>
  [...new Set(mergeKeys(differences).map(describeDifference))].slice(0, count).join('; ');

export function formatHeadline(finding: Finding): string {
  const prefix = finding.caveats.includes('not-reproducible') ? 'non-reproducible failure: ' : '';
  return prefix + describeFailure(finding);
}

function describeFailure({ run, fault, diagnosis, differences }: Finding): string {
  const data = describeData(differences, ITEMS_SHOWN);
  switch (fault.kind) {
    case 'violation':
      return `not linearizable: ${data && `${data}. Also, `}${describeViolation(diagnosis)}`;
    case 'stuck':
    case 'endless': {
      const invocation = run.history[fault.eventIndex ?? -1]?.input;
      if (invocation === undefined) return String(fault.error);
      const reason =
        fault.kind === 'stuck'
          ? 'no pending event can unblock it'
          : 'it was still running at the step limit';
      return `${describeCall(invocation)} should return but never does: ${reason}.`;
    }
    case 'uncaught':
      return `uncaught error: ${String(fault.error)}`;
    case 'data':
      return `not linearizable: ${NO_ORDER} writes this data: ${data}.`;
    case 'invariant':
      return `the invariant does not hold: ${String(fault.error)}`;
  }
}

/** Returns the part that differs, if the whole results are too long to show it. */
function findPart({ actual, allowed, differences: [first] }: Diagnosis): Difference | null {
  if (
    first === undefined ||
    first.field === 'throws' ||
    (first.field === '' && first.kind === 'value')
  )
    return null;
  if (allowed.every((each) => isThrown(each) !== isThrown(actual))) return null;
  if (first.kind === 'identity') return first;
  return [actual, ...allowed].some((each) => isThrown(each) || isOpaque(each)) ? first : null;
}

/** Describes the wrong result and, if possible, the earlier call that it contradicts. */
function describeViolation(diagnosis: Diagnosis | null): string {
  const general = `${NO_ORDER} produces these results.`;
  if (!diagnosis?.call) return general;
  const { call, actual, allowed, earlierCall } = diagnosis;
  const part = findPart(diagnosis);
  let expected = formatMismatch(allowed, actual);
  if (part?.kind === 'value')
    expected = `${part.field} to be ${formatMismatch([part.expected], part.actual)}`;
  else if (part)
    return `${describeCall(call)} has an impossible result: ${describeDifference(part)}.`;
  if (!diagnosis.isOnlySuspect)
    return `${general} With the calls in the order they returned, the first mismatch is ${describeCall(call)}: expected ${expected}.`;
  const conflict =
    // An equal call would be mistaken for the rival of this one.
    earlierCall === null || callOf(earlierCall) === callOf(call)
      ? ', which is impossible in any valid sequential order of these calls'
      : ` although ${callOf(earlierCall)} had already completed`;
  const outcome =
    part?.kind === 'value' && !isThrown(actual)
      ? `returns {${part.field}: ${describeValue(part.actual)}, …}`
      : describeOutput(actual);
  return `${describeCall(call)} ${outcome}${conflict}.${allowed.length === 0 ? '' : ` Expected ${expected}.`}`;
}

const formatOutput = (output: unknown): string =>
  isThrown(output) ? `an exception (${describeThrown(output)})` : describeValue(output);

const listOutputs = (outputs: readonly unknown[], format = formatOutput): string =>
  [...new Set(outputs.map(format))].sort().join(' or ');

/** Formats results as "2 or 3, but got 1". Prints them in full if their short forms look the same. */
function formatMismatch(allowed: readonly unknown[], actual: unknown): string {
  const isAmbiguous = allowed.map(formatOutput).includes(formatOutput(actual));
  const format = (output: unknown): string =>
    isAmbiguous && !isThrown(output)
      ? inspect(output, { depth: null, compact: true, breakLength: Infinity, maxArrayLength: null })
      : formatOutput(output);
  return `${listOutputs(allowed, format)}, but got ${format(actual)}`;
}

function describeSymptom({ harm, damage, run, fault, diagnosis, differences }: Finding): string {
  if (harm === 'data') return describeData(differences, 1);
  if (harm === 'invariant') return String(run.invariantError);
  const hung = run.history[fault.eventIndex ?? -1]?.input;
  if (fault.kind !== 'violation')
    return hung ? `${callOf(hung)} never returns` : String(fault.error);
  const isRejected = (output: unknown): boolean => damage.includes(nameRejection(output, run));
  if (!isRejected(diagnosis?.actual))
    for (const operation of operationsOf(run.history))
      if (operation.return !== null && isRejected(operation.output))
        return `${callOf(operation.input)} ${describeOutput(operation.output)}`;
  if (!diagnosis?.call) return `${NO_ORDER} produces their results`;
  const { call, actual, allowed } = diagnosis;
  const part = findPart(diagnosis);
  if (part !== null) return describeDifference(part);
  const outcome = `${callOf(call)} ${describeOutput(actual)}`;
  const full = `${outcome}, expected ${listOutputs(allowed)}`;
  return allowed.length === 0 || full.length > SYMPTOM_LENGTH_MAX ? outcome : full;
}

const formatCalls = ({ methods, trigger }: Calls): string =>
  `${methods.join(trigger === 'sequence' ? ', ' : ' + ')}${trigger === 'fault' ? ' after a fault' : ''}`;

export const formatSignature = (signature: Omit<Signature, 'damage'>): string =>
  `${HARMS[signature.harm]} in ${formatCalls(signature)}`;

function formatSymptom(finding: Finding): string {
  const abbreviate = createAbbreviator();
  return shorten(toOneLine(abbreviate(maskSecrets(describeSymptom(finding)))), SYMPTOM_LENGTH_MAX);
}

/** Describes a difference without calling it wrong. */
export const formatExample = (finding: Finding): string =>
  `In ${formatCalls(finding)}: ${formatSymptom(finding)}`;

export const listRaces = (findings: readonly Finding[]): string =>
  abridge([...new Set(findings.map(({ methods }) => methods.join(' + ')))]);

export function formatSummary([finding, ...variants]: Group<Finding>): string {
  const symptom = formatSymptom(finding);
  const others = listRaces(variants);
  const names = finding.harm === 'data' ? finding.damage.slice(1) : [];
  const further = maskSecrets(abridge(names.map((name) => name.replace(/ \(\w+ rows\)$/, ''))));
  return `${formatSignature(finding)}: ${symptom}${further && `; also damages ${further}`}${others && ` (also in ${others})`}`;
}
